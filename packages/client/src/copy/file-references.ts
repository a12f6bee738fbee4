import type { JsonValue } from '@joinery/core'
import type { FileValue } from '../files/storage.ts'

/** Returns the results of `files.add` that occur anywhere in a value, one for each content. */
export function filesIn(value: JsonValue): FileValue[] {
  const files = new Map<string, FileValue>()
  const left = [value]
  for (const each of left) {
    if (typeof each !== 'object' || each === null) continue
    if (isFile(each)) files.set(each.hash, each)
    for (const member of Object.values(each)) left.push(member)
  }
  return [...files.values()]
}

/** Returns a value in which each result of `files.add`, and each string, has been passed through a function. */
export function mapFiles(
  value: JsonValue,
  mapFile: (file: FileValue) => object,
  mapText: (text: string) => string = String,
): JsonValue {
  if (typeof value === 'string') return mapText(value)
  if (typeof value !== 'object' || value === null) return value
  const map = (member: JsonValue): JsonValue => mapFiles(member, mapFile, mapText)
  if (Array.isArray(value)) return value.map(map)
  const members = Object.fromEntries(Object.entries(value).map(([name, member]) => [mapText(name), map(member)]))
  return (isFile(value) ? mapFile({ ...members, hash: value.hash } as FileValue) : members) as JsonValue
}

/** Requires all four members, so that an application's own record with a `hash` is not taken for a file. */
function isFile(value: object): value is FileValue {
  const { hash, size, type, name } = value as Partial<FileValue>
  const hasDetails = Number.isSafeInteger(size) && typeof type === 'string' && typeof name === 'string'
  return hasDetails && typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash)
}
