/** Converts between payloads and field values. Errors never quote a payload, which may be confidential. */
import { isUtf8 } from 'node:buffer'
import { type JsonValue, normalizeJson } from '@joinery/core'
import { fail } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import type { Rule } from './rule.ts'

const TRUE = ['true', 'on', '1']
const FALSE = ['false', 'off', '0']

/** Returns undefined if the message has no value for this rule. Throws if it is invalid. */
export function decodePayload(rule: Rule, payload: Buffer): JsonValue | undefined {
  if (payload.length > mqttLimits.payloadBytesMax)
    fail('MQTT_LIMIT', `expected at most ${mqttLimits.payloadBytesMax} bytes, got ${payload.length}`)
  if (!isUtf8(payload)) fail('MQTT_VALUE', 'expected UTF-8 text')
  // Firmware written in C often sends the terminating NUL.
  const text = payload.toString().replace(/^\ufeff|\0$/g, '')
  if (text === '') return undefined
  if (rule.member.length === 0 && rule.format !== 'auto' && rule.format !== 'json') return convert(rule, text)
  const value = rule.member.reduce(memberOf, parseJson(rule, text))
  return value === undefined ? undefined : convert(rule, value)
}

/** A string or number in valid JSON. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g

/** Keeps all digits of an identifier such as a SIM number. */
const quoteIfUnsafe = (token: string): string =>
  /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token

function parseJson({ format, member }: Rule, text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    return /\d{16}/.test(text) ? JSON.parse(text.replace(TOKEN, quoteIfUnsafe)) : value
  } catch {
    // The parser's message would quote the payload.
    return format === 'auto' && member.length === 0 ? text : fail('MQTT_VALUE', 'expected JSON')
  }
}

function memberOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name)
    ? Reflect.get(value, name)
    : undefined
}

function convert({ format, words, scale }: Rule, value: unknown): JsonValue | undefined {
  if (format === 'auto' || format === 'json') return normalizeJson(value as JsonValue)
  // Devices report null for a sensor that has no reading yet.
  if (value === null) return undefined
  if (typeof value === 'object') fail('MQTT_VALUE', `expected a ${format}, got an object or array`)
  if (format === 'string') return normalizeJson(String(value))
  const text = String(value).trim().toLowerCase()
  if (format === 'boolean') return toBoolean(text, words)
  const number = scale === 1 ? Number(text) : rounded(Number(text) * scale)
  return text !== '' && Number.isFinite(number) ? normalizeJson(number) : fail('MQTT_VALUE', 'expected a number')
}

function toBoolean(text: string, words: Rule['words']): boolean {
  const [yes = TRUE, no = FALSE] = words?.map((word) => [word.toLowerCase()]) ?? []
  const all = [...yes, ...no]
  return all.includes(text) ? yes.includes(text) : fail('MQTT_VALUE', `expected one of ${all.join(', ')}`)
}

/** Removes the error of binary arithmetic, as in 0.1 + 0.2. */
export const rounded = (number: number): number => (Number.isInteger(number) ? number : Number(number.toPrecision(14)))

/** Returns a field's value as the device takes it. Throws `MQTT_VALUE` if it does not have the rule's format. */
export function deviceValueOf({ format, words, scale }: Rule, value: JsonValue): JsonValue {
  const found: string = typeof value
  if (format !== 'auto' && format !== 'json' && found !== format)
    fail('MQTT_VALUE', `expected a ${format} in the field, got ${found}`)
  return words?.[value ? 0 : 1] ?? (scale === 1 ? value : rounded(Number(value) / scale))
}

/** A result of `deviceValueOf`, with its rule. */
export interface PayloadPart {
  readonly rule: Rule
  readonly value: JsonValue
}

/** Whether the values of two rules can be members of one JSON payload. */
export function canCombine({ member: a }: Rule, { member: b }: Rule): boolean {
  return a.some((name, i) => i < b.length && name !== b[i])
}

/** Expects a single part, or parts that can all be combined. */
export function encodePayload(parts: readonly PayloadPart[]): string {
  const payload = objectOf(parts, 0)
  return typeof payload === 'string' && parts[0]?.rule.format !== 'json' ? payload : JSON.stringify(payload)
}

function objectOf(parts: readonly PayloadPart[], depth: number): JsonValue {
  const whole = parts.find(({ rule }) => rule.member.length === depth)
  if (whole !== undefined) return whole.value
  const names = new Set(parts.map(({ rule }) => rule.member[depth] as string))
  const below = (name: string) => parts.filter(({ rule }) => rule.member[depth] === name)
  return Object.fromEntries(Array.from(names, (name) => [name, objectOf(below(name), depth + 1)]))
}
