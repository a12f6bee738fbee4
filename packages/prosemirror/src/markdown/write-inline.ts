/**
 * Serializes inline content to Markdown. Whether `*` or `_` acts as a delimiter depends on the adjacent characters.
 * Where needed, the character outside the delimiter is written as a numeric reference, as in `a**(b)**&#99;`.
 */
import type { RichNode } from '@joinery/core'
import { canEscape, escapeCharacter, escapeFirstWord, escapeText } from './escape.ts'
import { isLinkMark, isSpace, type Piece, piecesOf, plainMarkdown, withoutEmphasis } from './pieces.ts'

/** The beginning or end of a mark. */
interface Edge {
  readonly kind: 'open' | 'close'
  readonly mark: string
  /** The delimiter, shared by the opening and the closing edge. */
  readonly pair: { text: string }
}
/** A run of inline content, and whether its first and last characters are written as numeric references. */
interface Part {
  readonly kind: 'piece'
  readonly piece: Piece
  isStartEscaped: boolean
  isEndEscaped: boolean
}
type Token = Edge | Part

/** @param hasLines whether the block can have several lines, as paragraphs can and headings cannot. */
export function inlineMarkdown(content: readonly RichNode[], hasLines: boolean): string {
  const pieces = piecesOf(content, hasLines)
  const marked = tokensOf(pieces)
  const tokens = marked.every(isWritable) ? marked : tokensOf(withoutEmphasis(pieces))
  const text = tokens.map((token, i) => write(token, tokens[i - 1], tokens[i + 1], hasLines)).join('')
  return hasLines && DEFINITION.test(text) ? `[]()${text}` : text
}

/** Matches a line that would parse as a link definition, as when it starts with a linked code span containing `]:`. */
const DEFINITION = /^\[(?:\\.|[^[\]\\])*\]:/s

function tokensOf(pieces: readonly Piece[]): Token[] {
  const tokens: Token[] = []
  nest(pieces, new Set(), tokens)
  separate(tokens)
  while (escapeNeighbours(tokens));
  return tokens
}

function isWritable(token: Token): boolean {
  if (token.kind !== 'piece') return true
  const canEscapeAt = (index: number): boolean => canEscape([...token.piece.text].at(index) as string)
  return (!token.isStartEscaped || canEscapeAt(0)) && (!token.isEndEscaped || canEscapeAt(-1))
}

/** Converts overlapping marks to nested ones, with the longest outermost. */
function nest(pieces: readonly Piece[], open: ReadonlySet<string>, tokens: Token[]): void {
  let at = 0
  while (at < pieces.length) {
    const piece = pieces[at] as Piece
    let [end, outer] = [at, '']
    for (const mark of piece.marks) {
      if (open.has(mark)) continue
      const markEnd = endOfMark(pieces, at, mark)
      if (markEnd > end) [end, outer] = [markEnd, mark]
    }
    if (outer === '') {
      tokens.push({ kind: 'piece', piece, isStartEscaped: false, isEndEscaped: false })
      at += 1
      continue
    }
    const pair = { text: outer }
    tokens.push({ kind: 'open', mark: outer, pair })
    nest(pieces.slice(at, end), new Set([...open, outer]), tokens)
    tokens.push({ kind: 'close', mark: outer, pair })
    at = end
  }
}

/** Returns the mark's end index, or `start` if it cannot open there. Only links can begin or end with a space. */
function endOfMark(pieces: readonly Piece[], start: number, mark: string): number {
  const canBeEdge = (at: number): boolean => isLinkMark(mark) || !isSpace(pieces[at])
  if (!canBeEdge(start)) return start
  let end = start + 1
  while (pieces[end]?.marks.has(mark)) end += 1
  while (!canBeEdge(end - 1)) end -= 1
  return end
}

const isLink = (edge: Edge): boolean => isLinkMark(edge.mark)

/** Uses `_` for emphasis next to another delimiter, since `*` next to `**` is ambiguous. */
function separate(tokens: readonly Token[]): void {
  for (const [i, token] of tokens.entries()) {
    if (token.kind === 'piece' || token.mark !== '*') continue
    const isBeside = [tokens[i - 1], tokens[i + 1]].some((other) => other && other.kind !== 'piece' && !isLink(other))
    if (isBeside) token.pair.text = '_'
  }
}

/** Escapes characters that would disable a delimiter. Returns true if it escaped any; the caller must then repeat. */
function escapeNeighbours(tokens: readonly Token[]): boolean {
  let isChanged = false
  for (const [i, token] of tokens.entries()) {
    if (token.kind === 'piece' || isLink(token)) continue
    const isOpen = token.kind === 'open'
    const [before, after] = [characterOf(tokens[i - 1], true), characterOf(tokens[i + 1], false)]
    const [outside, inside] = isOpen ? [before, after] : [after, before]
    if (/[\t-\r\p{Zs}!-/:-@[-`{-~]/u.test(outside)) continue
    if (token.pair.text !== '_' && !/[\p{P}\p{S}]/u.test(inside)) continue
    const neighbour = tokens[isOpen ? i - 1 : i + 1] as Part
    if (isOpen) neighbour.isEndEscaped = true
    else neighbour.isStartEscaped = true
    isChanged = true
  }
  return isChanged
}

/** Returns the first or last output character of a token, or a stand-in of the same character class. */
function characterOf(token: Token | undefined, isLast: boolean): string {
  if (token === undefined) return ' '
  if (token.kind !== 'piece') return '*'
  const { piece, isStartEscaped, isEndEscaped } = token
  if (piece.kind === 'code') return '`'
  if (piece.kind === 'break') return ' '
  if (isLast ? isEndEscaped : isStartEscaped) return '&'
  const characters = [...piece.text]
  if (characters.length === 1 && (isStartEscaped || isEndEscaped)) return '&'
  return characters.at(isLast ? -1 : 0) as string
}

function write(token: Token, before: Token | undefined, after: Token | undefined, hasLines: boolean): string {
  if (token.kind !== 'piece') return isLink(token) && token.kind === 'open' ? '[' : token.pair.text
  const { piece, isStartEscaped, isEndEscaped } = token
  const hasNumbers = isStartEscaped || isEndEscaped
  if (piece.kind !== 'word' && !hasNumbers) return plainMarkdown(piece)
  const isFirst = hasLines && (before === undefined || (before.kind === 'piece' && before.piece.kind === 'break'))
  const escapeWord = isFirst ? escapeFirstWord : escapeText
  const text = hasNumbers ? withNumbers(token, isFirst) : escapeWord(piece.text)
  // An unescaped `!` before a link would turn it into an image.
  const isBeforeLink = after?.kind === 'open' && isLink(after)
  return isBeforeLink ? text.replace(/!$/, '\\!') : text
}

function withNumbers({ piece, isStartEscaped, isEndEscaped }: Part, isFirst: boolean): string {
  const characters = [...piece.text]
  const start = isStartEscaped || characters.length === 1 ? escapeCharacter(characters.shift() as string) : ''
  const end = isEndEscaped && characters.length > 0 ? escapeCharacter(characters.pop() as string) : ''
  const text = start + escapeText(characters.join('')) + end
  return isFirst ? text.replace(/^>/, '\\>') : text
}
