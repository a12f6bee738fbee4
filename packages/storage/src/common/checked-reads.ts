/**
 * Reads that detect damage. A checksum reveals a modified record, and a document's head reveals a missing one. Both
 * throw `DamagedRecordError`.
 */
import type { DocumentHead, DocumentKey, LogEntry, LogOptions, OnDamaged, StoredSnapshot } from '@joinery/sync'
import { DamagedRecordError } from '@joinery/sync/internal/store'
import type { Answer, Reads } from './adapter.ts'
import { checkedEntry, checkedHead, checkedSnapshot } from './checked-records.ts'
import type { Unchecked } from './checksums.ts'
import { damaged } from './failure.ts'

/** Runs one read operation against a database adapter. */
export type Ask<Source> = <R>(read: (reads: Reads<Source>, source: Source) => Answer<R>) => Answer<R>

export async function readHead<Source>(ask: Ask<Source>, key: DocumentKey): Promise<DocumentHead | undefined> {
  const head = await ask((reads, source) => reads.head(source, key))
  return head && checkedHead(head, key)
}

export async function readEntries<Source>(
  ask: Ask<Source>,
  key: DocumentKey,
  { after, limit, onDamaged }: LogOptions,
): Promise<readonly LogEntry[]> {
  const some = (count: number) => ask((reads, source) => reads.log(source, key, { after, limit: count }))
  const read = async () => {
    const log = await readIntact(some, checkedEntry, { limit, onDamaged })
    if (!onDamaged && log.some(({ version }, i) => version !== log[0]!.version + i)) throw damaged('change', key)
    return log
  }
  const found = await read()
  if (onDamaged || (found.length === limit && found[0]!.version === after + 1)) return found
  return requireComplete(ask, { key, type: 'change', found, read }, (log, { version, compactedVersion }) => {
    const before = Math.max(after, compactedVersion)
    const count = Math.min(limit, version - before)
    return count > 0 && log[count - 1]?.version !== before + count
  })
}

export async function readSnapshot<Source>(ask: Ask<Source>, key: DocumentKey): Promise<StoredSnapshot | undefined> {
  const read = async () => {
    const snapshot = await ask((reads, source) => reads.snapshot(source, key))
    return snapshot && checkedSnapshot(snapshot, key)
  }
  const found = await read()
  const part = { key, type: 'snapshot', found, read } as const
  return found ?? requireComplete(ask, part, (snapshot, head) => !snapshot && head.snapshotVersion > 0)
}

export async function readTombstone<Source>(ask: Ask<Source>, key: DocumentKey): Promise<LogEntry | undefined> {
  const read = async () => {
    const tombstone = await ask((reads, source) => reads.tombstone(source, key))
    return tombstone && checkedEntry(tombstone, 'tombstone')
  }
  const found = await read()
  // Without a snapshot, the log can only have been truncated by a deletion, which leaves a tombstone.
  const isMissing = (tombstone: unknown, head: DocumentHead) =>
    !tombstone && head.snapshotVersion === 0 && head.compactedVersion > 0
  return found ?? requireComplete(ask, { key, type: 'tombstone', found, read }, isMissing)
}

interface Part<T> {
  readonly key: DocumentKey
  readonly type: 'change' | 'snapshot' | 'tombstone'
  readonly found: T
  readonly read: () => Promise<T>
}

/**
 * Returns a document's log, snapshot or tombstone, or throws if the head shows that data is missing. A concurrent write
 * can have the same symptom, so the data is read again between two reads of the head.
 */
async function requireComplete<Source, T>(
  ask: Ask<Source>,
  { key, type, found, read }: Part<T>,
  isIncomplete: (part: T, head: DocumentHead) => boolean,
): Promise<T> {
  const before = await readHead(ask, key)
  if (!before || !isIncomplete(found, before)) return found
  const again = await read()
  if (!isIncomplete(again, before)) return again
  const after = await readHead(ask, key)
  // Both compaction and deletion change `compactedVersion`. If neither happened, the record is lost.
  if (after?.compactedVersion === before.compactedVersion) throw damaged(type, key)
  return again
}

interface IntactOptions {
  readonly limit: number
  readonly onDamaged?: OnDamaged | undefined
}

/**
 * Returns the first `limit` intact records of a listing. If some are damaged, rereads from the start with a larger
 * limit, because a damaged record's key cannot be trusted as a cursor.
 */
export async function readIntact<T>(
  read: (limit: number) => Answer<readonly Unchecked<T>[]>,
  check: (record: Unchecked<T>) => T,
  { limit, onDamaged }: IntactOptions,
): Promise<readonly T[]> {
  for (let count = limit; ; count *= 2) {
    const found = await read(count)
    const intact: T[] = []
    const errors: DamagedRecordError[] = []
    for (const record of found) {
      if (intact.length === limit) break
      try {
        intact.push(check(record))
      } catch (error) {
        if (!onDamaged || !(error instanceof DamagedRecordError)) throw error
        errors.push(error)
      }
    }
    if (intact.length < limit && found.length === count) continue
    for (const error of errors) onDamaged?.(error)
    return intact
  }
}
