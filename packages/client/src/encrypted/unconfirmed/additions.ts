/** Finds the envelopes that a change adds to a carrier, without applying it. */
import { type ChangeRecord, readChangeRecord, type SchemaDoc } from '@joinery/core'
import { type MapWrites, mapWritesIn } from '@joinery/core/internal'
import type { LocalChange } from '../../local/pending-changes.ts'
import { type CarrierFields, carrierSchema, ENVELOPES, FILES, idOf, REVISION, SALTS } from '../content/carrier.ts'
import { readHeader } from '../content/envelope.ts'

type CarrierDoc = Pick<SchemaDoc<CarrierFields>, 'root' | 'actor'>

const isAddition = ({ name, tag, onlyAdds }: MapWrites): boolean =>
  name === REVISION ? tag === carrierSchema.fields[REVISION].tag : onlyAdds && [ENVELOPES, SALTS, FILES].includes(name)

const piecesIn = (fields: readonly MapWrites[]) =>
  fields.flatMap(({ name, entries }) => (name === ENVELOPES ? entries : []))

/** Whether a change adds only new envelopes with edits, and what goes with them. Throws `CoreError`. */
export function addsOnlyEdits({ root, actor }: CarrierDoc, change: ChangeRecord): boolean {
  const fields = mapWritesIn(change, actor)
  const isNewEdit = ([key, value]: MapWrites['entries'][number]): boolean => {
    if (typeof value !== 'string' || root[ENVELOPES].has(key) || root[ENVELOPES].has(idOf(key))) return false
    return key !== idOf(key) || readHeader(key + value)?.kind === 'changes'
  }
  return fields.every(isAddition) && piecesIn(fields).every(isNewEdit)
}

export function onlyAdds({ actor }: CarrierDoc, { bytes }: LocalChange): boolean {
  return mapWritesIn(readChangeRecord(bytes), actor).every(isAddition)
}

/** Returns the ids of the envelopes of which the changes add a piece. */
export function addedBy({ actor }: CarrierDoc, changes: readonly LocalChange[]): string[] {
  const pieces = changes.flatMap(({ bytes }) => piecesIn(mapWritesIn(readChangeRecord(bytes), actor)))
  return [...new Set(pieces.map(([key]) => idOf(key)))]
}
