/** Makes plain appends durable with one small write, and passes them to SQLite in bulk. See `DESIGN.md`. */
import type { Commit, LogEntry } from '@joinery/sync'
import type { Write } from '../../common/adapter.ts'
import type { Outcome } from '../../common/outcome.ts'
import type { LogContext } from '../deferred-index.ts'
import type { LogFile } from '../log-file.ts'
import { findAppendable, type RowIds } from '../transaction.ts'
import type { Backlog } from './backlog.ts'
import type { JournalFile } from './file.ts'
import type { Append } from './records.ts'

/** The backlog is applied in steps of this size, which take less than a millisecond. */
const STEP_BYTES = 12_288
/** How long a record waits for SQLite's commit. */
const COMMIT_MS = 1_000
/** Beyond this many records between two commits, only one in so many checks the file system. */
const CHECK_INTERVAL = 32

/** The part of a document's head that decides an append. */
interface Tip extends RowIds {
  readonly incarnation: string
  version: number
}

/** A group that has become a record. */
interface Appended extends Pick<LogFile, 'flush'> {
  readonly outcomes: readonly Outcome[]
}

export interface JournalParts {
  readonly context: LogContext
  readonly file: JournalFile
  readonly backlog: Backlog
  readonly token: Uint8Array
}

export class Journal {
  readonly file: JournalFile
  readonly backlog: Backlog
  readonly #context: LogContext
  readonly #token: Uint8Array
  /** The documents that have records, by tenant and id. Undefined while the journal accepts nothing. */
  #tips: Map<string, Map<string, Tip>> | undefined
  #timer: NodeJS.Timeout | undefined
  /** The number of records since the timer was set. */
  #recent = 0

  /** The journal accepts nothing until it is rewound. */
  constructor({ context, file, backlog, token }: JournalParts) {
    this.#context = context
    this.file = file
    this.backlog = backlog
    this.#token = token
  }

  /** Whether the next group should look for a full disk and for moved files, which costs more than its write. */
  get isCheckDue(): boolean {
    return this.#recent < CHECK_INTERVAL || this.#recent % CHECK_INTERVAL === 0
  }

  /**
   * Adds a group as one record, which the caller must flush. Returns undefined if SQLite has to take the group. The
   * journal then accepts nothing until it is rewound.
   */
  append(writes: readonly Pick<Write, 'commit'>[]): Appended | undefined {
    const appended = this.#attempt(() => this.#append(writes))
    if (appended === undefined) this.#tips = undefined
    return appended
  }

  /** Starts again at the beginning of the file. SQLite must have committed and flushed all records. */
  rewind(): void {
    this.backlog.rewind(this.#token)
    this.#tips = new Map()
  }

  close(): void {
    clearTimeout(this.#timer)
    this.file.close()
  }

  /** Does a step of SQLite's work if one is due. Called during a flush, when the writes wait for the disk anyway. */
  #catchUp(): void {
    if (this.backlog.unappliedBytes >= STEP_BYTES) this.#attempt(() => this.backlog.apply())
    this.#recent += 1
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#recent = 0
      this.#attempt(() => this.backlog.commit())
    }, COMMIT_MS).unref()
  }

  #attempt<T>(step: () => T): T | undefined {
    try {
      return step()
    } catch (error) {
      // No record is lost. The next group goes to SQLite, and its callers get the error if it persists.
      if (this.#tips) process.emitWarning(`The SQLite store bypasses its journal after an error (${String(error)})`)
      this.#tips = undefined
      return undefined
    }
  }

  #append(writes: readonly Pick<Write, 'commit'>[]): Appended | undefined {
    const { counters } = this.#context
    const appends: Append[] = []
    let { lastPosition } = counters
    for (const { commit } of writes) {
      if (commit === undefined || !isPlainAppend(commit)) return undefined
      const tip = this.#tipOf(commit)
      if (tip?.version !== commit.expectedVersion || tip.incarnation !== commit.incarnation) return undefined
      appends.push({ ids: tip, entries: entriesOf(commit, lastPosition) })
      tip.version += commit.entries.length
      lastPosition += commit.entries.length
    }
    const { records } = this.backlog
    const offset = records.end
    const record = records.add(counters.transactions + 1, appends)
    if (record === undefined) return undefined
    counters.transactions += 1
    counters.lastPosition = lastPosition
    return {
      outcomes: appends.map(({ entries }) => ({ ok: true, value: entries })),
      flush: (done) => {
        this.file.write(record, offset, done)
        this.#catchUp()
      },
    }
  }

  #tipOf(commit: Commit): Tip | undefined {
    if (this.#tips === undefined) return undefined
    const { key, incarnation, expectedVersion: version } = commit
    const ofTenant = this.#tips.get(key.tenant) ?? new Map<string, Tip>()
    const known = ofTenant.get(key.id)
    if (known !== undefined) return known
    const ids = findAppendable(this.#context.statements, commit)
    if (ids === undefined) return undefined
    const tip = { document: ids.document, tenant: ids.tenant, incarnation, version }
    this.#tips.set(key.tenant, ofTenant.set(key.id, tip))
    return tip
  }
}

function isPlainAppend({ kind, attributes, receipt }: Commit): boolean {
  return kind === 'append' && attributes === undefined && receipt === undefined
}

function entriesOf({ key: { tenant, id }, incarnation, expectedVersion, entries }: Commit, after: number): LogEntry[] {
  const key = { tenant, id }
  return entries.map(({ change, attributes }, i) => {
    return { key, version: expectedVersion + i + 1, position: after + i + 1, incarnation, change, attributes }
  })
}
