/**
 * Parses JSON without silently rounding integers, such as the 64-bit id 11436577327154390729. An integer is accepted
 * only if it keeps its digits when converted to a double and back. Decimals are rounded as usual.
 */
import type { JsonValue } from '@joinery/core'
import { isExactNumber } from '@joinery/core/exact-number'

/** Property names and array indices, starting at the root. */
export type JsonPath = readonly PropertyKey[]

/** Matches numbers that may exceed 2^53. Digits after a quote do not match, so string ids stay on the fast path. */
const longNumbers = /(?<=^|[[\s,:])-?(?:9\d{15}|\d{17,})(?:\.\d+)?/g

/** An integer that a double cannot represent exactly, with its path. */
export class InexactNumberError extends Error {
  override readonly name = 'InexactNumberError'
  readonly path: JsonPath
  readonly digits: string
  /** The message without the path. */
  readonly reason: string

  constructor(path: JsonPath, digits: string) {
    const reason = inexactNumber(digits)
    super(path.length === 0 ? reason : `${placeName(path)}: ${reason}`)
    this.path = path
    this.digits = digits
    this.reason = reason
  }
}

/** Formats a path, for example as `ops[3].elem`. */
export function placeName(path: JsonPath): string {
  return path.map((step, i) => (typeof step === 'number' ? `[${step}]` : `${i > 0 ? '.' : ''}${String(step)}`)).join('')
}

export { isExactNumber }

/** Returns the error message for an integer that a double cannot represent. */
export function inexactNumber(digits: string): string {
  return `${digits.slice(0, 100)} is too large for an exact number (it would become ${Number(digits)}): send it as a string`
}

/** Whether the number at this path may be rounded, such as a timestamp with more precision than is stored. */
export type MayBeRounded = (path: JsonPath) => boolean

/** Parses JSON. Throws `SyntaxError` for invalid JSON, or `InexactNumberError` if an integer would be rounded. */
export function parseExactJson(text: string, mayBeRounded: MayBeRounded = () => false): JsonValue {
  const value = JSON.parse(text) as JsonValue
  // A reviver is many times slower, so use one only if the text may contain an inexact integer.
  if (seemsInexact(text)) checkNumbers(withDigits(text), [], mayBeRounded)
  return value
}

function seemsInexact(text: string): boolean {
  for (const [digits] of text.matchAll(longNumbers)) if (!isExactNumber(digits)) return true
  return false
}

/** The digits of an integer that a double would round. */
class Inexact {
  readonly digits: string

  constructor(digits: string) {
    this.digits = digits
  }
}

function withDigits(text: string): unknown {
  return JSON.parse(text, (_, value: unknown, context?: { readonly source?: string }) => {
    const digits = typeof value === 'number' ? context?.source : undefined
    return digits === undefined || isExactNumber(digits) ? value : new Inexact(digits)
  })
}

function checkNumbers(value: unknown, path: JsonPath, mayBeRounded: MayBeRounded): void {
  if (value instanceof Inexact) {
    if (!mayBeRounded(path)) throw new InexactNumberError(path, value.digits)
  } else if (Array.isArray(value)) {
    for (const [at, item] of value.entries()) checkNumbers(item, [...path, at], mayBeRounded)
  } else if (typeof value === 'object' && value !== null) {
    for (const [name, member] of Object.entries(value)) checkNumbers(member, [...path, name], mayBeRounded)
  }
}
