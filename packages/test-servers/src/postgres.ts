/**
 * Runs a real, disposable PostgreSQL server for tests, on a free loopback port and in a temporary directory. It shares
 * nothing with any other PostgreSQL server on the machine.
 */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { end, nobody } from './programs.ts'

export interface PostgresServer {
  /** A superuser connection URL for the `postgres` database, or for the account's database if one was given. */
  readonly url: string
  /** The directory that contains the PostgreSQL binaries. */
  readonly binaries: string
  /** Starts a copy as a replica that receives nothing more, like one that lags. `pg_promote()` promotes it. */
  startReplica(): Promise<PostgresServer>
  /** Simulates a crash: connections break, and there is no clean shutdown. */
  crash(): Promise<void>
  /** Restarts the server after a crash or stop, with the same data and port. */
  start(): Promise<void>
  /** Stops the server gracefully. */
  stop(): Promise<void>
  /** Stops the server and removes its data. */
  remove(): Promise<void>
}

export interface PostgresServerOptions {
  /** Server settings, as in `postgresql.conf`. */
  readonly settings?: Readonly<Record<string, string>>
  /** Requires password authentication for this account. By default all connections are trusted. */
  readonly account?: Account
}

export interface Account {
  readonly user: string
  readonly password: string
  /** The database to create for the user. */
  readonly database: string
}

/** Starts a server. Throws with installation advice if PostgreSQL is missing. */
export function startPostgres(options: PostgresServerOptions = {}): Promise<PostgresServer> {
  return startServer(options)
}

/** @param primary the URL of the server to copy. */
async function startServer(
  { settings = {}, account }: PostgresServerOptions,
  primary?: string,
): Promise<PostgresServer> {
  const binaries = postgresBinaries()
  const directory = mkdtempSync(join(tmpdir(), 'joinery-postgres-'))
  const isRoot = process.getuid?.() === 0
  if (isRoot) chownSync(directory, nobody, nobody)
  const as = { cwd: directory, ...(isRoot ? { uid: nobody, gid: nobody } : {}) }
  const data = join(directory, 'data')
  const { user, password, database } = account ?? { user: 'postgres', password: '', database: 'postgres' }
  const passwordFile = join(directory, 'password')
  writeFileSync(passwordFile, password, { mode: 0o644 })
  const access = account === undefined ? ['-A', 'trust'] : ['-A', 'scram-sha-256', `--pwfile=${passwordFile}`]
  const initializing = ['-D', data, '-U', user, ...access, '-E', 'UTF8', '--no-locale', '--no-sync']
  if (primary === undefined) await finished(join(binaries, 'initdb'), initializing, as)
  else {
    await finished(join(binaries, 'pg_basebackup'), ['-d', primary, '-D', data, '-c', 'fast', '--no-sync'], as)
    writeFileSync(join(data, 'standby.signal'), '')
  }
  const port = await freePort()
  // Disable fsync, because these tests crash only the process, never the machine.
  const all = { listen_addresses: '127.0.0.1', unix_socket_directories: directory, fsync: 'off', ...settings }
  const args = [
    '-D',
    data,
    '-p',
    `${port}`,
    ...Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
  ]
  let server: ChildProcess | undefined

  const start = async () => {
    server = spawn(join(binaries, 'postgres'), args, { ...as, stdio: ['ignore', 'ignore', 'pipe'] })
    await ready(server)
  }
  const remove = async () => {
    await end(server, 'SIGINT')
    rmSync(directory, { recursive: true, force: true })
  }
  const at = ['--host=127.0.0.1', `--port=${port}`, `--username=${user}`]
  const env = { ...process.env, PGPASSWORD: password }
  try {
    await start()
    if (account && !primary) await finished(join(binaries, 'createdb'), [...at, database], { ...as, env })
  } catch (error) {
    await remove()
    throw error
  }
  const url = `postgres://${user}${password && `:${password}`}@127.0.0.1:${port}/${database}`
  return {
    url,
    binaries,
    startReplica: () => startServer({ settings, ...(account && { account }) }, url),
    start,
    crash: () => end(server, 'SIGQUIT'),
    stop: () => end(server, 'SIGINT'),
    remove,
  }
}

export function postgresBinaries(): string {
  return dirname(installed('initdb'))
}

async function finished(file: string, args: readonly string[], as: SpawnOptions): Promise<void> {
  const child = spawn(file, args, { ...as, stdio: ['ignore', 'ignore', 'pipe'] })
  let said = ''
  child.stderr.on('data', (chunk) => {
    said += chunk
  })
  const [code] = await once(child, 'close')
  if (code !== 0) throw new Error(`${file} failed: ${said}`)
}

const READY = /ready to accept (read.only )?connections/

/** Resolves when the server accepts connections. */
function ready(server: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let said = ''
    server.stderr!.on('data', (chunk) => {
      // Ignore output after startup, which is noise caused by the tests.
      if (READY.test(said)) return
      said += chunk
      if (READY.test(said)) resolve()
    })
    server.once('error', reject)
    server.once('exit', () => reject(new Error(`PostgreSQL did not start: ${said}`)))
  })
}
