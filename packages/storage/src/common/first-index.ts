import { firstWhere } from '@joinery/core/internal'
/** Returns the first index in a sorted array at which `isBefore` is false, or the array's length if none. */
export function firstIndex<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  return firstWhere(items.length, (i) => !isBefore(items[i] as T))
}
