/** Errors for invalid GeoJSON. Each begins with the place, such as `features[3].geometry`. */
import { isObject } from '../../codec/json-shapes.ts'
import { refuse } from '../../errors.ts'

export function invalid(place: string, reason: string): never {
  return refuse(
    'CORE_VALUE_INVALID',
    `invalid GeoJSON${place && ` at ${place.replace(/(^| )\./, '$1').replace(/, $/, '')}`}: ${reason}`,
  )
}

export function expected(place: string, what: string, found: unknown): never {
  return invalid(place, `expected ${what}, got ${describe(found)}`)
}

function describe(value: unknown, isNested = false): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40))
  if (Array.isArray(value)) {
    return isNested || value.length > 4 ? '[…]' : `[${value.map((item) => describe(item, true)).join(', ')}]`
  }
  if (Object(value) === value) return isObject(value) ? 'an object' : 'a class instance'
  return value === undefined ? 'nothing' : String(value)
}
