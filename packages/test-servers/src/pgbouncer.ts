/** Runs the PgBouncer connection pooler in front of PostgreSQL, on a free loopback port. */
import { chownSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { installed } from './installed.ts'
import { freePort } from './ports.ts'
import { nobody, startProgram } from './programs.ts'

export interface PgBouncer {
  /** The PostgreSQL server's URL, with PgBouncer's port. */
  readonly url: string
  /** Stops PgBouncer and removes its files. */
  remove(): Promise<void>
}

export interface PgBouncerOptions {
  /** PgBouncer's `pool_mode` setting. Default `session`. */
  readonly poolMode?: 'session' | 'transaction' | 'statement'
  /** Additional settings for the `[pgbouncer]` section. */
  readonly settings?: Readonly<Record<string, string | number>>
}

/** Starts PgBouncer in front of the server at a URL. Throws with installation advice if PgBouncer is missing. */
export async function startPgBouncer(
  server: string,
  { poolMode = 'session', settings = {} }: PgBouncerOptions = {},
): Promise<PgBouncer> {
  const program = installed('pgbouncer')
  const directory = mkdtempSync(join(tmpdir(), 'joinery-pgbouncer-'))
  const port = await freePort()
  const { hostname, port: behind } = new URL(server)
  const users = join(directory, 'users')
  const all = {
    listen_addr: '127.0.0.1',
    listen_port: port,
    unix_socket_dir: '',
    auth_type: 'any',
    auth_file: users,
    pool_mode: poolMode,
    ...settings,
  }
  const lines = Object.entries(all).map(([name, value]) => `${name} = ${value}`)
  writeFileSync(users, '"postgres" ""\n')
  const databases = ['[databases]', `* = host=${hostname} port=${behind} user=postgres`]
  writeFileSync(join(directory, 'ini'), [...databases, '[pgbouncer]', ...lines, ''].join('\n'))
  const isRoot = process.getuid?.() === 0
  if (isRoot) for (const path of [directory, users, join(directory, 'ini')]) chownSync(path, nobody, nobody)
  const as = isRoot ? { uid: nobody, gid: nobody } : {}
  const remove = await startProgram(program, [join(directory, 'ini')], { directory, port, ...as })
  const url = new URL(server)
  url.port = `${port}`
  return { url: url.href, remove }
}
