/** Makes plain appends durable with one small write, and passes them to the database in bulk. See `DESIGN.md`. */
import type { Commit, DocumentKey, LogEntry } from '@joinery/sync'
import type { Database } from '../thread/database.ts'
import type { RowIds } from '../transaction.ts'
import type { Description, Progress, Written } from './database-calls.ts'
import type { JournalFile } from './file.ts'
import { type Append, Records } from './records.ts'

/** Records are passed on in steps of this size, so that a read has few to wait for. */
const STEP_BYTES = 12_288
/** How long a record waits for SQLite's commit. */
const COMMIT_MS = 1_000
/** Beyond this many records between two commits, only one in so many checks the file system. */
const CHECK_INTERVAL = 32
/** The number of documents whose tips are remembered, at about 200 bytes each. */
const TIPS_MAX = 50_000

/** The part of a document's head that decides an append. */
interface Tip extends RowIds {
  readonly incarnation: string
  version: number
}

/** A group that has become a record. */
interface Appended {
  readonly entries: readonly (readonly LogEntry[])[]
  /** Calls `done` once the record is durable, or with an error if it may not be. */
  flush(done: (error: Error | null) => void): void
}

export interface JournalParts extends NonNullable<Description['journal']> {
  readonly database: Database
  readonly file: JournalFile
  readonly progress: Progress
}

export class Journal {
  readonly #parts: JournalParts
  readonly #records: Records
  readonly #tips = new Map<string, Tip>()
  /** Undefined while the journal accepts nothing, until SQLite has flushed all records. */
  #progress: Progress | undefined
  /** The offsets after the last record that the database was given, and after the last durable one. */
  #passed: number
  #durable: number
  #timer: NodeJS.Timeout | undefined
  /** The number of records since the timer was set. */
  #recent = 0

  constructor(parts: JournalParts) {
    this.#parts = parts
    this.#records = new Records(Buffer.alloc(parts.bytes), parts.token)
    this.#passed = this.#durable = this.#records.end
    this.#progress = parts.isRecovered ? undefined : parts.progress
  }

  /** Whether the next group should look for a full disk and for moved files, which costs more than its write. */
  get isCheckDue(): boolean {
    return this.#recent < CHECK_INTERVAL || this.#recent % CHECK_INTERVAL === 0
  }

  /** Asks the database for the tips that `append` will need. Returns undefined if none is missing. */
  findTips(commits: readonly Commit[]): Promise<void> | undefined {
    if (this.#tips.size > TIPS_MAX) this.#tips.clear()
    const missing = commits.filter(({ key }) => !this.#tips.has(nameOf(key)))
    return missing.length === 0 || this.#progress === undefined ? undefined : this.#fetchTips(missing)
  }

  /** Adds plain appends as one record, which the caller must flush. Returns undefined if SQLite has to take them. */
  append(commits: readonly Commit[]): (Appended & Progress) | undefined {
    if (this.#progress === undefined) return undefined
    const appends: Append[] = []
    let { lastPosition } = this.#progress
    for (const commit of commits) {
      const tip = this.#tips.get(nameOf(commit.key))
      if (tip?.version !== commit.expectedVersion || tip.incarnation !== commit.incarnation) return undefined
      appends.push({ ids: tip, entries: entriesOf(commit, lastPosition) })
      tip.version += commit.entries.length
      lastPosition += commit.entries.length
    }
    const transactions = this.#progress.transactions + 1
    const offset = this.#records.end
    const record = this.#records.add(transactions, appends)
    if (record === undefined) return undefined
    this.#progress = { transactions, lastPosition }
    const flush: Appended['flush'] = (done) =>
      this.#parts.file.write(record, offset, (error) => {
        if (error === null) this.#flushed(offset + record.length)
        done(error)
      })
    return { entries: appends.map(({ entries }) => entries), flush, transactions, lastPosition }
  }

  /** Forgets the tips of documents that SQLite is about to write, including those of a group that `append` declined. */
  forgetTips(keys: readonly DocumentKey[]): void {
    for (const key of keys) this.#tips.delete(nameOf(key))
  }

  /** Continues after writes that went to SQLite: at the beginning of the file, if SQLite has flushed all records. */
  resume({ progress, isFlushed }: Written): void {
    if (isFlushed) {
      this.#records.rewind(this.#parts.token)
      this.#passed = this.#durable = this.#records.end
    }
    this.#progress = isFlushed || progress.transactions === this.#progress?.transactions ? progress : undefined
  }

  /** Accepts nothing until SQLite has flushed all records. */
  suspend(): void {
    this.#progress = undefined
  }

  /** Gives the database the durable records that it lacks. Its later calls see them. */
  pass(): void {
    if (this.#durable > this.#passed) this.#catchUp('apply')
  }

  close(): void {
    clearTimeout(this.#timer)
    this.#parts.file.close()
  }

  async #fetchTips(commits: readonly Commit[]): Promise<void> {
    const expected = commits.map(({ key: { tenant, id }, expectedVersion, incarnation }) => {
      return { key: { tenant, id }, expectedVersion, incarnation }
    })
    this.pass()
    const found = await this.#parts.database.call('rowIds', expected).catch((error) => this.#bypassAfter(error))
    for (const [i, { key, expectedVersion: version, incarnation }] of expected.entries()) {
      const ids = found?.[i]
      if (ids) this.#tips.set(nameOf(key), { document: ids.document, tenant: ids.tenant, incarnation, version })
    }
  }

  #flushed(end: number): void {
    this.#durable = end
    if (end - this.#passed >= STEP_BYTES) this.pass()
    this.#recent += 1
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#recent = 0
      this.#catchUp('commit')
    }, COMMIT_MS).unref()
  }

  #catchUp(step: 'apply' | 'commit'): void {
    const records = this.#records.slice(this.#passed, this.#durable)
    this.#passed = this.#durable
    this.#parts.database.call('catchUp', records, step).catch((error) => this.#bypassAfter(error))
  }

  /** No record is lost. The next group goes to SQLite, and its callers get the error if it persists. */
  #bypassAfter(error: unknown): undefined {
    if (this.#progress) process.emitWarning(`The SQLite store bypasses its journal after an error (${String(error)})`)
    this.suspend()
  }
}

export function isPlainAppend({ kind, attributes, receipt }: Commit): boolean {
  return kind === 'append' && attributes === undefined && receipt === undefined
}

const nameOf = ({ tenant, id }: DocumentKey): string => `${tenant.length}:${tenant}${id}`

function entriesOf({ key: { tenant, id }, incarnation, expectedVersion, entries }: Commit, after: number): LogEntry[] {
  const key = { tenant, id }
  return entries.map(({ change, attributes }, i) => {
    return { key, version: expectedVersion + i + 1, position: after + i + 1, incarnation, change, attributes }
  })
}
