/** Type guards for JSON values. */
import { isPlain, type JsonValue } from './json.ts'

export type JsonObject = { readonly [key: string]: JsonValue }
export type JsonArray = readonly JsonValue[]

export const isArray = (value: unknown): value is JsonArray => Array.isArray(value)

/** Whether a value is a plain object. False for class instances such as a `Date`. */
export const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && isPlain(value)

export const isScalar = (value: JsonValue): boolean => typeof value !== 'object' || value === null
