/**
 * The tags of a virtual machine. Each is stored as a field of its own, so together they form an observed-remove set:
 * concurrent additions all stay, and an addition wins over a concurrent removal.
 */
import { isUsableText } from '@joinery/http'
import type { ClusterLimits } from '../limits.ts'
import { fail } from '../require-found.ts'
import { tagField, tagName } from './field-keys.ts'
import type { TagChanges } from './types.ts'

type TagWrites = Map<string, true | undefined>

/** Returns the tags of a stored record, sorted. */
export function tagsOf(row: object = {}): string[] {
  return sortedTags(Object.keys(row).flatMap((field) => tagName(field) ?? []))
}

export function sortedTags(tags: readonly string[]): string[] {
  return [...new Set(tags)].sort()
}

/** Returns the distinct tags. Throws `CLUSTER_FIELD_INVALID`. */
export function checkTags(tags: unknown, limits: ClusterLimits): string[] {
  const { metadataKeyBytesMax: bytesMax } = limits
  if (!Array.isArray(tags)) return fail('CLUSTER_FIELD_INVALID', 'tags must be an array of strings')
  const distinct = sortedTags(tags)
  if (!distinct.every((tag) => typeof tag === 'string' && isUsableText(tag, bytesMax))) {
    fail('CLUSTER_FIELD_INVALID', `a tag must be a string of 1 to ${bytesMax} bytes without control characters`)
  }
  checkCount(distinct.length, limits)
  return distinct
}

function checkCount(count: number, { fieldsMax }: ClusterLimits): void {
  if (count > fieldsMax) fail('CLUSTER_FIELD_INVALID', `expected at most ${fieldsMax} tags, got ${count}`)
}

/** Returns the writes that replace a record's tags. Skips unchanged tags, so that their concurrent removal holds. */
export function replaceTags(row: object | undefined, tags: readonly string[]): TagWrites {
  const before = tagsOf(row)
  return writesOf({ add: without(tags, before), remove: without(before, tags) })
}

/** Returns the writes that add and remove tags. Throws `CLUSTER_FIELD_INVALID`. */
export function changeTags(row: object, changes: TagChanges, limits: ClusterLimits): TagWrites {
  const add = checkTags(changes.add ?? [], limits)
  const remove = checkTags(changes.remove ?? [], limits)
  const before = tagsOf(row)
  const { size } = new Set([...without(before, remove), ...add])
  // Concurrent additions can exceed the limit, and such a set must still be able to shrink.
  if (size > before.length) checkCount(size, limits)
  return writesOf({ add, remove })
}

function without(tags: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others)
  return tags.filter((tag) => !excluded.has(tag))
}

function writesOf({ add, remove }: Record<keyof TagChanges, readonly string[]>): TagWrites {
  const writes: TagWrites = new Map()
  for (const tag of remove) writes.set(tagField(tag), undefined)
  for (const tag of add) writes.set(tagField(tag), true)
  return writes
}
