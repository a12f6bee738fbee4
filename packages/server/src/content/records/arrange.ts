import type { Rga } from '@joinery/core'
import { unmoved } from '@joinery/core/internal/diff'

/**
 * Rearranges a list into the target order with as few moves as possible, and deletes all other elements.
 * @param origins the current index of each target element, or undefined for a new one.
 * @param create inserts a new element at `index`. `wanted` is that element's position in the target order.
 */
export function arrange(
  list: Rga,
  origins: readonly (number | undefined)[],
  create: (wanted: number, index: number) => void,
): void {
  const ids = list.ids()
  const staying = new Set(unmoved(origins.map((from) => (from === undefined ? undefined : { from }))))
  let previous: string | undefined
  for (const [wanted, from] of origins.entries()) {
    const index = previous === undefined ? 0 : (list.indexOf(previous) as number) + 1
    if (from === undefined) create(wanted, index)
    previous = from === undefined ? list.idAt(index) : (ids[from] as string)
    if (from === undefined || staying.has(wanted)) continue
    const at = list.indexOf(previous) as number
    list.move(at, at < index ? index - 1 : index)
  }
  // Delete last, because new records infer their field types from the existing elements.
  const kept = new Set(origins)
  for (const [from, id] of ids.entries()) if (!kept.has(from)) list.deleteById(id)
}
