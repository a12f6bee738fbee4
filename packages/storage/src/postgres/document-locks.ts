/**
 * Per-document advisory locks, for fairness. Without them, servers writing to the same document would race, and the
 * slower one would starve. PostgreSQL grants the locks in request order.
 *
 * Correctness relies on commit versions, not on these locks. A server therefore proceeds without the lock if the wait
 * times out because the holder hangs, or if no connection is available.
 */
import { createHash } from 'node:crypto'
import type { DocumentKey } from '@joinery/sync'
import { missedTurn } from '@joinery/sync/internal'
import type { PoolClient } from 'pg'
import type { Address } from './address.ts'
import { connectionPool } from './connection-pool.ts'
import { channelOf, encodeNotifications, type Sender } from './notifications.ts'
import { nameOf } from './transaction.ts'
import type { Wait } from './wait.ts'

export interface DocumentLocks {
  /** Waits for the lock and returns a function that releases it. Never rejects. */
  acquire(key: DocumentKey, isUnheard?: boolean): Promise<() => void>
  close(): Promise<void>
}

export interface DocumentLocksOptions {
  readonly address: Address
  readonly sender: Sender
  readonly wait: Wait
}

/** How long to wait for a connection on which to acquire a lock. */
const CONNECT_MS_MAX = 1_000

export function openDocumentLocks({ address, sender, wait }: DocumentLocksOptions): DocumentLocks {
  const { schema, limits } = address
  const { turnWaitMsMax, turnConnectionsMax, newsBytesMax } = limits
  const timeouts = {
    connectWaitMsMax: Math.min(CONNECT_MS_MAX, turnWaitMsMax),
    lockWaitMsMax: turnWaitMsMax,
    answerWaitMsMax: 2 * turnWaitMsMax,
  }
  const pool = connectionPool({ ...address, limits: { ...limits, ...timeouts } }, turnConnectionsMax)
  const closing = new AbortController()
  let isPaused = false

  /** Notifies the other servers about a document, so that they start using its lock too. */
  async function notify(client: PoolClient, key: DocumentKey): Promise<void> {
    const payloads = encodeNotifications(sender, [{ key, version: 0 }], newsBytesMax)
    await client.query('SELECT pg_notify($1, payload) FROM unnest($2::text[]) AS payload', [
      channelOf(schema),
      payloads,
    ])
  }

  /** Disables locking for `turnRestMs` after a failure, so that later writes do not each wait for a timeout. */
  function pause(): void {
    isPaused = true
    void wait(limits.turnRestMs, closing.signal).then(() => {
      isPaused = false
    })
  }

  async function acquire(key: DocumentKey, isUnheard?: boolean): Promise<() => void> {
    if (isPaused || closing.signal.aborted) return missedTurn
    let client: PoolClient | undefined
    try {
      client = await pool.connect()
      if (isUnheard) await notify(client, key)
      const lock = lockOf(schema, key)
      await client.query({ name: 'lock_document', text: 'SELECT pg_advisory_lock($1)', values: [lock] })
      return () => unlock(client!, lock)
    } catch {
      // Do not pause if the pool is merely busy, since a connection will be free soon.
      const isBusy = client === undefined && pool.totalCount === turnConnectionsMax
      client?.release(true)
      if (!isBusy) pause()
      return missedTurn
    }
  }

  return {
    acquire,
    async close() {
      closing.abort()
      await pool.end()
    },
  }
}

/** Releases a lock and returns its connection to the pool. */
function unlock(client: PoolClient, lock: string): void {
  client.query({ name: 'unlock_document', text: 'SELECT pg_advisory_unlock($1)', values: [lock] }).then(
    () => client.release(),
    () => {
      // Unlocking failed, so close the connection, which also releases the lock.
      client.release(true)
    },
  )
}

/** Hashes a document key to a 64-bit advisory lock id. Includes the schema, since ids are database-wide. */
function lockOf(schema: string, key: DocumentKey): string {
  return createHash('sha256')
    .update(`joinery/${schema}/turn/${nameOf(key)}`)
    .digest()
    .readBigInt64BE()
    .toString()
}
