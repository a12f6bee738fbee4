/** Why a session refuses something. Codes are lower case on the wire, and stable. */
import type { CoreError } from '@joinery/core'

/** Why the server refused a connection, a subscription or a change. */
export type RefusalCode =
  /** The credential is missing or not valid. */
  | 'unauthenticated'
  /** The client lacks permission for the request. */
  | 'permission_denied'
  /** The frame is invalid or unexpected. The connection is closed. */
  | 'malformed'
  /** Client and server speak different protocol versions, or a required feature is unsupported. */
  | 'unsupported_version'
  /** A fixed limit was exceeded. Retrying will not help. */
  | 'payload_too_large'
  /** A rate or capacity limit was exceeded. Retry after `retryAfterMs`. */
  | 'rate_limited'
  /** The tenant has reached a quota, or the store is full. Edits wait until there is room. */
  | 'quota_exceeded'
  /** A change touches fields or types that the document does not have, or the document is of another type. */
  | 'schema_mismatch'
  /** A change writes fields that have been migrated, and its author did not have that migration. */
  | 'outdated'
  /** The document has a new incarnation, so changes to the earlier one cannot be accepted. */
  | 'incarnation_mismatch'
  /** The document was deleted. */
  | 'deleted'
  /** A timestamp is too far ahead of the server's clock: see `serverMicros`. */
  | 'clock_skew'
  /** A change depends on changes that the receiver does not have. */
  | 'missing_dependencies'
  /** One actor has written two different histories. */
  | 'forked'
  /** The connection was too slow or idle for too long. */
  | 'timeout'
  /** The server is shutting down. Reconnect later. */
  | 'shutting_down'
  /** The store is temporarily unavailable. Try again. */
  | 'unavailable'
  /** An unexpected failure. */
  | 'internal'

/** The known refusal codes, for checking a string at runtime. */
export const refusalCodes: ReadonlySet<string> = /* @__PURE__ */ new Set<RefusalCode>([
  'quota_exceeded',
  'unauthenticated',
  'permission_denied',
  'malformed',
  'unsupported_version',
  'payload_too_large',
  'rate_limited',
  'schema_mismatch',
  'outdated',
  'incarnation_mismatch',
  'deleted',
  'clock_skew',
  'missing_dependencies',
  'forked',
  'timeout',
  'shutting_down',
  'unavailable',
  'internal',
])

/** Messages are truncated to this many UTF-16 code units, so that they fit in a frame. */
const messageUnitsMax = 160

/** A refusal in the sync protocol. A host throws it to send the code and message to the client. */
export class SessionRefusal extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'SessionRefusal'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  declare readonly code: RefusalCode
  /** Milliseconds to wait before retrying; 0 if retrying will not help. */
  declare readonly retryAfterMs: number

  constructor(
    code: RefusalCode,
    message: string | undefined,
    options: { readonly retryAfterMs?: number; readonly cause?: unknown } = {},
  ) {
    super((message ?? code).slice(0, messageUnitsMax), { cause: options.cause })
    this.code = code
    this.retryAfterMs = options.retryAfterMs ?? 0
  }
}

/** Maps a core error to a refusal code. */
export function refusalOf({ code }: CoreError): RefusalCode {
  switch (code) {
    case 'CORE_INCARNATION_MISMATCH':
      return 'incarnation_mismatch'
    case 'CORE_ACTOR_FORKED':
    case 'CORE_ACTOR_REUSED':
      return 'forked'
    case 'CORE_FORMAT_UNSUPPORTED':
      return 'schema_mismatch'
    default:
      return 'malformed'
  }
}
