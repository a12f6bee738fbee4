/**
 * Format 4 has compressed snapshots, which earlier releases cannot read. They refuse a store whose `migrations` table
 * lists version 4, so a store is upgraded only on request, and only while no such release has it open.
 */
import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { compressionLock, lockNumber, seatLock } from './lock-names.ts'

export const COMPRESSED_FORMAT = 4

export async function isCompressed(client: Client): Promise<boolean> {
  const { rows } = await client.query('SELECT FROM migrations WHERE version = $1', [COMPRESSED_FORMAT])
  return rows.length > 0
}

/** Upgrades to format 4. Call this in the opening transaction, under its lock. Throws `STORE_LOCKED`. */
export async function enableCompression(client: Client, schema: string): Promise<void> {
  if (await isCompressed(client)) return
  const { rows } = await client.query<{ seat: number }>('SELECT seat FROM seats ORDER BY seat')
  for (const { seat } of rows) {
    if (await isFree(client, seatLock(schema, seat))) {
      // Fence off the slot's previous holder, which may only be disconnected and must not resume writing.
      await client.query('UPDATE seats SET fence = fence + 1 WHERE seat = $1', [seat])
    } else if (await isFree(client, compressionLock(schema, seat))) {
      const message = 'cannot enable compression while a server running an earlier release has the store open'
      const advice = 'Upgrade all servers first, then add compress=true to the store URL.'
      throw Object.assign(new StoreError('STORE_LOCKED', message), { advice })
    }
  }
  await client.query('INSERT INTO migrations (version) VALUES ($1)', [COMPRESSED_FORMAT])
}

async function isFree(client: Client, lock: string): Promise<boolean> {
  const text = `SELECT pg_try_advisory_xact_lock(${lockNumber}) AS locked`
  const { rows } = await client.query<{ locked: boolean }>(text, [lock])
  return rows[0]!.locked
}
