/**
 * A reference implementation of Fugue (Weidner and Kleppmann, "The art of the fugue", 2023): an in-order traversal of a
 * tree of single elements. Each operation is interpreted in the tree that its author saw, rebuilt from scratch. This is
 * slow, but simple and independent of the engine.
 */
import { compareActors, compareTimed, type Stamped, type Tagged, type Timed, type View } from './tagged.ts'

/** An operation on a list or text, with positions as its author saw them. */
export type SequenceOp =
  | { readonly type: 'insert'; readonly at: number; readonly count: number }
  | { readonly type: 'delete'; readonly at: number; readonly count: number }
  | { readonly type: 'inside'; readonly at: number }
  | { readonly type: 'move'; readonly at: number; readonly to: number }

/** The `index`-th element inserted by an operation. */
export interface Element {
  /** The operation that inserted the element. */
  readonly by: Tagged<SequenceOp>
  /** The element's offset within that insertion. */
  readonly index: number
}

/** A visible element and its position: its own node, or the node of its winning move. */
interface Shown {
  readonly element: Node
  readonly slot: Node
}

interface Node extends Element {
  readonly name: string
  readonly left: Node[]
  readonly right: Node[]
}

interface Place {
  readonly parent: string
  readonly side: 'left' | 'right'
}

const ROOT = 'root'

/** Computes the expected order of a list or text from its operations, independently of the engine. */
export class FugueOracle {
  readonly #view: View<SequenceOp>
  readonly #places = new Map<number, Place>()
  readonly #times = new Map<number, number>()
  readonly #targets = new Map<number, readonly string[]>()

  /** @param view all operations. Each author's view is derived from it. */
  constructor(view: View<SequenceOp>) {
    this.#view = view
  }

  /** Returns the visible elements in order. */
  visible(): Element[] {
    return this.#show(this.#view.ops, this.#view.resets).map(({ element }) => element)
  }

  /** Returns the names of the elements that an operation deletes, moves or edits. */
  targets(op: Tagged<SequenceOp>): readonly string[] {
    const known = this.#targets.get(op.id)
    if (known !== undefined) return known
    const seen = this.#seenBy(op)
    const shown = this.#show(seen.ops, seen.resets)
    const { type } = op.op
    const count = type === 'delete' ? op.op.count : 1
    const from = type === 'insert' ? 0 : op.op.at
    const targets = shown.slice(from, from + count).map(({ element }) => element.name)
    this.#targets.set(op.id, targets)
    return targets
  }

