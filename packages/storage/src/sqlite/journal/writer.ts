/** Stores each group of writes, either as a record of the journal or in the database. */
import { dirname } from 'node:path'
import type { Commit, DocumentKey, StoreError } from '@joinery/sync'
import type { Answer } from '../../common/adapter.ts'
import { type FullDisk, fullDisk, type SpareSpace } from '../../common/disk-space.ts'
import { continueFence, type Fence } from '../../common/fence.ts'
import { type FileWatch, startFileWatch, watchFile } from '../../common/file-watch.ts'
import { possibleLoss } from '../../common/loss.ts'
import { type Outcome, refused } from '../../common/outcome.ts'
import { flushFailure, storeFailure } from '../failure.ts'
import { defaultSqliteLimits } from '../limits.ts'
import { openLogFile } from '../log-file.ts'
import type { SqliteStoreOptions } from '../options.ts'
import type { Arguments, CallName, Database, Result } from '../thread/database.ts'
import type { Description, WriteCall } from './database-calls.ts'
import { journalPath, openJournalFile } from './file.ts'
import { isPlainAppend, Journal } from './journal.ts'

export class Writer {
  readonly #loss = possibleLoss()
  readonly lost: Promise<StoreError> = this.#loss.lost
  readonly full: FullDisk
  readonly fileWatch: FileWatch
  readonly #database: Database
  readonly #journal: Journal | undefined
  readonly #fence: Fence | undefined
  /** Ignores the spare space, which only the database knows exactly. */
  readonly #isDiskLow: FullDisk
  #spare: SpareSpace
  #failure: StoreError | undefined

  constructor(database: Database, { file, journal, progress, spare }: Description, options: SqliteStoreOptions) {
    const { openLog = openLogFile, limits, space } = options
    this.#database = database
    const disk = { ...defaultSqliteLimits, ...limits, space }
    this.#spare = spare
    this.#isDiskLow = fullDisk(dirname(file), disk)
    this.full = fullDisk(dirname(file), { ...disk, spare: () => this.#spare })
    const watched = [file, `${file}-wal`, ...(journal ? [journalPath(file)] : [])].map(watchFile)
    if (journal) {
      this.#journal = new Journal({ ...journal, database, progress, file: openJournalFile(journalPath(file), openLog) })
      this.#fence = continueFence(`${file}.fence`, { token: journal.token, transactions: progress.transactions })
    }
    const findGone = () => watched.map((find) => find()).find((path) => path !== undefined)
    this.fileWatch = startFileWatch(findGone, (reason) => this.#fail(reason))
    void database.lost.then((reason) => {
      if (reason.code === 'STORE_GONE') this.fileWatch.check()
      this.#fail(reason)
    })
  }

  /** Calls the database, which sees every acknowledged write by then. */
  async call<Name extends CallName>(name: Name, ...args: Arguments<Name>): Promise<Result<Name>> {
    if (this.#failure) throw this.#failure
    this.#journal?.pass()
    try {
      return await this.#database.call(name, ...args)
    } catch (error) {
      throw storeFailure(error, 'the database failed')
    }
  }

  /** Stores a group of writes. Must not be called concurrently. Never rejects. */
  flush(calls: readonly WriteCall[]): Answer<readonly Outcome[]> {
    const journal = this.#journal
    const commits = plainAppends(calls)
    if (!journal || !commits || this.#failure) return this.#write(calls)
    const append = () => this.#append(journal, commits) ?? this.#write(calls)
    return journal.findTips(commits)?.then(append) ?? append()
  }

  async compact(...args: Arguments<'compact'>): Promise<void> {
    this.#spare = await this.call('compact', ...args)
  }

  async close(): Promise<void> {
    this.fileWatch.close()
    this.#journal?.pass()
    this.#journal?.close()
    this.#fence?.close()
    await this.#database.close()
  }

  #append(journal: Journal, commits: readonly Commit[]): Promise<readonly Outcome[]> | undefined {
    const isChecked = journal.isCheckDue
    const appended = isChecked && this.#isDiskLow() ? undefined : journal.append(commits)
    if (appended === undefined) return undefined
    return new Promise((resolve) => {
      appended.flush((cause) => {
        // Check for moved files before updating the fence file, which may now belong to another store.
        if (isChecked) this.fileWatch.check()
        if (cause !== null) this.#fail(flushFailure('the journal', cause))
        const failure = this.#failure
        if (!failure) this.#fence?.advance(appended.transactions)
        resolve(appended.entries.map((value) => (failure ? refused(failure) : { ok: true, value })))
      })
    })
  }

  async #write(calls: readonly WriteCall[]): Promise<readonly Outcome[]> {
    this.#journal?.forgetTips(calls.flatMap(documentsOf))
    try {
      const written = await this.call('write', calls)
      this.#journal?.resume(written)
      this.#spare = written.spare
      return written.outcomes
    } catch (error) {
      return calls.map(() => refused(error as StoreError))
    }
  }

  #fail(reason: StoreError): void {
    this.#failure ??= reason
    this.#journal?.suspend()
    this.#loss.lose(this.#failure)
  }
}

/** Returns the commits of a group that consists only of plain appends. */
function plainAppends(calls: readonly WriteCall[]): Commit[] | undefined {
  const commits: Commit[] = []
  for (const call of calls) {
    if (call[0] !== 'commit' || !isPlainAppend(call[1])) return undefined
    commits.push(call[1])
  }
  return commits
}

function documentsOf(call: WriteCall): readonly DocumentKey[] {
  if (call[0] === 'commit') return [call[1].key]
  if (call[0] === 'importDocument') return [call[1].head.key]
  return call[0] === 'forget' ? call[1] : []
}
