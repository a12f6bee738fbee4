/**
 * Merges the content of an inline node, such as a footnote. It is stored as one value, with an id per character and
 * each author's highest seen id. A character missing from one side counts as deleted if that side has seen its id, and
 * as new otherwise.
 */
import { checksum32 } from '../../codec/checksum.ts'
import { difference, isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray } from '../../codec/json-shapes.ts'
import { encodeUtf8 } from '../../codec/utf8.ts'
import { pushTo } from '../../lists.ts'
import type { Attributes } from '../blocks.ts'
import { maxima, membersOf, type Numbers } from './attributes.ts'

/** A character, or a node without text. */
interface Token {
  readonly node: Attributes
  readonly author: string
  readonly counter: number
  /** The number of times that the token's marks or attributes were changed. */
  readonly revision: number
}

export interface InlineContent {
  readonly tokens: readonly Token[]
  readonly seen: Numbers
}

type IdRun = [author: string, counter: number, revision: number, count: number]

const isIdRun = (run: JsonValue): run is IdRun =>
  isArray(run) && run.length === 4 && typeof run[0] === 'string' && run.slice(1).every(Number.isSafeInteger)

const listOf = (value: JsonValue | undefined): readonly JsonValue[] => (isArray(value) ? value : [])

const nodesOf = (content: JsonValue | undefined): Attributes[] =>
  listOf(content)
    .map(membersOf)
    .flatMap((node): Attributes[] =>
      typeof node.text === 'string' ? Array.from(node.text, (text) => ({ ...node, text })) : [node],
    )

/** Parses inline content. Content stored without ids gets deterministic ids derived from a hash of its text. */
export function readContent(content: JsonValue | undefined, { ids, seen }: Attributes = {}): InlineContent {
  const nodes = nodesOf(content)
  const tokens: Token[] = []
  for (const [author, first, revision, count] of listOf(ids).filter(isIdRun)) {
    for (const [i, node] of nodes.slice(tokens.length, tokens.length + count).entries())
      tokens.push({ node, author, counter: first + i, revision })
  }
  if (ids && tokens.length === nodes.length) return { tokens, seen: maxima(seen) }
  const author = `#${checksum32(encodeUtf8(JSON.stringify(nodes.map(({ text }) => text)))).toString(36)}`
  return {
    tokens: nodes.map((node, i) => ({ node, author, counter: i + 1, revision: 0 })),
    seen: { [author]: nodes.length },
  }
}

/** @param used the highest counter that the author has used. */
export function editContent(
  { tokens, seen }: InlineContent,
  content: JsonValue | undefined,
  author: string,
  used: number,
): InlineContent {
  const nodes = nodesOf(content)
  const { start, end } = difference(
    tokens.map(({ node }) => node),
    nodes,
    (a, b) => a.text === b.text && a.type === b.type,
  )
  let counter = Math.max(used, seen[author] ?? 0)
  const edited = nodes.map((node, i): Token => {
    if (i >= start && i < nodes.length - end) return { node, author, counter: ++counter, revision: 0 }
    const kept = tokens.at(i < start ? i : i - nodes.length) as Token
    return isSameJson(kept.node, node) ? kept : { ...kept, node, revision: kept.revision + 1 }
  })
  return { tokens: edited, seen: { ...seen, [author]: counter } }
}

const idOf = ({ author, counter }: Token): string => `${counter} ${author}`
const isNewTo = ({ seen }: InlineContent, { author, counter }: Token): boolean => counter > (seen[author] ?? 0)

/** Merges two edits of the same original content. If the values are unrelated, the newer one wins. */
export function mergeContent(older: InlineContent, newer: InlineContent): InlineContent {
  if (!Object.keys(older.seen).some((author) => author[0] === '#' && author in newer.seen)) return newer
  const inNewer = new Set(newer.tokens.map(idOf))
  const inOlder = new Map(older.tokens.map((token) => [idOf(token), token]))
  const fromOlder = insertions(older, newer, inNewer)
  const fromNewer = insertions(newer, older, inOlder)
  // Order concurrent insertions by author instead of by write time, without splitting a word that is being typed.
  const behind = (token?: Token): Token[] => {
    const rank = ([first]: Token[]): string => (!first || first.author === token?.author ? '' : first.author)
    const [a = [], b = []] = [fromOlder, fromNewer].map((inserted) => inserted.get(token && idOf(token)))
    return rank(a) <= rank(b) ? [...a, ...b] : [...b, ...a]
  }
  const tokens = newer.tokens.flatMap((token) => {
    const same = inOlder.get(idOf(token))
    return same ? [same.revision > token.revision ? same : token, ...behind(token)] : []
  })
  return { tokens: [...behind(), ...tokens], seen: maxima(older.seen, newer.seen) }
}

/** Returns the tokens that `other` has not seen, grouped by the id of the preceding common token. */
function insertions({ tokens }: InlineContent, other: InlineContent, common: { has(id: string): boolean }) {
  const found = new Map<string | undefined, Token[]>()
  let before: string | undefined
  for (const token of tokens) {
    if (common.has(idOf(token))) before = idOf(token)
    else if (isNewTo(other, token)) pushTo(found, before, token)
  }
  return found
}

/** Returns the merge metadata to store with the content: run-length encoded ids, and the highest ids seen. */
export function idsOf({ tokens, seen }: InlineContent): Attributes {
  const ids: IdRun[] = []
  for (const { author, counter, revision } of tokens) {
    const last = ids.at(-1)
    if (last?.[0] === author && last[1] + last[3] === counter && last[2] === revision) last[3] += 1
    else ids.push([author, counter, revision, 1])
  }
  return { ids, seen }
}

export function contentOf({ tokens }: InlineContent): Attributes[] {
  const nodes: Attributes[] = []
  for (const { node } of tokens) {
    const last = nodes.at(-1)
    if (
      typeof last?.text === 'string' &&
      typeof node.text === 'string' &&
      isSameJson(last.marks ?? [], node.marks ?? [])
    )
      nodes[nodes.length - 1] = { ...node, text: last.text + node.text }
    else nodes.push(node)
  }
  return nodes
}
