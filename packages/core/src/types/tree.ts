/**
 * Tree: nodes with content of their own, in an order among their siblings, that can be moved with everything below them.
 *
 * For users: outlines, folders, pages. Conflicts: a node has one parent, where it was moved last. Moves that would lead into a circle, as when two
 * people put two folders into each other, give way, the oldest first. Moving and editing win over deleting: what somebody puts into a folder that
 * others delete stays, and so does the folder. Deleted nodes keep their content until `purge`, so `restore` brings them back. Space: the content of
 * nodes, a place for each parent that a node ever had, and a few bytes per move.
 */

import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { type Container, type Place, type TypeTable, unrecorded } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/frame.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import { jsonBy, type Spec, typesOf } from '../kernel/spec.ts'
import { trialActor } from '../kernel/trial-actor.ts'
import * as limits from '../limits.ts'
import { subtree } from '../tree/walks.ts'
import type { fill } from './fill.ts'
import type { ElementJson, InitialValues } from './json-of.ts'
import { newIds } from './new-ids.ts'
import { isNodeId } from './node-places.ts'
import { checkKey, Struct } from './struct.ts'
import * as tags from './tag-numbers.ts'
import { depthOf, ROOT, type TreeNode } from './tree-shape.ts'
import { TreeState } from './tree-state.ts'

/** The position of a node. Without a sibling, it is the last child. */
export interface NodePlace {
  /** The id of the parent. The default is the parent of the sibling, or the top level. */
  readonly parent?: string | undefined
  /** The id of the next sibling. */
  readonly before?: string | undefined
  /** The id of the previous sibling. It is ignored if `before` is given. */
  readonly after?: string | undefined
}

/** Where a new node shall stand, and its id where the application has one. */
export interface NewNode extends NodePlace {
  /** By default an id of its own. Devices that create one id at the same time make one node. */
  readonly id?: string | undefined
}

/** The plain data of a node: its id, its fields, and the nodes below it. */
export type NodeJson<N> = ElementJson<N> & { readonly id: string; readonly children: readonly NodeJson<N>[] }

/** The content of nodes where no schema says more. */
const RECORD: Spec<Struct> = {
  tag: tags.struct,
  resettable: true,
  create: (place) => new Struct(place),
  handle: (container) => container as Struct,
}

/** A node or its id stands for the last place below that node. */
function placeFrom(place: NewNode | string): NodePlace {
  if (typeof place === 'string') return { parent: place || undefined }
  return place instanceof Handle ? { parent: (place as NewNode).id } : place
}

function rootOf(container: Container): Container {
  const { parent } = container[$.place]
  return parent === undefined ? container : rootOf(parent)
}

/** @typeParam N the handle of a node's content. */
export class Tree<N = Struct> extends TreeState {
  #nodes: Spec<N>
  /** Writes initial values. Schemas bring it along. */
  #fill: typeof fill | undefined
  readonly #newId: () => string

  /** @param nodes the type of the content of nodes, which is a struct. */
  constructor(at: Actor | Place, nodes: Spec<N> = RECORD as Spec<never>, types: TypeTable = typesOf(nodes)) {
    super(at, types)
    this.#nodes = nodes
    this.#newId = newIds(this[$.place].site)
  }

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<N>(bytes: Uint8Array, actor: Actor, nodes?: Spec<N>, types?: TypeTable): Tree<N> {
    return loadEncoded(new Tree<N>(actor, nodes, types), bytes)
  }

  /** Sets the type of the nodes of a tree that was received without it. @internal */
  [$.bind](nodes: Spec<N>, write?: typeof fill): this {
    this.#nodes = nodes
    this.#fill ??= write
    return this
  }

