/** Opens a store without writing to it, which works on a read-only database and on a replica. */
import type { Client } from 'pg'
import type { Address } from './address.ts'
import { withConnection } from './connect.ts'
import { findMigrations } from './migrations.ts'
import { inheritedLoss, type OpenedData, refusalOf } from './owner-slot.ts'
import { placeOf } from './place.ts'

/** The migrations that reads need. Without the others, a backup can be taken before an upgrade. */
const READ_STEPS = [1, 2, 3]
const MOVABLE_CHECKSUMS_STEP = 5

/** Returns undefined if the store cannot be read before a writer has upgraded it. */
export function inspectStore(address: Address): Promise<OpenedData | undefined> {
  return withConnection(address, (client) =>
    inspect(client, address.schema).catch((error: unknown) => {
      throw refusalOf(error, address.schema)
    }),
  )
}

async function inspect(client: Client, schema: string): Promise<OpenedData | undefined> {
  const { applied } = await findMigrations(client, { schema, mayCreate: false })
  if (!READ_STEPS.every((step) => applied.has(step))) return undefined
  const { rows } = await client.query<{ store_id: string }>('SELECT store_id FROM store')
  if (rows[0] === undefined) return undefined
  const missingSteps = await inheritedLoss(client)
  // A copy keeps the id of its original until a writer opens it, because it has no other history until then.
  const identity = { storeId: rows[0].store_id, continuous: false, ...(missingSteps > 0 && { missingSteps }) }
  return { identity, place: await placeOf(client), hasMovableChecksums: applied.has(MOVABLE_CHECKSUMS_STEP) }
}
