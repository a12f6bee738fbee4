/** Opens connections: finds a server that will do, applies the session settings, and checks where it has arrived. */
import { StoreError } from '@joinery/sync'
import type { Client, ClientConfig } from 'pg'
import { type Address, objectionTo, type Server, type ServerState, targetsOf } from './address.ts'
import { isLocked } from './failure.ts'
import { placeOf } from './place.ts'

/** PostgreSQL 13: the oldest version that is tested, and that was supported upstream at the time of writing. */
const serverVersionMin = 130_000

/**
 * Returns the configuration shared by all connections. Session settings are applied after connecting (`prepare`),
 * because connection poolers reject or silently drop startup parameters.
 */
export function clientConfig({ limits }: Address, { url, encryptions }: Server): ClientConfig {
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
  /** Called when the connection closes or fails. */
  readonly onEnd?: (client: Client) => void
  /** Called with the new connection before any settings are applied. `another` connects to the same server. */
  readonly inspect?: (client: Client, another: () => Promise<Client>) => Promise<void>
}

/** Opens and prepares a dedicated connection to the first server that will do. */
export async function connect(address: Address, options: ConnectOptions): Promise<Client> {
  const failures = new Map<Server, Error>()
  for (const target of targetsOf(address)) {
    for (const server of [...address.servers]) {
      try {
        const client = await connectTo({ ...address, target }, server, options)
        address.servers.sort((a, b) => Number(b === server) - Number(a === server))
        return client
      } catch (error) {
        if (address.servers.length === 1 || isLocked(error)) throw error
        failures.set(server, error as Error)
      }
    }
  }
  const reasons = [...failures].map(([{ name }, error]) => `${name}: ${error.message || error.name}`)
  throw new AggregateError(failures.values(), `none of the hosts can be used (${reasons.join('; ')})`)
}

/** Passes a new connection to `run`, and then closes it. */
export async function withConnection<T>(address: Address, run: (client: Client) => Promise<T>): Promise<T> {
  const client = await connect(address, { pipeline: false })
  return await run(client).finally(() => closeQuietly(client))
}

/** Finds a server and a TLS setting that work, and moves them to the front, where pools take them from. */
export async function locate(address: Address): Promise<void> {
  await closeQuietly(await connect(address, { pipeline: false }))
}

async function connectTo(address: Address, server: Server, options: ConnectOptions): Promise<Client> {
  const { pipeline, onEnd, inspect } = options
  const client = await reach(address, server, pipeline)
  for (const event of ['error', 'end'] as const) client.on(event, () => onEnd?.(client))
  try {
    await inspect?.(client, () => reach(address, server, false))
    await prepare(client, address)
    return client
  } catch (error) {
    await closeQuietly(client)
    throw error
  }
}

/** Connects with the first TLS setting that works, without applying session settings. */
async function reach(address: Address, server: Server, pipeline: boolean): Promise<Client> {
  const failures: unknown[] = []
  for (const encryption of [...server.encryptions]) {
    const client = new address.driver.Client({ ...clientConfig(address, server), ssl: encryption, pipeline })
    client.on('error', () => {
      // Ignore the event: `connect` or the next query fails with the same error.
    })
    try {
      await client.connect()
      server.encryptions.sort((a, b) => Number(b === encryption) - Number(a === encryption))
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

/** Applies session settings, overriding database and role defaults, and checks the server. Every connection runs it. */
export async function prepare(client: Client, address: Address): Promise<void> {
  const { schema, limits, opened } = address
  const settings = {
    search_path: schema,
    // After waiting for a lock, a transaction must see what the previous holder committed.
    default_transaction_isolation: 'read committed',
    lock_timeout: `${limits.lockWaitMsMax}`,
    idle_in_transaction_session_timeout: `${limits.lockWaitMsMax}`,
    // Have the server drop dead connections within seconds, so that a crashed process does not hold locks for hours.
    tcp_keepalives_idle: '10',
    tcp_keepalives_interval: '5',
    tcp_keepalives_count: '3',
  }
  // Any value of `synchronous_commit` but `off` is durable, and says how the administrator wants replicas to be used.
  const { rows } = await client.query<ServerState & { version: string }>(
    `SELECT current_setting('server_version_num') AS version, pg_is_in_recovery() AS "isReplica",
      current_setting('transaction_read_only') = 'off' AS "isWritable",
      set_config('synchronous_commit', coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), false),
      count(set_config(name, value, false)) FROM unnest($1::text[], $2::text[]) AS settings(name, value)`,
    [Object.keys(settings), Object.values(settings)],
  )
  const state = rows[0]!
  if (Number(state.version) < serverVersionMin) throw new Error('PostgreSQL 13 or later is required')
  const objection = objectionTo(state, address)
  if (objection !== undefined) throw new Error(objection)
  if (opened === undefined) return
  const place = await placeOf(client)
  if (place === opened.place) return
  const message = `reconnected to a different database (${place}, expected ${opened.place}): reopen the store`
  const moved = new StoreError('STORE_LOCKED', message)
  opened.lose(moved)
  throw moved
}

/** Ends a connection that may be broken. */
export async function closeQuietly(client: Client): Promise<void> {
  try {
    await client.end()
  } catch {
    // The connection is already closed.
  }
}