  /**
   * Creates a node and answers its handle, of which `id` is the name of the node for good.
   * @param values initial content, as `toJSON` has it.
   * @param at a place, or the id of the parent; by default the last at the top. Throws `CORE_POSITION_INVALID` where
   * that is not in the tree, `CORE_VALUE_INVALID` for an id that cannot be one,
   * and `CORE_PRECONDITION_FAILED` for one that the tree has. A deleted node with the id is replaced.
   */
  create(values?: InitialValues<N>, at: NewNode | string = {}): N {
    const { id: name, ...place }: NewNode = placeFrom(at)
    const { parent, before } = this.#target(place)
    if (name !== undefined) this.#checkNew(name)
    const id = name ?? this.#newId()
    // Tried in another tree first, so that refused values do not destroy the deleted node.
    if (this[$.shape].get(id) !== undefined) {
      new Tree(trialActor(this), this.#nodes, this[$.place].site.types)[$.bind](this.#nodes, this.#fill).create(values)
    }
    const write = (record: Container): void => {
      if (values === undefined) return
      if (this.#fill === undefined) throw new TypeError('initial values need a schema')
      this.#fill(record, this.#nodes, values as JsonValue, 'node')
    }
    return this.#nodes.handle(this[$.edits].create(id, parent, before, write))
  }

  #checkNew(id: string): void {
    if (!isNodeId(id)) refuse('CORE_VALUE_INVALID', 'the id of a node is text without "/"')
    checkKey(`${id}/${id}`)
    if (this.has(id)) refuse('CORE_PRECONDITION_FAILED', `there is a node "${id}"`)
  }

  /** A parent, and the child that a node shall stand before, if any. */
  #target(
    { parent: id, before, after }: NodePlace,
    moved?: TreeNode,
  ): { readonly parent: TreeNode; readonly before: TreeNode | undefined } {
    const beside = before === undefined ? (after ?? undefined) : before
    const sibling = beside === undefined ? undefined : this.#node(beside)
    const parent = id === undefined ? (sibling?.parent ?? this[$.shape].root) : this.#node(id)
    if (sibling !== undefined && sibling.parent !== parent) {
      refuse('CORE_POSITION_INVALID', `"${beside}" has another parent`)
    }
    this.#checkAbove(parent, moved)
    const isAfter = sibling !== undefined && before === undefined
    return { parent, before: isAfter ? parent.children[parent.children.indexOf(sibling) + 1] : sibling }
  }

  /** Refuses a parent that is too deep, or below the node that is being moved there. */
  #checkAbove(parent: TreeNode, moved?: TreeNode): void {
    for (let at: TreeNode | undefined = parent; at !== undefined; at = at.parent) {
      if (at === moved) refuse('CORE_POSITION_INVALID', 'a node cannot stand below itself')
    }
    if (depthOf(parent) >= limits.treeDepthMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.treeDepthMax')
  }

