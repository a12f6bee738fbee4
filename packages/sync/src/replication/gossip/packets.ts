/** Packs new parts (changes and snapshots) into size-limited messages, grouped by document and in order. */

import { pushTo } from '@joinery/core/internal'
import type { StagedPart } from '../documents/parts.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { isTombstone } from '../documents/tombstone.ts'
import type { FrontierEntry, IncarnationChanges } from '../messages/messages.ts'

/** Maximum payload size of a message. Only a message with a single change or snapshot may exceed it. */
export const PACKET_BYTES_MAX = 65_536
/** Changes and snapshots above this size are sent in pieces, which the receiver requests. */
export const PART_BYTES_MAX = 196_608

/** A change, snapshot or tombstone to push to peers. */
export interface News {
  readonly replica: DocumentReplica
  readonly part: StagedPart
}

/** The last dot of one of this node's own actors in a document. */
export interface OwnDot {
  readonly replica: DocumentReplica
  readonly entry: FrontierEntry
}

export interface Packet {
  readonly incarnations: readonly IncarnationChanges[]
  readonly hops: number
  readonly foreign: boolean
  /** Marks (two-byte ids) of the nodes that were already sent every part of this packet. */
  readonly told: readonly number[]
  readonly own: readonly OwnDot[]
}

/**
 * Splits items into groups, in order. Each group has at least one item, unless there are none at all.
 * @param sizesOf returns an item's sizes, one for each of the per-group limits in `maxima`.
 */
export function packed<T>(
  items: readonly T[],
  maxima: readonly number[],
  sizesOf: (item: T) => readonly number[],
): T[][] {
  let group: T[] = []
  let sums: readonly number[] = maxima.map(() => 0)
  const groups = [group]
  for (const item of items) {
    const sizes = sizesOf(item)
    const isFull = sizes.some((size, i) => (sums[i] as number) + size > (maxima[i] as number))
    if (isFull && group.length > 0) {
      group = []
      groups.push(group)
      sums = sizes
    } else sums = sizes.map((size, i) => (sums[i] as number) + size)
    group.push(item)
  }
  return groups
}

export function packetsOf(news: readonly News[]): Packet[] {
  const sizesOf = ({ part, replica: { key } }: News): readonly number[] => [
    part.bytes.length + 3 * (key.document.length + key.incarnation.length),
  ]
  return packed(news, [PACKET_BYTES_MAX], sizesOf).map(packetOf)
}

function packetOf(news: readonly News[]): Packet {
  const byReplica = new Map<DocumentReplica, Uint8Array[]>()
  for (const { replica, part } of news) {
    pushTo(byReplica, replica, part.bytes)
  }
  const incarnations = [...byReplica].map(([replica, parts]) => {
    const end = parts.filter(isTombstone)
    return { ...replica.key, ended: end.length > 0, parts: end.length > 0 ? end.slice(-1) : parts }
  })
  // The hop limit is only a safeguard, so use the lowest hop count of all parts.
  const hops = news.reduce((least, { part: { via } }) => Math.min(least, via?.hops ?? 0), 255)
  const [first] = news
  const told = first?.part.via?.told.filter((mark) => news.every(({ part: { via } }) => via?.told.includes(mark))) ?? []
  return { incarnations, hops, foreign: first?.part.via?.foreign ?? false, told, own: ownOf(news) }
}

function ownOf(news: readonly News[]): OwnDot[] {
  const last = new Map<string, OwnDot>()
  for (const { replica, part } of news) {
    if (part.via !== undefined) continue
    for (const entry of part.knows) last.set(`${entry.actor} ${replica.name}`, { replica, entry })
  }
  return [...last.values()]
}
