/** Detects connection poolers, such as PgBouncer, that run in a mode that the store cannot use. */
import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { closeQuietly } from './connect.ts'
import { stateOf } from './failure.ts'

/** The number of probes. A single probe can miss connection sharing if the pooler is busy. */
const ROUNDS = 3

const REFUSAL =
  'the connection pooler in front of PostgreSQL uses transaction pooling, which breaks locks and notifications: set pool_mode=session, or connect directly to PostgreSQL'

/**
 * Rejects a pooler in transaction or statement mode. Changes no session settings, because the pooler may pass the
 * connection to another client.
 */
export async function refuseTransactionPool(client: Client, another: () => Promise<Client>): Promise<void> {
  // On a direct connection, the process id from the handshake is the backend's. A pooler invents its own.
  const { processID } = client as Client & { readonly processID?: number | null }
  if ((await processOf(client)) === processID) return
  const second = await another()
  try {
    for (let round = 0; round < ROUNDS; round += 1) if (await isShared(client, second)) throw refusal()
  } catch (error) {
    // In statement mode, the pooler rejects `BEGIN` with a SQL error.
    throw stateOf(error) === undefined ? error : refusal(error)
  } finally {
    await closeQuietly(second)
  }
}

/** Returns whether the pooler shares backends: `second` gets the backend of `first`, or `first` gets a new one. */
async function isShared(first: Client, second: Client): Promise<boolean> {
  const before = await processOf(first)
  await second.query('BEGIN')
  const taken = await processOf(second)
  const after = await processOf(first)
  await second.query('ROLLBACK')
  return taken === before || after !== before
}

async function processOf(client: Client): Promise<number> {
  const { rows } = await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid')
  return rows[0]!.pid
}

const refusal = (cause?: unknown): StoreError =>
  new StoreError('STORE_IO', REFUSAL, cause === undefined ? undefined : { cause })
