/**
 * Starts, recovers and ends a journal. The database has `journalFormat` for as long as the journal may hold writes that
 * it lacks, so that releases without a journal refuse it.
 */
import { rmSync } from 'node:fs'
import { isCaughtUp } from '../../common/fence.ts'
import type { SqliteDatabase } from '../driver.ts'
import type { SqliteLimits } from '../limits.ts'
import type { LogFile } from '../log-file.ts'
import { format, journalFormat } from '../schema.ts'
import { Backlog, type BacklogContext } from './backlog.ts'
import { createJournalFile, isUsedJournal, journalPath, openJournalFile, readJournalFile } from './file.ts'
import { Journal } from './journal.ts'
import { Records } from './records.ts'

export interface JournalContext extends BacklogContext {
  /** The real path of the database. */
  readonly file: string
  readonly limits: SqliteLimits
  readonly openLog: (path: string) => LogFile
}

/** What the previous owner of a database has left. A journal is `lost` if it does not continue the database. */
export type LeftJournal = Backlog | 'none' | 'missing' | 'lost'

export function recoverJournal(context: JournalContext, token: Uint8Array): LeftJournal {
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
    if (!isCaughtUp(`${context.file}.fence`, { token, transactions })) {
      process.emitWarning(
        `${path} is missing or empty, so the store may lack its last second of writes. ` +
          "If the journal was left behind, stop and copy the store's files again, together.",
      )
    }
    return 'missing'
  }
  const records = new Records(content, token)
  const recovered = records.following(transactions)
  return recovered === undefined ? 'lost' : new Backlog(context, records, recovered)
}

/** Continues a recovered journal, which needs no disk space, or creates one if it is wanted. */
export function startJournal(
  context: JournalContext,
  { left, token, isWanted }: { readonly left: LeftJournal; readonly token: Uint8Array; readonly isWanted: boolean },
): Journal | undefined {
  const { database, limits, openLog } = context
  const path = journalPath(context.file)
  const open = (backlog: Backlog) => new Journal({ context, backlog, token, file: openJournalFile(path, openLog) })
  if (left instanceof Backlog) return open(left)
  if (left !== 'none') setFormat(database, format)
  if (isUsedJournal(path)) {
    process.emitWarning(
      `${path} does not continue this database, and is left alone. If ${context.file}-wal was left behind, stop and ` +
        "restore the store's files together. Otherwise delete the journal: the store is slower until then.",
    )
    return undefined
  }
  if (!isWanted) return undefined
  let journal: Journal | undefined
  try {
    createJournalFile(path, limits.journalBytesMax)
    journal = open(new Backlog(context, new Records(Buffer.alloc(limits.journalBytesMax), token)))
    setFormat(database, journalFormat)
    journal.rewind()
    return journal
  } catch (error) {
    // A store must open on a full disk, so that it can be read and backed up.
    journal?.close()
    process.emitWarning(`The SQLite store has no journal, and is slower until it is reopened (${String(error)})`)
    return undefined
  }
}

/** Moves the remaining records to the database and deletes the journal. On failure, the next owner recovers them. */
export function endJournal(database: SqliteDatabase, journal: Journal): void {
  journal.backlog.commit()
  setFormat(database, format)
  journal.file.remove()
}

/** Also flushes all earlier transactions. */
function setFormat(database: SqliteDatabase, version: number): void {
  database.exec(`PRAGMA synchronous = FULL; PRAGMA user_version = ${version}`)
}
