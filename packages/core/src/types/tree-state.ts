/** Implements `Container` for trees: encoding and merging of the `TreeParts`, plus paths, patches and undo. */

import type { Actor } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { attachCollections } from '../collections.ts'
import { causalCodec } from '../kernel/causal-codec.ts'
import type { Container, Decoder, Encoder, Inverse, Parent, Place, TypeTable } from '../kernel/container.ts'
import type { Apply, StandaloneCodec } from '../kernel/contract.ts'
import { RemovableCounterState } from '../kernel/counters/removable-counter-state.ts'
import * as $ from '../kernel/members.ts'
import { mergeInverses } from '../kernel/merge-inverses.ts'
import type { Path } from '../kernel/patch.ts'
import { readRegister } from '../kernel/registers/register-block.ts'
import { readWrites } from '../kernel/registers/writes-delta.ts'
import { mergeRestoration } from '../kernel/repairs.ts'
import { isPrivate } from '../kernel/seen.ts'
import { isShared, persistOthersEdit } from '../kernel/shared-edit-marks.ts'
import { beforeArrival, beforeOwnEdit } from '../map/last-editor.ts'
import { generation } from '../revocable/existence.ts'
import type { Generation } from '../revocable/generation.ts'
import { type Expiring, type Hidden, hidden, tombstones } from '../revocable/hidden.ts'
import { hiddenChild, ifUnlocked, lock } from '../revocable/hidden-undo.ts'
import {
  hiddenNodes,
  purgedTombstones,
  readPurges,
  restorePurged,
  savingDeleted,
  shownBy,
  withUndoneChildren,
} from '../revocable/trees.ts'
import { type CopiedNode, copyNodes, eraseNodes, pasteNodes } from '../tree/copy.ts'
import { TreeEdits } from '../tree/edits.ts'
import { TreeJson } from '../tree/json.ts'
import { TreeNodes } from '../tree/nodes.ts'
import { TreeOperations } from '../tree/operations.ts'
import { isNodeId, type NodePlaces } from './node-places.ts'
import type { SiblingOrder } from './sibling-order.ts'
import { Slot, type Slots } from './slots.ts'
import * as tags from './tag-numbers.ts'
import { depthOf } from './tree-shape.ts'

/** The property name for a node's children, in paths and in JSON. */
export const CHILDREN = 'children'

export abstract class TreeState extends TreeOperations implements Parent {
  /** @internal */
  readonly [$.tag]: number = tags.tree
  /** @internal */
  protected readonly [$.nodes]: TreeNodes
  /** @internal */
  protected readonly [$.edits]: TreeEdits
  /** @internal */
  protected readonly [$.treeJson]: TreeJson
  readonly #places: NodePlaces
  readonly #records: Slots
  readonly #order: SiblingOrder

  /** @param types creates the containers inside nodes. Only used by a standalone tree. */
  constructor(at: Actor | Place, types: TypeTable) {
    super(at)
    const { site } = this[$.place]
    site.cutTally ??= (place) => new RemovableCounterState(place)
    attachCollections(site)
    if (site.standalone) site.types ??= types
    this[$.treeJson] = new TreeJson(this, {
      shape: () => nodes.shape,
      fields: (id) => {
        const record = nodes.slotOf(id)?.child
        return record ? (this[$.recordJson](record) as object) : {}
      },
      levelsAbove: () => this.#levelsAbove(),
    })
    const nodes: TreeNodes = new TreeNodes(this, this[$.treeJson])
    this[$.nodes] = nodes
    this[$.edits] = new TreeEdits(this, nodes)
    this.#places = nodes.places
    this.#records = nodes.records
    this.#order = nodes.order
  }

  /** The plain data of a node without its children. @internal */
  protected abstract [$.recordJson](record: Container): JsonValue

