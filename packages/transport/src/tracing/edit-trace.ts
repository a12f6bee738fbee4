/**
 * The trace of an edit. Its ids are derived from the change itself, so a trace spans clients, servers and merged
 * updates with no extra bytes on the wire, and all participants make the same sampling decision.
 */
import type { ChangeHeader } from '@joinery/core'
import { sha256 } from '@joinery/core/sha256'

export interface EditTrace {
  /** The first 16 bytes of the SHA-256 of `["INCARNATION","ACTOR",FIRST]`, hexadecimal. */
  readonly traceId: string
  /** The next 8 bytes of the hash: the id of the author's span, which is the root of the trace. */
  readonly editSpanId: string
}

const TRACE_BYTES = 16
const SPAN_BYTES = 8

export function traceOf({
  incarnation,
  actor,
  first,
}: Pick<ChangeHeader, 'incarnation' | 'actor' | 'first'>): EditTrace {
  const hash = hashOf([incarnation, actor, first])
  return {
    traceId: hash.subarray(0, TRACE_BYTES).toHex(),
    editSpanId: hash.subarray(TRACE_BYTES, TRACE_BYTES + SPAN_BYTES).toHex(),
  }
}

/** Derives a deterministic id for another span of the trace, so a span sent twice has the same id. */
export function spanIdOf({ traceId }: EditTrace, name: string, instance: string): string {
  return hashOf([traceId, name, instance]).subarray(0, SPAN_BYTES).toHex()
}

/** Number of hexadecimal digits that a double represents exactly. */
const EXACT_DIGITS = 13

/**
 * Returns whether a trace is sampled at this ratio. Uses the end of the trace id, as OpenTelemetry does, so a higher
 * ratio samples every trace that a lower one does.
 */
export function isRecorded({ traceId }: EditTrace, ratio: number): boolean {
  const end = Number.parseInt(traceId.slice(18, 18 + EXACT_DIGITS), 16) / 16 ** EXACT_DIGITS
  return end >= 1 - ratio
}

/** Reports a sampling ratio that is out of range. It is not an error, because earlier releases accepted it. */
export function checkRatio(ratio: number | undefined, warn: (message: string) => void): void {
  if (ratio !== undefined && !(ratio >= 0 && ratio <= 1)) warn(`expected a trace ratio from 0 to 1, got ${ratio}`)
}

const hashOf = (parts: readonly (string | number)[]): Uint8Array =>
  sha256(new TextEncoder().encode(JSON.stringify(parts)))
