/**
 * The state of a tree, which is three parts that merge by themselves:
 * - places: by node and parent the last time that the node was put there, and at which slot;
 * - records: by node its content, with a write that makes it present;
 * - the order of all slots.
 *
 * `tree-standings.ts` tells from the places who stands where, and `tree-shape.ts` keeps that.
 */
import type { Actor } from '../causality/actor.ts'
import type { JsonValue } from '../codec/json.ts'
import { CausalContainer } from '../kernel/causal-container.ts'
import {
  type Container,
  type Decoder,
  type Encoder,
  emit,
  type Parent,
  type Place,
  type TypeTable,
} from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import { readRegister } from '../kernel/register-block.ts'
import { RemovableCounterState } from '../kernel/removable-counter-state.ts'
import { isPrivate } from '../kernel/seen.ts'
import { readWrites } from '../kernel/writes-delta.ts'
import { isNodeId, NodePlaces } from './node-places.ts'
import { SiblingOrder } from './sibling-order.ts'
import { Slot, Slots } from './slots.ts'
import * as tags from './tag-numbers.ts'
import { ROOT, type Standing, type TreeNode, TreeShape } from './tree-shape.ts'
import { type Placement, Standings } from './tree-standings.ts'

/** The name of the list of children in paths and plain data. */
export const CHILDREN = 'children'
/** If more nodes change at once, and nobody listens, it costs less to find out all places again when they are needed. */
const FEW = 64

export abstract class TreeState extends CausalContainer implements Parent {
  /** @internal */
  readonly [$.tag]: number = tags.tree
  readonly #places: NodePlaces
  readonly #records = new Slots()
  readonly #order: SiblingOrder
  #shape: TreeShape | undefined
  readonly #standings: Standings
  /** Nodes that have changed while nobody listened. What that means for others is found out when somebody looks. */
  #stale = new Set<string>()
  /** Nodes that are not there, and may come back: others were put below them. */
  readonly #missing = new Set<string>()
  /** Nodes that were changed and whose places are found out at the end of the operation or block. */
  #changed: Set<string> | undefined

  /** @param types of what nodes hold, for a stand-alone tree. */
  constructor(at: Actor | Place, types: TypeTable) {
    super(at)
    const { site } = this[$.place]
    site.cutTally ??= (place) => new RemovableCounterState(place)
    if (site.standalone) site.types ??= types
    this.#places = new NodePlaces(site)
    this.#standings = new Standings(site)
    // Slots hold nothing, so they are no deeper than the tree.
    this.#order = new SiblingOrder({ ...this[$.placeOf](ROOT, this[$.place].removable), depth: this[$.place].depth })
  }

  /** The plain data of a node without its children. @internal */
  protected abstract [$.recordJson](record: Container): JsonValue

  /** Who stands below whom. @internal */
  protected get [$.shape](): TreeShape {
    if (this.#stale.size > 0) this.#catchUp()
    this.#shape ??= this.#newShape()
    return this.#shape
  }

  /** Takes in changes that nobody listened to. */
  #catchUp(): void {
    const stale = this.#stale
    this.#stale = new Set()
    if (stale.size > FEW || this.#shape === undefined) {
      this.#shape = undefined
      return
    }
    const { site } = this[$.place]
    const { patches } = site
    site.patches = undefined
    this.#rearrange(stale)
    site.patches = patches
  }

  #newShape(): TreeShape {
    this.#stale.clear()
    const order = this.#order
    const shape = new TreeShape((slot) => order.rank(slot) ?? order.length, {
      inserted: (parent, index) => this.#tell(parent, (path) => this.#insertion(path, parent, index)),
      deleted: (parent, index) => this.#tell(parent, (path) => ({ type: 'delete', path, index, count: 1 })),
    })
    for (const id of this.#places.nodes()) shape.node(id)
    for (const { key, state } of this.#records.all()) if (state.dot !== 0) shape.node(key).isPresent = true
    if (!this.#setLastPlaces(shape)) {
      for (const [id, { parent, slot }] of this.#settleAll(shape)) {
        const node = shape.node(id)
        node.parent = shape.node(parent)
        node.slot = slot
      }
    }
    shape.linkAll(order.slots())
    return shape
  }

  /** Lets all nodes stand where they were put last. Answers false where they cannot. */
  #setLastPlaces(shape: TreeShape): boolean {
    this.#standings.clear()
    this.#missing.clear()
    for (const node of shape.all()) {
      const [last] = this.#placesOf(node.id, shape)
      if (last === undefined) return false
      node.parent = shape.get(last.parent)
      node.slot = last.slot
    }
    return !shape.hasCircle()
  }

