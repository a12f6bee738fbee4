/**
 * One order for all nodes of a tree: a sequence of ids without content. Siblings stand as their slots do, so nodes that somebody adds one after the
 * other stay together.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Decoder, Encoder } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { formatElementId, lookUpElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import { Ordered } from '../kernel/ordered.ts'
import { beginPart, emptyPart, endPart, readPart } from '../kernel/parts.ts'
import type { Site } from '../kernel/site.ts'

/** A slot as undo steps name it. A node without a place has slot 0. */
export const slotName = (site: Site, slot: number): string => (slot === 0 ? '' : formatElementId(site, slot))

export class SiblingOrder extends Ordered<undefined> {
  /** It stands in a tree only, where it needs none. @internal */
  readonly [$.tag]: number = 0

  /** Adds a slot behind another one, or at the end, and answers it. Undo of the tree does not need to know. */
  addBehind(slot: number | undefined): number {
    if (slot === undefined || !this.has(slot)) return this.#addAt(this.length)
    this[$.touch]()
    const added = this[$.place].site.dot()
    this[$.insertSlotsBehind](slot, added, 1)
    return added
  }

  /** Adds a slot that takes the place of another one, also for the undo steps that name that. */
  replace(slot: number): number {
    const added = this.addBehind(slot)
    if (slot !== 0 && this[$.place].site.joint !== undefined) this[$.isCopy](slot, added, 1)
    return added
  }

  /** The slot that an undo step names, or the one that has replaced it; 0 if there is none. */
  named(name = ''): number {
    return this.standIn(lookUpElementId(this[$.place].site, name))
  }

  /** The slot that has replaced one, or the slot itself. */
  standIn(slot = 0): number {
    const { copies } = this[$.place].site
    let at = slot
    for (let next = copies?.get(at); next !== undefined; next = copies?.get(at)) at = next
    return at
  }

  addBefore(slot: number): number {
    return this.#addAt(this.rank(slot) ?? this.length)
  }

  #addAt(position: number): number {
    this[$.touch]()
    return this[$.insertSlots](position, 1)
  }

  has(slot: number): boolean {
    return this[$.sequence].has(dotActor(slot), dotCounter(slot))
  }

  /** The position of a slot; undefined where it has not arrived. */
  rank(slot: number): number | undefined {
    return this[$.shownAt](slot)
  }

  slots(): readonly number[] {
    return this[$.visibleDots]()
  }

  /** Writes the order as the end of a tree, which has it only where there is something to say. */
  writePart(out: Encoder, isThere: boolean, as: 'writePending' | 'writeState'): void {
    out.writer.byte(isThere ? 1 : 0)
    if (!isThere) return
    const body = beginPart(out.writer)
    this[as === 'writeState' ? $.writeState : $.writePending](out)
    endPart(out.writer, body)
  }

  readPart(input: Decoder): Apply | undefined {
    const { context, reader } = input
    const head = reader.byte()
    if (head > 1) reader.invalid('unknown kind')
    if (head === 1) return readPart(input, this)
    return context === undefined || this.isBottom() ? undefined : this[$.read](emptyPart(input))
  }

  toJSON(): JsonValue {
    return null
  }

  /** @internal */
  protected [$.insertContent](): void {}
  /** @internal */
  protected [$.deleteContent](): void {}
  /** @internal */
  protected [$.writePlaced](): void {}
  /** @internal */
  protected [$.writeContent](): void {}
  /** @internal */
  protected [$.readContent](): undefined {}
  /** @internal */
  protected [$.copyContent](): JsonValue {
    return null
  }
  /** @internal */
  protected [$.pasteContent](): number {
    return 0
  }
}
