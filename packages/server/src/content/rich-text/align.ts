/** Matches the characters of two rich texts, by comparing whole blocks first, and then words. */
import type { Block } from '@joinery/core'
import { commonPairs, gapsOf, type Pair, tokensOf } from '@joinery/core/internal/diff'
import { addressOf, isBlank, isLeaf } from './block-kinds.ts'
import { contentOf, type FlatText, type Line, NONE, range } from './flat-text.ts'

export interface Alignment {
  /** Maps each index in the second text to one in the first, or `NONE`. Ascending, except in moved lines. */
  readonly origins: Int32Array
  /** The lines of the second text that have moved relative to the first. */
  readonly moved: ReadonlySet<Line>
}

interface Token {
  readonly line: Line
  readonly start: number
  readonly text: string
  readonly key: string
}

interface Tokenized {
  readonly line: Line
  readonly tokens: readonly Token[]
}

function tokensIn(flat: FlatText, line: Line): Token[] {
  let end = line.start + 1
  return tokensOf(flat.text.slice(end, line.end)).map((text) => {
    const start = end
    end += text.length
    const embed = flat.runAt(start)?.embed
    return { line, start, text, key: embed === undefined ? text : JSON.stringify([embed.type, embed.attrs?.src]) }
  })
}

/** Returns a key that is equal for lines with the same type and content. */
export function keyOf(flat: FlatText, { block, start, end }: Line): string {
  const embeds = block.runs.flatMap(({ embed }) => (embed === undefined ? [] : [embed.type, embed.attrs?.src]))
  return JSON.stringify([block.type, embeds, kindOf(block)]) + flat.text.slice(start, end)
}

/** Returns a key that tells textless blocks apart. Headers count as cells, as Markdown tables always have a header. */
function kindOf(block: Block): unknown {
  if (isLeaf(block)) return [block.type, addressOf(block)]
  return isBlank(block) && [block.inside.at(-1)?.type.replace(/^table.*/, 'cell')]
}

/** Whether two blocks may be matched. A leaf block, such as an image, matches only a block of its own type. */
const canBecome = (from: Block, to: Block): boolean => from.type === to.type || !(isLeaf(from) || isLeaf(to))

/** Returns a key made of a line's first and last words. The key survives most edits, but not splits or joins. */
function endsOf({ line, tokens }: Tokenized): string {
  return JSON.stringify([tokens.find(isWord)?.key, tokens.findLast(isWord)?.key, kindOf(line.block)])
}

const isWord = ({ text }: Token): boolean => !/^[\s\p{P}]/u.test(text)
const keyOfToken = ({ key }: Token): string => key
const inLine = (tokens: readonly Token[], line: Line | undefined): Token[] => tokens.filter((one) => one.line === line)

/** Whether `whole` appears to have been split into `part` and `rest`: `part` must be a proper prefix of `whole`. */
function isSplit(whole: Tokenized | undefined, [part, rest]: readonly Tokenized[]): boolean {
  if (whole === undefined || part === undefined || rest === undefined) return false
  return part.tokens.length < whole.tokens.length && part.tokens.every(({ key }, i) => key === whole.tokens[i]?.key)
}

function commonWords(a: readonly Token[], b: readonly Token[]): Pair[] {
  const wordsIn = (tokens: readonly Token[]): number[] => [...tokens.keys()].filter((i) => isWord(tokens[i] as Token))
  const [inA, inB] = [wordsIn(a), wordsIn(b)]
  const pairs = commonPairs(
    inA.map((i) => a[i]?.key as string),
    inB.map((k) => b[k]?.key as string),
  )
  return pairs.map(([i, k]) => [inA[i] as number, inB[k] as number])
}

/** The maximum number of lines searched for a block's counterpart. */
const CANDIDATES_MAX = 50

/** Finds the first line in a range that may match `block`, or `NONE`. Prefers to pair blank lines with each other. */
function placeFor(block: Block, lines: readonly Tokenized[], start: number, end: number): number {
  const blockAt = (place: number): Block => (lines[place] as Tokenized).line.block
  const places = range(start, Math.min(end, start + CANDIDATES_MAX)).filter((place) => canBecome(blockAt(place), block))
  return places.find((place) => isBlank(blockAt(place)) === isBlank(block)) ?? places[0] ?? NONE
}

export interface AlignOptions {
  /** Whether a space between two replaced words stays. */
  readonly keepsSpace: (unit: number) => boolean
}

export class Aligner {
  readonly origins: Int32Array
  readonly #before: FlatText
  readonly #after: FlatText
  readonly #options: AlignOptions

  constructor(before: FlatText, after: FlatText, options: AlignOptions) {
    this.#options = options
    this.#before = before
    this.#after = after
    this.origins = new Int32Array(after.length).fill(NONE)
  }

