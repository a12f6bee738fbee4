import type { Rga } from '@joinery/core'
import { unmoved } from '@joinery/core/internal'

/**
 * Gives a list the wanted elements in their order, with as few moves as possible, and deletes the others.
 * @param origins for each wanted element its present index, or undefined for a new one.
 * @param create inserts the new element `wanted` at an index.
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
  // Last, because new records take their types from these.
  const kept = new Set(origins)
  for (const [from, id] of ids.entries()) if (!kept.has(from)) list.deleteById(id)
}
