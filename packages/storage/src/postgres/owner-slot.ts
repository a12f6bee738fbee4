import { StoreError, type StoreIdentity } from '@joinery/sync'
import { missingStepsValue } from '@joinery/sync/internal'
import type { Client } from 'pg'
import { notedSteps } from '../common/identity.ts'
import { newStoreId, type RandomBytes } from '../common/random.ts'
import { stateOf } from './failure.ts'
import { lockNumber, seatLock } from './lock-names.ts'
import { migrate } from './migrations.ts'
import { placeOf } from './place.ts'
import { restoreWitnesses } from './value-witnesses.ts'

/** What a process found when it opened the store. */
export interface OpenedData {
  readonly place: string
  readonly identity: StoreIdentity
  /** Whether the log has the column `movable_checksum`. Only a store that is opened for reading can lack it. */
  readonly hasMovableChecksums: boolean
}

/** A slot held by one of the processes that share a store. Each claim of the slot increments `fence`. */
export interface OwnerSlot extends OpenedData {
  readonly number: number
  readonly fence: string
}

export interface OwnerSlotOptions {
  readonly schema: string
  readonly mayCreate: boolean
  readonly seatsMax: number
  readonly random: RandomBytes
}

/** Tries to lock a slot for the lifetime of the connection. Returns false if another connection holds it. */
export async function tryLock(client: Client, schema: string, slot: number): Promise<boolean> {
  const { rows } = await client.query<{ locked: boolean }>(`SELECT pg_try_advisory_lock(${lockNumber}) AS locked`, [
    seatLock(schema, slot),
  ])
  return rows[0]!.locked
}

/** Returns the lost-write count inherited from a migration's source store, or 0 if the operator accepted the loss. */
export async function inheritedLoss(client: Client): Promise<number> {
  const { rows } = await client.query<{ value: Buffer }>('SELECT value FROM host_values WHERE name = $1', [
    Buffer.from(missingStepsValue),
  ])
  return notedSteps(rows[0]?.value.toString())
}

/** Creates the schema if needed, claims the first free slot, and detects whether the data was restored or copied. */
export async function claimOwnerSlot(client: Client, options: OwnerSlotOptions): Promise<OwnerSlot> {
  await client.query('BEGIN')
  try {
    // Serialize opening, so that two processes never migrate the store or change its id concurrently.
    await client.query(`SELECT pg_advisory_xact_lock(${lockNumber})`, [`${options.schema}/open`])
    await migrate(client, options)
    const number = await firstFreeSlot(client, options)
    const place = await placeOf(client)
    const { storeId, isNew } = await establishStore(client, place, options.random)
    const before = await client.query<{ store_id: string }>('SELECT store_id FROM seats WHERE seat = $1', [number])
    const taken = await client.query<{ fence: string }>(
      `INSERT INTO seats (seat, fence, store_id) VALUES ($1, 1, $2)
        ON CONFLICT (seat) DO UPDATE SET fence = seats.fence + 1, store_id = excluded.store_id RETURNING fence`,
      [number, storeId],
    )
    const missingSteps = await inheritedLoss(client)
    await client.query('COMMIT')
    await restoreWitnesses(client)
    // The identity is not continuous if the store's id changed since this slot was last used.
    const continuous = !isNew && before.rows[0]?.store_id === storeId
    const identity = { storeId, continuous, seat: `${number}`, ...(missingSteps > 0 && { missingSteps }) }
    return { number, fence: taken.rows[0]!.fence, place, identity, hasMovableChecksums: true }
  } catch (error) {
    // No rollback is needed, because the caller closes the connection.
    throw refusalOf(error, options.schema)
  }
}

/** SQLSTATE codes for a missing table, column or constraint, or for a table whose migration is not recorded. */
const INCOMPLETE = ['42P01', '42703', '42P10', '42P07']

export function refusalOf(cause: unknown, schema: string): unknown {
  const state = stateOf(cause) ?? ''
  if (state === '42501') {
    const message = `the database user has insufficient privileges on schema ${schema}`
    const advice = 'Grant them. After an upgrade, start one server with the role that owns the tables.'
    return Object.assign(new StoreError('STORE_IO', message, { cause }), { advice })
  }
  if (!INCOMPLETE.includes(state)) return cause
  const message = `schema ${schema} is incomplete, possibly from a partially loaded dump: ${(cause as Error).message}`
  const advice = 'Drop the schema and load a complete dump, or restore a backup into a new store.'
  return Object.assign(new StoreError('STORE_FORMAT', message, { cause }), { advice })
}

async function firstFreeSlot(client: Client, { schema, seatsMax }: OwnerSlotOptions): Promise<number> {
  for (let slot = 1; slot <= seatsMax; slot += 1) if (await tryLock(client, schema, slot)) return slot
  throw new StoreError('STORE_LOCKED', `at most ${seatsMax} processes can have the store open at once`)
}

/** Returns the store id. If the data was restored or copied, assigns a new id and fences off running servers. */
async function establishStore(
  client: Client,
  place: string,
  random: RandomBytes,
): Promise<{ readonly storeId: string; readonly isNew: boolean }> {
  const { rows } = await client.query<{ store_id: string; place: string }>('SELECT store_id, place FROM store')
  const [store] = rows
  if (store?.place === place) return { storeId: store.store_id, isNew: false }
  const storeId = newStoreId(random)
  await client.query(
    `INSERT INTO store (one, store_id, place) VALUES (true, $1, $2)
      ON CONFLICT (one) DO UPDATE SET store_id = excluded.store_id, place = excluded.place`,
    [storeId, place],
  )
  await client.query('UPDATE seats SET fence = fence + 1')
  return { storeId, isNew: true }
}

export const slotTaken = (): StoreError =>
  new StoreError('STORE_LOCKED', 'another process has taken over write access; reopen the store')

/** Returns whether this process still owns the slot. */
export async function isOurs(client: Client, { number, fence }: OwnerSlot): Promise<boolean> {
  const { rows } = await client.query('SELECT FROM seats WHERE seat = $1 AND fence = $2', [number, fence])
  return rows.length > 0
}
