/**
 * A pool of configured connections, opened on demand. If PostgreSQL or a pooler runs out of connections, the pool is
 * capped at its current size. The store needs only one connection, and waiting for an extra one could block until
 * another is released.
 */
import type { Client, Pool } from 'pg'
import type { Address } from './address.ts'
import { clientConfig, closeQuietly, locate, prepare } from './connect.ts'
import { isRefusedStatement, stateOf } from './failure.ts'

/** How long to wait for an additional connection when the pool already has one. */
const MORE_MS_MAX = 1_000

export function connectionPool(address: Address, max: number): Pool {
  const { driver, limits, servers } = address
  const pool: Pool = new driver.Pool({
    max,
    connectionTimeoutMillis: limits.connectWaitMsMax,
    Client: class extends driver.Client {
      constructor() {
        super(clientConfig(address, servers[0]!))
        this.on('error', () => {
          // Ignore the event: if a connection is lost while in use, its next query reports the error.
        })
      }
    },
    async onConnect(client) {
      const isOnly = pool.totalCount === 1
      if (isOnly) pool.options.max = max
      const late = isOnly ? undefined : setTimeout(() => giveUp(pool, client as Client), MORE_MS_MAX)
      await prepare(client as Client, address).finally(() => clearTimeout(late))
    },
  })
  pool.on('error', () => {
    // Ignore errors on idle connections: the pool replaces them on demand.
  })
  return pool
}

/** Abandons a connection and shrinks the pool. An exhausted pooler stalls queries instead of returning an error. */
function giveUp(pool: Pool, client: Client): void {
  pool.options.max = Math.max(1, pool.totalCount - 1)
  void closeQuietly(client)
}

/** Runs a query that is safe to repeat. Tries again if the connection was refused or had broken unnoticed. */
export async function retried<T>(pool: Pool, address: Address, query: () => Promise<T>): Promise<T> {
  try {
    return await query()
  } catch (error) {
    if (isFull(pool, error)) return await query()
    if (isRefusedStatement(error)) throw error
    if (address.servers.length > 1) await locate(address)
    return await query()
  }
}

/** Whether a non-empty pool hit `too_many_connections`. If so, also caps the pool at its current size. */
function isFull(pool: Pool, error: unknown): boolean {
  if (stateOf(error) !== '53300' || pool.totalCount === 0) return false
  pool.options.max = pool.totalCount
  return true
}
