/** What a registered schema contributes to the writes of one document. */
import type { Container, JsonValue } from '@joinery/core'
import type { Operation } from '../types.ts'

export interface Declared {
  /** Returns the type of a container, in the form of a request's `types`. */
  typeOf(container: Container): JsonValue | undefined
  /** Whether the schema shows this value for an unwritten field of that type. */
  isInitial(type: JsonValue | undefined, value: JsonValue): boolean
  /** Adds the types that an operation omits. Throws `OperationError` if it contradicts the schema. */
  operation(op: Operation): Operation
  /** Does the same for the fields of a whole document. */
  fields(value: JsonValue): JsonValue
}

/** Runs after an edit, and returns the reason for refusing it, if there is one. */
export type EditCheck = () => string | undefined
