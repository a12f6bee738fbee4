/** Classifies request failures as retryable or permanent. */
import { ClientError, type Problem } from '../errors.ts'

/** A retryable failure: no response, or a temporary error. */
export class Unavailable extends Error {
  override readonly name = 'Unavailable'
  readonly reason: ClientError
  readonly retryAfterMs: number | undefined
  /** Whether the response came from the Joinery server itself. */
  readonly answered: boolean

  constructor(
    reason: ClientError,
    options: { readonly retryAfterMs?: number | undefined; readonly answered: boolean },
  ) {
    super(reason.message, { cause: reason })
    this.reason = reason
    this.retryAfterMs = options.retryAfterMs
    this.answered = options.answered
  }
}

/** A permanent rejection by the server. Retrying would not help. */
export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly problem: Problem

  constructor(problem: Problem) {
    super(problem.detail ?? problem.title ?? problem.code)
    this.problem = problem
  }
}

/**
 * Retryable statuses, caused by a missing or invalid key, a wrong URL or an overloaded server. These problems can be
 * fixed without changing the request, so the request must stay queued.
 */
const LATER_STATUSES = new Set([401, 403, 405, 407, 408, 421, 425, 429])

/** Returns whether the server has permanently rejected this particular request. */
export function isPermanent({ code, status }: Problem): boolean {
  // Unlike other 403 errors, this one concerns the requested action rather than the credentials.
  if (code === 'PERMISSION_DENIED') return true
  return status >= 400 && status < 500 && !LATER_STATUSES.has(status) && code !== 'ROUTE_UNKNOWN'
}

/** Converts an internal request failure to the `ClientError` that callers see. */
export function toClientError(error: unknown): unknown {
  if (error instanceof Unavailable) return error.reason
  return error instanceof Refusal ? refusedError(error.problem) : error
}

export function refusedError(problem: Problem): ClientError {
  return new ClientError('CLIENT_REFUSED', `${problem.code}: ${problem.detail ?? problem.title ?? 'refused'}`, {
    problem,
  })
}
