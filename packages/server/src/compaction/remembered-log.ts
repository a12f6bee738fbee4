/** Lets the snapshot and the checkpoints of one compaction share a single read of the log. */
import type { LogEntry, Store } from '@joinery/sync'
import { compactionLogBytesMax } from '../documents/limits.ts'

/**
 * Returns a log reader for one document that caches entries up to version `upTo`. Later entries are always read from
 * the store, so a concurrent erasure or deletion is still detected. A page may be shorter than its limit.
 */
export function rememberedLog(store: Pick<Store, 'log'>, upTo: number): Store['log'] {
  const entries = new Map<number, LogEntry>()
  let bytes = 0
  const remember = (entry: LogEntry): void => {
    bytes += entry.change.length + entry.attributes.length
    if (entry.version <= upTo && bytes <= compactionLogBytesMax) entries.set(entry.version, entry)
  }
  return async (key, range) => {
    const known = pageOf(entries, range)
    if (known.length > 0) return known
    const page = await store.log(key, range)
    for (const entry of page) remember(entry)
    return page
  }
}

function pageOf(entries: ReadonlyMap<number, LogEntry>, { after, limit }: Parameters<Store['log']>[1]): LogEntry[] {
  const page: LogEntry[] = []
  while (page.length < limit) {
    const entry = entries.get(after + page.length + 1)
    if (entry === undefined) break
    page.push(entry)
  }
  return page
}
