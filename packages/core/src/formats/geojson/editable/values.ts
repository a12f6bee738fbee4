/** Takes back what GDAL does to a value on its way through a GeoPackage or a Shapefile. */
import { isSameJson } from '../../../codec/difference.ts'
import type { JsonValue } from '../../../codec/json.ts'
import { isArray } from '../../../codec/json-shapes.ts'
import { encodeUtf8 } from '../../../codec/utf8.ts'
import { ifValid } from '../../../revocable/features/entries.ts'

/** What a file may have passed through. A Shapefile loses everything that a GeoPackage loses, and more. */
export type Medium = 'geopackage' | 'shapefile'

const SHAPEFILE_TEXT_MAX = 254
const LIST = /^\(\d+:(.*)\)$/s
const MOMENT = /^(?:(\d{4})[-/](\d\d)[-/](\d\d))?[T ]?(?:(\d\d):(\d\d)(?::(\d\d(?:\.\d+)?))?(Z|[+-]\d\d(?::?\d\d)?)?)?$/

/** Whether `filed` is what becomes of `exported` if nobody edits it. */
export function isConverted(exported: JsonValue, filed: JsonValue, medium: Medium): boolean {
  if (exported === null) return false
  if (typeof exported === 'string') return isConvertedText(exported, filed, medium)
  if (isSameJson(exported, retyped(filed, exported))) return true
  if (typeof exported === 'number') return isRounded(exported, retyped(filed, exported), medium)
  if (typeof filed !== 'string' || typeof exported !== 'object') return false
  if (isArray(exported) && filed === `(${exported.length}:${exported.map(listItem)})`) return true
  // GDAL writes JSON with spaces, and a Shapefile cuts it.
  const [text, found] = [JSON.stringify(exported), filed].map((each) => latin1(each).replaceAll(/[\s\\]/g, ''))
  return medium === 'shapefile' && isCut(filed) && `${text}`.startsWith(`${found}`)
}

const listItem = (item: JsonValue): string => (typeof item === 'boolean' ? `${Number(item)}` : `${item}`)

/** A Shapefile has 15 decimals, and a column of mixed types has 15 digits. */
function isRounded(exported: number, filed: JsonValue, medium: Medium): boolean {
  if (filed === Number(exported.toPrecision(15))) return true
  return medium === 'shapefile' && filed === Number(exported.toFixed(15))
}

function isConvertedText(exported: string, filed: JsonValue, medium: Medium): boolean {
  if (filed === null) return medium === 'shapefile' && exported.trim() === ''
  // GDAL writes text that looks like JSON as JSON.
  if (typeof filed === 'object') return isSameJson(parsed(exported), filed)
  if (typeof filed !== 'string') return false
  const [before, after] = [momentOf(exported), momentOf(filed)]
  if (before && after) return before === after || (medium === 'shapefile' && before.startsWith(`${after}T`))
  if (medium !== 'shapefile') return false
  return [exported, latin1(exported)].some((text) => {
    const trimmed = text.replace(/^ +| +$/g, '')
    return trimmed === filed || (isCut(filed) && trimmed.startsWith(filed))
  })
}

/** Whether an edited value may also have lost something to a Shapefile. */
export function mayBeDamaged(exported: JsonValue, filed: JsonValue, medium: Medium): boolean {
  if (medium !== 'shapefile' || typeof filed !== 'string' || exported === null) return false
  const text = typeof exported === 'string' ? exported : JSON.stringify(exported)
  const hasLostTime = momentOf(text)?.includes('T') === true && momentOf(filed)?.includes('T') === false
  const wasCut = text.length > SHAPEFILE_TEXT_MAX && filed.length <= SHAPEFILE_TEXT_MAX
  return hasLostTime || wasCut || (latin1(text) !== text && filed.includes('?'))
}

/** Converts a value back to the type of `example`, if a conversion explains its own type. */
export function retyped(filed: JsonValue, example: JsonValue): JsonValue {
  if (typeof example === 'boolean') {
    return [0, '0', 'false'].includes(filed as string) ? false : [1, '1', 'true'].includes(filed as string) || filed
  }
  if (typeof filed !== 'string' || typeof example === 'string' || example === null) return filed
  const items = isArray(example) ? LIST.exec(filed)?.[1] : undefined
  if (items !== undefined)
    return items === '' ? [] : items.split(',').map((item) => retyped(item, (example as JsonValue[])[0] ?? ''))
  const value = parsed(filed)
  return value !== undefined && value !== null && typeof value === typeof example ? value : filed
}

function parsed(text: string): JsonValue | undefined {
  const value = ifValid(() => JSON.parse(text) as JsonValue)
  return typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER) ? undefined : value
}

/** The default encoding of a Shapefile. */
const latin1 = (text: string): string => text.replaceAll(/[^\0-\xff]/gu, '?')

/** The cut is made in UTF-8 or Latin-1, at the end of a character, and trailing spaces go too. */
const isCut = (text: string): boolean => encodeUtf8(text).length >= SHAPEFILE_TEXT_MAX - 8

/** Returns one spelling for a date, a time or both, to the millisecond. */
function momentOf(text: string): string | undefined {
  const [, year, month, day, hour, minute, second = 0, zone = ''] = MOMENT.exec(text) ?? []
  const date = year ? `${year}-${month}-${day}` : ''
  if (hour === undefined) return date || undefined
  const offset = zone
    .replace(':', '')
    .padEnd(zone.length > 1 ? 5 : 0, '0')
    .replace(/[+-]0000/, 'Z')
  return `${date}T${hour}:${minute}:${Number(second).toFixed(3)}${offset}`
}
