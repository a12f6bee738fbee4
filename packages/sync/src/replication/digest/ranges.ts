/**
 * Range-based reconciliation (Meyer, "Range-based set reconciliation", 2023). Both sides split their sorted items into
 * ranges and compare them by count and sum. Differing ranges are split recursively, down to single items. The number of
 * rounds is bounded even for sets crafted by a malicious peer.
 */

import { firstWhere } from '@joinery/core/internal'
import { addHash, type Hash64, sameHash, ZERO } from '../hash64.ts'
import type { ItemRange, RangesMessage } from '../messages/messages.ts'

/** Number of subranges that a differing range is split into. */
const CUTS = 16
/** A range with at most this many items is sent as a list instead of being split. */
const LISTED_MAX = 32
/** Approximate maximum number of ranges per message. */
const RANGES_MAX = 256

type Ranges = Omit<RangesMessage, 'kind'>

export interface RangeDifference {
  /** Ranges to compare further. */
  readonly reply: readonly Ranges[]
  /** Items that only the peer has. */
  readonly unknown: readonly Hash64[]
  /** Items that only this node has. */
  readonly mine: readonly Hash64[]
}

/** Returns the first-level split of the whole set. */
export function wholeRange(items: readonly Hash64[]): Ranges {
  return { from: ZERO, ranges: cut(items, undefined) }
}

/** @param items all local items, in ascending order. */
export function compareRanges(items: readonly Hash64[], message: RangesMessage): RangeDifference {
  const reply: Ranges[] = []
  const unknown: Hash64[] = []
  const mine: Hash64[] = []
  let { from } = message
  for (const range of message.ranges) {
    const here = between(items, from, range.end)
    if (range.items !== undefined) compareItems(here, range.items, unknown, mine)
    else if (here.length !== range.count || !sameHash(sumOf(here), range.sum)) {
      reply.push({ from, ranges: cut(here, range.end) })
    }
    if (range.end === undefined) break
    from = range.end
  }
  return { reply: joined(reply), unknown, mine }
}

function compareItems(here: readonly Hash64[], there: readonly Hash64[], unknown: Hash64[], mine: Hash64[]): void {
  const key = ({ high, low }: Hash64): string => `${high} ${low}`
  const ours = new Set(here.map(key))
  const theirs = new Set(there.map(key))
  for (const item of there) if (!ours.has(key(item))) unknown.push(item)
  for (const item of here) if (!theirs.has(key(item))) mine.push(item)
}

function cut(items: readonly Hash64[], end: Hash64 | undefined): ItemRange[] {
  const last = end === undefined ? {} : { end }
  if (items.length <= LISTED_MAX) return [{ ...last, count: items.length, sum: sumOf(items), items }]
  const size = Math.ceil(items.length / CUTS)
  const ranges: ItemRange[] = []
  for (let at = 0; at < items.length; at += size) {
    const some = items.slice(at, at + size)
    const next = items[at + size]
    ranges.push({ ...(next === undefined ? last : { end: next }), count: some.length, sum: sumOf(some) })
  }
  return ranges
}

/** Merges adjacent ranges into messages of about `RANGES_MAX` ranges. */
function joined(replies: readonly Ranges[]): Ranges[] {
  const messages: { readonly from: Hash64; readonly ranges: ItemRange[] }[] = []
  for (const { from, ranges } of replies) {
    const last = messages.at(-1)
    const end = last?.ranges.at(-1)?.end
    if (last !== undefined && end !== undefined && sameHash(end, from) && last.ranges.length < RANGES_MAX) {
      last.ranges.push(...ranges)
    } else messages.push({ from, ranges: [...ranges] })
  }
  return messages
}

function between(items: readonly Hash64[], from: Hash64, end: Hash64 | undefined): readonly Hash64[] {
  return items.slice(placeOf(items, from), end === undefined ? items.length : placeOf(items, end))
}

/** Returns the index of the first item greater than or equal to the given hash (binary search). */
function placeOf(items: readonly Hash64[], { high, low }: Hash64): number {
  return firstWhere(items.length, (i) => {
    const item = items[i] as Hash64
    return item.high > high || (item.high === high && item.low >= low)
  })
}

function sumOf(items: readonly Hash64[]): Hash64 {
  return items.reduce(addHash, ZERO)
}
