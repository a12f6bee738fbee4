import type { Container, Doc } from '@joinery/core'
import { type OperationContext, OperationError, type OperationErrorCode } from '@joinery/sync'
import type { Converters } from '../rich-text/convert.ts'
import type { Examples } from './examples.ts'

export interface WriteContext extends OperationContext {
  /** The format converters, loaded only if the request may contain rich text. */
  readonly converters: Converters | undefined
  readonly examples: Examples
  /** The document as of the request's `since` version. Set only if the operation is applied to a later version. */
  readonly past: Past | undefined
  /** The current document, if the operation is applied to a copy at version `since`. */
  readonly present?: Doc
  /** The map that is the whole of a document of type `ormap`. Its values need not share a type. */
  readonly mixed?: Container
  /** Where each list element came from. Set for a JSON Patch, where equal content does not imply the same element. */
  readonly lineage?: Lineage
}

export interface Past {
  /** Whether that version has been compacted, or was not loaded because no operation needs it. */
  readonly isMissing?: boolean
  /** Returns a container as of `since`, or undefined if it did not exist. Throws `SINCE_COMPACTED`. */
  readonly find: (container: Container) => Container | undefined
}

/** The containers that a JSON Patch traversed without moving them to another parent. Only lists have `Origins`. */
export type Lineage = ReadonlyMap<Container | undefined, Origins | undefined>

/** The current index of each element of the target list, or undefined for a new element. */
export type Origins = readonly (number | undefined)[]

export function convertersOf({ converters }: WriteContext): Converters {
  if (converters === undefined) throw new Error('the rich text converters were not loaded for this request')
  return converters
}

export function refuse(code: OperationErrorCode, message: string): never {
  throw new OperationError(code, message)
}

/** Throws `VALUE_INVALID` with the expected type and the path of the value. */
export function misfit(at: Container, expected: string, ...steps: readonly string[]): never {
  refuse('VALUE_INVALID', `expected ${expected} at ${JSON.stringify([...at.path(), ...steps])}`)
}
