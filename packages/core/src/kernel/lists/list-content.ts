/** The content of a list: plain values, and containers keyed by element id. `ordered.ts` determines their order. */

import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { refuse } from '../../errors.ts'
import * as limits from '../../limits.ts'
import { type Expiring, encodedSize, tombstones } from '../../revocable/hidden.ts'
import { hiddenChild, ifUnlocked } from '../../revocable/hidden-undo.ts'
import { isErased, type Range } from '../../revocable/marks.ts'
import { expiredRuns, purgeRun } from '../../revocable/purging.ts'
import { type Container, type Decoder, type Encoder, emit, isTakenBack, type Parent, unrecorded } from '../container.ts'
import type { Apply } from '../contract.ts'
import { canBeEmptied, copyOf, pasteValue } from '../copying.ts'
import * as $ from '../members.ts'
import { skipExtension } from '../parts.ts'
import type { Path } from '../patch.ts'
import { isPending } from '../seen.ts'
import {
  adoptMigration,
  type ContainerCopy,
  markSharedEdit,
  noteOthersEdit,
  settleOthersEdit,
} from '../shared-edit-marks.ts'
import { SELF } from '../site.ts'
import { jsonBy, type Spec } from '../spec.ts'
import { Aliased } from './aliases.ts'
import { ChunkedBuffer } from './chunked-buffer.ts'
import { aheadOfLog, ElementContainers } from './element-containers.ts'
import { formatElementId, lookUpElementId } from './element-id.ts'
import { type Item, Moved, Nested, readItems, writeItem } from './items.ts'
import type { Content as SavedContent } from './local-edits.ts'
import type { Source } from './pending-runs.ts'
import type { Paste } from './undoable.ts'
import { listJson, passList } from './unread-list.ts'

/** Maximum number of items per chunk. */
const CHUNK_ITEMS = 2048

const blockOf = (length: number): Item[] => new Array<Item>(length).fill(null)

/** A list element as copied for undo: a plain value or a container. */
type CopiedItem = readonly [value: JsonValue] | readonly [...ContainerCopy, isEdited?: true]

/**
 * @typeParam E the type of an element when it is read.
 * @typeParam J the plain data of an element.
 */
export abstract class ListContent<E, J extends JsonValue> extends Aliased implements Parent {
  readonly #items: ChunkedBuffer<Item, Item[]> = new ChunkedBuffer(CHUNK_ITEMS, blockOf)
  readonly #children: ElementContainers = new ElementContainers()
  /** The schema of the elements, if they are containers. @internal */
  protected [$.elements]: Spec<E> | undefined

  protected get items(): ChunkedBuffer<Item, Item[]> {
    return this.#items
  }

  protected get children(): ElementContainers {
    return this.#children
  }

  /** Returns the container at an index, or undefined if there is none. @internal */
  override [$.find](step: string | number): Container | undefined {
    const index = Number(step)
    const item = Number.isInteger(index) && index >= 0 && index < this.length ? this.#items.get(index) : null
    return item instanceof Nested ? this[$.child](this[$.dotAt](index), item) : undefined
  }

  /** Returns the container of an element, creating it on first use. @internal */
  protected [$.child](dot: number, { tag }: Nested): Container | undefined {
    const known = this.#children.get(dot)
    if (known?.[$.tag] === tag) return known
    const child = this[$.place].site.types?.(tag, this[$.placeOf](dot, false))
    if (child) this.#children.set(dot, child)
    return child
  }

  /** @internal */
  [$.childTouched](child: Container): void {
    if (!ifUnlocked(child)) {
      if (!this[$.showsChild](child)) refuse('CORE_PRECONDITION_FAILED', 'the element was deleted')
      if (this[$.place].site.joint) settleOthersEdit(child)
    }
    this.#children.touch(child)
  }

  /** @internal */
  [$.showsChild](child: Container): boolean {
    const dot = child[$.place].step as number
    // Also compare the containers: after a rollback, another element may have reused this id.
    return this[$.shownAt](dot) !== undefined && this.#children.get(dot) === child
  }

  /** @internal */
  [$.childPath](step: string | number): Path {
    return [...this.path(), this[$.shownAt](step as number) ?? -1]
  }

