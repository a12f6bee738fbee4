/** Purging makes deletions permanent and drops their content. Any writer can purge, without agreement. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { batches } from '../lists.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import type { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import type { Tree } from '../types/tree.ts'
import { type AnyDocument, containerOf, formatOf } from './documents.ts'
import { type Hidden, type Hiding, hidden } from './hidden.ts'

const HOUR_MS = 3_600_000
/** Keeps a change far below `limits.changeBytesMax`. */
const PURGES_PER_CHANGE = 1000

/** How long a document keeps deleted content. */
export interface PurgeOptions {
  /** Content that was deleted longer ago than this is purged. Default: 30 days. */
  readonly ageMsMax?: number
  /** Above this size of deleted content, the oldest is purged, except that of the last hour. Default: 1 MiB. */
  readonly bytesMax?: number
}

type Found = readonly [holder: Container, hidden: Hidden]

/**
 * Permanently removes the deleted content in a list, map, text or record, at any depth. Call it inside a change. Does
 * nothing in format 1. Deleted tree nodes stay until `tree.purge`.
 * @param only the id of one deleted element of this list, or one removed key of this map.
 */
export function purge(value: object, only?: string): void {
  const container = containerOf(value)
  container[$.requireOpen]()
  purgeEach(container, only === undefined ? [...hiddenBelow(container)] : hiddenIn(container, only))
}

/**
 * Purges old deleted content, in as many changes as that takes, and returns their results. Servers do this by
 * themselves. O(document).
 */
export function purgeExpired<R>(doc: AnyDocument<R>, options: PurgeOptions = {}): R[] {
  if (formatOf(doc) === 1) return []
  const { ageMsMax = 30 * 24 * HOUR_MS, bytesMax = 2 ** 20 } = options
  const root = containerOf(doc.root)
  const nowMs = root[$.place].site.clock.wallMicros() / 1000
  const newestFirst = [...hiddenBelow(root)]
    .filter(([, { seconds }]) => seconds > 0)
    .sort(([, a], [, b]) => b.seconds - a.seconds)
  let bytes = 0
  const kept = newestFirst.findIndex(([, each]) => {
    const ageMs = nowMs - each.seconds * 1000
    bytes += each.bytes()
    return ageMs >= ageMsMax || (bytes > bytesMax && ageMs >= HOUR_MS)
  })
  const expired = kept < 0 ? [] : newestFirst.slice(kept)
  return Array.from(batches(expired, PURGES_PER_CHANGE), (batch) => doc.change(() => purgeEach(root, batch)))
}

function purgeEach(anywhere: Container, found: readonly Found[]): void {
  const { site } = anywhere[$.place]
  const { migration, inverses } = site
  // Like a migration, a purge must not keep a key or node that somebody deletes concurrently.
  site.migration ??= { deleted: new Set() }
  site.inverses = undefined
  try {
    for (const [holder, each] of found) {
      holder[$.touch]()
      each.purge()
    }
  } finally {
    site.migration = migration
    site.inverses = inverses
    // Later edits in this change must mark their keys as present.
    site.stamp += 1
  }
}

function hiddenIn(container: Container & Partial<Hiding>, only?: string): Found[] {
  return container[hidden]?.(only).map((each) => [container, each]) ?? []
}

function* hiddenBelow(container: Container): Iterable<Found> {
  yield* hiddenIn(container)
  for (const child of presentChildren(container)) if (child !== undefined) yield* hiddenBelow(child)
}

function presentChildren(container: Container): (Container | undefined)[] {
  const tag = container[$.tag]
  if (tag === tags.struct) return (container as Struct)[$.parts]().map((field) => field.container)
  if (tag === tags.rga) return Array.from({ length: (container as Rga).length }, (_, i) => container[$.find]?.(i))
  if (tag !== tags.ormap && tag !== tags.tree) return []
  const slots = tag === tags.tree ? (container as Tree)[$.nodes].records : (container as OrMap).slots
  return Array.from(slots.all(), ({ state, child }) => (state.dot === 0 ? undefined : child))
}
