/**
 * JavaScript rounds integers beyond 2^53, so they are read as strings. A foreign member of their feature or collection
 * lists their paths, so that they can be written as numbers again.
 */
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isObject, type JsonObject } from '../../codec/json-shapes.ts'
import * as limits from '../../limits.ts'
import { isGeometry } from '../check.ts'

type Path = readonly string[]

const PATHS = 'joinery:integers'
const WRAPPER = 'joinery:integer'
const INTEGER = /^-?[1-9]\d{15,}(\.0+)?$/

export const wrapInteger = (digits: string): string => `{"${WRAPPER}":"${digits}"}`

/** Parses JSON that may contain the results of `wrapInteger`. */
export function parseWithIntegers(json: string): JsonValue {
  const value = JSON.parse(json) as JsonValue
  if (!json.includes(`"${WRAPPER}"`)) return value
  if (isArray(value)) return value.map(listIntegers)
  const isCollection = isObject(value) && value.type === 'FeatureCollection' && isArray(value.features)
  return listIntegers(isCollection ? { ...value, features: (value.features as JsonValue[]).map(listIntegers) } : value)
}

function listIntegers(object: JsonValue): JsonValue {
  const paths: Path[] = []
  const unwrap = (value: JsonValue, path: Path): JsonValue => {
    // Validation refuses anything that is nested this deeply.
    if (typeof value !== 'object' || value === null || path.length > 2 * limits.jsonDepthMax) return value
    if (isArray(value)) return value.map((item, i) => unwrap(item, [...path, `${i}`]))
    if (typeof value[WRAPPER] === 'string' && INTEGER.test(value[WRAPPER])) {
      paths.push(path)
      return value[WRAPPER]
    }
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, unwrap(member, [...path, name])]))
  }
  const result = unwrap(isGeometry(object) ? { type: 'Feature', properties: {}, geometry: object } : object, [])
  return paths.length > 0 && isObject(result) ? { ...result, [PATHS]: paths } : result
}

/** Like `JSON.stringify`, but writes the listed integers as numbers, and omits the list. */
export function stringifyWithIntegers({ [PATHS]: paths, ...object }: JsonObject): string {
  if (!isArray(paths)) return JSON.stringify(object)
  const listed = new Set(paths.map((path) => JSON.stringify(path)))
  const write = (value: JsonValue, path: Path): string => {
    if (typeof value === 'string' && INTEGER.test(value) && listed.has(JSON.stringify(path))) return value
    if (isArray(value)) return `[${value.map((item, i) => write(item, [...path, `${i}`]))}]`
    if (!isObject(value)) return JSON.stringify(value)
    return `{${Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${write(member, [...path, name])}`)}}`
  }
  return write(JSON.parse(JSON.stringify(object)), [])
}
