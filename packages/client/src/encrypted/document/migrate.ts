/** Only the server can accept a migration once per name, so a migration of the carrier delivers its envelope. */
import {
  type ChangeRecord,
  type FieldSpecs,
  type Migration,
  openChange,
  readChangeRecord,
  replicaOf,
  restampChanges,
} from '@joinery/core'
import { hasMigration, migrationReplica } from '@joinery/core/internal'
import { editingMigration, storedMigration } from '@joinery/core/internal/migration-change'
import { refuse } from '@joinery/http-client/common'
import { type Carrier, carrierSchema, ENVELOPES, idOf, piecesOf } from '../content/carrier.ts'
import type { Sealer } from '../content/envelope.ts'
import { INCARNATION } from '../content/parts.ts'
import { digest } from '../crypto/symmetric.ts'
import { listFiles } from '../files/listing.ts'
import type { Bridge } from './bridge.ts'
import { sealPart, stamp } from './outbox.ts'

export async function carrierMigration<S extends FieldSpecs>(
  bridge: Bridge<S>,
  migration: Uint8Array,
): Promise<Uint8Array> {
  const { carrier, outbox, plaintext, unconfirmed } = bridge
  const { doc } = plaintext
  if (carrier.pending > 0) await carrier.saved()
  // More changes may have been made meanwhile, in this tab or another.
  await bridge.until(() => carrier.pending === 0)
  carrier.requireWritable()
  const sealer = outbox.sealer ?? refuse('CLIENT_REFUSED', 'this device has no key for the document')
  const change = openChange(migration)
  const records = restampChanges([storedMigration(change).bytes], { incarnation: INCARNATION }).map(readChangeRecord)
  const snapshot = carrier.doc.snapshot()
  // With this code, the migration is computed again.
  if (unconfirmed && !((await unconfirmed.confirm()) && doc === plaintext.doc))
    refuse('CLIENT_OFFLINE', 'the server has not confirmed the content to migrate')
  return envelopeMigration(sealer, replicaOf(change.header.actor), records).change(snapshot)
}

/** @param key the replica id of the application's migration, or the number of a repair round. */
export function envelopeMigration(
  sealer: Sealer,
  key: string | number,
  records: readonly ChangeRecord[],
): Pick<Migration, 'isDone' | 'change'> {
  const part = { kind: 'changes', records } as const
  const text = sealPart(sealer, part)
  const replica = migrationReplica(digest(JSON.stringify([sealer.document, key])))
  function addEnvelope(root: Carrier): void {
    for (const piece of piecesOf(text)) root[ENVELOPES].setLww(...piece)
    listFiles(root, sealer.document, idOf(text), part)
    stamp(root, sealer)
  }
  return {
    isDone: (doc) => hasMigration(doc, replica),
    change: (snapshot) => editingMigration(replica, { snapshot, schema: carrierSchema }, addEnvelope),
  }
}
