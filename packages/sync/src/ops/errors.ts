/** Why an operation was refused. The HTTP API uses the same codes and maps them to statuses. */
import type { JsonValue } from '@joinery/core'

/** The values of `OperationError.code`. */
export type OperationErrorCode =
  /** The type name is not recognized. */
  | 'TYPE_UNKNOWN'
  /** The type does not support the operation, or a property has the wrong type. */
  | 'OP_INVALID'
  /** A position or element id is not in the sequence. */
  | 'POSITION_INVALID'
  /** The value cannot be replicated. */
  | 'VALUE_INVALID'
  /** No operation on this type can produce the value, such as a lower value for a grow-only counter. */
  | 'VALUE_UNREACHABLE'
  /** The current state does not allow the operation. For example, a bounded counter lacks decrement rights. */
  | 'PRECONDITION_FAILED'
  /** A timestamp is too far ahead of the receiver's clock. */
  | 'CLOCK_SKEW'
  /** The history that an index refers to is no longer kept. */
  | 'SINCE_COMPACTED'
  /** A limit of the library was exceeded. */
  | 'LIMIT_EXCEEDED'

/** Thrown when an operation of the HTTP API is invalid or cannot be applied. */
export class OperationError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'OperationError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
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
