/** The state of a field from which an editable export was made. `docs/protocol/exports.md` describes its text. */
import type { Doc } from '../document/full-doc.ts'
import { shortHash } from './fingerprints.ts'

export interface Base {
  /** Identifies the document and the field. */
  readonly field: string
  /** The server's number for the state. A restored store may have given it to another one. */
  readonly version: number
  /** Identifies the document's history up to that version. */
  readonly state: string
  /** Identifies the export. Two people who export the same version edit independently. */
  readonly id: string
}

/** What the host knows of an export. */
export interface ExportStamp {
  readonly version: number
  /** Differs for each export. */
  readonly nonce: string
}

const HASH_LENGTH = 8
const TEXT = /^j1\.([0-9a-z]{8})\.(\d{1,15})\.([0-9a-z]{8})\.([0-9a-z]{8})$/

const fieldHash = (doc: Doc, field: string): string => shortHash([doc.incarnation, field], HASH_LENGTH)
export const stateHash = (doc: Doc): string => shortHash(doc.versionHash(), HASH_LENGTH)

export function baseOf(doc: Doc, field: string, { version, nonce }: ExportStamp): Base {
  return { field: fieldHash(doc, field), version, state: stateHash(doc), id: shortHash(nonce, HASH_LENGTH) }
}

export const isFrom = (base: Base, doc: Doc, field: string): boolean => base.field === fieldHash(doc, field)

export const isAt = (doc: Doc, base: Base): boolean => base.state === stateHash(doc)

export const formatBase = ({ field, version, state, id }: Base): string => `j1.${field}.${version}.${state}.${id}`

export function parseBase(text: string): Base | undefined {
  const [, field, version, state, id] = TEXT.exec(text) ?? []
  return field && state && id ? { field, version: Number(version), state, id } : undefined
}
