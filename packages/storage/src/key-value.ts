/**
 * A store backed by any key-value storage, such as React Native's AsyncStorage or MMKV, files, or a service. All data
 * is also kept in memory.
 */
import { type Store, StoreError } from '@joinery/sync'
import type { Adapter, Write } from './common/adapter.ts'
import { adapterStore } from './common/adapter-store.ts'
import { toStoreError } from './common/failure.ts'
import { type Outcome, refused, runWrite } from './common/outcome.ts'
import { newStoreId, platformRandom, type RandomBytes } from './common/random.ts'
import { applyChange, changesTo } from './key-value/change.ts'
import { Journal, type KeyValues } from './key-value/journal.ts'
import { defaultKeyValueLimits, type KeyValueLimits } from './key-value/limits.ts'
import { KeyValueTransaction } from './key-value/transaction.ts'
import { Medium } from './memory/medium.ts'
import { memoryReads } from './memory/reads.ts'

export type { KeyValueLimits, KeyValues }

/** Options for opening a store on top of a key-value storage. */
export interface KeyValueStoreOptions {
  /** The prefix of all keys. Default `joinery`. */
  readonly name?: string
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<KeyValueLimits>
  /** A secure source of random bytes. Required on platforms without `crypto.getRandomValues`, like React Native. */
  readonly randomBytes?: RandomBytes
}

/** The names of the stores open in this process, by backend. */
const open = new WeakMap<KeyValues, Set<string>>()

/**
 * Opens the store. Rejects with `STORE_LOCKED` if it is already open in this process, `STORE_FORMAT` if it is
 * incomplete or has another format, or `STORE_ARGUMENT`, `STORE_IO` or `STORE_FULL`.
 */
export async function keyValueStore(values: KeyValues, options: KeyValueStoreOptions = {}): Promise<Store> {
  const { name = 'joinery' } = options
  const limits = { ...defaultKeyValueLimits, ...options.limits }
  checkArguments(values, options)
  const names = open.get(values) ?? new Set()
  if (names.has(name)) throw new StoreError('STORE_LOCKED', `store "${name}" is already open`)
  open.set(values, names.add(name))
  try {
    const medium = new Medium()
    const journal = new Journal({ values, name, limits })
    for (const change of await journal.read()) applyChange(medium, change)
    // An acknowledged write may have been lost, so assign a new id, as after a restore from backup.
    if (journal.hasLostLast) medium.storeId = undefined
    const continuous = medium.storeId !== undefined
    medium.storeId ??= newStoreId(options.randomBytes ?? platformRandom)
    if (!continuous) await journal.rewrite(changesTo(medium))
    const adapter: Adapter<Medium, KeyValueTransaction> = {
      identity: { storeId: medium.storeId, continuous, ...(journal.hasLostLast && { missingSteps: 1 }) },
      reads: memoryReads,
      source: medium,
      flush: (writes) => flush(writes, medium, journal),
      purge: (nowMs, limit, submit) => submit({ run: (transaction) => transaction.purgeReceipts(nowMs, limit) }),
      failure,
      release: () => void names.delete(name),
    }
    const schedule = (run: () => void): void => void Promise.resolve().then(run)
    return adapterStore(adapter, { limits, schedule })
  } catch (error) {
    names.delete(name)
    throw failure(error, `cannot open "${name}"`)
  }
}

/** Appends a batch of writes to the journal as one record, and only then makes them visible to reads. */
async function flush(
  writes: readonly Write<KeyValueTransaction>[],
  medium: Medium,
  journal: Journal,
): Promise<readonly Outcome[]> {
  try {
    const transaction = new KeyValueTransaction(medium)
    const outcomes = writes.map((write) => runWrite(write, transaction))
    if (transaction.changes.length === 0) return outcomes
    await journal.append(transaction.changes)
    for (const change of transaction.changes) applyChange(medium, change)
    if (journal.isLong) {
      await journal.rewrite(changesTo(medium)).catch(() => {
        // A failed rewrite loses no data and only wastes space. It is retried after the journal grows again.
      })
    }
    return outcomes
  } catch (error) {
    const reason = failure(error, 'the write failed')
    return writes.map(() => refused(reason))
  }
}

function checkArguments(values: KeyValues, { limits, randomBytes }: KeyValueStoreOptions): void {
  for (const name of ['get', 'put', 'list', 'remove'] as const) {
    if (typeof values?.[name] !== 'function') throw new StoreError('STORE_ARGUMENT', `\`${name}\` is not a function`)
  }
  if (limits?.valueLengthMax !== undefined && !(limits.valueLengthMax >= 1)) {
    throw new StoreError('STORE_ARGUMENT', '`valueLengthMax` must be at least 1')
  }
  if (randomBytes === undefined && typeof crypto === 'undefined') {
    throw new StoreError('STORE_ARGUMENT', 'this platform has no crypto: pass `randomBytes`')
  }
}

/** Detects full storage from the error message, because backends have no common error codes. */
function failure(error: unknown, doing: string): StoreError {
  return toStoreError(error, doing, /quota|full|no space/i.test(String(error)) ? 'STORE_FULL' : 'STORE_IO')
}
