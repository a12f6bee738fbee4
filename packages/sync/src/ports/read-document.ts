/**
 * Reads a document while others may be writing to it. The parts are read separately, so a concurrent compaction or
 * deletion can make them inconsistent. Such a read returns undefined, and `readConsistently` retries it.
 */
import { explain } from '@joinery/core/internal'
import { StoreError } from '../errors.ts'
import type { DocumentHead, DocumentKey, LogEntry, Store, StoredSnapshot } from './store.ts'

/** The content of a document: its snapshot, if there is one, and the log after it. */
export interface StoredContent {
  /** The latest snapshot, if the document has one. */
  readonly snapshot: StoredSnapshot | undefined
  /** The changes after the snapshot, oldest first. */
  readonly log: readonly LogEntry[]
}

/** Selects a range of a document's log. */
export interface ReadLogOptions {
  /** Read the entries after this version. */
  readonly after: number
  /** The last version to read. Default: the head's version. */
  readonly upTo?: number
  /** Maximum number of entries to read at a time. */
  readonly pageEntriesMax?: number
}

/** Options for reading a document's snapshot and log. */
export interface ReadContentOptions extends Pick<ReadLogOptions, 'pageEntriesMax'> {
  /** Called before the log is read. If it returns false, the read stops and returns undefined. */
  readonly isWanted?: (entries: number, snapshotBytes: number) => boolean
}

const PAGE_ENTRIES_MAX = 1_000

/** Reads a document's log. Returns undefined if a version is missing or belongs to another incarnation. */
export async function readLog(
  store: Pick<Store, 'log'>,
  { key, incarnation, version }: DocumentHead,
  { after, upTo = version, pageEntriesMax = PAGE_ENTRIES_MAX }: ReadLogOptions,
): Promise<readonly LogEntry[] | undefined> {
  const log: LogEntry[] = []
  for (let last = after; last < upTo;) {
    const page = await store.log(key, { after: last, limit: Math.min(pageEntriesMax, upTo - last) })
    if (page.length === 0) return undefined
    for (const entry of page) {
      last += 1
      if (entry.version !== last || entry.incarnation !== incarnation) return undefined
      log.push(entry)
    }
  }
  return log
}

/** Reads a non-deleted document at `head.version`. Returns undefined if its snapshot is now beyond that version. */
export async function readContent(
  store: Pick<Store, 'log' | 'snapshot'>,
  head: DocumentHead,
  { isWanted, ...options }: ReadContentOptions = {},
): Promise<StoredContent | undefined> {
  const { key, version, incarnation, snapshotVersion, compactedVersion } = head
  const snapshot = snapshotVersion > 0 ? await store.snapshot(key) : undefined
  const after = snapshot?.version ?? compactedVersion
  if (snapshotVersion > 0 && (snapshot?.incarnation !== incarnation || after > version)) return undefined
  if (isWanted?.(version - after, snapshot?.bytes.length ?? 0) === false) return undefined
  const log = await readLog(store, head, { ...options, after })
  return log && { snapshot, log }
}

/** Returns the snapshot and changes in the form that `Doc.load` accepts. */
export function blocksOf({ snapshot, log }: StoredContent): Uint8Array[] {
  return [...(snapshot === undefined ? [] : [snapshot.bytes]), ...log.map(({ change }) => change)]
}

/**
 * Reads a document's head and passes it to `read`, retrying while `read` returns undefined. Returns undefined if the
 * document does not exist. Throws `STORE_CONFLICT` after `attemptsMax` attempts.
 */
export async function readConsistently<Read>(
  store: Pick<Store, 'head'>,
  key: DocumentKey,
  read: (head: DocumentHead) => Promise<Read | undefined>,
  attemptsMax = 5,
): Promise<Read | undefined> {
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const head = await store.head(key)
    if (head === undefined) return undefined
    const found = await read(head)
    if (found !== undefined) return found
  }
  throw new StoreError(
    'STORE_CONFLICT',
    explain(`document ${JSON.stringify(key.id)} kept changing while being read`) ?? 'the document kept changing',
  )
}
