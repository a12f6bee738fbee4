/** HTTP errors, each with a stable code, a status and advice for the caller. Each server adds its own table. */
import type { JsonValue } from '@joinery/core'

/** How an error code is reported over HTTP. */
export interface ErrorEntry {
  /** The HTTP status code of the response. */
  readonly status: number
  /** A short summary of this kind of error. */
  readonly title: string
  /** One sentence that tells the caller how to resolve the error. */
  readonly advice: string
}

/** Errors common to all servers, keyed by stable code. */
export const httpErrors = {
  HEADER_MISSING: {
    status: 400,
    title: 'A required header is missing',
    advice: 'Send the headers that /openapi.json requires with every request.',
  },
  ID_INVALID: {
    status: 400,
    title: 'An identifier is malformed',
    advice: 'Use UTF-8 text without control characters, within the length limit given in `detail`.',
  },
  BODY_INVALID: { status: 400, title: 'The request is malformed', advice: 'Send JSON as described in /openapi.json.' },
  UNAUTHENTICATED: {
    status: 401,
    title: 'A valid API key is required',
    advice: 'Send a valid key in X-API-Key.',
  },
  FORBIDDEN: {
    status: 403,
    title: 'The API key does not permit this request',
    advice: 'Use an API key that has the required access.',
  },
  ORIGIN_FORBIDDEN: {
    status: 403,
    title: 'Requests from this origin are not allowed',
    advice: 'Start the server with --allow-origin and the origin of the page, such as http://localhost:5173.',
  },
  ROUTE_UNKNOWN: { status: 404, title: 'There is no such resource', advice: 'See /openapi.json for all routes.' },
  METHOD_NOT_ALLOWED: {
    status: 405,
    title: 'The resource does not support this method',
    advice: 'See /openapi.json for the supported methods.',
  },
  BODY_TOO_LARGE: {
    status: 413,
    title: 'The body is too large',
    advice: 'Send fewer or smaller operations per request.',
  },
  LIMIT_EXCEEDED: {
    status: 413,
    title: 'A limit was exceeded',
    advice: 'The detail says which limit. Send smaller parts, or remove what you no longer need.',
  },
  MEDIA_TYPE: { status: 415, title: 'The body is not JSON', advice: 'Send Content-Type: application/json.' },
  HOST_UNKNOWN: {
    status: 421,
    title: 'The requested host name is not allowed',
    advice: 'Use localhost or 127.0.0.1, or create API keys to allow other host names.',
  },
  HEADERS_TOO_LARGE: {
    status: 431,
    title: 'The headers are too large',
    advice: 'Send shorter headers and a shorter URL.',
  },
  REQUEST_TIMEOUT: { status: 408, title: 'The request took too long to arrive', advice: 'Resend it without pausing.' },
  IDEMPOTENCY_MISMATCH: {
    status: 422,
    title: 'The idempotency key was used for another request',
    advice: 'Use a new key for a new request.',
  },
  IDEMPOTENCY_UNCERTAIN: {
    status: 409,
    title: 'The outcome of the first request with this idempotency key is unknown',
    advice: 'Check whether the write was stored. If not, send it with a new key.',
  },
  IDEMPOTENCY_PENDING: {
    status: 503,
    title: 'The first request with this idempotency key has not finished',
    advice: 'Try again with the same key after the time in Retry-After.',
  },
  RATE_LIMITED: {
    status: 429,
    title: 'Too many requests from this caller',
    advice: 'Send fewer requests at a time, and try again after the time in Retry-After.',
  },
  OVERLOADED: { status: 503, title: 'The server is busy', advice: 'Try again after the time in Retry-After.' },
  STORE_UNAVAILABLE: {
    status: 503,
    title: 'The store cannot be reached',
    advice: 'Check whether the write was stored, then try again.',
  },
  SHUTTING_DOWN: {
    status: 503,
    title: 'The server is stopping',
    advice: 'Try again; the request was not applied.',
  },
  INTERNAL: { status: 500, title: 'Internal server error', advice: 'Try again; search the server log for requestId.' },
}

/** The error codes that all HTTP APIs share. */
export type HttpErrorCode = keyof typeof httpErrors

/** Errors for conditional requests. This table is separate because not every server supports such requests. */
export const conditionErrors = {
  CONDITION_FAILED: {
    status: 412,
    title: 'The If-Match or If-None-Match precondition failed',
    advice: 'Read the resource again, and retry with its current ETag if the request still applies.',
  },
  CONDITION_UNSUPPORTED: {
    status: 400,
    title: 'This write does not support conditional headers',
    advice:
      'Remove the header named in `detail`. If-Match and If-None-Match are supported for documents and catalog entries.',
  },
}

/** The codes of the errors for conditional requests. */
export type ConditionErrorCode = keyof typeof conditionErrors

export interface RefusalOptions {
  readonly cause?: unknown
  /** Additional fields for the problem document. */
  readonly extra?: Readonly<Record<string, JsonValue>>
  /** Overrides the title or advice from the error table. */
  readonly words?: Partial<Pick<ErrorEntry, 'title' | 'advice'>>
}

/** An error that is sent as a problem document. */
export abstract class Refusal extends Error {
  abstract readonly code: string
  readonly entry: ErrorEntry
  readonly extra: Readonly<Record<string, JsonValue>>

  constructor(entry: ErrorEntry, detail: string, { cause, extra = {}, words }: RefusalOptions = {}) {
    super(detail, { cause })
    this.entry = { ...entry, ...words }
    this.extra = extra
  }

  get status(): number {
    return this.entry.status
  }

  get title(): string {
    return this.entry.title
  }

  get advice(): string {
    return this.entry.advice
  }
}

/** A server's error class, used as `new SomeError('CODE', 'detail')`. */
export interface RefusalClass<Name extends string, Code extends string> extends Omit<typeof Refusal, 'prototype'> {
  new (code: Code, detail: string, options?: RefusalOptions): Refusal & { readonly name: Name; readonly code: Code }
}

/** Creates an error class for a table of error codes. */
export function refusalClass<Name extends string, Code extends string>(
  name: Name,
  table: Readonly<Record<Code, ErrorEntry>>,
): RefusalClass<Name, Code> {
  return class extends Refusal {
    override readonly name = name
    override readonly code: Code

    constructor(code: Code, detail: string, options?: RefusalOptions) {
      super(table[code], detail, options)
      this.code = code
    }
  }
}

export const HttpError: RefusalClass<'HttpError', HttpErrorCode> = refusalClass('HttpError', httpErrors)
export type HttpError = InstanceType<typeof HttpError>

/** Thrown when a request's precondition fails or is not supported. */
export const ConditionError: RefusalClass<'ConditionError', ConditionErrorCode> = refusalClass(
  'ConditionError',
  conditionErrors,
)
export type ConditionError = InstanceType<typeof ConditionError>
