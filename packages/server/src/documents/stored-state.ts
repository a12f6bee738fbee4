/**
 * A document in stored form: its snapshot and the changes after it. Clients need nothing else to join or reconnect, so
 * a document is decoded only for writes and for requests that the stored bytes cannot serve.
 */
import { type ActorId, encodeBundle, isSnapshot, readChange } from '@joinery/core'
import {
  type DocumentHead,
  type Known,
  type LogEntry,
  readContent,
  readLog,
  type Store,
  type StoredSnapshot,
} from '@joinery/sync'
import { documentAttributes } from './attributes.ts'
import { readSnapshotAttributes } from './snapshot-attributes.ts'

export interface StoredState {
  /** Absent if the log is complete. */
  readonly snapshot: StoredSnapshot | undefined
  /** The version after which `tail` starts. The tail extends to the head. */
  readonly tailFrom: number
  /** A bundle of the changes after the snapshot, or undefined if there are none. */
  readonly tail: Uint8Array | undefined
  /** The last stored change of each actor. */
  readonly chain: ReadonlyMap<ActorId, Known>
}

/** Up to this many changes are always sent as they are, without creating a new snapshot. */
const TAIL_CHANGES_MIN = 256
/** The typical size of a change, used to estimate whether the changes after a snapshot outweigh the snapshot. */
const CHANGE_BYTES = 250

/** Whether the changes after a snapshot are few enough to send with it, so that no new snapshot is needed. */
export function isShortTail(changes: number, snapshotBytes: number): boolean {
  return changes <= Math.max(TAIL_CHANGES_MIN, snapshotBytes / CHANGE_BYTES)
}

/** Reads a document's stored form. Returns undefined if its log is long, holds a snapshot or was just compacted. */
export async function readStoredState(
  store: Pick<Store, 'snapshot' | 'log'>,
  head: DocumentHead,
): Promise<StoredState | undefined> {
  const content = await readContent(store, head, { isWanted: isShortTail })
  if (content === undefined) return undefined
  const { snapshot, log } = content
  const covered = snapshot === undefined ? new Map() : readSnapshotAttributes(snapshot.attributes).chain
  const changes = log.map(({ change }) => change)
  // A snapshot in the log was recovered from a client, and cannot be sent in a bundle.
  if (covered === undefined || changes.some(isSnapshot)) return undefined
  const chain = new Map<ActorId, Known>(covered)
  // Each actor's changes are logged in order, so the last entry wins.
  for (const change of changes) {
    const { header, check } = readChange(change)
    chain.set(header.actor, { known: header.first + header.length - 1, knownCheck: check })
  }
  const tailFrom = snapshot?.version ?? head.compactedVersion
  return { snapshot, tailFrom, tail: changes.length === 0 ? undefined : encodeBundle(changes), chain }
}

export interface ReadBundleOptions {
  readonly after: number
  readonly changesMax: number
  readonly onRead?: ((entries: readonly LogEntry[]) => void) | undefined
}

/** Bundles the changes from `after` to the head. Returns undefined if there are too many or some are unavailable. */
export async function readBundle(
  store: Pick<Store, 'log'>,
  head: DocumentHead,
  { after, changesMax, onRead }: ReadBundleOptions,
): Promise<Uint8Array | undefined> {
  const oldest = Math.max(head.compactedVersion, documentAttributes(head).base)
  if (after < oldest || head.version - after > changesMax) return undefined
  const entries = await readLog(store, head, { after })
  if (entries !== undefined) onRead?.(entries)
  const changes = entries?.map(({ change }) => change)
  return changes === undefined || changes.some(isSnapshot) ? undefined : encodeBundle(changes)
}
