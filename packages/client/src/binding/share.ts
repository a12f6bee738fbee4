/**
 * Structural sharing: returns `next`, reusing the unchanged objects of `former`, so that memoized components re-render
 * only if their data changed. Values other than plain data, such as containers, are compared by identity.
 */
import { isPlain } from '@joinery/core/internal'

export function share<T>(former: unknown, next: T): T {
  const isList = Array.isArray(next)
  const isSameKind = isList ? Array.isArray(former) : isPlain(next) && isPlain(former)
  if (!isSameKind || Object.is(former, next)) return next
  const before = former as Readonly<Record<string, unknown>>
  const entries = Object.entries(next as object).map(([key, value]) => [key, share(before[key], value)])
  const isSame =
    entries.length === Object.keys(before).length &&
    entries.every(([key, value]) => Object.hasOwn(before, key) && Object.is(before[key], value))
  if (isSame) return former as T
  return (isList ? entries.map(([, value]) => value) : Object.fromEntries(entries)) as T
}
