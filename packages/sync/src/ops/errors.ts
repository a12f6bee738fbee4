/** Why an operation was refused. The same codes as over HTTP, where a host maps them to statuses. */
import type { JsonValue } from '@joinery/core'

export type OperationErrorCode =
  /** No such type. */
  | 'TYPE_UNKNOWN'
  /** The type does not support the operation, or a property has the wrong type. */
  | 'OP_INVALID'
  /** A position or element id outside of the sequence. */
  | 'POSITION_INVALID'
  /** A value that cannot be replicated. */
  | 'VALUE_INVALID'
  /** The type has no operations that lead to this value. */
  | 'VALUE_UNREACHABLE'
  /** Not possible in the current state, such as decrementing a bounded counter beyond the rights held. */
  | 'PRECONDITION_FAILED'
  /** A timestamp is too far ahead of the receiver's clock. */
  | 'CLOCK_SKEW'
  /** The history that an index refers to is no longer kept. */
  | 'SINCE_COMPACTED'
  /** A limit of `@joinery/core` was exceeded. */
  | 'LIMIT_EXCEEDED'

export class OperationError extends Error {
  override readonly name = 'OperationError'
  readonly code: OperationErrorCode
  /** Additional error details, such as the server time. */
  readonly extra: Readonly<Record<string, JsonValue>>

  constructor(
    code: OperationErrorCode,
    message: string,
    options: { readonly cause?: unknown; readonly extra?: Readonly<Record<string, JsonValue>> } = {},
  ) {
    super(message, { cause: options.cause })
    this.code = code
    this.extra = options.extra ?? {}
  }
}
