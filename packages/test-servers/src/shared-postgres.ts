/** One PostgreSQL server for a whole test run, with a database for each test that needs one. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { postgresBinaries, startPostgres } from './postgres.ts'

export interface Database {
  /** A superuser connection URL. */
  readonly url: string
  /** Drops the database, and ends its connections. */
  remove(): Promise<void>
}

/** Starts the server for this process and its children, unless they have one. Resolves to a function that stops it. */
export async function sharePostgres(): Promise<(() => Promise<void>) | undefined> {
  if (process.env.JOINERY_SHARED_POSTGRES !== undefined) return undefined
  const server = await startPostgres({ settings: { max_connections: '500' } })
  process.env.JOINERY_SHARED_POSTGRES = server.url
  return server.remove
}

/** Creates an empty database. Tests that stop, configure or inspect the whole server use `startPostgres` instead. */
export async function createDatabase(): Promise<Database> {
  const server = process.env.JOINERY_SHARED_POSTGRES
  if (server === undefined) throw new Error('This test needs PostgreSQL: name its file *.processes.test.ts.')
  const name = `test_${randomBytes(8).toString('hex')}`
  const run = async (program: string, ...flags: string[]): Promise<void> => {
    await promisify(execFile)(join(postgresBinaries(), program), [`--maintenance-db=${server}`, ...flags, name])
  }
  await run('createdb')
  return { url: new URL(name, server).href, remove: () => run('dropdb', '--force') }
}
