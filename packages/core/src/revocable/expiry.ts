/** Finds deleted content, and purges it when it expires. Any writer can purge, without agreement. */

import type { JsonValue } from '../codec/json.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import type { ChangeNote } from '../document/change.ts'
import type { FieldSpecs } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import type { Revocable } from '../kernel/lists/revocable.ts'
import * as $ from '../kernel/members.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import type { Slot } from '../types/slots.ts'
import type { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Tree } from '../types/tree.ts'
import { type AnyDocument, containerOf } from './documents.ts'
import { isPresent } from './existence.ts'
import { holdsFeatures } from './features/entries.ts'
import { hiddenFeatures, purgedFeatures } from './features/purges.ts'
import { type Expiring, type Hidden, type Hiding, hidden, tombstones } from './hidden.ts'
import { unlock } from './hidden-undo.ts'
import type { Content } from './marks.ts'
import { hiddenElements } from './purging.ts'

const HOUR_MS = 3_600_000
/** Keeps a change far below `limits.changeBytesMax`. */
const PURGES_PER_CHANGE = 1000
/** So much rewritten content counts as a further purge. */
const BYTES_PER_PURGE = 1000
/** Emptying a list record takes about as many bytes as the record has. */
const EMPTIED_BYTES_MAX = 2 ** 21
/** The purged keys, nodes and list records that a document remembers. A late edit creates an older key again. */
const TOMBSTONES_MAX = 10_000
/** Marks the changes with which hosts purge, since nobody has asked for them. */
const EXPIRY = { message: 'Purge expired content' }

/** The defaults of `PurgeOptions`. */
export const purgeLimits: Required<PurgeOptions> = { ageMsMax: 30 * 24 * HOUR_MS, bytesMax: 2 ** 20 }

/** How long a document keeps deleted content. */
export interface PurgeOptions {
  /** Content that was deleted longer ago than this is purged. Default: 30 days. */
  readonly ageMsMax?: number
  /** Above this size of deleted content, the oldest is purged, except that of the last hour. Default: 1 MiB. */
  readonly bytesMax?: number
}

export type Found<E = Expiring> = readonly [holder: Container, entry: E]

const byAge = ([, a]: Found, [, b]: Found): number => b.seconds - a.seconds

/**
 * Purges old deleted content, in as many changes as that takes, and returns their results. Servers, nodes
 * and encrypted documents do this by themselves. O(document).
 */
export function purgeExpired<R>(doc: AnyDocument<R>, options: PurgeOptions = {}): R[] {
  return Array.from(expiring(containerOf(doc.root), options), (mutate) => doc.change(mutate))
}

/** Like `purgeExpired`, for hosts. Makes each change when the caller asks for it. */
export function* expire<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): Generator<Uint8Array, void> {
  for (const mutate of expiring(doc[$.replica].root, {})) {
    const change = doc.change(mutate, EXPIRY)
    if (change) yield change
  }
}

/** Whether a change was made by `expire`. */
export const isExpiry = ({ message }: ChangeNote): boolean => message === EXPIRY.message

/** Returns when `expire` will have work if the document does not change, or Infinity. O(document). */
export function nextExpiryMs<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): number {
  return expiries(doc[$.replica].root, {}).reduce((first, [, dueMs]) => Math.min(first, dueMs), Infinity)
}

/** Lists the deleted content that expires, each with the time at which it does. */
function expiries(root: Container, options: PurgeOptions): (readonly [found: Found, dueMs: number])[] {
  const { ageMsMax = purgeLimits.ageMsMax, bytesMax = purgeLimits.bytesMax } = options
  const newestFirst = [...hiddenBelow(root)].filter(([, each]) => each.seconds > 0 && !each.isAwaited).sort(byAge)
  let bytes = 0
  return newestFirst.map((found) => {
    if (bytes <= bytesMax) bytes += found[1].bytes()
    return [found, found[1].seconds * 1000 + (bytes > bytesMax ? Math.min(HOUR_MS, ageMsMax) : ageMsMax)]
  })
}

/** Yields the edits that purge expired content. Each must have been made before the next is taken. */
function* expiring(root: Container, options: PurgeOptions): Iterable<() => void> {
  const nowMs = root[$.place].site.clock.wallMicros() / 1000
  yield* inBatches(
    root,
    expiries(root, options).flatMap(([found, dueMs]) => (dueMs <= nowMs ? [found] : [])),
  )
  yield* inBatches(root, [...tombstonesBelow(root)].sort(byAge).slice(TOMBSTONES_MAX))
}

export function inBatches(root: Container, found: readonly Found[]): (() => void)[] {
  const batches: Found[][] = []
  let room = 0
  for (const each of found) {
    const size = 1 + (each[1].rewrittenBytes ?? 0) / BYTES_PER_PURGE
    if (size > room) {
      batches.push([])
      room = PURGES_PER_CHANGE
    }
    batches.at(-1)?.push(each)
    room -= size
  }
  return batches.map((batch) => () => purgeEach(root, batch))
}

export function purgeEach(anywhere: Container, found: readonly Found[], erases?: boolean): void {
  const { site } = anywhere[$.place]
  const { inverses } = site
  site.inverses = undefined
  site.repairs.isExpiring = !erases
  site.repairs.emptiedBytesLeft = EMPTIED_BYTES_MAX
  try {
    for (const [holder, each] of found) {
      // A purge must not keep a key or node that somebody deletes concurrently.
      for (let at: Container | undefined = holder; at; at = at[$.place].parent) unlock(at)
      holder[$.touch]()
      each.purge(erases)
    }
  } finally {
    site.inverses = inverses
    site.repairs.isExpiring = false
    // Later edits in this change must mark their keys as present.
    site.stamp += 1
  }
}

export function hiddenIn(container: Container & Partial<Hiding>, only?: string): Found<Hidden>[] {
  return listHidden(container, only).map((each) => [container, each])
}

function listHidden(container: Container & Partial<Hiding>, only: string | undefined): Hidden[] {
  if ($.deletions in container) return hiddenElements(container as Container as Revocable<Content>, only)
  return holdsFeatures(container) ? hiddenFeatures(container) : (container[hidden]?.(only) ?? [])
}

export function* hiddenBelow(container: Container): Iterable<Found<Hidden>> {
  yield* hiddenIn(container)
  for (const child of childrenOf(container, isPresent)) if (child !== undefined) yield* hiddenBelow(child)
}

function* tombstonesBelow(container: Container & Partial<Hiding>): Iterable<Found> {
  const found = holdsFeatures(container) ? purgedFeatures(container) : container[tombstones]?.()
  for (const each of found ?? []) yield [container, each]
  for (const child of childrenOf(container, () => true)) if (child !== undefined) yield* tombstonesBelow(child)
}

export function childrenOf(container: Container, isWanted: (slot: Slot) => boolean): (Container | undefined)[] {
  const tag = container[$.tag]
  if (tag === tags.struct) return (container as Struct)[$.parts]().map((field) => field.container)
  if (tag === tags.rga) return Array.from({ length: (container as Rga).length }, (_, i) => container[$.find]?.(i))
  if (tag !== tags.ormap && tag !== tags.tree) return []
  const slots = tag === tags.tree ? (container as Tree)[$.nodes].records : (container as OrMap).slots
  return Array.from(slots.all(), (slot) => (isWanted(slot) ? slot.child : undefined))
}
