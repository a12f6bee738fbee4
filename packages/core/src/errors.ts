/** Stable codes of what core refuses. The table with advice per code is in `docs/reference/errors.md`. */
export type CoreErrorCode =
  /** The bytes end too early. Fetch them again: they were cut off in transfer. */
  | 'CORE_DECODE_TRUNCATED'
  /** Bytes that no encoder writes: wrong order, wrong range, not minimal, unknown reference. Keep them apart and report them. */
  | 'CORE_DECODE_INVALID'
  /** Written by a newer format, or of a type this build does not know. Keep the bytes, update, and try again. */
  | 'CORE_FORMAT_UNSUPPORTED'
  /**
   * A value that cannot be replicated: not JSON, not finite, a lone surrogate, too deep; or that does not fit the schema. Store a `Date` as text or
   * a number, and null instead of undefined.
   */
  | 'CORE_VALUE_INVALID'
  /** A local edit would exceed the named limit. Write smaller parts; `docs/reference/limits.md` has the limits. */
  | 'CORE_LIMIT_EXCEEDED'
  /** The value of a counter is not a safe integer. Read it as bigint. */
  | 'CORE_VALUE_UNSAFE'
  /** A position outside the sequence, or inside a surrogate pair; an id not known here. Read the sequence again. */
  | 'CORE_POSITION_INVALID'
  /** The operation is not possible in the present state, such as spending more rights than there are. Read the state, then decide again. */
  | 'CORE_PRECONDITION_FAILED'
  /**
   * A field of a document is mutated outside `change` or after an `await` in it, or encoded or joined on its own, or a
   * seed or migration is async. Correct the program: `await` first, then call `change`.
   */
  | 'CORE_NOT_IN_CHANGE'
  /**
   * A type below a removable key that cannot be reset, or a schema that contradicts itself. Correct the schema: in maps use `orSet` instead of
   * `gSet` and `twoPhaseSet`, and `pnCounter` instead of `boundedCounter`.
   */
  | 'CORE_SCHEMA_INVALID'
  /** A replica id, actor id or incarnation that is empty, too long or malformed. Choose another. */
  | 'CORE_ID_INVALID'
  /** Other replicas have changes of this actor that it does not know, because its state was lost. Continue under a new actor. */
  | 'CORE_ACTOR_REUSED'
  /** There are two histories of one actor, because a clone or a restored copy has written, too. Continue one of them under a new actor. */
  | 'CORE_ACTOR_FORKED'
  /** The bytes belong to another incarnation of the document. Apply them to that one. */
  | 'CORE_INCARNATION_MISMATCH'
  /** There are more early changes than the causal buffer holds. Request what is `missing()`, then send them again. */
  | 'CORE_BUFFER_FULL'
  /** A time is later than this host accepts. Correct the clock, and make the change again. */
  | 'CORE_TIME_AHEAD'

/** The error of this package. `code` is stable, the message is for people. */
export class CoreError extends Error {
  override readonly name = 'CoreError'
  declare readonly code: CoreErrorCode

  constructor(code: CoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** Throws a `CoreError`. */
export function refuse(code: CoreErrorCode, message: string): never {
  throw new CoreError(code, message)
}
