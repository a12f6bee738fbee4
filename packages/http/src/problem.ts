/** Formats errors as RFC 9457 problem details. */

import type { JsonValue } from '@joinery/core'
import type { Refusal } from './errors.ts'

export interface Problem {
  readonly type: string
  readonly title: string
  readonly status: number
  readonly detail: string
  readonly code: string
  readonly advice: string
  readonly requestId: string
  readonly [extra: string]: JsonValue
}

export function problemOf(error: Refusal, requestId: string): Problem {
  const { code, title, status, advice, message } = error
  // A message may quote truncated text, which can end in a lone surrogate.
  const detail = message.toWellFormed()
  const standard = { type: `urn:joinery:error:${code}`, title, status, detail, code, advice, requestId }
  // Spread twice so that the standard fields come first and cannot be overridden by extra ones.
  return { ...standard, ...error.extra, ...standard }
}

/** The response to an error that occurs outside the app. */
export function problemResponse(error: Refusal, requestId: string): Response {
  const headers = { 'Content-Type': 'application/problem+json', 'X-Request-ID': requestId }
  return new Response(JSON.stringify(problemOf(error, requestId)), { status: error.status, headers })
}
