/**
 * The JSON form of a tree, and the paths and patches that refer to it.
 *
 * Moves can make a tree arbitrarily deep, but code that reads JSON is recursive. So the JSON is limited to
 * `limits.treeLevelsMax` levels, including those of enclosing trees. The last level lists all deeper nodes as siblings,
 * in pre-order.
 */
import type { JsonValue } from '../codec/json.ts'
import { type Container, emit } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import * as limits from '../limits.ts'
import { depthOf, type ShapeListener, type TreeNode, type TreeShape } from '../types/tree-shape.ts'
import { subtree } from './walks.ts'

const CHILDREN = 'children'

/** The tree accessors that `TreeJson` depends on. */
export interface JsonSource {
  shape(): TreeShape
  /** The plain data of a node without its id and children. */
  fields(id: string): object
  /** Returns the number of JSON levels used by enclosing trees. */
  levelsAbove(): number
}

export class TreeJson implements ShapeListener {
  readonly #tree: Container
  readonly #source: JsonSource

  constructor(tree: Container, source: JsonSource) {
    this.#tree = tree
    this.#source = source
  }

  get #levels(): number {
    return Math.max(1, limits.treeLevelsMax - this.#source.levelsAbove())
  }

  /** Returns the JSON of a node and its descendants. */
  of(node: TreeNode): JsonValue {
    return this.#node(node, this.#levels - depthOf(node) + 1)
  }

  /** @param levels the remaining depth, including the current level. */
  #json(nodes: readonly TreeNode[], levels: number): JsonValue[] {
    const json: JsonValue[] = []
    for (const node of listed(nodes, levels)) json.push(this.#node(node, levels))
    return json
  }

  #node({ id, children }: TreeNode, levels: number): JsonValue {
    return { id, ...this.#source.fields(id), [CHILDREN]: levels > 1 ? this.#json(children, levels - 1) : [] }
  }

  /** Returns a node's children as they appear in the JSON, where the last level is flattened. */
  childrenOf(node: TreeNode): readonly TreeNode[] {
    const levels = this.#levels - depthOf(node)
    return levels > 0 ? listed(node.children, levels) : []
  }

  /** Returns a node's path within the tree, such as `[0, 'children', 2]`, or undefined if the node is hidden. */
  stepsTo(node: TreeNode): Path | undefined {
    const shape = this.#source.shape()
    const indices = shape.indicesOf(node)
    if (!indices) return undefined
    const levels = this.#levels
    if (indices.length >= levels) {
      const deeper = indices.splice(levels - 1)
      const top = indices.reduce((at, index) => at.children[index] as TreeNode, shape.root)
      indices.push(flatIndex(top, deeper))
    }
    return indices.flatMap((index, i) => (i === 0 ? [index] : [CHILDREN, index]))
  }

  inserted(parent: TreeNode, index: number): void {
    this.#emit(parent.children[index] as TreeNode, (node, levels) => ({
      type: 'insert',
      value: this.#json([node], levels),
    }))
  }

  deleted(parent: TreeNode, index: number): void {
    this.#emit(parent.children[index] as TreeNode, (node, levels) => ({
      type: 'delete',
      count: listed([node], levels).length,
    }))
  }

  #emit(node: TreeNode, edit: (node: TreeNode, levels: number) => Splice): void {
    const steps = this.#tree[$.place].site.patches && this.stepsTo(node)
    if (steps === undefined) return
    const levels = this.#levels - depthOf(node) + 1
    emit(this.#tree, (path) => ({
      path: [...path, ...steps.slice(0, -1)],
      index: steps.at(-1) as number,
      ...edit(node, levels),
    }))
  }
}

type Splice =
  { readonly type: 'insert'; readonly value: JsonValue } | { readonly type: 'delete'; readonly count: number }

/** Returns siblings as listed in the JSON. The last level also includes all their descendants. */
function listed(nodes: readonly TreeNode[], levels: number): readonly TreeNode[] {
  return levels > 1 ? nodes : nodes.flatMap((node) => [...subtree(node)])
}

/** Follows the child `indices` from `top`. Returns that node's pre-order index among the descendants of `top`. */
function flatIndex(top: TreeNode, indices: readonly number[]): number {
  let flat = -1
  let at = top
  for (const index of indices) {
    flat += 1 + listed(at.children.slice(0, index), 1).length
    at = at.children[index] as TreeNode
  }
  return flat
}