  #pair(from: number, to: number, count: number): void {
    for (let i = 0; i < count; i += 1) this.origins[to + i] = from + i
  }

  pairEqual(from: Line, to: Line): void {
    this.#pair(from.start, to.start, to.end - to.start)
  }

  /** Matches lines, assuming that none has moved. */
  pairInOrder(from: readonly Line[], to: readonly Line[]): void {
    const pairs = commonPairs(
      from.map((line) => keyOf(this.#before, line)),
      to.map((line) => keyOf(this.#after, line)),
    )
    for (const [i, k] of pairs) this.pairEqual(from[i] as Line, to[k] as Line)
    for (const { a, b } of gapsOf(from, to, pairs)) this.pairEdited(a, b)
  }

  /** Matches lines that contain the same words, allowing for joined lines. */
  pairJoined(from: readonly Line[], to: readonly Line[]): void {
    if (from.length <= to.length) this.pairInOrder(from, to)
    else this.#pairLines(this.#tokenized(this.#before, from), this.#tokenized(this.#after, to))
  }

  pairEdited(from: readonly Line[], to: readonly Line[]): void {
    if (from.length === 0 || to.length === 0) return
    const [a, b] = [this.#tokenized(this.#before, from), this.#tokenized(this.#after, to)]
    const isAlike = ([i, k]: Pair): boolean => !isSplit(a[i], b.slice(k, k + 2)) && !isSplit(b[k], a.slice(i, i + 2))
    for (const { next, ...gap } of gapsOf(a, b, commonPairs(a.map(endsOf), b.map(endsOf)).filter(isAlike))) {
      this.#pairLines(gap.a, gap.b)
      if (next !== undefined) this.#pairLines(a.slice(next[0], next[0] + 1), b.slice(next[1], next[1] + 1))
    }
  }

  /** Matches lines by their words only, because most lines have spaces and punctuation in common. */
  #pairLines(from: readonly Tokenized[], to: readonly Tokenized[]): void {
    const [a, b] = [from.flatMap(({ tokens }) => tokens), to.flatMap(({ tokens }) => tokens)]
    const pairs = commonWords(a, b)
    for (const { start, next, ...gap } of gapsOf(a, b, pairs)) {
      const [lastA, lastB] = [a[start[0] - 1]?.line, b[start[1] - 1]?.line]
      const paired = this.#pairTokens(inLine(gap.a, lastA), inLine(gap.b, lastB))
      if (next === undefined) continue
      const [word, same] = [a[next[0]] as Token, b[next[1]] as Token]
      if (word.line !== lastA || same.line !== lastB) {
        this.#pairTokens(inLine(gap.a.slice(paired[0]), word.line), inLine(gap.b.slice(paired[1]), same.line))
      }
      this.#pair(word.start, same.start, same.text.length)
    }
    this.#pairMarkers(from, to)
  }

  #tokenized(flat: FlatText, lines: readonly Line[]): Tokenized[] {
    return lines.map((line) => ({ line, tokens: tokensIn(flat, line) }))
  }

  /** Matches two token sequences. Returns the number of tokens consumed from each. */
  #pairTokens(a: readonly Token[], b: readonly Token[]): Pair {
    const all = commonPairs(a.map(keyOfToken), b.map(keyOfToken))
    // Ignore a space between two replaced words, which matches only by coincidence.
    const isAtEdge = ([i, k]: Pair): boolean => i + k === 0 || (i === a.length - 1 && k === b.length - 1)
    const isKept = ({ key, start }: Token): boolean => key !== ' ' || this.#options.keepsSpace(start)
    const pairs = all.filter((pair) => isKept(a[pair[0]] as Token) || isAtEdge(pair))
    for (const [i, k] of pairs) {
      const [from, to] = [a[i] as Token, b[k] as Token]
      this.#pair(from.start, to.start, to.text.length)
    }
    const [i, k] = pairs.at(-1) ?? [-1, -1]
    return [i + 1, k + 1]
  }

  /** Matches each block by its first surviving character. Blocks without surviving text are matched in order. */
  #pairMarkers(from: readonly Tokenized[], to: readonly Tokenized[]): void {
    const places = new Map(from.map(({ line }, place) => [line, place]))
    const sources = to.map(({ line }) => [
      ...new Set(contentOf(line).flatMap((unit) => places.get(this.#sourceOf(unit) as Line) ?? [])),
    ])
    // Stop each line's search at the old position of the next line that has surviving text.
    const bounds = sources.map(([first]) => first)
    for (let k = to.length - 1; k >= 0; k -= 1) bounds[k] ??= bounds[k + 1] ?? from.length
    let next = 0
    for (const [k, { line, tokens }] of to.entries()) {
      const own = sources[k] as number[]
      const place = own[0] ?? placeFor(line.block, from, next, bounds[k] as number)
      const source = from[place]
      if (source === undefined) continue
      if (place >= next) this.origins[line.start] = source.line.start
      if (own.length === 0) this.#pairTokens(source.tokens, tokens)
      next = (own.at(-1) ?? place) + 1
    }
  }

  #sourceOf(unit: number): Line | undefined {
    const origin = this.origins[unit] as number
    return origin === NONE ? undefined : this.#before.lineAt(origin)
  }
}
