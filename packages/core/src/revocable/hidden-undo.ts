/**
 * Lets undo restore content inside a record that another user has deleted. Otherwise that content would stay deleted
 * when the other user undoes too. A step that restores nothing leaves hidden records alone: its author could not see
 * what it removes.
 */
import type { Container, StepEffect } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../kernel/tags.ts'

export const hiddenChild: unique symbol = Symbol.for('joinery.hiddenChild')

export interface Holder extends Container {
  [hiddenChild]?(step: string, tag: number): Container | undefined
}

/** Hidden containers, and the change that may edit them. */
const unlocked = new WeakMap<Container, number>()

const RESTORING = ['insert', 'show', 'restore', 'keep']

/** Called before a step is undone. */
export function unlockHidden(root: Container, effects: readonly StepEffect[]): void {
  for (const { address, inverse } of effects) {
    let at: Holder | undefined = RESTORING.includes(inverse[0]) ? root : undefined
    for (let i = 0; i < address.length && at; i += 2) {
      const [step, tag] = [`${address[i]}`, Number(address[i + 1])]
      const hidden = at[hiddenChild]?.(step, tag)
      if (hidden) unlock(hidden)
      at = at[$.childAt]?.(step, tag)
    }
  }
}

/** Lets the current change edit a container without marking it as present. */
export function unlock(container: Container): void {
  unlocked.set(container, container[$.place].site.stamp)
}

export function ifUnlocked(container: Container | undefined): Container | undefined {
  return container && unlocked.get(container) === container[$.place].site.stamp ? container : undefined
}

/** Whether a container is inside a deleted tree node. A write there would restore the node. */
export function isInDeletedNode(container: Container): boolean {
  const { parent } = container[$.place]
  if (!parent) return false
  return (
    (parent[$.tag] === tags.tree && !parent[$.showsChild](container) && !ifUnlocked(container)) ||
    isInDeletedNode(parent)
  )
}

/** Called when the step shows the container itself. */
export function lock(container: Container | undefined): void {
  if (container) unlocked.delete(container)
}
