/** Where containers stand, and which of them have a shared-edit marker (see `shared-edits.ts`). */
import type { JsonValue } from '../codec/json.ts'
import { type Container, isShared } from './container.ts'
import * as $ from './members.ts'
import type { Address } from './shared-edits.ts'

export function addressOf(container: Container): Address {
  const address: (string | number)[] = []
  for (let child = container; child[$.place].parent !== undefined; child = child[$.place].parent) {
    const { parent, step } = child[$.place]
    address.push(child[$.tag], parent[$.stepName]?.(step) ?? step)
  }
  return address.reverse()
}

/** Whether undo has restored a shared edit in a container, or as an element of a set. */
export function isSharedEdit(container: Container, ...element: string[]): boolean {
  const { joint } = container[$.place].site
  return joint?.isEmpty === false && joint.has([...addressOf(container), ...element])
}

/** Whether undo must keep what it would otherwise delete, because of a shared edit in it. */
export function isKeptByUndo(container: Container, ...element: string[]): boolean {
  return container[$.place].site.joint?.isRedoing !== true && isSharedEdit(container, ...element)
}

/** Marks a container, or an element of a set, that undo has just restored. */
export function markSharedEdit(container: Container, ...element: string[]): void {
  container[$.place].site.joint?.add([...addressOf(container), ...element])
}

/** Removes the marker of a container or element that is deleted or made anew: what stands there from now on is something else. */
export function unmarkSharedEdit(container: Container, ...element: string[]): void {
  const { joint } = container[$.place].site
  if (joint?.isEmpty === false) joint.delete([...addressOf(container), ...element])
}

/** A copy of a container, from which `paste` makes it again, and whether others had edited the original. */
export type ContainerCopy = [tag: number, copied: JsonValue, shared: boolean]

export function copyOf(container: Container): ContainerCopy {
  return [container[$.tag], container[$.copy](), isShared(container) || isSharedEdit(container)]
}