  /** Where a node was put, without the places below nodes that are not there. */
  #placesOf(id: string, shape: TreeShape): readonly Placement[] {
    const all = this.#places.of(id)
    const isThere = ({ parent }: Placement): boolean => shape.get(parent) !== undefined
    if (all.every(isThere)) return all
    for (const { parent } of all) if (shape.get(parent) === undefined) this.#missing.add(parent)
    return all.filter(isThere)
  }

  /** Where all nodes stand. */
  #settleAll(shape: TreeShape): ReadonlyMap<string, Placement> {
    this.#standings.clear()
    this.#missing.clear()
    const placements = new Map(Array.from(shape.all(), ({ id }) => [id, this.#placesOf(id, shape)]))
    return this.#standings.settle(placements.keys(), { of: (id) => placements.get(id) ?? [], parentOf: () => ROOT })
  }

  /** Performs an operation, and then finds out where the nodes that it changes stand. @internal */
  protected [$.settling]<T>(operation: () => T): T {
    if (this.#changed !== undefined) return operation()
    const changed = new Set<string>()
    this.#changed = changed
    try {
      return operation()
    } finally {
      this.#changed = undefined
      this.#settle(changed)
    }
  }

  #settle(changed: ReadonlySet<string>): void {
    if (this.#shape === undefined || changed.size === 0) return
    if (this[$.place].site.patches !== undefined) this.#rearrange(changed)
    else for (const id of changed) this.#stale.add(id)
  }

  #rearrange(changed: ReadonlySet<string>): void {
    const shape = this.#shape as TreeShape
    const hasLost = Array.from(changed, (id) => this.#noteExistence(id, shape)).includes(false)
    const isAnyBack = Array.from(changed).some((id) => this.#missing.has(id))
    const places = hasLost || isAnyBack ? this.#settleAll(shape) : this.#settleFew(changed, shape)
    const moves = this.#asMoves(places, shape)
    if (moves.size > 0) shape.rearrange(moves)
  }

  /** Adds a node to the shape, or removes it where neither its content nor a place of it is left. Answers whether it is there. */
  #noteExistence(id: string, shape: TreeShape): boolean {
    const node = shape.node(id)
    const exists = this[$.isPresent](id) || this.#places.of(id).length > 0
    if (!exists) shape.drop(node)
    return exists
  }

  /** Where some nodes stand now, and others because of them. */
  #settleFew(changed: ReadonlySet<string>, shape: TreeShape): ReadonlyMap<string, Placement> {
    const found = new Map<string, readonly Placement[]>()
    const of = (id: string): readonly Placement[] => {
      const known = found.get(id) ?? this.#placesOf(id, shape)
      found.set(id, known)
      return known
    }
    const parentOf = (id: string): string => shape.get(id)?.parent?.id ?? ROOT
    return this.#standings.settle(changed, { of, parentOf })
  }

  /** Those of the nodes that stand elsewhere than before. */
  #asMoves(places: ReadonlyMap<string, Placement>, shape: TreeShape): Map<TreeNode, Standing> {
    const moves = new Map<TreeNode, Standing>()
    for (const [id, { parent, slot }] of places) this.#addMove(moves, shape.node(id), shape.node(parent), slot)
    return moves
  }

  /** Adds a node if it stands elsewhere than before, or appears or disappears. */
  #addMove(moves: Map<TreeNode, Standing>, node: TreeNode, parent: TreeNode, slot: number): void {
    const isPresent = this[$.isPresent](node.id)
    if (node.parent === parent && node.slot === slot) {
      // A node that shows because of its children does not change when it becomes present.
      if (isPresent && node.shows) node.isPresent = true
      if (isPresent === node.isPresent) return
    }
    moves.set(node, { parent, slot, isPresent })
  }

  #insertion(path: Path, parent: TreeNode, index: number): Patch {
    return { type: 'insert', path, index, value: [this[$.nodeJson](parent.children[index] as TreeNode)] }
  }

  /** Adds a patch of the children of a node that shows. */
  #tell(parent: TreeNode, patch: (path: Path) => Patch): void {
    if (this[$.place].site.patches === undefined) return
    const steps = this.#stepsTo(parent)
    if (steps !== undefined) emit(this, (path) => patch([...path, ...steps, ...(steps.length > 0 ? [CHILDREN] : [])]))
  }

  /** Indices, with `children` between them, that lead to a node that shows. */
  #stepsTo(node: TreeNode): Path | undefined {
    return this[$.shape].indicesOf(node)?.flatMap((index, i) => (i === 0 ? [index] : [CHILDREN, index]))
  }

  /** A node with everything below it, as plain data. @internal */
  protected [$.nodeJson]({ id, children }: TreeNode): JsonValue {
    const record = this[$.recordOf](id)
    const fields = record === undefined ? {} : (this[$.recordJson](record) as object)
    return { id, ...fields, [CHILDREN]: children.map((child) => this[$.nodeJson](child)) }
  }

  /** The content of all nodes that were not purged. @internal */
  *[$.records](): Generator<{ readonly record: Container; readonly shows: boolean }> {
    for (const { id, shows } of this[$.shape].all()) {
      const record = this[$.recordOf](id)
      if (record !== undefined) yield { record, shows }
    }
  }

  /** The content of a node, deleted or not. @internal */
  protected [$.recordOf](id: string): Container | undefined {
    return this.#records.get(id, tags.struct)?.child
  }

  /** @internal */
  protected [$.isPresent](id: string): boolean {
    return (this.#records.get(id, tags.struct)?.state.dot ?? 0) !== 0
  }

  /** Adds the content of a node, which is not present yet, and has no place. @internal */
  protected [$.addRecord](id: string, record: Container): void {
    this.#records.add(new Slot(id, tags.struct, this[$.place].site.made++, record))
  }

  /** Puts a node below another one, as its last child or before one of them, whatever else is known of it. Only within `settling`. @internal */
  protected [$.putAnywhere](id: string, parent: TreeNode, before?: TreeNode): void {
    this.#write(id, parent, this.#newSlot(parent, before))
    this.#changed?.add(id)
  }

  /** Makes a node with `write`, which writes its content. @internal */
  protected [$.makeNode](id: string, parent: TreeNode, before: TreeNode | undefined, write: () => void): void {
    const shape = this[$.shape]
    // Others may have put something below a node of this id, or moved it.
    if (this.#missing.has(id) || this.#changed !== undefined || shape.get(id) !== undefined) {
      this[$.settling](() => {
        this[$.putAnywhere](id, parent, before)
        write()
      })
      return
    }
    this.#changed = new Set()
    let slot = 0
    try {
      slot = this.#newSlot(parent, before)
      this.#write(id, parent, slot)
      write()
    } finally {
      this.#changed = undefined
    }
    const node = shape.node(id)
    node.isPresent = true
    shape.link(node, parent, slot, before === undefined && this.#isOrdered(parent))
  }

  /** Moves a node that shows below another one, which is not below it. @param beside a slot that the new one shall follow. @internal */
  protected [$.moveNode](node: TreeNode, parent: TreeNode, before?: TreeNode, beside?: number): void {
    const slot = beside === undefined ? this.#newSlot(parent, before) : this.#order.addBehind(beside)
    this.#write(node.id, parent, slot)
    const shape = this[$.shape]
    shape.cut(node)
    shape.link(node, parent, slot, before === undefined && beside === undefined && this.#isOrdered(parent))
  }

  /** Whether the slot of the last child is known. Damaged places lead to none, and those children come last. */
  #isOrdered({ children }: TreeNode): boolean {
    const last = children.at(-1)
    return last === undefined || this.#order.has(last.slot)
  }

  #newSlot({ children }: TreeNode, before: TreeNode | undefined): number {
    return before === undefined ? this.#order.addBehind(children.at(-1)?.slot) : this.#order.addBefore(before.slot)
  }

  /** Writes the place of a node. */
  #write(id: string, parent: TreeNode, slot: number): void {
    this[$.touch]()
    this.#places.put(id, parent.id, slot)
  }

  /**
   * Writes again where nodes stand that gave way to concurrent moves. Otherwise the next move could open their circle another way, and they would jump
   * although nobody has moved them.
   * @internal
   */
  protected [$.confirmPlaces](): void {
    for (const id of this.#standings.yielding) {
      const node = this[$.shape].node(id)
      if (node.parent === undefined) continue
      node.slot = this.#order.addBehind(node.slot)
      this.#write(id, node.parent, node.slot)
    }
    this.#standings.clear()
  }

  /**
   * Takes the presence of a node away, as far as the author of the change in progress has seen it. Its content stays. Does not make keys above the tree
   * present, which may be about to be removed.
   * @internal
   */
  protected [$.conceal](id: string): void {
    const slot = this.#records.get(id, tags.struct)
    if (slot === undefined || slot.state.dot === 0) return
    slot.state.remove(this[$.place].site)
    // The next edit must make the node present again.
    if (slot.child !== undefined) slot.child[$.stamp] = 0
    this.#records.enqueue(slot)
    this.#changed?.add(id)
  }

  /** Whether a node was deleted itself, and not only with one above it. @internal */
  protected [$.isDeletedItself](id: string): boolean {
    return !this[$.isPresent](id) && this.#places.isDeleted(id)
  }

  /** Records that a node was deleted itself, or is there again. @internal */
  protected [$.markDeleted](id: string, isDeleted: boolean): void {
    this.#places.markDeleted(id, isDeleted)
  }

  /** Removes the content and the places of a node. @internal */
  protected [$.erase](id: string): void {
    this[$.conceal](id)
    const slot = this.#records.get(id, tags.struct)
    if (slot !== undefined) {
      slot.child?.[$.reset]()
      this.#records.enqueue(slot)
    }
    this.#places.forget(id)
    this.#shape = undefined
  }

  /** @internal */
  [$.childTouched](child: Container): void {
    if (child === this.#order) {
      child[$.queued] = true
      return
    }
    const { site } = this[$.place]
    const slot = this.#records.get(child[$.place].step as string, child[$.tag]) as Slot
    const wasPresent = slot.state.dot !== 0
    // All writes of a change in a document have one time, so one is enough. A stand-alone value renews the presence each time.
    const isRenewed = !site.standalone && slot.state.rest === undefined && isPrivate(site, slot.state.dot)
    if (!isRenewed) slot.state.set(site, null, undefined, 'unseen')
    this.#records.enqueue(slot)
    if (!wasPresent) this[$.settling](() => this.#changed?.add(slot.key))
  }

  /** @internal */
  [$.showsChild](child: Container): boolean {
    if (child === this.#order) return false
    const node = this[$.shape].get(child[$.place].step as string)
    return node?.parent !== undefined && node.shows
  }

  /** Of a deleted node the path leads nowhere. @internal */
  [$.childPath](step: string | number): Path {
    const node = this[$.shape].get(`${step}`)
    return [...this.path(), ...((node && this.#stepsTo(node)) ?? [-1])]
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    this.#places.writes.visitTags(visit)
    this.#records.visitTags(visit)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const { id } of this[$.shape].all()) if (this[$.isPresent](id)) this[$.recordOf](id)?.[$.visitAuthors](visit)
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    const { site } = this[$.place]
    return (
      this.#places.writes.mentions(site, actor) || this.#records.mentions(site, actor) || this.#order[$.mentions](actor)
    )
  }

  /** @internal */
  [$.isBottom](): boolean {
    const { site } = this[$.place]
    return this.#places.writes.isBottom(site) && this.#records.isBottom(site) && this.#order[$.isBottom]()
  }

  /** @internal */
  override [$.tidy](): void {
    this.#records.tidy(this[$.place].site)
  }

  /** @internal */
  [$.clear](): void {
    this.#places.clear()
    this.#records.clear(this[$.place].site.madeMax)
    this.#order[$.clear]()
    this.#order[$.queued] = false
    this.#shape = undefined
  }

  /** @internal */
  [$.reset](): void {
    const ids = Array.from(this[$.shape].all(), ({ id }) => id)
    this[$.settling](() => {
      for (const id of ids) this[$.conceal](id)
    })
    // The slots stay: concurrent moves refer to them.
    for (const id of ids) this[$.erase](id)
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this.#places.writes.writePending(out)
    this.#records.writePending(out)
    this.#order.writePart(out, this.#order[$.queued], $.writePending)
    this.#order[$.queued] = false
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    this.#places.writes.writeState(out)
    this.#records.writeState(out)
    this.#order.writePart(out, !this.#order[$.isBottom](), $.writeState)
  }

  /** Records may have fields of types that are not known here. @internal */
  [$.pass](): boolean {
    return false
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const places = readWrites(input)
    const { fresh, steps } = this.#records.read(
      input,
      input.reader.count(4),
      (key, tag) => this.#arriving(input, key, tag),
      (part, slot) => this.#readRecord(part, slot),
    )
    const order = this.#order.readPart(input)
    return () => {
      // Subscribers hear of the difference to what is here now.
      if (this[$.place].site.patches !== undefined) this.#shape = this[$.shape]
      this[$.settling](() => {
        this.#places.writes.join(input, places, this.#shape && ((key) => this.#placeChanges(key)))
        for (const slot of fresh) this.#records.add(slot)
        for (const step of steps) step()
        order?.()
      })
      // Slots may arrive later than what stands there.
      if (this[$.place].site.standalone) this.#shape = undefined
    }
  }

  #placeChanges(key: string): void {
    const id = this.#places.note(key)
    if (id !== undefined) this.#changed?.add(id)
  }

  #arriving({ reader }: Decoder, key: string, tag: number): Slot | undefined {
    if (tag !== tags.struct) reader.invalid('unknown kind')
    if (!isNodeId(key)) reader.invalid('out of range')
    const child = this[$.place].site.types?.(tag, this[$.placeOf](key, true))
    return child === undefined ? undefined : new Slot(key, tag, this[$.place].site.made++, child)
  }

  #readRecord(input: Decoder, slot: Slot): Apply {
    const delta = readRegister(input)
    const apply = slot.child?.[$.read](input)
    return () => {
      const wasPresent = slot.state.dot !== 0
      slot.state.join(input, delta, 'unseen')
      apply?.()
      if (wasPresent !== (slot.state.dot !== 0)) this.#changed?.add(slot.key)
    }
  }
}
