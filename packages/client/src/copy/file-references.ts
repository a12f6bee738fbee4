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

/** Requires all four members, so that an application's own record with a `hash` is not taken for a file. */
function isFile(value: object): value is FileValue {
  const { hash, size, type, name } = value as Partial<FileValue>
  const hasDetails = Number.isSafeInteger(size) && typeof type === 'string' && typeof name === 'string'
  return hasDetails && typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash)
}
