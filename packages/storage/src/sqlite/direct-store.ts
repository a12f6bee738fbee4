/** The store that reads and writes SQLite on the thread that calls it. */
import { dirname } from 'node:path'
import type { Store } from '@joinery/sync'
import { currentReads } from '../common/current-records.ts'
import { fullDisk } from '../common/disk-space.ts'
import { type FileWatch, startFileWatch } from '../common/file-watch.ts'
import { type ForgettingAdapter, forgettingStore } from '../common/forgetting-store.ts'
import { possibleLoss } from '../common/loss.ts'
import { platformRandom } from '../common/random.ts'
import { type Select, sqlReads } from '../common/sql-reads.ts'
import { withStandIn } from '../common/stand-in.ts'
import { type Structure, saveCounters, withStructure } from '../common/structure.ts'
import { zlibCodec } from '../common/zlib-codec.ts'
import { nodeDriver, rollBack } from './driver.ts'
import { storeFailure } from './failure.ts'
import { Group } from './group.ts'
import { endJournal } from './journal/lifecycle.ts'
import { defaultSqliteLimits } from './limits.ts'
import { openLogFile } from './log-file.ts'
import { type OpenedStore, openStore } from './open.ts'
import type { SqliteStoreOptions } from './options.ts'
import { releaseDatabase, releaseMovedDatabase } from './release.ts'
import { scrub } from './scrub.ts'
import { selectFrom } from './select.ts'
import { readSpareSpace } from './spare-space.ts'
import { sqliteStructure } from './structure.ts'
import type { SqliteTransaction } from './transaction.ts'
import { readUsage } from './usage.ts'

export interface DirectStore {
  readonly store: Store & Required<Pick<Store, 'forget' | 'usage' | 'scrub' | 'lost'>>
  readonly structure: Structure
  readonly opened: OpenedStore
  readonly group: Group
}

export async function openDirectStore(options: SqliteStoreOptions): Promise<DirectStore> {
  const { path, random = platformRandom, schedule = setImmediate, openLog = openLogFile, space } = options
  const limits = { ...defaultSqliteLimits, ...options.limits }
  const driver = options.driver ?? nodeDriver
  const opened = openStore({ path, driver, random, limits, openLog, wantsJournal: options.journal === true })
  const { journal } = opened
  const full = fullDisk(dirname(opened.file), { ...limits, space, spare: () => readSpareSpace(opened) })
  const { lost, lose } = possibleLoss()
  const fileWatch = startFileWatch(() => opened.findFileGone() ?? opened.findLogGone() ?? journal?.findGone(), lose)
  const group = new Group({ ...opened, fileWatch, full, lose })
  const adapter: ForgettingAdapter<Select, SqliteTransaction> = {
    identity: opened.identity,
    lost,
    full,
    compression: zlibCodec,
    reads: currentReads(sqlReads),
    source: selectFrom(opened, () => journal?.backlog.apply()),
    guard: (read) => group.read(read),
    flush: (writes) => group.flush(writes),
    purge: (nowMs, limit, submit) =>
      submit({ isSmall: true, isUpkeep: true, run: (transaction) => transaction.purgeReceipts(nowMs, limit) }),
    forgetting: (keys) => ({ isSmall: true, run: (transaction) => transaction.forget(keys) }),
    usage(tenant) {
      journal?.backlog.apply()
      return readUsage(opened, tenant)
    },
    scrub: async () => group.read(() => scrub(opened)),
    failure: storeFailure,
    release: () => release(opened, fileWatch, group),
  }
  const store = forgettingStore(adapter, { limits, schedule }) as DirectStore['store']
  const structure = sqliteStructure(opened, () => saveCounters(store))
  withStructure(withStandIn(store, fileWatch), structure, storeFailure)
  return { store, structure, opened, group }
}

function release(opened: OpenedStore, fileWatch: FileWatch, { hasFailed }: Group): void {
  const { log, journal, database, file, fence, findFileGone } = opened
  fileWatch.close()
  try {
    // After a failed flush, the journal may have the only durable copy of acknowledged writes.
    if (hasFailed) rollBack(database)
    else if (journal) endJournal(database, journal)
  } finally {
    fence.close()
    log.close()
    if (findFileGone() === undefined) releaseDatabase(database, file)
    else releaseMovedDatabase(database)
  }
}
