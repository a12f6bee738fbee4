/** What a journaled store asks of its database. Arguments and results can be passed between threads. */
import type { DamagedRecord, OnDamaged, Store, StoreError, StoreIdentity } from '@joinery/sync'
import type { SpareSpace } from '../../common/disk-space.ts'
import { type Outcome, refused } from '../../common/outcome.ts'
import { type Structure, saveCounters } from '../../common/structure.ts'
import type { Counters } from '../deferred-index.ts'
import { type DirectStore, openDirectStore } from '../direct-store.ts'
import { storeFailure } from '../failure.ts'
import type { SqliteStoreOptions } from '../options.ts'
import { readSpareSpace } from '../spare-space.ts'
import { type Expectation, findAppendable, type RowIds } from '../transaction.ts'
import { type AttachedJournal, abandonJournal } from './lifecycle.ts'
import { decodeRecords } from './records.ts'

/** Where the next record continues the database. */
export type Progress = Pick<Counters, 'transactions' | 'lastPosition'>

export interface Description {
  /** The real path of the database. */
  readonly file: string
  readonly identity: StoreIdentity
  readonly progress: Progress
  readonly spare: SpareSpace
  /** Undefined if the store has to work without a journal. */
  readonly journal: Pick<AttachedJournal, 'token' | 'bytes' | 'isRecovered'> | undefined
}

/** The result of a listing, and the damaged records that it has skipped. */
export interface Listed<T> {
  readonly found: T
  readonly damaged: readonly DamagedRecord[]
}

export interface Written {
  readonly outcomes: readonly Outcome[]
  readonly progress: Progress
  readonly spare: SpareSpace
  /** Whether SQLite has flushed every record. */
  readonly isFlushed: boolean
}

/** The writes that take a transaction number or positions, and so must not overlap with a record. */
interface Writes
  extends Pick<DirectStore['store'], 'commit' | 'setValue' | 'importDocument' | 'importReceipts' | 'forget'> {
  raiseCounters(): Promise<void>
  eraseJournal(): Promise<void>
}

export type WriteCall = { [Name in keyof Writes]: readonly [Name, ...Parameters<Writes[Name]>] }[keyof Writes]

/** A listing of the store. `skips` replaces its callback `onDamaged`. */
type Listing<Name extends keyof Store> = Store[Name] extends (...args: infer Args) => Promise<infer Found>
  ? (skips: boolean, ...args: Args) => Promise<Listed<Found>>
  : never

type Reads = Pick<DirectStore['store'], 'head' | 'snapshot' | 'tombstone' | 'receipt' | 'value' | 'usage'> & {
  readonly [Name in 'log' | 'tenantLog' | 'documents' | 'tenants' | 'receipts' | 'values']: Listing<Name>
}

export interface DatabaseCalls
  extends Reads,
    Pick<DirectStore['store'], 'purgeReceipts' | 'scrub' | 'close'>,
    Pick<Structure, 'headless' | 'hasLowCounters' | 'countUnchecked'> {
  describe(): Promise<Description>
  lost(): Promise<StoreError>
  compact(...args: Parameters<Store['compact']>): Promise<SpareSpace>
  /** Takes records, which reads see from now on. `commit` also commits them, without a flush. */
  catchUp(records: Uint8Array, step: 'apply' | 'commit'): Promise<void>
  /** Returns the row ids of each document that is in the expected state. */
  rowIds(expected: readonly Expectation[]): Promise<readonly (RowIds | undefined)[]>
  /** Moves the journal into the database at once, because the process is exiting without `close`. */
  abandon(): void
  /** Stores a group of writes, after all records. */
  write(calls: readonly WriteCall[]): Promise<Written>
}

/** Opens the database with its journal attached. */
export async function openDatabase(options: SqliteStoreOptions): Promise<DatabaseCalls> {
  return callsOf(await openDirectStore(options))
}

function callsOf(direct: DirectStore): DatabaseCalls {
  const { store, structure, opened, group } = direct
  const { file, identity, journal, counters, statements } = opened
  const writes = writesOf(direct)
  const progress = (): Progress => ({ transactions: counters.transactions, lastPosition: counters.lastPosition })
  const spare = (): SpareSpace => readSpareSpace(opened)
  const outcomeOf = async ([name, ...args]: WriteCall): Promise<Outcome> => {
    try {
      return { ok: true, value: await Reflect.apply(writes[name], undefined, args) }
    } catch (error) {
      return refused(storeFailure(error, 'cannot write to the store'))
    }
  }
  return {
    ...readsOf(store),
    async describe() {
      const shown = journal && { token: journal.token, bytes: journal.bytes, isRecovered: journal.isRecovered }
      return { file, identity, progress: progress(), spare: spare(), journal: shown }
    },
    lost: () => store.lost,
    async catchUp(records, step) {
      journal?.backlog.add(decodeRecords(records))
      if (!group.hasFailed) journal?.backlog[step]()
    },
    async rowIds(expected) {
      journal?.backlog.apply()
      return expected.map((one) => findAppendable(statements, one))
    },
    abandon() {
      if (journal && !group.hasFailed && !opened.findFileGone()) abandonJournal(opened, journal)
    },
    async write(calls) {
      const outcomes = await Promise.all(calls.map(outcomeOf))
      return { outcomes, progress: progress(), spare: spare(), isFlushed: group.flushed === counters.transactions }
    },
    compact: (key, snapshot, keepAfter) => store.compact(key, snapshot, keepAfter).then(spare),
    purgeReceipts: (nowMs) => store.purgeReceipts(nowMs),
    scrub: () => store.scrub(),
    headless: structure.headless,
    hasLowCounters: structure.hasLowCounters,
    countUnchecked: structure.countUnchecked,
    close: () => store.close(),
  }
}

function writesOf({ store, structure, opened }: DirectStore): Writes {
  return {
    commit: store.commit.bind(store),
    setValue: store.setValue.bind(store),
    importDocument: store.importDocument.bind(store),
    importReceipts: store.importReceipts.bind(store),
    forget: store.forget,
    raiseCounters: structure.raiseCounters,
    async eraseJournal(): Promise<void> {
      await saveCounters(store)
      opened.journal?.erase()
    },
  }
}

function readsOf(store: DirectStore['store']): Reads {
  return {
    head: store.head.bind(store),
    snapshot: store.snapshot.bind(store),
    tombstone: store.tombstone.bind(store),
    receipt: store.receipt.bind(store),
    value: store.value.bind(store),
    usage: store.usage,
    log: (skips, key, range) => listed(skips, (onDamaged) => store.log(key, { ...range, onDamaged })),
    tenantLog: (skips, tenant, range) => listed(skips, (onDamaged) => store.tenantLog(tenant, { ...range, onDamaged })),
    documents: (skips, tenant, page) => listed(skips, (onDamaged) => store.documents(tenant, { ...page, onDamaged })),
    tenants: (skips, page) => listed(skips, (onDamaged) => store.tenants({ ...page, onDamaged })),
    receipts: (skips, tenant, page) => listed(skips, (onDamaged) => store.receipts(tenant, { ...page, onDamaged })),
    values: (skips, prefix) => listed(skips, (onDamaged) => store.values(prefix, onDamaged)),
  }
}

/** @param skips whether damaged records are skipped and returned, instead of failing the listing. */
async function listed<T>(skips: boolean, list: (onDamaged: OnDamaged | undefined) => Promise<T>): Promise<Listed<T>> {
  const damaged: DamagedRecord[] = []
  return { found: await list(skips ? ({ record }) => damaged.push(record) : undefined), damaged }
}
