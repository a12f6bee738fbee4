/** Reads the intact records of a document that may be damaged. */
import {
  DamagedRecordError,
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  type Store,
  type StoredSnapshot,
  StoreError,
} from '@joinery/sync'

export interface Remains {
  readonly key: DocumentKey
  /** Undefined if the head is damaged. */
  readonly head: DocumentHead | undefined
  readonly tombstone: LogEntry | undefined
  readonly snapshot: StoredSnapshot | undefined
  /** The intact log entries, in ascending version order. */
  readonly log: readonly LogEntry[]
  readonly isSnapshotLost: boolean
  readonly isTombstoneLost: boolean
  /** Whether any log entry is present but damaged. */
  readonly hasDamagedEntries: boolean
  /** The last version whose entry is damaged or missing; 0 if there is none. */
  readonly lastLost: number
  /** The last version of the document, as far as it is known. */
  readonly version: number
}

const PAGE = 1_000
const ATTEMPTS_MAX = 5

/**
 * Reads the intact records of a document. Returns undefined if none of its records is damaged.
 * @param withTombstone whether to report a damaged tombstone even if the head is intact.
 */
export async function readRemains(store: Store, key: DocumentKey, withTombstone = true): Promise<Remains | undefined> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const head = await attempted(store.head(key))
    if (head.found === undefined && !head.isLost) return undefined
    const parts = await readParts(store, key, head.found)
    const remains = withTombstone || head.isLost ? parts : { ...parts, isTombstoneLost: false }
    // Retry after a concurrent compaction or deletion, which would be mistaken for lost entries.
    const now = await attempted(store.head(key))
    if (now.found?.compactedVersion !== head.found?.compactedVersion) continue
    const isDamaged = head.isLost || remains.isSnapshotLost || remains.isTombstoneLost || remains.lastLost > 0
    return isDamaged ? remains : undefined
  }
  throw new StoreError('STORE_CONFLICT', `document ${JSON.stringify(key.id)} kept changing during a damage check`)
}

async function readParts(store: Store, key: DocumentKey, head: DocumentHead | undefined): Promise<Remains> {
  const tombstone = await attempted(store.tombstone(key))
  const snapshot = await attempted(store.snapshot(key))
  let hasDamagedEntries = false
  const all = await readIntactLog(store, key, () => {
    hasDamagedEntries = true
  })
  const version = head?.version ?? Math.max(...[tombstone.found, snapshot.found, all.at(-1)].map(versionOf))
  const log = all.filter((entry) => entry.version <= version)
  const first = head?.compactedVersion ?? Math.max(versionOf(tombstone.found), versionOf(snapshot.found))
  const versions = new Set(log.map(versionOf))
  let lastLost = version
  while (lastLost > first && versions.has(lastLost)) lastLost -= 1
  return {
    key,
    head,
    tombstone: tombstone.found,
    snapshot: snapshot.found,
    log,
    hasDamagedEntries,
    isSnapshotLost: snapshot.isLost && snapshot.type === 'snapshot',
    isTombstoneLost: tombstone.isLost && tombstone.type === 'tombstone',
    lastLost: lastLost > first ? lastLost : 0,
    version,
  }
}

/** Whether the document is deleted. If the head is lost, true if only a tombstone remains. */
export function isDeleted({ head, tombstone, snapshot, log, hasDamagedEntries, isSnapshotLost }: Remains): boolean {
  const hasContent = snapshot !== undefined || log.length > 0 || hasDamagedEntries || isSnapshotLost
  return head?.deleted ?? (tombstone !== undefined && !hasContent)
}

const versionOf = (part: { readonly version: number } | undefined): number => part?.version ?? 0

async function readIntactLog(store: Store, key: DocumentKey, onDamaged: () => void): Promise<LogEntry[]> {
  const log: LogEntry[] = []
  for (;;) {
    const page = await store.log(key, { after: versionOf(log.at(-1)), limit: PAGE, onDamaged })
    log.push(...page)
    if (page.length < PAGE) return log
  }
}

interface Attempt<T> {
  readonly found: T | undefined
  readonly isLost: boolean
  /** The type of the damaged record. May be the head, which a store reads to check for a missing record. */
  readonly type?: string
}

async function attempted<T>(read: Promise<T | undefined>): Promise<Attempt<T>> {
  try {
    return { found: await read, isLost: false }
  } catch (error) {
    if (!(error instanceof DamagedRecordError)) throw error
    return { found: undefined, isLost: true, type: error.record.type }
  }
}
