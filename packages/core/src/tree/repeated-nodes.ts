/** Reapplies edits to a tree. Moves are detected by comparing position ids (`slot`), which change with every move. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Repeater, Repetition, Target } from '../kernel/repetition.ts'
import type { TreeNode, TreeShape } from '../types/tree-shape.ts'

interface NodePlace {
  readonly parent: string | undefined
  readonly before?: string | undefined
  readonly after?: string
}

/** The members used here. The class imports this file. */
interface Tree extends Iterable<{ readonly id: string }> {
  readonly [$.shape]: TreeShape
  [$.childAt](id: string): Container | undefined
  has(id: string): boolean
  create(values: undefined, at: NodePlace & { readonly id: string }): void
  move(id: string, to: NodePlace): void
  delete(id: string): boolean
  restore(id: string): boolean
  purge(id: string): boolean
}

type Trees = readonly [was: Tree | undefined, is: Tree, to: Tree]

/** What has been placed is remembered from one edit of a series to the next. */
const series = /* @__PURE__ */ new WeakMap<Repetition, RepeatedNodes>()

export const repeatNodes: Repeater = (was, is, to, edit) => {
  const nodes = series.get(edit) ?? new RepeatedNodes(edit)
  series.set(edit, nodes)
  nodes.repeat(...([was, is, to] as unknown as Trees))
}

class RepeatedNodes {
  readonly #edit: Repetition
  /** Nodes whose creation or move has been reapplied. */
  readonly #placed = new Set<string>()
  /** Nodes whose parent is missing from the target. They are created once an edit moves them to another parent. */
  readonly #orphans = new Set<string>()

  constructor(edit: Repetition) {
    this.#edit = edit
  }

  /** Returns a node's id in the target. */
  #name(id: string): string {
    return this.#edit.rename?.(id) ?? id
  }

  repeat(...trees: Trees): void {
    const [was, is, to] = trees
    const { steps } = this.#edit
    if (was?.[$.shape].root.children.length && is[$.shape].root.children.length && steps) {
      for (const id of steps) if (is.has(id)) this.#content(trees, id)
      return
    }
    if (was && outlineOf(was) !== outlineOf(is) && outlineOf(was) !== outlineOf(to)) this.#edit.adapt()
    const shown = this.#edit.merging && new Set(Array.from(to, ({ id }) => id))
    const parents = [is[$.shape].root]
    for (const parent of parents) {
      this.#children(trees, parent)
      for (const child of parent.children) parents.push(child)
    }
    if (was) removeNodes(was, is, to, (id) => this.#name(id), shown)
  }

  #children(trees: Trees, { id: own, parent: above, children }: TreeNode): void {
    const [was, is, to] = trees
    const parent = this.#name(own)
    /** The last sibling that is in the same place in both trees. */
    let after: string | undefined
    for (const node of children) {
      const id = this.#name(node.id)
      const former = was?.[$.shape].get(node.id)
      const isKnown = to[$.shape].get(id) !== undefined
      if (!former?.shows && !to.restore(id) && isKnown) this.#edit.skip()
      // A restored copy of the tree may be missing a deleted node, or have different siblings around it.
      const isPlaced = former?.slot !== node.slot || (this.#edit.merging && !former.shows)
      if (!isKnown && !former?.shows && isPlaced) this.#orphans.add(id)
      if (isKnown ? isPlaced : this.#orphans.has(id)) this.#place(to, node, above && parent, after)
      this.#content(isKnown || !to.has(id) ? trees : [undefined, is, to], node.id)
      const present = to[$.shape].get(id)
      const isInPlace = present?.slot === node.slot || this.#placed.has(id) || this.#edit.merging || this.#edit.rename
      if (to.has(id) && present?.parent?.id === parent && isInPlace) after = id
    }
  }

  #place(to: Tree, node: TreeNode, parent: string | undefined, after: string | undefined): void {
    const id = this.#name(node.id)
    const shape = to[$.shape]
    const present = shape.get(id)
    const above = parent === undefined ? shape.root : shape.get(parent)
    if (
      !above ||
      (parent !== undefined && !above.shows) ||
      (present && (!present.shows || shape.isAbove(present, above)))
    ) {
      this.#edit.skip()
      return
    }
    const isLast = this.#edit.isDiscarding && node.parent?.children.at(-1) === node
    const place = { parent, ...(!isLast && (after === undefined ? { before: above.children[0]?.id } : { after })) }
    if (present) to.move(id, place)
    else to.create(undefined, { id, ...place })
    this.#placed.add(id)
  }

  #content([was, is, to]: Trees, id: string): void {
    const name = this.#name(id)
    const now = is[$.childAt](id) as Target | undefined
    const present = to.has(name) ? (to[$.childAt](name) as Target) : undefined
    if (now) this.#edit.repeat(was?.[$.childAt](id) as Target | undefined, now, present)
  }
}

/** Returns a string that is equal for trees with the same structure. */
const outlineOf = (tree: Tree): string =>
  Array.from(tree[$.shape].all(), ({ id, slot, shows }) => `${id}/${slot}/${shows}`)
    .sort()
    .join()

/**
 * Reapplies deletions and purges. A node is kept if one of its descendants in `to` still exists in `is`.
 * @param shown the visible nodes of `to` before the edit. One edit can both restore a subtree and delete part of it.
 */
function removeNodes(was: Tree, is: Tree, to: Tree, nameOf: (id: string) => string, shown?: ReadonlySet<string>): void {
  const [before, now] = [was, is].map((tree) => new Set(Array.from(tree, ({ id }) => nameOf(id))))
  const nodes = [...to[$.shape].root.children]
  for (const node of nodes) for (const child of node.children) nodes.push(child)
  const kept = new Set<TreeNode | undefined>()
  for (const node of nodes.toReversed()) if (now?.has(node.id) || kept.has(node)) kept.add(node).add(node.parent)
  for (const node of nodes)
    if (!kept.has(node) && (before?.has(node.id) || shown?.has(node.id) === false)) to.delete(node.id)
  for (const { id } of was[$.shape].all()) if (!is[$.shape].get(id)) to.purge(nameOf(id))
}
