/** Validates the JSON in signed and encrypted records. */
import { decodeUtf8 } from '@joinery/core'

export type Check = (value: unknown) => boolean

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

export const isText: Check = (value) => typeof value === 'string'

export function oneOf(...allowed: unknown[]): Check {
  return (value) => allowed.includes(value)
}

export function optional(check: Check): Check {
  return (value) => value === undefined || check(value)
}

export function arrayOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every(check)
}

export function shape(fields: Readonly<Record<string, Check>>): Check {
  return (value) => isObject(value) && Object.entries(fields).every(([name, check]) => check(value[name]))
}

/** Returns undefined if the input is not JSON, or its value does not pass `check`. */
export function parseJson<T>(json: string | Uint8Array, check: Check = () => true): T | undefined {
  try {
    const value: unknown = JSON.parse(typeof json === 'string' ? json : decodeUtf8(json))
    return check(value) ? (value as T) : undefined
  } catch {
    // Callers treat a malformed record like one with a wrong signature.
    return undefined
  }
}