  #node(id: string): TreeNode {
    return this.#known(id) ?? refuse('CORE_POSITION_INVALID', `no node "${id}"`)
  }

  /** A node that shows, or that others have deleted since the author of the change in progress saw it. */
  #known(id: string): TreeNode | undefined {
    const node = this[$.place].site.observes === undefined ? undefined : this[$.shape].get(id)
    return this[$.nodes].shown(id) ?? (node?.parent === undefined ? undefined : node)
  }

  /**
   * Moves a node with everything below it. Of concurrent moves of one node the last one holds. Throws `CORE_POSITION_INVALID` for nodes that are not
   * in the tree, and where the node would stand below itself. Throws `CORE_LIMIT_EXCEEDED` if the tree would get too deep.
   * @param to a place, or the id of the new parent; by default the last at the top.
   */
  move(id: string, to: NodePlace | string = {}): void {
    const place = placeFrom(to)
    const node = this.#node(id)
    if ((place.before ?? place.after) === id) return
    const { parent, before } = this.#target(place, node)
    if (before === node) return
    this[$.edits].move(node, parent, before)
    this[$.nodes].recordFor(id)[$.touch]()
  }

  /** Deletes a node with everything below it that the author has seen. @returns whether it was there. */
  delete(id: string): boolean {
    const node = this[$.nodes].shown(id)
    if (node === undefined) return false
    const present = Array.from(subtree(node)).filter((each) => each.isPresent || each === node)
    this[$.edits].show(present.map((each) => [each.id, false, each === node]))
    return true
  }

  /** Deletes all nodes. Nodes that others create, edit or move at the same time stay. */
  override clear(): void {
    for (const { id } of this[$.shape].root.children.toReversed()) this.delete(id)
  }

  /** Deleted nodes, without those that `restore` brings back with a deleted one above them. O(n). */
  deleted(): N[] {
    // No patch reports what happens to deleted nodes, so a selector must run after every change.
    this[$.place].site.onRead?.(rootOf(this))
    return Array.from(this[$.shape].all())
      .filter(
        (node) => !node.shows && (this[$.isDeletedItself](node.id) || node.parent?.id === ROOT || node.parent?.shows),
      )
      .map((node) => this.#handle(node))
  }

  /** Brings a deleted node back, with everything that was deleted with it. @returns whether it was deleted. */
  restore(id: string): boolean {
    const ids = this.#deletedFrom(id, (other) => !this[$.isDeletedItself](other))
    this[$.edits].show(ids.map((each) => [each, true, false]))
    return ids.length > 0
  }

  /**
   * Removes the content of a deleted node for good, and everything deleted below it. Undo does not bring it back.
   * @returns whether it was deleted.
   */
  purge(id: string): boolean {
    const ids = this.#deletedFrom(id, () => true)
    if (ids.length === 0) return false
    this[$.touch]()
    this[$.nodes].confirmPlaces()
    unrecorded(this, () => this[$.nodes].erase(ids))
    return true
  }

  /** A deleted node and those below it, as far as they pass a test, each after its parent. Empty for any other id. */
  #deletedFrom(id: string, passes: (id: string) => boolean): string[] {
    const shape = this[$.shape]
    const top = shape.get(id)
    const found = top === undefined || top.shows || id === ROOT ? [] : [top]
    for (const node of found) for (const child of shape.allChildren(node)) if (passes(child.id)) found.push(child)
    return found.map((node) => node.id)
  }

  /** The node with an id; undefined when it is deleted or unknown. */
  byId(id: string): N | undefined {
    const node = this.#known(id)
    return node && this.#handle(node)
  }

  /** The same as `byId`. */
  get(id: string): N | undefined {
    return this.byId(id)
  }

  #handle({ id }: TreeNode): N {
    return this.#nodes.handle(this[$.nodes].recordFor(id))
  }

  has(id: string): boolean {
    return this[$.nodes].shown(id) !== undefined
  }

  /** The nodes below another one, or those at the top. Throws `CORE_POSITION_INVALID` for a node that is not in the tree. */
  children(id?: string): N[] {
    return (id === undefined ? this[$.shape].root : this.#node(id)).children.map((child) => this.#handle(child))
  }

  /** The node above another one; undefined at the top. Throws `CORE_POSITION_INVALID` for a node that is not in the tree. */
  parent(id: string): N | undefined {
    const { parent } = this.#node(id)
    return parent === undefined || parent.id === ROOT ? undefined : this.#handle(parent)
  }

  /** The nodes from the top down to one, itself included. Throws `CORE_POSITION_INVALID` for a node that is not in the tree. */
  pathTo(id: string): N[] {
    const way: N[] = []
    for (let at = this.#node(id); at.parent !== undefined; at = at.parent) way.push(this.#handle(at))
    return way.reverse()
  }

  /** Number of nodes. O(n). */
  get size(): number {
    let size = -1
    for (const _ of subtree(this[$.shape].root)) size += 1
    return size
  }

  /** All nodes, each before those below it. */
  *[Symbol.iterator](): IterableIterator<N> {
    for (const node of subtree(this[$.shape].root)) if (node.id !== ROOT) yield this.#handle(node)
  }

  toJSON(): NodeJson<N>[] {
    const top = this[$.treeJson].childrenOf(this[$.shape].root)
    return top.map((node) => this[$.treeJson].of(node)) as unknown as NodeJson<N>[]
  }

  /** @internal */
  protected [$.recordJson](record: Container): JsonValue {
    return jsonBy(this.#nodes, record)
  }
}
