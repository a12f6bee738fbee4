/** A binary heap in an array. */

type IsBefore<T> = (a: T, b: T) => boolean

/** Sifts up the last element of a binary heap. */
export function siftUp<T>(heap: T[], isBefore: IsBefore<T>): void {
  for (let at = heap.length - 1; at > 0;) {
    const parent = (at - 1) >>> 1
    if (!swapIf(heap, at, parent, isBefore)) return
    at = parent
  }
}

/** Sifts down the root of a binary heap. */
export function siftDown<T>(heap: T[], isBefore: IsBefore<T>): void {
  for (let at = 0; 2 * at + 1 < heap.length;) {
    const left = 2 * at + 1
    const right = left + 1 < heap.length ? left + 1 : left
    const child = isBefore(heap[right] as T, heap[left] as T) ? right : left
    if (!swapIf(heap, child, at, isBefore)) return
    at = child
  }
}

function swapIf<T>(heap: T[], a: number, b: number, isBefore: IsBefore<T>): boolean {
  const [first, second] = [heap[a] as T, heap[b] as T]
  if (!isBefore(first, second)) return false
  heap[a] = second
  heap[b] = first
  return true
}
