/** Assembles a store around an open database, either the original or a salvaged copy. */
import type { Store } from '@joinery/sync'
import { currentReads } from '../common/current-records.ts'
import { type DiskSpace, fullDisk } from '../common/disk-space.ts'
import { type FileWatch, startFileWatch } from '../common/file-watch.ts'
import { type ForgettingAdapter, forgettingStore } from '../common/forgetting-store.ts'
import { possibleLoss } from '../common/loss.ts'
import { platformRandom, type RandomBytes } from '../common/random.ts'
import { withStandIn } from '../common/stand-in.ts'
import { saveCounters, withStructure } from '../common/structure.ts'
import { zlibCodec } from '../common/zlib-codec.ts'
import { storeFailure } from './failure.ts'
import { forgetting } from './forget.ts'
import { groupOver } from './group.ts'
import { defaultLevelLimits, type LevelLimits } from './limits.ts'
import type { OpenedStore, OpenOptions } from './open.ts'
import { levelReads, type ReadContext, readDueExpiries } from './reads.ts'
import { scrub } from './scrub.ts'
import { levelStructure } from './structure.ts'
import type { LevelTransaction } from './transaction.ts'

/** Options for opening a store in a LevelDB directory. */
export interface LevelStoreOptions {
  /** The directory; it is created when missing, and must be empty or a store. */
  readonly path: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<LevelLimits>
  /** The source of randomness for the store id and fencing token. Default: `crypto.getRandomValues`. */
  readonly random?: RandomBytes
  /** Returns the disk space for a directory. Default: queries the file system. */
  readonly space?: (directory: string) => DiskSpace
  /** Defers a flush until the current event loop turn's I/O has been handled. Default: `setImmediate`. */
  readonly schedule?: (run: () => void) => void
}

export async function storeOver(
  open: (options: OpenOptions) => Promise<OpenedStore>,
  options: LevelStoreOptions,
): Promise<Store> {
  const { path, random = platformRandom, schedule = setImmediate, space } = options
  const limits = { ...defaultLevelLimits, ...options.limits }
  try {
    const opened = await open({ path, random, limits })
    const source = { database: opened.database, tables: opened.tables, limits }
    const full = fullDisk(path, { ...limits, space })
    const { lost, lose } = possibleLoss()
    const fileWatch = startFileWatch(opened.findGone, lose)
    const guard = <T>(read: () => T): T => {
      if (fileWatch.gone !== undefined) throw fileWatch.gone
      return read()
    }
    const flush = groupOver({ ...opened, fileWatch, full, lose })
    const adapter: ForgettingAdapter<ReadContext, LevelTransaction> = {
      identity: opened.established.identity,
      lost: Promise.race([lost, opened.tables.damaged]),
      full,
      compression: zlibCodec,
      reads: currentReads(levelReads),
      source,
      guard,
      flush,
      async purge(nowMs, limit, submit) {
        const expiries = await readDueExpiries(source, nowMs, limit)
        return submit({ isSmall: true, run: (transaction) => transaction.purgeReceipts(expiries) })
      },
      forgetting: (keys) => guard(() => forgetting(source, keys)),
      // Verify first: scrubbing compacts all tables, which would hide any damage.
      scrub: () => guard(() => opened.tables.checkAll()).then(() => scrub(opened.database)),
      failure: storeFailure,
      release: () => release(opened, fileWatch),
    }
    const store = forgettingStore(adapter, { limits, schedule })
    const raiseTo = (position: number) => {
      opened.counters.lastPosition = Math.max(opened.counters.lastPosition, position)
      return saveCounters(store)
    }
    return withStructure(withStandIn(store, fileWatch), levelStructure(source, raiseTo), storeFailure)
  } catch (error) {
    throw storeFailure(error, `cannot open ${path}`)
  }
}

async function release({ database, established, driveCache }: OpenedStore, fileWatch: FileWatch): Promise<void> {
  fileWatch.close()
  try {
    await database.close()
  } finally {
    established.fence.close()
    await driveCache?.close()
  }
}
