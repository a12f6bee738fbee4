/**
 * In BlockNote, a `blockContainer` holds one block, then a `blockGroup` with its children. A block's position and
 * container merge independently, so a move can separate a child from its parent. The child is then displayed in its
 * container, regardless of its position.
 */
import { pushTo } from '../../lists.ts'
import type { Row } from '../whole.ts'

/** Reorders lines so that children follow their parents. Returns undefined if they already do. */
export function behindParents(order: readonly number[], around: Row['around']): readonly number[] | undefined {
  /** For each container, the line that its children follow. The depth disambiguates containers in a cycle. */
  const parents = new Map<unknown, { line: number; depth: number }>()
  const depthOf = (line: number): number => around(line).findLastIndex(({ type }) => type === 'blockContainer')
  const note = (line: number): void => {
    const depth = depthOf(line)
    if (depth >= 0) parents.set(around(line)[depth]?.ref, { line, depth })
  }
  order.forEach(note)
  if (parents.size === 0) return undefined
  const children = new Map<number | undefined, number[]>()
  for (const line of order) {
    // If a container has several lines, children follow the nearest preceding one.
    note(line)
    const own = depthOf(line)
    const parent = around(line).findLast(({ ref }, depth) => depth < own && parents.get(ref)?.depth === depth)
    pushTo(children, parents.get(parent?.ref)?.line, line)
  }
  const sorted: number[] = []
  const add = (parent?: number): void => {
    for (const line of children.get(parent) ?? []) {
      sorted.push(line)
      add(line)
    }
  }
  add()
  return sorted.some((line, i) => line !== order[i]) ? sorted : undefined
}
