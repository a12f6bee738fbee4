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
}

const HASH_LENGTH = 8
const TEXT = /^j1\.([0-9a-z]{8})\.(\d{1,15})\.([0-9a-z]{8})$/

const fieldHash = (doc: Doc, field: string): string => shortHash([doc.incarnation, field], HASH_LENGTH)
const stateHash = (doc: Doc): string => shortHash(doc.versionHash(), HASH_LENGTH)

export function baseOf(doc: Doc, field: string, version: number): Base {
  return { field: fieldHash(doc, field), version, state: stateHash(doc) }
}

export const isFrom = (base: Base, doc: Doc, field: string): boolean => base.field === fieldHash(doc, field)

export const isAt = (doc: Doc, base: Base): boolean => base.state === stateHash(doc)

export const formatBase = ({ field, version, state }: Base): string => `j1.${field}.${version}.${state}`

export function parseBase(text: string): Base | undefined {
  const [, field, version, state] = TEXT.exec(text) ?? []
  return field && state ? { field, version: Number(version), state } : undefined
}
