import { StoreError } from '@joinery/sync'
import type { Client, ClientConfig } from 'pg'
import { CHECKSUMS_SETTING } from './compatible-migrations.ts'
import type { PostgresLimits } from './limits.ts'
import type { Encryption } from './tls.ts'

/** The classes used from the `pg` package. */
export type Driver = Pick<typeof import('pg'), 'Client' | 'Pool'>

/** The connection settings of a store. */
export interface Address {
  readonly driver: Driver
  /** A `postgres://` URL. Omitted parts come from the libpq environment variables (`PGHOST`, `PGPASSWORD`, …). */
  readonly url: string
  readonly schema: string
  readonly limits: PostgresLimits
  /** TLS settings to try, in order. The last one that worked is moved to the front. */
  readonly encryptions: Encryption[]
}

/** PostgreSQL 13: the oldest version that is tested, and that was supported upstream at the time of writing. */
const serverVersionMin = 130_000

/**
 * Returns the configuration shared by all connections. Session settings are applied after connecting (`prepare`),
 * because connection poolers reject or silently drop startup parameters.
 */
export function clientConfig({ url, limits, encryptions }: Address): ClientConfig {
  return {
    connectionString: url,
    ssl: encryptions[0]!,
    application_name: 'joinery',
    client_encoding: 'UTF8',
    keepAlive: true,
    connectionTimeoutMillis: limits.connectWaitMsMax,
    query_timeout: limits.answerWaitMsMax,
  }
}

interface ConnectOptions {
  readonly pipeline: boolean
  readonly onEnd: () => void
  /** Called with the new connection before any settings are applied. */
  readonly inspect?: (client: Client) => Promise<void>
}

/** Opens and prepares a dedicated connection. Calls `onEnd` when it closes or fails. */
export async function connect(address: Address, { pipeline, onEnd, inspect }: ConnectOptions): Promise<Client> {
  const client = await reach(address, pipeline)
  client.on('error', onEnd)
  client.on('end', onEnd)
  try {
    await inspect?.(client)
    await prepare(client, address)
    return client
  } catch (error) {
    await closeQuietly(client)
    throw error
  }
}

/** Connects with the first TLS setting that works, without applying session settings. */
export async function reach(address: Address, pipeline: boolean): Promise<Client> {
  const failures: unknown[] = []
  for (const encryption of [...address.encryptions]) {
    const client = new address.driver.Client({ ...clientConfig(address), ssl: encryption, pipeline })
    client.on('error', () => {
      // Ignore the event: `connect` or the next query fails with the same error.
    })
    try {
      await client.connect()
      address.encryptions.sort((a, b) => Number(b === encryption) - Number(a === encryption))
      return client
    } catch (error) {
      failures.push(error)
      if (!mayBeEncryption(error)) break
    }
  }
  // Report the most informative error. "TLS mode not supported" errors are only a last resort.
  throw failures.find((error) => !/does not support SSL|no encryption|SSL off/.test(String(error))) ?? failures[0]
}

/** Returns whether the server was reached, in which case another TLS setting might work. */
function mayBeEncryption(error: unknown): boolean {
  const { syscall, message } = error as { syscall?: string; message?: string }
  return syscall !== 'connect' && syscall !== 'getaddrinfo' && !/timeout/i.test(message ?? '')
}

/** Applies session settings, overriding database and role defaults, and checks that commits will be durable. */
export async function prepare(client: Client, { schema, limits }: Address): Promise<void> {
  const settings = {
    search_path: schema,
    [CHECKSUMS_SETTING]: 'on',
    // After waiting for a lock, a transaction must see what the previous holder committed.
    default_transaction_isolation: 'read committed',
    lock_timeout: `${limits.lockWaitMsMax}`,
    idle_in_transaction_session_timeout: `${limits.lockWaitMsMax}`,
    // Have the server drop dead connections within seconds, so that a crashed process does not hold locks for hours.
    tcp_keepalives_idle: '10',
    tcp_keepalives_interval: '5',
    tcp_keepalives_count: '3',
  }
  const { rows } = await client.query<{ version: string; durable: string; isReplica: boolean }>(
    `SELECT current_setting('server_version_num') AS version, current_setting('synchronous_commit') AS durable,
      pg_is_in_recovery() AS "isReplica", count(set_config(name, value, false))
      FROM unnest($1::text[], $2::text[]) AS settings(name, value)`,
    [Object.keys(settings), Object.values(settings)],
  )
  const { version, durable, isReplica } = rows[0]!
  if (Number(version) < serverVersionMin) throw new StoreError('STORE_IO', 'PostgreSQL 13 or later is required')
  if (isReplica)
    throw new StoreError(
      'STORE_IO',
      'the PostgreSQL server is a replica and cannot be written to: connect to the primary',
    )
  if (durable === 'off') {
    throw new StoreError('STORE_IO', 'synchronous_commit is off: acknowledged writes could be lost, so set it to on')
  }
}

/**
 * Returns a fingerprint of the data's location: cluster, timeline, database and table. Restoring a dump, copying the
 * database, point-in-time recovery and promoting a replica each change it.
 */
export async function placeOf(client: Client): Promise<string> {
  const { rows } = await client.query<{ place: string }>(
    `SELECT concat_ws('/', (SELECT system_identifier FROM pg_control_system()),
      left(pg_walfile_name(pg_current_wal_lsn()), 8),
      (SELECT oid FROM pg_database WHERE datname = current_database()), 'store'::regclass::oid) AS place`,
  )
  return rows[0]!.place
}

/** Ends a connection that may be broken. */
export async function closeQuietly(client: Client): Promise<void> {
  try {
    await client.end()
  } catch {
    // The connection is already closed.
  }
}
