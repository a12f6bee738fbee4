/**
 * Tree: ordered nodes that have their own content and can be moved together with their subtrees.
 *
 * Use it for outlines, folders or pages. Conflicts: a node's latest move decides its parent. If concurrent moves form a
 * cycle, as when two users move two folders into each other, the oldest move is ignored. Moves and edits win over
 * deletion: a node added to a concurrently deleted folder survives, and so does the folder. Deleted nodes keep their
 * content for `restore` until `purge`. Space: the content, each node's recent placements, and a few bytes per move.
 */

import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { type Container, type Place, type TypeTable, unrecorded } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { jsonBy, type Spec, typesOf } from '../kernel/spec.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import { trialActor } from '../kernel/trial-actor.ts'
import * as limits from '../limits.ts'
import { existenceOf } from '../revocable/existence.ts'
import { savingDeleted } from '../revocable/trees.ts'
import { repeatNodes } from '../tree/repeated-nodes.ts'
import { subtree } from '../tree/walks.ts'
import type { fill } from './fill.ts'
import type { ElementJson, InitialValues } from './json-of.ts'
import { newIds } from './new-ids.ts'
import { isNodeId } from './node-places.ts'
import { checkKey, Struct } from './struct.ts'
import * as tags from './tag-numbers.ts'
import { depthOf, ROOT, type TreeNode } from './tree-shape.ts'
import { TreeState } from './tree-state.ts'

/** Where to put a node. If neither `before` nor `after` is given, the node becomes the last child. */
export interface NodePlace {
  /** The id of the parent. Defaults to the parent of `before` or `after`, or else the top level. */
  readonly parent?: string | undefined
  /** The id of the next sibling. */
  readonly before?: string | undefined
  /** The id of the previous sibling. It is ignored if `before` is given. */
  readonly after?: string | undefined
}

/** The position of a new node, and optionally its id. */
export interface NewNode extends NodePlace {
  /** Default: a generated id. Nodes created concurrently with the same id merge into one. */
  readonly id?: string | undefined
}

/** The plain data of a node: its id, its fields, and the nodes below it. */
export type NodeJson<N> = ElementJson<N> & { readonly id: string; readonly children: readonly NodeJson<N>[] }

/** The default spec for node content, used without a schema. */
const RECORD: Spec<Struct> = {
  tag: tags.struct,
  resettable: true,
  create: (place) => new Struct(place),
  handle: (container) => container as Struct,
}

/** Normalises a position. A node handle or id means the last child of that node. */
function placeFrom(place: NewNode | string): NodePlace {
  if (typeof place === 'string') return { parent: place || undefined }
  return place instanceof Handle ? { parent: (place as NewNode).id } : place
}

function rootOf(container: Container): Container {
  const { parent } = container[$.place]
  return parent ? rootOf(parent) : container
}

/**
 * A tree of ordered nodes that have their own content and move with their subtrees. A node's latest move decides its
 * parent; if concurrent moves form a cycle, the oldest is ignored. Deleted nodes keep their content for `restore` until
 * `purge`, or until they expire.
 * @typeParam N the handle of a node's content.
 */
export class Tree<N = Struct> extends TreeState {
  #nodes: Spec<N>
  /** Writes initial values. Supplied by the schema. */
  #fill: typeof fill | undefined
  readonly #newId: () => string

