/** Converts JavaScript data to JSON, and records each value that changes its form. */
import { isWellFormed } from '@joinery/core/internal'
import { type Location, listOf, mapOf, plain, type Value } from './value.ts'

/** Keeps an array well below the size limit of one value. */
const WHOLE_CHARS_MAX = 100_000

export function fromData(data: unknown, location: Location): Value {
  const converted = (json: string | number | null, message: string): Value => {
    location.lose(message)
    return plain(json)
  }
  if (data === null || typeof data === 'boolean') return plain(data)
  if (typeof data === 'string') return plain(wellFormed(data, location))
  if (Number.isFinite(data)) return plain(data as number)
  if (typeof data === 'bigint') return converted(`${data}`, 'a bigint becomes a decimal string')
  if (data instanceof Uint8Array) return converted(data.toBase64(), 'bytes become a base64 string')
  if (data instanceof Date) return converted(data.toJSON(), 'a date becomes an ISO 8601 string')
  if (typeof data !== 'object') return converted(null, `${data} becomes null`)
  if (Array.isArray(data)) return fromArray(data, location)
  return fromEntries(Object.entries(data), location, fromData)
}

/** An array of scalars, such as a point, stays one value as in Yjs, so that the newer of two writes wins whole. */
function fromArray(data: readonly unknown[], location: Location): Value {
  const list = listOf(data.map((item, i) => fromData(item, location.at(i))))
  const isFlat = list.items.every(({ json }) => json === null || typeof json !== 'object')
  return isFlat && JSON.stringify(list.json).length <= WHOLE_CHARS_MAX ? plain(list.json) : list
}

/** Converts the members of an object. Like `JSON.stringify`, it omits those that are undefined. */
export function fromEntries(entries: Iterable<[string, unknown]>, location: Location, convert: typeof fromData): Value {
  const defined = [...entries].filter(([, member]) => member !== undefined)
  return mapOf(defined.map(([key, member]) => [key, convert(member, location.at(key))]))
}

function wellFormed(text: string, location: Location): string {
  if (!isWellFormed(text)) location.lose('a lone surrogate becomes U+FFFD')
  return text.toWellFormed()
}
