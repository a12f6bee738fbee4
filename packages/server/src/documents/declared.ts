/** What a registered schema contributes to the writes of one document. */
import type { JsonValue } from '@joinery/core'
import type { JsonObject } from '@joinery/core/internal'
import type { Operation } from '../types.ts'

export interface Declared {
  /** The types of the root fields, in the form of a request's `types`. */
  readonly types: JsonObject
  /** Adds the types that an operation omits. Throws `OperationError` if it contradicts the schema. */
  operation(op: Operation): Operation
  /** Does the same for the fields of a whole document. */
  fields(value: JsonValue): JsonValue
}

/** Runs after an edit, and returns the reason for refusing it, if there is one. */
export type EditCheck = () => string | undefined

/** Returns the root fields that an edit writes. Most edits are not checked, so they are computed on demand. */
export type EditedFields = () => readonly string[] | 'all'
