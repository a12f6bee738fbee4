/** Seals stand-ins for the edits in lost envelopes, so that the edits in own envelopes can be read without them. */
import { type ChangeRecord, type FieldSpecs, isSeedActor, readChangeRecord } from '@joinery/core'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { Loss } from '../../provisional/content.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Inbox } from '../document/inbox.ts'
import type { Outbox } from '../document/outbox.ts'
import type { DocSettings, Plaintext } from '../document/plaintext.ts'
import { addedBy } from './additions.ts'

export interface StandInParts<S extends FieldSpecs> {
  readonly options: DocSettings<S>
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
}

const isSeed = ({ header }: ChangeRecord): boolean => isSeedActor(header.actor)

/** Returns undefined without a key, or if a snapshot among the envelopes has the lost content. */
export function sealStandIns<S extends FieldSpecs>(
  { options, carrier, inbox, outbox, plaintext }: StandInParts<S>,
  { changes, draft, standIns }: Loss<CarrierFields>,
): Uint8Array[] | undefined {
  const envelopes = new Map(
    changes.flatMap((change) => addedBy(carrier.doc, [change]).map((id) => [id, change.isLost])),
  )
  if ([...envelopes.keys()].some((id) => inbox.envelopes.get(id)?.part?.kind === 'snapshot')) return undefined
  const inner = [...envelopes].flatMap(([id, isLost]) => inbox.editsIn([id]).map((record) => ({ record, isLost })))
  const edits = inner
    .filter(({ record }) => !isSeed(record))
    .map(({ record, isLost }) => ({ bytes: record.bytes, isLost }))
  if (edits.every(({ isLost }) => isLost)) return []
  // A seed is sent with the first edit, so the surviving edits need that of a lost one.
  const seed = inner.find(({ record, isLost }) => isLost && isSeed(record))?.record
  const made = standIns(plaintext.doc, edits, options.context.drawActorId()).flat()
  const records = [...(seed ? [seed] : []), ...made.map((bytes) => readChangeRecord(bytes))]
  if (records.length === 0) return []
  return outbox.sealer && outbox.writeInto(draft, records)
}
