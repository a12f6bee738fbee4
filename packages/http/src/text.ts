/** Validates strings from headers and paths, which can contain arbitrary bytes. */
import { HttpError, type HttpErrorCode } from './errors.ts'

// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern is meant to match them.
const control = /[\u0000-\u001f\u007f-\u009f]/
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

export interface TextRule {
  /** The name of the value in error messages. */
  readonly name: string
  readonly bytesMax: number
  readonly code?: HttpErrorCode
}

/** Decodes a header value as UTF-8 and validates it. Node exposes header bytes as Latin-1. */
export function headerText(raw: string, rule: TextRule): string {
  let value: string
  try {
    value = strictUtf8.decode(Buffer.from(raw, 'latin1'))
  } catch (cause) {
    throw new HttpError(rule.code ?? 'ID_INVALID', `${rule.name} is not valid UTF-8`, { cause })
  }
  return checkText(value, rule)
}

/** Percent-decodes a path segment and validates it. Throws if the encoding is invalid. */
export function segmentText(raw: string, rule: TextRule): string {
  let value: string
  try {
    value = decodeURIComponent(raw)
  } catch (cause) {
    throw new HttpError(rule.code ?? 'ID_INVALID', `${rule.name} is not valid percent-encoded UTF-8`, { cause })
  }
  return checkText(value, rule)
}

/** Whether the segment is `.` or `..`, which URL parsers resolve instead of treating as a name. */
export function isDotSegment(value: string): boolean {
  return value === '.' || value === '..'
}

/** Returns whether a string is 1 to `bytesMax` bytes long, with no control characters or lone surrogates. */
export function isUsableText(value: string, bytesMax: number): boolean {
  const bytes = Buffer.byteLength(value)
  const isWellFormed = (value as unknown as { isWellFormed(): boolean }).isWellFormed()
  return bytes >= 1 && bytes <= bytesMax && isWellFormed && !control.test(value)
}

function checkText(value: string, { name, bytesMax, code = 'ID_INVALID' }: TextRule): string {
  const bytes = Buffer.byteLength(value)
  if (bytes < 1 || bytes > bytesMax) throw new HttpError(code, `${name} must be 1 to ${bytesMax} bytes, got ${bytes}`)
  if (control.test(value)) throw new HttpError(code, `${name} must not contain control characters`)
  return value
}
