/** Finds out who wrote a text and when, by looking up the ids of its characters in the document's history. */
import type { RichText, Text } from '@joinery/core'
import { authors, type WrittenStretch } from '@joinery/core/authors'
import type { HistoryEntry, HistoryPage, HistoryQuery } from '@joinery/http-client/document-requests'

/** A run of text written by one person within the same minute. */
export interface AuthoredPart {
  /** The position of the first character in the current text. */
  readonly from: number
  /** The position after the last character. */
  readonly to: number
  /** The characters between `from` and `to`. */
  readonly text: string
  /** The author as verified by the server: `user:ID` or `node:NAME`. Undefined if there is no verified author. */
  readonly who: string | undefined
  /** The author's device id. Undefined for the initial content of a document. */
  readonly node: string | undefined
  /** Unix time in milliseconds. Undefined if the part is unsent or older than the server's retained history. */
  readonly madeAtMs: number | undefined
}

/** The part of a client document that `readAuthors` needs. */
export interface DocumentWithHistory {
  /** Fetches one page of the document's history from the server, newest first. */
  history(query: HistoryQuery): Promise<HistoryPage>
}

interface Found {
  readonly last: number
  readonly entry: HistoryEntry | undefined
}

/** Maximum number of history pages to request. */
const PAGES_MAX = 10
const PAGE = 1_000
const MINUTE_MS = 60_000

/**
 * Returns who wrote each part of a text or rich text, and when. Rejects with `CLIENT_OFFLINE` when offline; `authors`
 * from `joinery/authors` can still identify the devices in that case.
 */
export async function readAuthors(
  doc: DocumentWithHistory,
  text: Text | RichText,
  from = 0,
  to: number = text.length,
): Promise<readonly AuthoredPart[]> {
  const stretches = authors(text, from, to)
  const entries = await entriesOf(doc, stretches)
  const parts: AuthoredPart[] = []
  for (const stretch of stretches) for (const part of partsOf(stretch, entries)) add(parts, part)
  return parts
}

/** Pages back through the history until it covers all `stretches`, up to `PAGES_MAX` pages. */
async function entriesOf(doc: DocumentWithHistory, stretches: readonly WrittenStretch[]): Promise<HistoryEntry[]> {
  const found: HistoryEntry[] = []
  const written = stretches.filter(({ node }) => node !== undefined)
  let before: number | undefined
  for (let page = 0; page < PAGES_MAX && written.some((stretch) => isMissing(stretch, found)); page += 1) {
    const { entries, next } = await doc.history({ limit: PAGE, ids: true, ...(before !== undefined && { before }) })
    found.push(...entries)
    if (next === undefined) break
    before = next
  }
  return found
}

/** Returns whether the start of this run of text is older than all history entries read so far. */
function isMissing({ actor, first }: WrittenStretch, entries: readonly HistoryEntry[]): boolean {
  return !entries.some(({ ids = [] }) => ids.some((range) => range.actor === actor && range.first <= first))
}

function partsOf(stretch: WrittenStretch, entries: readonly HistoryEntry[]): AuthoredPart[] {
  const { from, to, text, actor, first, node } = stretch
  const parts: AuthoredPart[] = []
  for (let at = from; at < to;) {
    const { last, entry } = node === undefined ? NOTHING : find(entries, actor, first + at - from)
    const end = Math.min(to, from + last - first + 1)
    parts.push({
      from: at,
      to: end,
      text: text.slice(at - from, end - from),
      who: entry?.who,
      node,
      madeAtMs: entry?.madeAtMs,
    })
    at = end
  }
  return parts
}

const NOTHING: Found = { last: Infinity, entry: undefined }

/** Finds the history entry for `actor` and `counter`, if any. The result also holds for all counters up to `last`. */
function find(entries: readonly HistoryEntry[], actor: string, counter: number): Found {
  let next = Infinity
  for (const entry of entries) {
    for (const range of entry.ids ?? []) {
      if (range.actor !== actor || range.last < counter) continue
      if (range.first <= counter) return { last: range.last, entry }
      next = Math.min(next, range.first)
    }
  }
  return { last: next - 1, entry: undefined }
}

/** Appends a part, merging it into the previous one if the same person wrote both in the same minute. */
function add(parts: AuthoredPart[], part: AuthoredPart): void {
  const last = parts.at(-1)
  if (last !== undefined && isSame(last, part))
    parts[parts.length - 1] = { ...last, to: part.to, text: last.text + part.text }
  else parts.push(part)
}

function isSame(a: AuthoredPart, b: AuthoredPart): boolean {
  return a.who === b.who && a.node === b.node && minuteOf(a) === minuteOf(b)
}

const minuteOf = ({ madeAtMs }: AuthoredPart): number | undefined =>
  madeAtMs === undefined ? undefined : Math.floor(madeAtMs / MINUTE_MS)
