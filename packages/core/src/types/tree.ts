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
import { type Container, type Inverse, isShared, noteInverse, type Place, type TypeTable } from '../kernel/container.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import { loadEncoded } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { type ContainerCopy, copyOf, isKeptByUndo } from '../kernel/shared-edit-marks.ts'
import { jsonBy, type Spec, typesOf } from '../kernel/spec.ts'
import * as limits from '../limits.ts'
import { pushTo } from '../lists.ts'
import type { fill } from './fill.ts'
import type { ElementJson, InitialValues } from './json-of.ts'
import { newIds } from './new-ids.ts'
import { isNodeId } from './node-places.ts'
import { checkKey, Struct } from './struct.ts'
import * as tags from './tag-numbers.ts'
import { ROOT, type TreeNode } from './tree-shape.ts'
import { TreeState } from './tree-state.ts'

/** Where a node stands, or shall stand. */
export interface NodePlace {
  /** The id of its parent. Without it, the node stands at the top, or beside `before`. */
  readonly parent?: string | undefined
  /** The id of the sibling that it stands before. Without it, it is the last child. */
  readonly before?: string | undefined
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
   * @param place by default the last at the top. Throws `CORE_POSITION_INVALID` where that is not in the tree, `CORE_VALUE_INVALID` for an id that cannot
   * be one, and `CORE_PRECONDITION_FAILED` for one that the tree has.
   */
  create(values?: InitialValues<N>, { id: name, ...place }: NewNode = {}): N {
    const { parent, before } = this.#target(place)
    if (name !== undefined) this.#checkNew(name)
    const { site } = this[$.place]
    const { inverses } = site
    const id = name ?? this.#newId()
    const made = this.#recordFor(id)
    // Undo takes away the node as a whole.
    site.inverses = undefined
    try {
      this[$.makeNode](id, parent, before, () => {
        made[$.touch]()
        this.#fillNew(id, made, values as JsonValue | undefined)
      })
    } finally {
      site.inverses = inverses
    }
    noteInverse(this, 'unmake', id)
    return this.#nodes.handle(made)
  }

