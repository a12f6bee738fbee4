/** Only the server can accept a migration once per name, so a migration of the carrier delivers its envelope. */
import {
  type ChangeRecord,
  type FieldSpecs,
  type Migration,
  openChange,
  type ReplicaId,
  readChangeRecord,
  replicaOf,
  restampChanges,
} from '@joinery/core'
import {
  type BareDoc,
  closingReplica,
  closureBy,
  hasMigration,
  loadBareDoc,
  migrationReplica,
  storedParts,
  type Unsent,
  unnamed,
} from '@joinery/core/internal'
import { editingMigration, storedMigration } from '@joinery/core/internal/migration-change'
import { refuse } from '@joinery/http-client/common'
import type { DocReplica } from '../../local/storage-provider.ts'
import { type Carrier, type CarrierFields, carrierSchema, ENVELOPES, idOf, piecesOf } from '../content/carrier.ts'
import type { Sealer } from '../content/envelope.ts'
import { INCARNATION } from '../content/parts.ts'
import { replay } from '../content/replay.ts'
import { digest } from '../crypto/symmetric.ts'
import { listFiles } from '../files/listing.ts'
import { addedBy } from '../unconfirmed/additions.ts'
import type { Bridge } from './bridge.ts'
import { sealPart, stamp } from './outbox.ts'

/** @param doc the document from which the migration was computed. */
export async function carrierMigration<S extends FieldSpecs>(
  bridge: Bridge<S>,
  migration: Uint8Array,
  doc: BareDoc<S>,
  isHeld?: true,
): Promise<Uint8Array> {
  const { carrier, outbox, plaintext, unconfirmed } = bridge
  const stored = isHeld && storedParts(await unsentOf(carrier))
  if (!stored) {
    if (carrier.pending > 0) await carrier.saved()
    // More changes may have been made meanwhile, in this tab or another.
    await bridge.until(() => carrier.pending === 0)
  }
  carrier.requireWritable()
  const sealer = outbox.sealer ?? refuse('CLIENT_REFUSED', 'this device has no key for the document')
  const change = openChange(migration)
  const records = restampChanges([storedMigration(change).bytes], { incarnation: INCARNATION }).map(readChangeRecord)
  const snapshot = (
    stored ? loadBareDoc(stored, { actor: carrier.doc.actor, schema: carrierSchema }) : carrier.doc
  ).snapshot()
  // With this code, the migration is computed again.
  if (!stored && unconfirmed && !((await unconfirmed.confirm()) && doc === plaintext.doc))
    refuse('CLIENT_OFFLINE', 'the server has not confirmed the content to migrate')
  return envelopeMigration(sealer, replicaOf(change.header.actor), records).change(snapshot)
}

const unsentOf = (carrier: DocReplica<CarrierFields>): Promise<Unsent> => carrier.unsent?.() as Promise<Unsent>

/** Returns the decrypted history, and the edits in the carrier's unsent changes. */
export async function unsentContent<S extends FieldSpecs>(bridge: Bridge<S>): Promise<Unsent> {
  const { carrier, inbox, plaintext } = bridge
  await bridge.flush()
  const { outgoing } = await unsentOf(carrier)
  await bridge.read()
  const ids = new Set(addedBy(carrier.doc, outgoing))
  const stored = [...inbox.envelopes.values()].flatMap(({ id, part, verdict }) =>
    part && verdict === 'accepted' && !ids.has(id) && !plaintext.failures.has(part) ? part : [],
  )
  const bytesOf = (changes: readonly { readonly bytes: Uint8Array }[]) => changes.map(({ bytes }) => bytes)
  return { history: bytesOf(replay(stored).steps), edits: bytesOf(inbox.editsIn(ids)), outgoing }
}

/** The server closes fields by the name of a marker. It cannot tell edits apart, so it closes the envelopes. */
function carrierReplica({ document }: Sealer, key: string | number): ReplicaId {
  const closure = typeof key === 'string' && closureBy(unnamed(key as ReplicaId))
  if (closure) return closingReplica({ ...closure, fields: closure.fields?.length === 0 ? [] : [ENVELOPES] })
  return migrationReplica(digest(JSON.stringify([document, key])))
}

/** @param key the replica id of the application's migration, or the number of a repair round. */
export function envelopeMigration(
  sealer: Sealer,
  key: string | number,
  records: readonly ChangeRecord[],
): Pick<Migration, 'isDone' | 'change'> {
  const part = { kind: 'changes', records } as const
  const text = sealPart(sealer, part)
  const replica = carrierReplica(sealer, key)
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
