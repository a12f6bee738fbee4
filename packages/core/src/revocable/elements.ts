/** The visibility of elements by their own ids, wherever they have been moved. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { isVisible, type Move, Moves } from '../kernel/lists/moves.ts'
import { usesCollections } from '../platform/uses.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { LEFT, RIGHT } from '../sequence/spans.ts'
import { type ElementRun, endOf, type Range } from './marks.ts'

/** The order of a list or text: that of this replica, or that of a received state. */
export interface Order {
  readonly sequence: Sequence
  readonly moves: Moves | undefined
}

/** Returns the order of a received state. Only shown elements are at their final positions. */
export function receivedOrder(sequence: Sequence, received: readonly Move[]): Order {
  const moves = new Moves()
  for (const move of received) {
    moves.add(move)
    if (isVisible(sequence, move.slot)) moves.settle(move)
  }
  return { sequence, moves }
}

/** Returns the elements in a range. Omits unknown ids and the targets of moves. */
export function elementsIn({ sequence, moves }: Order, range: Range): ElementRun[] {
  const actor = dotActor(range.first)
  const runs: ElementRun[] = []
  sequence.forEachRunOf(actor, dotCounter(range.first), dotCounter(endOf(range) - 1), (_, counter, count, deleted) => {
    runs.push({ first: packDot(actor, counter), count, isShown: !deleted })
  })
  return usesCollections && moves?.size ? moves.elementRuns(sequence, runs) : runs
}

/** Returns the index that an element has, or would have if it were shown. */
export function indexOf({ sequence, moves }: Order, element: number): number {
  const slot = moves?.slotOf(element) ?? element
  return sequence.positionOf(dotActor(slot), dotCounter(slot))
}

/** Shows a run of hidden elements, and returns the index at which the caller must insert their content. */
export function showElements(order: Order, { first, count }: ElementRun): number {
  const { sequence, moves } = order
  const { tree } = sequence.inspect()
  const slot = moves?.slotOf(first) ?? first
  for (let at = slot; at < slot + count;) {
    const span = tree.ids.floor(dotActor(at), dotCounter(at))
    const row = tree.expose(span, dotCounter(at) - tree.spans.counter(span), LEFT)
    const size = Math.min(tree.spans.count(row), slot + count - at)
    tree.order.add(tree.expose(row, size - 1, RIGHT), size)
    at += size
  }
  sequence.rewind()
  moves?.markShown(first)
  return indexOf(order, first)
}
