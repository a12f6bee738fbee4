/** The stable error codes of this package. `docs/reference/errors.md` has advice for each code. */
export type CoreErrorCode =
  /** The data was truncated in transfer. Fetch it again. */
  | 'CORE_DECODE_TRUNCATED'
  /** Malformed data: an invalid order, value, encoding or reference. Quarantine the data and report the error. */
  | 'CORE_DECODE_INVALID'
  /** The data uses a newer format or an unknown type. Keep the bytes, upgrade, and try again. */
  | 'CORE_FORMAT_UNSUPPORTED'
  /**
   * A value is not JSON, is not finite, contains a lone surrogate, is nested too deeply, or does not match the schema.
   * Store a `Date` as text or a number, and null instead of undefined.
   */
  | 'CORE_VALUE_INVALID'
  /** A local edit would exceed the named limit. Write smaller parts. */
  | 'CORE_LIMIT_EXCEEDED'
  /** The value of a counter is not a safe integer. Read it as bigint. */
  | 'CORE_VALUE_UNSAFE'
  /** A position is out of range or inside a surrogate pair, or an id is unknown. Read the sequence again. */
  | 'CORE_POSITION_INVALID'
  /** The current state does not allow the operation, such as overspending a bounded counter. Check the state. */
  | 'CORE_PRECONDITION_FAILED'
  /**
   * A document field was modified outside `change` or after an `await` in it, or was encoded or merged on its own; or a
   * seed or migration is async. Fix the code: `await` first, then call `change`.
   */
  | 'CORE_NOT_IN_CHANGE'
  /**
   * The schema is inconsistent, or a map contains a type that cannot be reset. In maps, use `orSet` instead of `gSet`
   * and `twoPhaseSet`, and `pnCounter` instead of `boundedCounter`.
   */
  | 'CORE_SCHEMA_INVALID'
  /** A replica id, actor id or incarnation that is empty, too long or malformed. Choose another. */
  | 'CORE_ID_INVALID'
  /** This actor has lost state: other replicas have changes by it that are missing here. Use a new actor. */
  | 'CORE_ACTOR_REUSED'
  /** An actor has two histories, because a clone or restored copy also wrote. Continue one under a new actor. */
  | 'CORE_ACTOR_FORKED'
  /** The data belongs to another incarnation of the document. Apply it to that incarnation. */
  | 'CORE_INCARNATION_MISMATCH'
  /** Too many changes are waiting for dependencies. Request the `missing()` ranges, then resend the changes. */
  | 'CORE_BUFFER_FULL'
  /** A timestamp is too far in the future for this host. Correct the clock, and make the change again. */
  | 'CORE_TIME_AHEAD'

/** The error class of this package. `code` is stable; the message is human-readable and may change. */
export class CoreError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'CoreError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  declare readonly code: CoreErrorCode

  constructor(code: CoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** Stands in for a text that the production build of a page has left out. See `explain`. */
export const shortMessage = (code: string): string => `${code}: a development build gives details`

/** Throws a `CoreError`. */
export function refuse(code: CoreErrorCode, message: string = shortMessage(code)): never {
  throw new CoreError(code, message)
}