  #checkNew(id: string): void {
    if (!isNodeId(id)) refuse('CORE_VALUE_INVALID', 'the id of a node is text without "/"')
    checkKey(`${id}/${id}`)
    if (this.has(id)) refuse('CORE_PRECONDITION_FAILED', `there is a node "${id}"`)
  }

  /** The content of a node, made now if there is none. */
  #recordFor(id: string): Container {
    const known = this[$.recordOf](id)
    if (known !== undefined) return known
    const made = this.#nodes.create(this[$.placeOf](id, true))
    this[$.addRecord](id, made)
    return made
  }

  #fillNew(id: string, made: Container, values: JsonValue | undefined): void {
    if (values === undefined) return
    try {
      if (this.#fill === undefined) throw new TypeError('initial values need a schema')
      this.#fill(made, this.#nodes, values, 'node')
    } catch (error) {
      // If the application catches this within the change, nothing of the node remains.
      this[$.erase](id)
      throw error
    }
  }

  /** A parent, and the child that a node shall stand before, if any. */
  #target(
    { parent: id, before }: NodePlace,
    moved?: TreeNode,
  ): { readonly parent: TreeNode; readonly before: TreeNode | undefined } {
    const sibling = before === undefined ? undefined : this.#node(before)
    const parent = id === undefined ? (sibling?.parent ?? this[$.shape].root) : this.#node(id)
    if (sibling !== undefined && sibling.parent !== parent) {
      refuse('CORE_POSITION_INVALID', `"${before}" has another parent`)
    }
    this.#checkAbove(parent, moved)
    return { parent, before: sibling }
  }

  /** Refuses a parent that is too deep, or below the node that is being moved there. */
  #checkAbove(parent: TreeNode, moved?: TreeNode): void {
    let depth = 0
    for (let at: TreeNode | undefined = parent; at !== undefined; at = at.parent) {
      if (at === moved) refuse('CORE_POSITION_INVALID', 'a node cannot stand below itself')
      depth += 1
    }
    // The root is one of them.
    if (depth > limits.treeDepthMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.treeDepthMax')
  }

  #node(id: string): TreeNode {
    return this.#known(id) ?? refuse('CORE_POSITION_INVALID', `no node "${id}"`)
  }

  /** A node that shows, or that others have deleted since the author of the change in progress saw it. */
  #known(id: string): TreeNode | undefined {
    const node = this[$.place].site.observes === undefined ? undefined : this[$.shape].get(id)
    return this.#shown(id) ?? (node?.parent === undefined ? undefined : node)
  }

  #shown(id: string): TreeNode | undefined {
    const node = this[$.shape].get(id)
    return node?.parent !== undefined && node.shows ? node : undefined
  }

  /**
   * Moves a node with everything below it. Of concurrent moves of one node the last one holds. Throws `CORE_POSITION_INVALID` for nodes that are not
   * in the tree, and where the node would stand below itself.
   */
  move(id: string, place: NodePlace = {}): void {
    const node = this.#node(id)
    if (place.before === id) return
    const { parent, before } = this.#target(place, node)
    this[$.confirmPlaces]()
    this.#moveTo(node, parent, before)
    this[$.recordOf](id)?.[$.touch]()
  }

  #moveTo(node: TreeNode, parent: TreeNode, before?: TreeNode, beside?: number): void {
    const former = node.parent as TreeNode
    const left = node.slot
    this[$.moveNode](node, parent, before, beside)
    this.#noteMove(node, former, left)
  }

  #noteMove({ id, slot }: TreeNode, former: TreeNode, left: number): void {
    const { site } = this[$.place]
    if (site.inverses === undefined) return
    noteInverse(this, 'move', id, formatElementId(site, slot), former.id, formatElementId(site, left))
  }

  /** Deletes a node with everything below it that the author has seen. @returns whether it was there. */
  delete(id: string): boolean {
    const node = this.#shown(id)
    if (node === undefined) return false
    this.#take(
      Array.from(this.#below(node), ({ id: each }) => each).filter((each) => this[$.isPresent](each) || each === id),
    )
    return true
  }

  /** Deletes all nodes. Nodes that others create, edit or move at the same time stay. */
  clear(): void {
    for (const { id } of this[$.shape].root.children.toReversed()) this.delete(id)
  }

  /** @param ids the uppermost first. */
  #take(ids: readonly string[]): void {
    this[$.touch]()
    this[$.settling](() => {
      for (const id of ids) {
        this[$.conceal](id)
        this[$.markDeleted](id, id === ids[0])
      }
    })
    noteInverse(this, 'bring', ids)
  }

  #bring(ids: readonly string[]): void {
    this[$.touch]()
    this[$.settling](() => {
      for (const id of ids) {
        this[$.recordOf](id)?.[$.touch]()
        this[$.markDeleted](id, false)
      }
    })
    noteInverse(this, 'take', ids)
  }

  /** Deleted nodes, without those that were deleted with one above them. `restore` brings them back. O(n). */
  deleted(): N[] {
    return Array.from(this[$.shape].all())
      .filter((node) => !node.shows && this[$.isDeletedItself](node.id))
      .map((node) => this.#handle(node))
  }

  /** Brings a deleted node back, with everything that was deleted with it. O(n). @returns whether it was deleted. */
  restore(id: string): boolean {
    const node = this[$.shape].get(id)
    if (node === undefined || node.shows || id === ROOT) return false
    this.#bring([id, ...this.#hiddenBelow(id, (other) => !this[$.isDeletedItself](other))])
    return true
  }

  /**
   * Removes the content of a deleted node for good, and everything deleted below it. Undo does not bring it back. O(n). @returns whether it was
   * deleted.
   */
  purge(id: string): boolean {
    const node = this[$.shape].get(id)
    if (node === undefined || node.shows || id === ROOT) return false
    const { site } = this[$.place]
    const { inverses } = site
    this[$.touch]()
    site.inverses = undefined
    for (const each of [id, ...this.#hiddenBelow(id, () => true)]) this[$.erase](each)
    site.inverses = inverses
    return true
  }

  /** Deleted nodes below a deleted one, as far as they pass a test. */
  #hiddenBelow(top: string, passes: (id: string) => boolean): string[] {
    const below = new Map<string, string[]>()
    for (const { id, parent, shows } of this[$.shape].all())
      if (parent !== undefined && !shows) pushTo(below, parent.id, id)
    const found: string[] = []
    const waiting = [top]
    for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
      const children = (below.get(id) ?? []).filter(passes)
      for (const child of children) found.push(child)
      for (const child of children) waiting.push(child)
    }
    return found
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    const [does, ...needs] = inverse
    if (does === 'take') this.#take(needs[0] as string[])
    else if (does === 'bring') this.#bring(needs[0] as string[])
    else if (does === 'move') this.#moveBack(needs as [string, string, string, string])
    else if (this[$.spared](inverse).length === 0) this.#take(needs as string[])
  }

  /** Nodes that undo keeps because others have edited them since. @internal */
  [$.spared]([does, ...needs]: Inverse): readonly string[] {
    if (does !== 'unmake') return []
    const record = this[$.recordOf](needs[0] as string)
    return record !== undefined && (isShared(record) || isKeptByUndo(record)) ? (needs as string[]) : []
  }

  /** Puts a node back where it stood, unless it was moved again. */
  #moveBack([id, put, parent, left]: [string, string, string, string]): void {
    const { site } = this[$.place]
    const node = this[$.shape].get(id)
    const above = this[$.shape].get(parent)
    if (node === undefined || above === undefined || this[$.shape].isAbove(node, above)) return
    if (node.slot !== findElementId(site, put)) return
    this[$.confirmPlaces]()
    this.#moveTo(node, above, undefined, findElementId(site, left) ?? 0)
  }

  /** Per node that shows its id, its parent and its content, each after its parent. @internal */
  [$.copy](): JsonValue {
    const nodes = Array.from(this.#below(this[$.shape].root)).slice(1)
    return nodes.map(({ id, parent }) => [id, parent?.id ?? ROOT, ...copyOf(this.#recordFor(id))])
  }

  /** @internal */
  [$.paste](copied: JsonValue): void {
    this[$.settling](() => {
      for (const [id, parent, , content] of copied as [string, string, ...ContainerCopy][]) {
        const record = this.#recordFor(id)
        const above = this[$.shape].node(parent)
        this[$.putAnywhere](id, above)
        record[$.touch]()
        record[$.paste](content)
      }
    })
  }

  /** The content of a node by its id, or by its index at the top. @internal */
  override [$.find](step: string | number): Container | undefined {
    const node = typeof step === 'number' ? this[$.shape].root.children[step] : this.#shown(step)
    return node && this[$.recordOf](node.id)
  }

  /** The container at an index below a node. @internal */
  [$.childBelow](node: Container, index: string | number | undefined): Container | undefined {
    const child = this.#shown(node[$.place].step as string)?.children[index as number]
    return child && this[$.recordOf](child.id)
  }

  /** Deleted nodes, too, as undo may have to write in them. @internal */
  override [$.childAt](step: string): Container | undefined {
    return this[$.recordOf](step)
  }

  /** A node and everything that shows below it, in order. */
  *#below(top: TreeNode): Generator<TreeNode> {
    const waiting = [top]
    for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
      yield node
      for (let i = node.children.length - 1; i >= 0; i -= 1) waiting.push(node.children[i] as TreeNode)
    }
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
    return this.#nodes.handle(this.#recordFor(id))
  }

  has(id: string): boolean {
    return this.#shown(id) !== undefined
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
    for (const _ of this.#below(this[$.shape].root)) size += 1
    return size
  }

  /** All nodes, each before those below it. */
  *[Symbol.iterator](): IterableIterator<N> {
    for (const node of this.#below(this[$.shape].root)) if (node.id !== ROOT) yield this.#handle(node)
  }

  toJSON(): NodeJson<N>[] {
    return this[$.shape].root.children.map((child) => this[$.nodeJson](child)) as unknown as NodeJson<N>[]
  }

  /** @internal */
  protected [$.recordJson](record: Container): JsonValue {
    return jsonBy(this.#nodes, record)
  }
}