  /** For a tree nested in nodes of other trees, returns the sum of those nodes' depths. */
  #levelsAbove(): number {
    let levels = 0
    for (let { parent, step } = this[$.place]; parent; { parent, step } = parent[$.place]) {
      const node = parent instanceof TreeState ? parent[$.nodes].shape.get(step as string) : undefined
      if (node) levels += depthOf(node)
    }
    return levels
  }

  /** Returns a node's content, given its id or its index among the top-level nodes. @internal */
  override [$.find](step: string | number): Container | undefined {
    const nodes = this[$.nodes]
    const node = typeof step === 'number' ? this[$.treeJson].childrenOf(nodes.shape.root)[step] : nodes.shown(step)
    return node && this[$.childAt](node.id)
  }

  /** Returns the content of a node's child at an index. @internal */
  [$.childBelow](record: Container, index: string | number | undefined): Container | undefined {
    const node = this[$.nodes].shown(record[$.place].step as string)
    const child = node && this[$.treeJson].childrenOf(node)[index as number]
    return child && this[$.childAt](child.id)
  }

  /** The content of a node, deleted or not. @internal */
  override [$.childAt](step: string): Container | undefined {
    return this[$.nodes].slotOf(step)?.child
  }

  /** @internal */
  [hiddenChild](id: string): Container | undefined {
    return this[$.shape].get(id)?.shows === false ? this[$.childAt](id) : undefined
  }

  /** @internal */
  [generation](id: string): Generation {
    return this.#places.generation(id)
  }

  /** @internal */
  [hidden](only?: string): Hidden[] {
    return this[$.place].site.standalone ? [] : hiddenNodes(this, only)
  }

  /** @internal */
  [tombstones](): Expiring[] {
    return purgedTombstones(this)
  }

  /** @internal */
  [$.childTouched](child: Container): void {
    if (child === this.#order) {
      child[$.place].queued = true
      return
    }
    const { site } = this[$.place]
    const slot = this.#records.get(child[$.place].step as string, child[$.tag]) as Slot
    if (ifUnlocked(child)) {
      this.#records.enqueue(slot)
      return
    }
    if (site.joint) beforeOwnEdit(slot)
    this[$.nodes].noteTakeover(slot.key)
    // Mark the node present once per change, since its writes share a timestamp. Standalone trees mark on every write.
    const isRenewed = !site.standalone && !slot.state.rest && isPrivate(site, slot.state.dot)
    if (slot.state.dot === 0) {
      if (!site.migration?.deleted.has(child)) this.#makePresent(slot, child)
    } else if (!isRenewed && !site.migration) slot.state.set(site, null, undefined, 'unseen')
    this.#records.enqueue(slot)
  }

  #makePresent({ key, state }: Slot, record: Container): void {
    const { layout } = this[$.nodes]
    this[$.edits].noteRevived(record)
    layout.settling(() => {
      state.set(this[$.place].site, null, undefined, 'unseen')
      layout.noteChanged(key)
    })
  }

  /** @internal */
  [$.showsChild](child: Container): boolean {
    return child !== this.#order && this[$.nodes].shown(child[$.place].step as string) !== undefined
  }

  /** Returns the path of a node. The path of a deleted node ends in -1. @internal */
  [$.childPath](step: string | number): Path {
    const node = this[$.nodes].shape.get(`${step}`)
    return [...this.path(), ...((node && this[$.treeJson].stepsTo(node)) ?? [-1])]
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    if (inverse[0] === 'keep') {
      restorePurged(this, inverse[1] as unknown as CopiedNode[])
      return
    }
    const extended = withUndoneChildren(this, inverse)
    for (const id of shownBy(extended)) lock(this[$.childAt](id))
    savingDeleted(this, () => this.#revert(extended))
  }

  #revert(inverse: Inverse): void {
    const [does, nodes] = inverse
    if (does === 'paste') this[$.paste](nodes as JsonValue)
    else if (does !== 'erase') this[$.edits].revert(inverse)
    else if (!isShared(this)) {
      this[$.touch]()
      eraseNodes(this, this[$.nodes], nodes as string[])
    }
  }

  /** Returns the ids of the nodes that undo must keep because other users have edited them. @internal */
  [$.spared]([does, id]: Inverse): readonly string[] {
    return does === 'unmake' && this[$.edits].isKept(id as string) ? [id as string] : []
  }

  /** @internal */
  [$.renew](inverse: Inverse): Inverse {
    const [does, id] = inverse as readonly [string, string]
    const nodes = this[$.nodes]
    if (does === 'unmake' && nodes.shape.get(id)) persistOthersEdit(nodes.slotOf(id)?.child)
    return does === 'show' ? this[$.edits].withoutTakenOver(inverse) : inverse
  }

  /** @internal */
  override [$.copy](): JsonValue {
    return copyNodes(this[$.nodes], this[$.place].site, this[$.nodes].shape.all())
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    pasteNodes(this, this[$.nodes], copied)
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    this.#places.writes.visitTags(visit)
    this.#records.visitTags(visit)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const { id, isPresent, slot } of this[$.nodes].shape.all()) {
      if (!isPresent) continue
      // Include the actor that placed the node, so that an empty node also has an author.
      if (slot !== 0) visit(dotActor(slot))
      this[$.nodes].slotOf(id)?.child?.[$.visitAuthors](visit)
    }
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    const { site } = this[$.place]
    return (
      this.#places.writes.mentions(site, actor) || this.#records.mentions(site, actor) || this.#order[$.mentions](actor)
    )
  }

  /** @internal */
  isBottom(): boolean {
    const { site } = this[$.place]
    return this.#places.writes.isBottom(site) && this.#records.isBottom(site) && this.#order.isBottom()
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
    this.#order[$.place].queued = false
    this[$.nodes].layout.invalidate()
  }

  /** @internal */
  [$.reset](): void {
    const ids = Array.from(this[$.nodes].shape.all(), ({ id }) => id)
    eraseNodes(this, this[$.nodes], ids)
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this.#places.writes.writePending(out)
    this.#records.writePending(out)
    this.#order.writePart(out, this.#order[$.place].queued, 'writePending')
    this.#order[$.place].queued = false
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    this.#places.writes.writeState(out)
    this.#records.writeState(out)
    this.#order.writePart(out, !this.#order.isBottom(), 'writeState')
  }

  /** Disables lazy decoding, because nodes may have fields of unknown types. @internal */
  [$.pass](): boolean {
    return false
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const { at } = input.reader
    const around = input.format > 1 ? readPurges(this, input) : undefined
    input.reader.at = at
    const apply = this.#read(input)
    return around ? () => around(apply) : apply
  }

  #read(input: Decoder): Apply {
    const places = readWrites(input)
    const { fresh, steps } = this.#records.read(
      input,
      input.reader.count(4),
      (key, tag) => this.#arriving(input, key, tag),
      (part, slot) => this.#readRecord(part, slot),
    )
    const order = this.#order.readPart(input)
    return () => {
      const { layout } = this[$.nodes]
      layout.settling(() => {
        this.#places.writes.join(input, places, layout.isBuilt ? (key) => this.#placeChanges(key) : undefined)
        for (const slot of fresh) this.#records.add(slot)
        for (const step of steps) step()
        order?.()
      })
      // In a standalone tree, sibling positions may arrive after the nodes that use them, so rebuild the shape.
      if (this[$.place].site.standalone) layout.invalidate()
    }
  }

  #placeChanges(key: string): void {
    const id = this.#places.note(key)
    if (id !== undefined) this[$.nodes].layout.noteChanged(id)
  }

  #arriving({ reader }: Decoder, key: string, tag: number): Slot | undefined {
    if (tag !== tags.struct) reader.invalid('unexpected type')
    if (!isNodeId(key)) reader.invalid('invalid node id')
    const child = this[$.place].site.types?.(tag, this[$.placeOf](key, true))
    return child ? new Slot(key, tag, this[$.place].site.made++, child) : undefined
  }

  #readRecord(input: Decoder, slot: Slot): Apply {
    const delta = readRegister(input)
    const apply = slot.child?.[$.read](input)
    return () => {
      const wasPresent = slot.state.dot !== 0
      beforeArrival(slot, input.author)
      slot.state.join(input, delta, 'unseen')
      // Only the existence write of a restoration has a name.
      if (apply && delta.writes.some(({ by }) => by !== undefined)) mergeRestoration(input.site.repairs, apply)
      else apply?.()
      if (wasPresent !== (slot.state.dot !== 0)) this[$.nodes].layout.noteChanged(slot.key)
    }
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return causalCodec
  }

  /** @internal */
  override [$.merge](earlier: Inverse, later: Inverse): Inverse | undefined {
    return mergeInverses(earlier, later)
  }
}
