/** Queries about the replicas on this node. */

import type { DocumentReplica } from '../documents/replica.ts'
import type { EngineParts } from '../engine-parts.ts'
import type { FrontierEntry, IncarnationKey } from '../messages/messages.ts'
import type { PlacedOptions } from './ports.ts'

/** The part of `Site` that these queries need. */
interface Site {
  readonly parts: EngineParts
  readonly options: PlacedOptions
}

/** A document's current incarnation or, if it does not exist, the one to create. */
export interface Current {
  readonly key: IncarnationKey
  readonly exists: boolean
}

export function hasContent({ parts }: Site, key: IncarnationKey): boolean {
  const { index } = parts.documents
  const replica = index.peek(key)
  if (replica === undefined) return index.isEvicted(key)
  const { digestItem, staged, loading, condition, isPrivate } = replica
  return digestItem !== undefined || staged.length > 0 || loading || condition === 'damaged' || isPrivate
}

export function isDeleted({ parts }: Site, key: IncarnationKey): boolean {
  const { index } = parts.documents
  const replica = index.peek(key)
  return replica === undefined ? index.isEvicted(key) : replica.isDeleted
}

export function isIdle({ staged, writing, loading, onceLoaded, pins }: DocumentReplica): boolean {
  return staged.length === 0 && writing === undefined && !loading && onceLoaded.length === 0 && pins === 0
}

/** Whether a new incarnation would be invisible here, or hide a live one, because tombstones may have been removed. */
export function isOrphan(site: Site, key: IncarnationKey): boolean {
  if (site.parts.documents.index.epoch === 0 || hasContent(site, key)) return false
  return key.incarnation !== currentOf(site, key.document).key.incarnation && site.options.successor(key) !== undefined
}

/** Returns `from` and its successors, up to the first that this node lacks. */
export function incarnationsFrom(site: Site, from: IncarnationKey): IncarnationKey[] {
  const keys: IncarnationKey[] = []
  for (let key: IncarnationKey | undefined = from; key && hasContent(site, key); key = site.options.successor(key)) {
    keys.push(key)
  }
  return keys
}

export function firstOf({ options }: Site, document: string): IncarnationKey {
  return { document, incarnation: options.firstIncarnation }
}

export function currentOf(site: Site, document: string): Current {
  const first = firstOf(site, document)
  const last = incarnationsFrom(site, first).at(-1)
  if (last === undefined) return { key: first, exists: false }
  return isDeleted(site, last)
    ? { key: site.options.successor(last) ?? last, exists: false }
    : { key: last, exists: true }
}

/** Calls `then` when a replica is in memory and all of it is durable, or with undefined if there is none. */
export function whenStored(
  site: Site,
  key: IncarnationKey,
  then: (replica: DocumentReplica | undefined) => void,
): void {
  const { index, residents } = site.parts.documents
  const replica = index.find(key)
  if (replica === undefined) {
    then(undefined)
    return
  }
  const again = (): void => whenStored(site, key, then)
  residents.whenLoaded(replica, () => {
    if (replica.staged.length === 0) then(replica)
    else if (replica.tombstone !== undefined) replica.whenDurable(again)
    else {
      // Pause edits for one write, or a busy document would never be wholly durable.
      replica.isHeld = true
      residents.whenLoaded(replica, again)
    }
  })
}

/** Whether a loaded replica has stored every change of a frontier. */
export function covers(replica: DocumentReplica, entries: readonly FrontierEntry[]): boolean {
  return entries.every((entry) => {
    const own = replica.entry(entry.actor)
    if (own === undefined || own.counter < entry.counter) return false
    return own.counter === entry.counter ? own.check === entry.check : !replica.histories?.differs(entry)
  })
}