  #seenBy({ seen }: Stamped): { ops: Tagged<SequenceOp>[]; resets: Stamped[] } {
    return {
      ops: this.#view.ops.filter(({ id }) => seen.has(id)),
      resets: this.#view.resets.filter(({ id }) => seen.has(id)),
    }
  }

  #show(ops: readonly Tagged<SequenceOp>[], resets: readonly Stamped[]): Shown[] {
    const deleted = new Set(ops.filter(({ op }) => op.type === 'delete').flatMap((op) => this.targets(op)))
    const order = this.#order(ops)
    const nodes = new Map(order.map((node) => [node.name, node]))
    const winners = new Map<string, Tagged<SequenceOp>>()
    for (const move of ops.filter(({ op }) => op.type === 'move')) {
      const [target] = this.targets(move)
      // A move has no effect until both its element and its destination's parent have arrived.
      if (target === undefined || !nodes.has(target) || !nodes.has(nameOf({ by: move, index: 0 }))) continue
      const other = winners.get(target)
      if (other === undefined || compareTimed(this.#timed(other), this.#timed(move)) < 0) winners.set(target, move)
    }
    return order.flatMap((slot) => {
      const [target] = slot.by.op.type === 'move' ? this.targets(slot.by) : [slot.name]
      const element = nodes.get(target as string)
      if (element === undefined || deleted.has(element.name)) return []
      if (resets.some((reset) => reset.seen.has(element.by.id))) return []
      const winner = winners.get(element.name)
      const stands = winner === undefined ? slot === element : slot.by.id === winner.id
      return stands ? [{ element, slot }] : []
    })
  }

  /** Timestamps a move so that it wins over the element's causally earlier moves, regardless of clock skew. */
  #timed(move: Tagged<SequenceOp>): Timed {
    const known = this.#times.get(move.id)
    if (known !== undefined) return { ...move, at: known }
    const [target] = this.targets(move)
    const seen = this.#seenBy(move).ops.filter(({ op }) => op.type === 'move')
    const former = seen.filter((other) => this.targets(other)[0] === target).map((other) => this.#timed(other).at ?? 0)
    const at = Math.max(move.time, ...former.map((time) => time + 1))
    this.#times.set(move.id, at)
    return { ...move, at }
  }

  /** Returns all elements that these operations created, in list order, including deleted ones. */
  #order(ops: readonly Tagged<SequenceOp>[]): Node[] {
    const root = { name: ROOT, left: [], right: [] } as unknown as Node
    const nodes = new Map<string, Node>([[ROOT, root]])
    const waiting = ops.filter(({ op }) => op.type === 'insert' || op.type === 'move')
    const places = waiting.map((by) => ({ by, place: this.#placeOf(by) }))
    // Operation ids are assigned in execution order, so sorting by id puts parents before their children.
    for (const { by, place } of places.sort((a, b) => a.by.id - b.by.id)) {
      let { parent, side } = place
      const count = by.op.type === 'insert' ? by.op.count : 1
      // Skip insertions whose parent has not arrived.
      if (!nodes.has(parent)) continue
      for (let index = 0; index < count; index += 1) {
        const node: Node = { by, index, name: nameOf({ by, index }), left: [], right: [] }
        const siblings = (nodes.get(parent) as Node)[side]
        siblings.push(node)
        siblings.sort((a, b) => compareActors(a.by.actor, b.by.actor) || a.by.id - b.by.id)
        nodes.set(node.name, node)
        parent = node.name
        side = 'right'
      }
    }
    return traverse(root, root)
  }

  /** Returns the parent and side of an insertion's first element, which depend only on what its author had seen. */
  #placeOf(op: Tagged<SequenceOp>): Place {
    const known = this.#places.get(op.id)
    if (known !== undefined) return known
    const seen = this.#seenBy(op)
    const all = this.#order(seen.ops)
    const left = this.#leftOrigin(op, all, seen)
    const next = all[left === undefined ? 0 : all.indexOf(left) + 1]
    const above = left?.name ?? ROOT
    const hasRight = left === undefined ? all.length > 0 : left.right.length > 0
    const place: Place = hasRight ? { parent: (next as Node).name, side: 'left' } : { parent: above, side: 'right' }
    this.#places.set(op.id, place)
    return place
  }

  #leftOrigin(
    op: Tagged<SequenceOp>,
    all: readonly Node[],
    seen: { ops: Tagged<SequenceOp>[]; resets: Stamped[] },
  ): Node | undefined {
    const at = op.op.type === 'move' ? op.op.to : op.op.type === 'insert' ? op.op.at : 0
    if (at === 0) return undefined
    const shown = this.#show(seen.ops, seen.resets)
    // A move's target index refers to the list without the moved element.
    const rest = op.op.type === 'move' ? shown.filter(({ element }) => element.name !== this.targets(op)[0]) : shown
    const { slot } = rest[at - 1] as Shown
    return all.find(({ name }) => name === slot.name)
  }
}

export function nameOf({ by, index }: Element): string {
  return `${by.id}/${index}`
}

function traverse(node: Node, root: Node): Node[] {
  return [
    ...node.left.flatMap((child) => traverse(child, root)),
    ...(node === root ? [] : [node]),
    ...node.right.flatMap((child) => traverse(child, root)),
  ]
}