  /** @param nodes the struct spec for the content of each node. */
  constructor(at: Actor | Place, nodes: Spec<N> = RECORD as Spec<never>, types: TypeTable = typesOf(nodes)) {
    super(at, types)
    this.#nodes = nodes
    this.#newId = newIds(this[$.place].site)
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<N>(bytes: Uint8Array, actor: Actor, nodes?: Spec<N>, types?: TypeTable): Tree<N> {
    return loadEncoded(new Tree<N>(actor, nodes, types), bytes)
  }

  /** Sets the node type, which a tree created by a remote change does not know yet. @internal */
  [$.bind](nodes: Spec<N>, write?: typeof fill): this {
    this.#nodes = nodes
    this.#fill ??= write
    return this
  }

  /**
   * Creates a node and returns its handle, whose `id` never changes. A deleted node with the same id is replaced.
   * Throws `CORE_POSITION_INVALID` if the position is not in the tree, `CORE_VALUE_INVALID` for an invalid id, and
   * `CORE_PRECONDITION_FAILED` if the id is in use.
   * @param values the initial content, in the form that `toJSON` returns.
   * @param at a position, or the parent's id. Default: the end of the top level.
   */
  create(values?: InitialValues<N>, at: NewNode | string = {}): N {
    const { id: name, ...place }: NewNode = placeFrom(at)
    const { parent, before } = this.#target(place)
    if (name !== undefined) this.#checkNew(name)
    const id = name ?? this.#newId()
    // When replacing a deleted node, validate the values in a scratch tree first, so a failure leaves it intact.
    if (this[$.shape].get(id)) {
      new Tree(trialActor(this), this.#nodes, this[$.place].site.types)[$.bind](this.#nodes, this.#fill).create(values)
    }
    const write = (record: Container): void => {
      if (values === undefined) return
      if (!this.#fill) throw new TypeError('initial values need a schema')
      this.#fill(record, this.#nodes, values as JsonValue, 'node')
    }
    const replaced = name === undefined ? undefined : this[$.nodes].slotOf(name)
    const record = this[$.edits].create(id, parent, before, write)
    // A node that replaces a deleted one is a new value, which a concurrent purge leaves alone.
    if (replaced) existenceOf(replaced).renew(this[$.place].site)
    return this.#nodes.handle(record)
  }

  #checkNew(id: string): void {
    if (!isNodeId(id)) refuse('CORE_VALUE_INVALID', 'a node id must be a string without "/"')
    checkKey(`${id}/${id}`)
    if (this.has(id)) refuse('CORE_PRECONDITION_FAILED', `node "${id}" already exists`)
  }

  /** Resolves a position to a parent and the next sibling, if any. */
  #target(
    { parent: id, before, after }: NodePlace,
    moved?: TreeNode,
  ): { readonly parent: TreeNode; readonly before: TreeNode | undefined } {
    const beside = before === undefined ? (after ?? undefined) : before
    const sibling = beside === undefined ? undefined : this.#node(beside)
    const parent = id === undefined ? (sibling?.parent ?? this[$.shape].root) : this.#node(id)
    if (sibling && sibling.parent !== parent) {
      refuse('CORE_POSITION_INVALID', `node "${beside}" is not a child of "parent"`)
    }
    this.#checkAbove(parent, moved)
    const isAfter = sibling !== undefined && before === undefined
    return { parent, before: isAfter ? parent.children[parent.children.indexOf(sibling) + 1] : sibling }
  }

  /** Throws if the parent is too deep or is inside the subtree being moved. */
  #checkAbove(parent: TreeNode, moved?: TreeNode): void {
    for (let at: TreeNode | undefined = parent; at; at = at.parent) {
      if (at === moved) refuse('CORE_POSITION_INVALID', 'cannot move a node into itself')
    }
    if (depthOf(parent) >= limits.treeDepthMax) refuse('CORE_LIMIT_EXCEEDED', 'limits.treeDepthMax exceeded')
  }

