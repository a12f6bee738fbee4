/** Only the server can accept a migration once per name, so a migration of the carrier delivers its envelope. */
import {
  defineMigration,
  type FieldSpecs,
  openChange,
  readChangeRecord,
  replicaOf,
  restampChanges,
} from '@joinery/core'
import { storedMigration } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import { carrierSchema, ENVELOPES, piecesOf } from '../content/carrier.ts'
import { INCARNATION } from '../content/parts.ts'
import { digest } from '../crypto/symmetric.ts'
import { listFiles } from '../files/references.ts'
import type { Bridge } from './bridge.ts'
import { sealPart, stamp } from './outbox.ts'

export async function carrierMigration<S extends FieldSpecs>(
  { carrier, outbox, options }: Bridge<S>,
  migration: Uint8Array,
): Promise<Uint8Array> {
  while (carrier.pending > 0) await carrier.saved()
  const sealer = outbox.sealer ?? refuse('CLIENT_REFUSED', 'this device has no key for the document')
  const change = openChange(migration)
  const records = restampChanges([storedMigration(change).bytes], { incarnation: INCARNATION }).map(readChangeRecord)
  const pieces = piecesOf(sealPart(sealer, { kind: 'changes', records }))
  const name = digest(JSON.stringify([options.id, replicaOf(change.header.actor)]))
  return defineMigration({ name, from: carrierSchema, to: carrierSchema }, (root) => {
    for (const piece of pieces) root[ENVELOPES].setLww(...piece)
    listFiles(root, options.id, { kind: 'changes', records })
    stamp(root, sealer)
  }).change(carrier.doc.snapshot())
}
