/** Keeps the documents in use up to date with commits from other servers that share the store. */
import { isSnapshot, openChange } from '@joinery/core'
import { type DocumentHead, type DocumentKey, type LogEntry, readLog, type Store, StoreError } from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { labelOf } from './document-name.ts'
import type { Hooks } from './hooks.ts'
import { type ExistingDocument, type LoadedDocument, noteArrival } from './loaded-document.ts'
import type { Outcome } from './outcome.ts'
import type { Peers } from './peers.ts'
import type { DocumentRegistry } from './registry.ts'
import type { Turns } from './turns.ts'
import { weightOfEntries } from './weight.ts'

export interface TakeInOptions {
  readonly store: Store
  readonly registry: DocumentRegistry
  readonly hooks: Hooks
}

export interface OtherServersOptions extends TakeInOptions {
  readonly turns: Turns
  readonly peers: Pick<Peers, 'expects'> | undefined
  readonly onWarning: ((message: string, cause: unknown) => void) | undefined
}

/** Keeps all documents in use up to date until the returned function is called. */
export function followOtherServers(options: OtherServersOptions): () => void {
  const { store, registry, turns, peers, onWarning } = options
  const unwatch = store.watch?.((event, seat) => {
    // The store connection was lost, and may have failed over to a different copy of the store.
    if (event.type !== 'commit') registry.renewActor()
    const keys = event.type === 'commit' ? [event.key] : registry.keys()
    const version = event.type === 'commit' ? event.version : Number.POSITIVE_INFINITY
    for (const key of keys) {
      // Connected servers forward a document's writes to a single server, so they do not need to take turns.
      if (event.type === 'commit' && peers?.expects(key, version, seat)) continue
      if (event.type === 'commit') turns.heard(key)
      reach(key, version, options).catch((error: unknown) =>
        onWarning?.(`${labelOf(key)} could not be brought up to date`, error),
      )
    }
  })
  return () => unwatch?.()
}

/** Brings a document up to date if it has not reached the given version. */
export function reach(key: DocumentKey, version: number, options: TakeInOptions): Promise<unknown> {
  const { registry } = options
  return registry.locked(key, async () => hasReached(registry, key, version) || (await takeIn(key, options)))
}

/** Returns whether a version is already in memory. A pending commit often loads it before the store announces it. */
function hasReached(registry: DocumentRegistry, key: DocumentKey, version: number): boolean {
  const head = registry.peek(key)?.head
  const live = registry.live(key)
  if (head === undefined) return live !== undefined && live.feed.head >= version
  if (head.version < version) return false
  // Advance the feed too: the document may have reached this version before its subscribers were notified.
  live?.jump(head)
  return true
}

/** Committed changes, as sent by the server that stored them. */
export interface StoredNews {
  readonly head: DocumentHead
  readonly entries: readonly LogEntry[]
  /** For each entry, the local session that submitted it, if any. */
  readonly sources: readonly (object | undefined)[]
}

/** Applies another server's changes if they directly follow the local state; otherwise catches up from the store. */
export function takeNews({ head, entries, sources }: StoredNews, options: TakeInOptions): Promise<void> {
  const { registry } = options
  const { key, version, incarnation, deleted } = head
  const before = version - entries.length
  return registry.locked(key, async () => {
    if (hasReached(registry, key, version)) return
    const [loaded, live] = [registry.peek(key), registry.live(key)]
    const isNext =
      loaded === undefined || (loaded.head.version === before && loaded.head.incarnation === incarnation && !deleted)
    if (!isNext || (live !== undefined && live.feed.head !== before)) {
      await takeIn(key, options)
      return
    }
    if (loaded?.doc !== undefined) apply({ ...loaded, doc: loaded.doc }, head, { registry, entries })
    live?.publish(head, entries, sources)
    if (live !== undefined) options.hooks.notify('afterRelay', key, before, entries)
  })
}

/**
 * Applies other servers' commits to a document and broadcasts them to subscribers. Returns the applied entries, or
 * undefined if the document must be reloaded. The caller must hold the document's lock.
 */
export async function takeIn(
  key: DocumentKey,
  { store, registry, hooks }: TakeInOptions,
): Promise<readonly LogEntry[] | undefined> {
  const loaded = registry.peek(key)
  const live = registry.live(key)
  const before = live?.feed.head
  if (loaded === undefined && live === undefined) return undefined
  const head = await store.head(key)
  if (registry.isSetBack(key, head) || head === undefined) return undefined
  if (loaded !== undefined && head.version <= loaded.head.version) {
    live?.jump(head)
    return []
  }
  const entries = loaded && (await applyMissed(loaded, head, { store, registry }))
  if (before !== undefined && before < head.version) hooks.notify('afterRelay', key, before)
  if (entries === undefined) {
    registry.drop(key)
    live?.jump(head)
    return undefined
  }
  live?.publish({ ...head, version: entries.at(-1)?.version ?? head.version }, entries)
  return entries
}

/** Applies and returns other servers' entries up to `head`. Returns undefined if a reload is needed. */
async function applyMissed(
  loaded: LoadedDocument,
  head: DocumentHead,
  { store, registry }: Omit<TakeInOptions, 'hooks'>,
): Promise<readonly LogEntry[] | undefined> {
  const { doc } = loaded
  if (doc === undefined || head.incarnation !== loaded.head.incarnation || head.deleted) return undefined
  // After a data loss, the cached document has an outdated actor and may contain changes that the store lost.
  if (documentAttributes(head).lossAt !== documentAttributes(loaded.head).lossAt) return undefined
  const entries = await readLog(store, head, { after: loaded.head.version })
  if (entries !== undefined) apply({ ...loaded, doc }, head, { registry, entries })
  return entries
}

interface Missed {
  readonly registry: DocumentRegistry
  readonly entries: readonly LogEntry[]
}

function apply(loaded: ExistingDocument, head: DocumentHead, { registry, entries }: Missed): void {
  const { doc, arrivals, bytes } = loaded
  for (const entry of entries) {
    doc.apply(entry.change)
    noteArrival(arrivals, entry)
  }
  const weight = loaded.weight + weightOfEntries(entries)
  registry.renew({ ...loaded, head, weight, bytes: entries.reduce((sum, { change }) => sum + change.length, bytes) })
}

/**
 * Returns whether an outcome can be stored unchanged after other servers' entries. It cannot if it may need a repair,
 * or if the entries include a recovered snapshot or changes by the same authors, which may be duplicates.
 */
export function canFollow(outcome: Outcome<unknown>, missed: readonly LogEntry[]): boolean {
  if (outcome.needsRepairAfter?.(missed)) return false
  const authors = new Set(outcome.headers?.map((header) => header?.actor))
  return missed.every(({ change }) => !isSnapshot(change) && !authors.has(openChange(change).header.actor))
}

/** Whether a commit failed because another server has written first. */
export function isConflict(error: unknown): boolean {
  return error instanceof StoreError && error.code === 'STORE_CONFLICT'
}