  toJSON(): J[] {
    let dots: readonly number[] | undefined
    const json: JsonValue[] = []
    this.#items.stretches(0, this.length, (items, from, to) => {
      for (let i = from; i < to; i += 1) {
        const item = items[i] as Item
        if (item instanceof Nested) {
          dots ??= this[$.visibleDots]()
          json.push(this.#childJson(dots[json.length] as number, item))
        } else json.push(item as JsonValue)
      }
    })
    return json as J[]
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    for (const child of this.#children.values()) child[$.visitTags](visit)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    super[$.visitAuthors](visit)
    // Include actors that moved another author's element.
    for (const dot of this[$.hasMoves] ? this[$.visibleDots]() : []) {
      const mover = dotActor(this[$.slotOf](dot))
      if (mover !== dotActor(dot)) visit(mover)
    }
    for (const child of this.#children.values()) if (this[$.showsChild](child)) child[$.visitAuthors](visit)
  }

  /** @internal */
  protected get [$.holdsContainers](): boolean {
    return this.#children.size > 0
  }

  /** @internal */
  override [$.mentions](actor: number): boolean {
    if (super[$.mentions](actor)) return true
    this.#dropDeleted()
    return this.#children.mentions(actor)
  }

  /** @internal */
  override isBottom(): boolean {
    return super.isBottom() && !this[$.hasMoves] && this.#children.isBottom()
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#items.clear()
    // Drop the containers created by the change that is being rolled back.
    this.#children.clear((dot, child) => isPending(this[$.place].site, dot) || isTakenBack(child))
  }

  /** The plain data of the element at an index. @internal */
  protected [$.jsonAt](index: number): J {
    const item = this.#items.get(index)
    return (item instanceof Nested ? this.#childJson(this[$.dotAt](index), item) : item) as J
  }

  #childJson(dot: number, item: Nested): JsonValue {
    const child = this[$.child](dot, item)
    return child ? jsonBy(this[$.elements], child) : null
  }

  /** @internal */
  protected [$.insertContent](position: number, content: readonly Item[], offset: number, count: number): void {
    this.#items.insert(position, count, (items, at, from, size) => {
      for (let i = 0; i < size; i += 1) {
        const item = content[offset + from + i] as Item
        items[at + i] = item instanceof Moved ? null : item
      }
    })
    if (!this[$.place].site.patches) return
    const value = Array.from({ length: count }, (_, i) => this[$.jsonAt](position + i))
    emit(this, (path) => ({ type: 'insert', path, index: position, value }))
  }

  /** @internal */
  protected [$.deleteContent](position: number, count: number): void {
    this.#items.delete(position, count, (items, from, to) => items.fill(null, from, to))
  }

  /** @internal */
  override [$.stepName](step: string | number): string {
    return formatElementId(this[$.place].site, step as number)
  }

  /** @internal */
  override [$.childAt](step: string, tag: number): Container | undefined {
    const index = this[$.namedAt](step)
    const child = index === undefined ? undefined : this[$.find](index)
    return child?.[$.tag] === tag ? child : ifUnlocked(this[hiddenChild](step, tag))
  }

  /** @internal */
  [hiddenChild](id: string, tag: number): Container | undefined {
    const element = this[$.named](lookUpElementId(this[$.place].site, id) ?? 0)
    const child = this[$.keepsContent](element) ? this.#children.get(element) : undefined
    return child?.[$.tag] === tag && !this[$.showsChild](child) ? child : undefined
  }

  /** @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    if (this[$.place].site.format === 1) super[$.forget](actor, counter, count)
    else for (let i = 0; i < count; i += 1) this.#deleteElement(packDot(actor, counter + i))
  }

  /** An element that the same change has inserted is deleted permanently, since nobody can have edited it. */
  #deleteElement(slot: number): void {
    const element = this[$.elementOf](slot)
    if (isPending(this[$.place].site, element)) {
      super[$.forget](dotActor(slot), dotCounter(slot), 1)
      return
    }
    const container = this.#children.get(element)
    if (this[$.moves].isMoved(element)) this[$.moves].markDeleted(element)
    this[$.openDeletions]().delete(element, 1, container && [new Nested(container[$.tag])])
  }

  /** When the value around the list expires, its records are emptied but kept, so that late edits merge. @internal */
  override [$.reset](): void {
    const { repairs } = this[$.place].site
    const records = repairs.isExpiring
      ? this[$.visibleDots]().flatMap((element) => this.#children.get(element) ?? [])
      : []
    super[$.reset]()
    for (const record of records) {
      repairs.emptiedBytesLeft -= encodedSize(record)
      if (repairs.emptiedBytesLeft < 0 || !canBeEmptied(record)) this[$.purge](record[$.place].step as number)
      else if (!record.isBottom()) {
        record[$.reset]()
        this.#children.touch(record)
      }
    }
  }

  /** Whether an element has been deleted revocably, so that it keeps its container. @internal */
  protected [$.keepsContent](element: number): boolean {
    const mark = this[$.deletions]?.table().markOf(element)
    return mark !== undefined && !isErased(mark)
  }

  /** Makes the deletion of an element permanent. @internal */
  protected [$.purge](element: number): void {
    if (this[$.keepsContent](element)) purgeRun(this, { first: element, count: 1 })
  }

  /** An assignment has put other content in the element's place, which only its author can restore. @internal */
  protected override [$.dropAssigned](range: Range): void {
    const assigned = expiredRuns(this, range)
    if (assigned.length > 0) this[$.touch]()
    for (const run of assigned) purgeRun(this, run)
  }

  /** A record needs only its type, because its container was kept. @internal */
  protected override [$.contentOf](saved: SavedContent): Item[] {
    return (saved as CopiedItem[]).map((item) => (item.length === 1 ? item[0] : new Nested(item[0])))
  }

  /** Lists the emptied records. @internal */
  [tombstones](): Expiring[] {
    return [...this.#children.values()].flatMap(({ [$.place]: { step } }) => {
      const [run] = expiredRuns(this, { first: step as number, count: 1 })
      return run ? { seconds: run.mark.seconds, purge: () => this[$.purge](run.first) } : []
    })
  }

  /**
   * Fills emptied records again. Also restores the note that others have edited a record, which a restart forgets while
   * that is hidden.
   * @internal
   */
  protected override [$.bringBack](first: number, size: number, saved: SavedContent, paste?: Paste): void {
    const expired = expiredRuns(this, { first, count: size })
    super[$.bringBack](first, size, saved, paste)
    for (const range of expired) {
      for (let element = range.first; element < range.first + range.count; element += 1) {
        const [child, item] = [this.#children.get(element), saved[element - first] as CopiedItem]
        if (child && item[1] && this[$.showsChild](child))
          unrecorded(this, () => pasteValue(child, item[1] as JsonValue))
      }
    }
    for (const [i, [, , isShared]] of (saved as JsonValue[][]).entries()) {
      const container = isShared && this[$.keepsContent](first + i) && this.#children.get(first + i)
      if (container) markSharedEdit(container)
    }
  }

  /** @internal */
  protected override [$.sizeOf](first: number, items: readonly Item[]): number {
    const sizeAt = (item: Item, i: number) => encodedSize(this.#children.get(first + i)) || JSON.stringify(item).length
    return items.reduce((sum: number, item, i) => sum + sizeAt(item, i), 0)
  }

  /** Returns one `CopiedItem` per element. @internal */
  protected [$.copyContent](position: number, count: number): JsonValue {
    return Array.from({ length: count }, (_, i) => {
      const item = this.#items.get(position + i)
      if (!(item instanceof Nested)) return [item as JsonValue]
      const child = this[$.find](position + i)
      if (!child) return [item.tag, null, false]
      return this.#children.hasTouched(child) ? [...copyOf(child), true] : copyOf(child)
    })
  }

  /** @internal */
  protected override [$.latest](first: number, copied: JsonValue): JsonValue {
    return (copied as CopiedItem[]).map((item, i) => {
      const child = this.#children.find(first + i)
      if (!child || item.length === 1 || child[$.tag] !== item[0]) return item
      // If one change edited and deleted the element, the log omits those edits, so the saved content may be needed.
      const isComplete = !item[3] || aheadOfLog.has(child)
      return isComplete ? [...copyOf(child), ...item.slice(3)] : item
    }) as JsonValue
  }

  /** @internal */
  protected [$.pasteContent](copied: JsonValue, behind: number | undefined): number {
    const items = this[$.contentOf](copied as SavedContent)
    const first = this[$.insertBehindSlot](behind, items, items.length)
    for (const [i, { 1: value, 2: shared }] of (copied as CopiedItem[]).entries()) {
      if (value === undefined || value === null) continue
      const child = this[$.child](first + i, items[i] as Nested)
      // No undo record is needed: deleting the element again saves its content.
      unrecorded(this, () => child && pasteValue(child, value))
      if (shared && child) markSharedEdit(child)
    }
    return first
  }

  /** @internal */
  protected [$.itemAt](position: number): Item {
    return this.#items.get(position)
  }

  /** @internal */
  protected [$.writePlaced]({ writer }: Encoder, from: number, count: number): void {
    for (let i = from; i < from + count; i += 1) writeItem(writer, this[$.itemToSend](i))
  }

  /** @internal */
  protected [$.writeContent](out: Encoder, sources: readonly Source<readonly Item[]>[]): void {
    for (const { content, from, count } of sources) {
      if (content) for (let i = from; i < from + count; i += 1) writeItem(out.writer, content[i] as Item)
      else this[$.writePlaced](out, from, count)
    }
  }

  /** @internal */
  protected [$.readContent]({ reader }: Decoder, count: number): readonly Item[] {
    const items = readItems(reader, count)
    // Check the depth now, because the apply phase must not fail.
    if (this[$.place].depth >= limits.containerDepthMax && items.some((item) => item instanceof Nested)) {
      reader.invalid('value out of range')
    }
    return items
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    super[$.writePending](out)
    if (this.#children.isTouched) this.#writeTouched(out)
    else out.writer.byte(0)
    this[$.writeExtension](out)
  }

  /** Encodes the edited children. A separate method, so that deltas without child edits allocate no closure. */
  #writeTouched(out: Encoder): void {
    this.#children.writePending(out, (child) => !this.#isGone(child[$.place].step as number))
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    super[$.writeState](out)
    this.#dropDeleted()
    this.#children.writeState(out)
    this[$.deletions]?.writeState(out)
  }

  /** Drops each container whose element was deleted or does not match the container's type. */
  #dropDeleted(): void {
    this.#children.retain((dot, child) => {
      if (!this[$.sequence].has(dotActor(dot), dotCounter(dot)) || this[$.isUnderWay](dot)) return true
      const position = this[$.shownAt](dot)
      if (position === undefined) return !this.#isGone(dot)
      const item = this.#items.get(position)
      return item instanceof Nested && item.tag === child[$.tag]
    }, this[$.place].site.joint !== undefined)
  }

  /** Whether an element is already deleted. A container created for it now would be incomplete. @internal */
  protected override [$.isTooLate](dot: number): boolean {
    const isHere = !this[$.place].site.standalone && this[$.sequence].has(dotActor(dot), dotCounter(dot))
    return isHere && this.#isGone(dot)
  }

  #isGone(dot: number): boolean {
    return this[$.shownAt](dot) === undefined && !this[$.keepsContent](dot)
  }

  /** @internal */
  [$.pass](input: Decoder): boolean {
    const passes = passList(input, this)
    skipExtension(input)
    return passes
  }

  /** @internal */
  [$.jsonIn](input: Decoder): JsonValue | undefined {
    const json = listJson(input, this)
    skipExtension(input)
    return json
  }

  /** @internal */
  protected override get [$.emptyTail](): number {
    return 5
  }

  /** @internal */
  override [$.read](input: Decoder): Apply {
    const apply = this[$.readDeletions](input, this.#readBody(input))
    if (!input.context || input.site.format === 1) return apply
    return () => {
      apply()
      // An older state brings only part of a purged record, which undo must not take for its latest content.
      this.#children.retain((element, child) => this[$.showsChild](child) || this[$.keepsContent](element), false)
    }
  }

  #readBody(input: Decoder): Apply {
    const applyRuns = super[$.read](input)
    const count = input.reader.count(4)
    const isDelta = !input.context
    if (count === 0 && isDelta) return applyRuns
    const { site } = this[$.place]
    const { containers, steps } = this.#children.read(input, count, (tag, dot) =>
      site.types?.(tag, this[$.placeOf](dot, false)),
    )
    if (input.needs) for (const element of containers.keys()) input.needs(this, element)
    const { author } = input
    const isByOthers = site.joint !== undefined && author !== undefined && !site.selves.has(author)
    return () => {
      applyRuns()
      for (const [dot, child] of containers) {
        site.mentioned.add(dotActor(dot))
        if (isByOthers) beforeOthersEdit(child, dotActor(dot), author)
        if (isDelta) site.listener?.edited(this, dot, child)
        const isNew = this.#children.find(dot) !== child
        if (isNew && !(isDelta && this[$.isTooLate](dot))) this.#children.set(dot, child)
      }
      for (const step of steps) step()
      if (isDelta) return
      // Drop the containers of deleted elements, because a full state omits their content.
      if (this.#children.size > containers.size) this.#dropDeleted()
      this.#children.forgetDeleted()
    }
  }
}

function beforeOthersEdit(element: Container, creator: number, author: number): void {
  if (element[$.place].site.selves.has(creator) && adoptMigration(element, author)) return
  noteOthersEdit(element, creator === SELF)
}
