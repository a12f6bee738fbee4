/** Finds the envelopes that a change adds to a carrier, without applying it. */
import { type ChangeRecord, readChangeRecord, type SchemaDoc } from '@joinery/core'
import { type MapWrites, mapWritesIn } from '@joinery/core/internal'
import type { LocalChange } from '../../local/pending-changes.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import {
  type Carrier,
  type CarrierFields,
  carrierSchema,
  ENVELOPES,
  FILES,
  idOf,
  KEYS,
  REVISION,
  SALTS,
} from '../content/carrier.ts'
import { type Header, readHeader } from '../content/envelope.ts'

type CarrierDoc = Pick<SchemaDoc<CarrierFields>, 'root' | 'actor'>
type Changes = readonly Pick<LocalChange, 'bytes'>[]

function isAddition(root: Carrier, { name, tag, isPlain, removed }: MapWrites): boolean {
  if (name === REVISION) return tag === carrierSchema.fields[REVISION].tag
  if (name !== ENVELOPES && name !== SALTS && name !== FILES) return false
  return isPlain && !removed.some((key) => root[name].has(key))
}

const piecesIn = (fields: readonly MapWrites[]) =>
  fields.flatMap(({ name, entries }) => (name === ENVELOPES ? entries : []))

const piecesAddedBy = ({ actor }: CarrierDoc, changes: Changes) =>
  changes.flatMap(({ bytes }) => piecesIn(mapWritesIn(readChangeRecord(bytes), actor)))

/** A draft refers to no entry of the key log. Passed on, it would reach the server before its author seals it again. */
function isDraft(root: Carrier, { reference }: Header): boolean {
  const entries = root[KEYS].keys()
  return entries.length > 0 && !entries.some((key) => key.includes(`.${reference}`))
}

/** Whether a change adds a draft, which must not be passed to peers. */
export function addsDraft({ root, actor }: CarrierDoc, change: ChangeRecord): boolean {
  return piecesIn(mapWritesIn(change, actor)).some(([key, value]) => {
    const header = key === idOf(key) && readHeader(key + value)
    return header && isDraft(root, header)
  })
}

/** Whether a change adds only new envelopes with edits, and what goes with them. Throws `CoreError`. */
export function addsOnlyEdits({ root, actor }: CarrierDoc, change: ChangeRecord): boolean {
  const fields = mapWritesIn(change, actor)
  const isNewEdit = ([key, value]: MapWrites['entries'][number]): boolean => {
    if (typeof value !== 'string' || root[ENVELOPES].has(key) || root[ENVELOPES].has(idOf(key))) return false
    const header = readHeader(key + value)
    return key !== idOf(key) || (header?.kind === 'changes' && !isDraft(root, header))
  }
  return fields.every((field) => isAddition(root, field)) && piecesIn(fields).every(isNewEdit)
}

export function removesEnvelopes({ actor }: CarrierDoc, { bytes }: Changes[number]): boolean {
  return mapWritesIn(readChangeRecord(bytes), actor).some(
    ({ name, removed }) => name === ENVELOPES && removed.length > 0,
  )
}

/** A carrier has no seed, so all its other pending changes count. */
export const hasProvisional = ({ state, pending }: DocReplica<CarrierFields>): boolean =>
  state !== undefined && state.pending.length > pending

/** Returns the ids of the envelopes of which the changes add a piece. */
export function addedBy(doc: CarrierDoc, changes: Changes): string[] {
  return [...new Set(piecesAddedBy(doc, changes).map(([key]) => idOf(key)))]
}

/** Returns the texts of the envelopes that the changes add. That of an envelope in several pieces is incomplete. */
export function textsAddedBy(doc: CarrierDoc, changes: Changes): string[] {
  return piecesAddedBy(doc, changes).flatMap(([key, value]) => (key === idOf(key) ? key + value : []))
}
