/** Appends to the list under a key, creating the list if needed. */
export function pushTo<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key)
  if (!list) lists.set(key, [value])
  else list.push(value)
}

/** A shared empty array that avoids an allocation per container. Append only with `added`, which replaces it. */
export const NOTHING_YET: never[] = []

/** Appends an item and returns the list. An empty list, which may be shared, is replaced instead of modified. */
export function added<T>(list: T[], item: T): T[] {
  if (list.length === 0) return [item]
  list.push(item)
  return list
}

/** Yields the items in arrays of `size`. The last one may be shorter. */
export function* batches<T>(all: Iterable<T>, size: number): Generator<T[], undefined> {
  let batch: T[] = []
  for (const each of all) {
    batch.push(each)
    if (batch.length < size) continue
    yield batch
    batch = []
  }
  if (batch.length > 0) yield batch
}

/** Returns the first index below `count` for which a monotonic predicate holds, or `count`. Binary search. */
export function firstWhere(count: number, holds: (place: number) => boolean): number {
  let low = 0
  let high = count
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}