  #node(id: string): TreeNode {
    return this.#known(id) ?? refuse('CORE_POSITION_INVALID', `unknown node "${id}"`)
  }

  /** Returns a visible node. Within a change based on an older version, also returns deleted nodes. */
  #known(id: string): TreeNode | undefined {
    const node = this[$.place].site.observes ? this[$.shape].get(id) : undefined
    return this[$.nodes].shown(id) ?? (node?.parent ? node : undefined)
  }

  /**
   * Moves a node and its subtree. The latest concurrent move wins. Throws `CORE_POSITION_INVALID` for a node that is
   * not in the tree or a move into the node's own subtree, and `CORE_LIMIT_EXCEEDED` if the target is too deep.
   * @param to a position, or the new parent's id. Default: the end of the top level.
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

  /** Deletes a node and the descendants that this replica has seen. Returns whether the node was in the tree. */
  delete(id: string): boolean {
    const node = this[$.nodes].shown(id)
    if (!node) return false
    const present = Array.from(subtree(node)).filter((each) => each.isPresent || each === node)
    savingDeleted(this, () => this[$.edits].show(present.map((each) => [each.id, false, each === node])))
    return true
  }

  /** Deletes all nodes. Nodes that other replicas concurrently create, edit or move are kept. */
  override clear(): void {
    for (const { id } of this[$.shape].root.children.toReversed()) this.delete(id)
  }

  /** Returns the deleted nodes, except those that `restore` would restore along with a deleted ancestor. O(n). */
  deleted(): N[] {
    // Make the calling selector depend on the whole document: changes to deleted nodes emit no patches.
    this[$.place].site.onRead?.(rootOf(this))
    return Array.from(this[$.shape].all())
      .filter(
        (node) => !node.shows && (this[$.isDeletedItself](node.id) || node.parent?.id === ROOT || node.parent?.shows),
      )
      .map((node) => this.#handle(node))
  }

  /** Restores a deleted node and the descendants deleted with it. Returns false if it is not a deleted node. */
  restore(id: string): boolean {
    const ids = this.#deletedFrom(id, (other) => !this[$.isDeletedItself](other))
    this[$.edits].show(ids.map((each) => [each, true, false]))
    return ids.length > 0
  }

  /**
   * Permanently removes a deleted node, its descendants and their content. This cannot be undone.
   * @returns false if the id does not refer to a deleted node.
   */
  purge(id: string): boolean {
    const ids = this.#deletedFrom(id, () => true)
    if (ids.length === 0) return false
    this[$.touch]()
    this[$.nodes].confirmPlaces()
    unrecorded(this, () => this[$.nodes].erase(ids))
    return true
  }

  /**
   * Lists a deleted node and its descendants, parents first, skipping subtrees whose root fails `passes`. Returns an
   * empty array if the node is visible or unknown.
   */
  #deletedFrom(id: string, passes: (id: string) => boolean): string[] {
    const shape = this[$.shape]
    const top = shape.get(id)
    const found = !top || top.shows || id === ROOT ? [] : [top]
    for (const node of found) for (const child of shape.allChildren(node)) if (passes(child.id)) found.push(child)
    return found.map((node) => node.id)
  }

  /** Returns the node with the given id, or undefined if it is deleted or unknown. */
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

  /** Returns whether the node exists and is not deleted. */
  has(id: string): boolean {
    return this[$.nodes].shown(id) !== undefined
  }

  /** Returns a node's children, or the top-level nodes. Throws `CORE_POSITION_INVALID` if `id` is not in the tree. */
  children(id?: string): N[] {
    return (id === undefined ? this[$.shape].root : this.#node(id)).children.map((child) => this.#handle(child))
  }

  /** Returns a node's parent, or undefined at the top. Throws `CORE_POSITION_INVALID` if `id` is not in the tree. */
  parent(id: string): N | undefined {
    const { parent } = this.#node(id)
    return !parent || parent.id === ROOT ? undefined : this.#handle(parent)
  }

  /** Returns the nodes from the top level down to `id`. Throws `CORE_POSITION_INVALID` if `id` is not in the tree. */
  pathTo(id: string): N[] {
    const way: N[] = []
    for (let at = this.#node(id); at.parent; at = at.parent) way.push(this.#handle(at))
    return way.reverse()
  }

  /** Number of nodes. O(n). */
  get size(): number {
    let size = -1
    for (const _ of subtree(this[$.shape].root)) size += 1
    return size
  }

  /** Iterates over all nodes in pre-order. */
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

  /** @internal */
  [$.repeater](): Repeater {
    return repeatNodes
  }
}
