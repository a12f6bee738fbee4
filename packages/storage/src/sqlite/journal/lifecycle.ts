/**
 * Starts, recovers and ends a journal. The database has `journalFormat` for as long as the journal may hold writes that
 * it lacks. A copy without the journal is thus known to be incomplete.
 */
import { existsSync, rmSync, statSync } from 'node:fs'
import { isCaughtUp } from '../../common/fence.ts'
import { type FindGone, watchFile } from '../../common/file-watch.ts'
import type { SqliteDatabase } from '../driver.ts'
import type { SqliteLimits } from '../limits.ts'
import { format, journalFormat } from '../schema.ts'
import { Backlog, type BacklogContext } from './backlog.ts'
import { createJournalFile, eraseJournalFile, isUsedJournal, journalPath, readJournalFile } from './file.ts'
import { Records } from './records.ts'

export interface JournalContext extends BacklogContext {
  /** The real path of the database. */
  readonly file: string
  readonly limits: SqliteLimits
}

/** A journal as its database sees it. `journal.ts` writes the records, possibly on another thread. */
export interface AttachedJournal {
  readonly backlog: Backlog
  readonly token: Uint8Array
  readonly bytes: number
  /** Whether the file may hold records of the previous owner, which must not be overwritten before a flush. */
  readonly isRecovered: boolean
  /** Whether the owner will write records. */
  readonly isWanted: boolean
  readonly findGone: FindGone
  /** Overwrites all records, durably. SQLite must have flushed them. */
  erase(): void
  /** Deletes the file, unless another has taken its path. */
  remove(): void
}

/**
 * What the previous owner of a database has left. A journal is `lost` if it does not continue the database, or if it is
 * missing and nothing proves that the database has all of its records. It is `spent` if the fence proves that.
 */
export type LeftJournal = Backlog | 'none' | 'spent' | 'lost'

/** @param hadLog whether the database had a write-ahead log before it was opened. */
export function recoverJournal(context: JournalContext, token: Uint8Array, hadLog: boolean): LeftJournal {
  const { transactions } = context.counters
  const path = journalPath(context.file)
  const { user_version } = context.database.prepare('PRAGMA user_version').get() as { user_version: number }
  const content = readJournalFile(path)
  if (user_version !== journalFormat) {
    const last = content && new Records(content, token).all().at(-1)
    if (last && last.transaction <= transactions) rmSync(path)
    return 'none'
  }
  if (content === undefined || content.length === 0) {
    return isCaughtUp(`${context.file}.fence`, { token, transactions }) ? 'spent' : 'lost'
  }
  // The log may have held writes that bypassed the journal, and only a fence could tell.
  if (!hadLog && !existsSync(`${context.file}.fence`)) return 'lost'
  const recovered = new Records(content, token).following(transactions)
  return recovered === undefined ? 'lost' : new Backlog(context, recovered)
}

/** Continues a recovered journal, which needs no disk space, or creates one if it is wanted. */
export function startJournal(
  context: JournalContext,
  { left, token, isWanted }: { readonly left: LeftJournal; readonly token: Uint8Array; readonly isWanted: boolean },
): AttachedJournal | undefined {
  const { database, limits } = context
  const path = journalPath(context.file)
  const attach = (backlog: Backlog): AttachedJournal => {
    const findGone = watchFile(path)
    const erase = () => void (findGone() ?? eraseJournalFile(path))
    const remove = () => void (findGone() ?? rmSync(path))
    return {
      backlog,
      token,
      bytes: statSync(path).size,
      isRecovered: backlog === left,
      isWanted,
      findGone,
      erase,
      remove,
    }
  }
  if (left instanceof Backlog) return attach(left)
  if (left !== 'none') setFormat(database, format)
  if (isUsedJournal(path)) {
    process.emitWarning(
      `${path} does not continue this database, and is left alone. If ${context.file}-wal was left behind, stop and ` +
        "restore the store's files together. Otherwise delete the journal: the store is slower until then.",
    )
    return undefined
  }
  if (!isWanted) return undefined
  try {
    createJournalFile(path, limits.journalBytesMax)
    setFormat(database, journalFormat)
    // Put the mark into the main file, so that a copy of that file alone is known to be incomplete.
    database.exec('PRAGMA wal_checkpoint')
    return attach(new Backlog(context))
  } catch (error) {
    // A store must open on a full disk, so that it can be read and backed up.
    process.emitWarning(`The SQLite store has no journal, and is slower until it is reopened (${String(error)})`)
    return undefined
  }
}

/** Moves the remaining records to the database and deletes the journal. On failure, the next owner recovers them. */
export function endJournal(database: SqliteDatabase, journal: AttachedJournal): void {
  journal.backlog.commit()
  setFormat(database, format)
  journal.remove()
}

/** Like `endJournal`, but first reads the records that the writer has not passed on. */
export function abandonJournal({ database, file, counters }: JournalContext, journal: AttachedJournal): void {
  const content = journal.findGone() === undefined ? readJournalFile(journalPath(file)) : undefined
  const records = content && new Records(content, journal.token).following(counters.transactions)
  if (records === undefined) return
  journal.backlog.add(records)
  endJournal(database, journal)
}

/** Also flushes all earlier transactions. */
function setFormat(database: SqliteDatabase, version: number): void {
  database.exec(`PRAGMA synchronous = FULL; PRAGMA user_version = ${version}`)
}
