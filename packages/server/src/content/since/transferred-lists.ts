/**
 * Moving a list in the offline copy gives its elements new ids, in the order that the author saw. Concurrent edits must
 * be applied to those same elements, because later steps of the request refer to them.
 */
import { type Container, counterpart, type Doc, isSameJson, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { below, childOf, fieldsOf, jsonOf, tagOf } from '@joinery/core/internal'
import type { Origins } from '../records/context.ts'
import { childAt } from '../records/pointers.ts'
import { originsById } from '../records/restore.ts'

/** Yields each list in `saved` (a copy of `now`) with the indices that its elements had in `seen`. */
export function* seenIndices(saved?: Container, now?: Container, seen?: Container): Iterable<[Container, Origins]> {
  if (saved === undefined) return
  if (now instanceof Rga && seen instanceof Rga) {
    const origins = originsById(seen, now)
    yield [saved, origins]
    for (const [index, from = null] of origins.entries()) {
      yield* seenIndices(childAt(saved, index), childAt(now, index), childAt(seen, from))
    }
  }
  for (const name of namesIn(saved)) yield* seenIndices(childAt(saved, name), childAt(now, name), childAt(seen, name))
}

function namesIn(container: Container): string[] {
  if (container instanceof Struct) return fieldsOf(container).map(([name]) => name)
  if (container instanceof Tree) return Array.from(container, ({ id }) => id)
  return container instanceof OrMap ? container.keys() : []
}

/** Pairs the elements of a saved list with those that the offline copy wrote to the step's destination. */
export function pairsOf(
  indices: ReadonlyMap<Container, Origins>,
  copy: Doc,
): (target: Rga, saved: Rga) => Origins | undefined {
  return (target, saved) => {
    const written = counterpart(target, copy)
    const ids = written instanceof Rga ? written.ids() : []
    return indices.get(saved)?.map((seen, wanted) => {
      const id = seen === undefined ? undefined : ids[seen]
      const from = id === undefined ? undefined : target.indexOf(id)
      return from !== undefined && canBecome(target, from, saved, wanted) ? from : undefined
    })
  }
}

/** Whether `restore` can convert one element to the other. It cannot change plain values or container types. */
function canBecome(target: Rga, from: number, saved: Rga, wanted: number): boolean {
  const [element, source] = [childOf(target, from), childOf(saved, wanted)]
  if (source === undefined) return isSameJson(jsonOf(below(target, from)), jsonOf(below(saved, wanted)) ?? null)
  return element !== undefined && tagOf(element) === tagOf(source)
}
