/** Local edits to map keys, and their undo. A key may hold values of several types, only one of which is visible. */

import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { type Container, type Inverse, isOwn, noteInverse, unrecorded } from '../kernel/container.ts'
import { copyOf, pasteValue } from '../kernel/copying.ts'
import * as $ from '../kernel/members.ts'
import {
  after,
  type CopiedWrites,
  compareWrites,
  repeatedTime,
  type Write,
  withTime,
} from '../kernel/registers/writes.ts'
import { isPrivate } from '../kernel/seen.ts'
import {
  type ContainerCopy,
  isShared,
  markSharedEdit,
  persistOthersEdit,
  unmarkSharedEdit,
} from '../kernel/shared-edit-marks.ts'
import { specIn } from '../kernel/spec.ts'
import { existenceOf, generation, isPresent } from '../revocable/existence.ts'
import { hiddenChild, ifUnlocked, lock } from '../revocable/hidden-undo.ts'
import { hasRival, withdrawValues } from '../revocable/rival-creations.ts'
import { KeyedValues } from '../types/keyed-values.ts'
import { NOTHING } from '../types/presences.ts'
import { isRegister } from '../types/registers.ts'
import type { Slot } from '../types/slots.ts'
import * as tags from '../types/tag-numbers.ts'
import { beforeOwnEdit, isEditedByOthers, noteLastEditor } from './last-editor.ts'
import { restorationId, type Version, versionOf } from './restorations.ts'

/** A key, a copy of its visible value, copies of its values of other types, and the container's version. */
type CopiedKey = readonly [key: string, ...shown: ContainerCopy, ...rest: (ContainerCopy | Version)[]]

/** A value that a removal has hidden. Older undo records lack its creation time. */
type Removed = readonly [tag: number, generation: number, created?: number]
/** The undo record of a removal: the hidden values, then the record that restores a copy. */
type Showing = readonly [does: 'show', removed: readonly Removed[], ...Inverse]

const winnerOf = (register: JsonValue): JsonValue | undefined => withTime(register as CopiedWrites).values[0]

/**
 * Selects the saved fields to restore into a record that others have recreated. If they wrote several fields, the
 * record counts as replaced and those fields are skipped. If they wrote only one, such as a vote, all are restored.
 */
function fieldsToRestore(record: Container, fields: [name: string][]): JsonValue {
  const unwritten = fields.filter(([name]) => {
    const field = record[$.find]?.(name)
    return !field || !isShared(field)
  })
  return fields.length - unwritten.length > 1 ? unwritten : fields
}

export abstract class KeyedEdits extends KeyedValues {
  /** The generations that the running undo expects, by type. */
  #expected: Map<number, number> | undefined

  /** Whether a removed value still has its content. @internal */
  protected [$.keepsContent](slot: Slot): boolean {
    return this[generation](slot.key, slot.tag).number % 2 === 1
  }

  /** @internal */
  [hiddenChild](key: string, tag: number): Container | undefined {
    const slot = this.slots.get(key, tag)
    return slot && !isPresent(slot) && this[$.keepsContent](slot) ? slot.child : undefined
  }

  /** @internal */
  override [$.childAt](key: string, tag: number): Container | undefined {
    return this[$.find](key, tag) ?? ifUnlocked(this[hiddenChild](key, tag))
  }

  /** @internal */
  [$.childTouched](child: Container): void {
    const key = child[$.place].step as string
    if (ifUnlocked(child)) {
      this.slots.enqueue(this.slots.get(key, child[$.tag]) as Slot)
      return
    }
    this[$.noteOrder](key)
    // Only notify the observer: `KeyedWrites` already records writes of plain values.
    if (child[$.tag] === tags.lww) {
      this.observer?.changed(key, true)
      return
    }
    const slot = this.slots.get(key, child[$.tag]) as Slot
    const { site } = this[$.place]
    // Mark the key as present only once per change, because a change's writes share a timestamp. In a standalone value,
    // mark it on every edit.
    const refreshed = !site.standalone && !slot.state.rest && isPrivate(site, slot.state.dot)
    const was = this[$.heard](key)
    this.observer?.changed(key, this[$.hidesRests] || slot.state.dot === 0)
    if (slot.child && slot.state.dot === 0) {
      unmarkSharedEdit(slot.child)
      // `true` tells undo that this edit did not create the value.
      noteInverse(this, 'disappear', key, slot.tag, ...(this[$.keepsContent](slot) ? [true] : []))
    } else if (site.joint) {
      if (site.inverses && this.#isOthersEmpty(slot)) markSharedEdit(child)
      beforeOwnEdit(slot)
    }
    const isKept = site.migration !== undefined && slot.state.dot !== 0
    if (slot.child && !refreshed && !isKept) slot.state.set(site, null, undefined, 'unseen')
    this.slots.enqueue(slot)
    this[$.tell](key, was, false)
  }

  /** Whether a slot holds an empty container created by another user. */
  #isOthersEmpty(slot: Slot | undefined): boolean {
    return slot?.child !== undefined && !isOwn(this, slot.state.dot) && slot.child.isBottom()
  }

  /** Removes one value, for undo. Values of other types under the same key are kept. @internal */
  [$.removeChild](child: Container): void {
    this[$.touch]()
    this[$.removeKey](child[$.place].step as string, child[$.tag])
  }

  /**
   * @param tag the type to remove, by default all. If that value is absent, its hidden content is reset, as `open` does
   * before it creates the key again.
   * @internal
   */
  protected [$.removeKey](key: string, tag?: number): void {
    const hiding = this[$.place].site.format > 1 ? this.#markRemoved(key, tag) : []
    const present = this[$.place].site.inverses ? this[$.presences].of(key) : []
    const removed = present.filter((each) => each.tag === (tag ?? each.tag))
    const copied = removed.length > 0 && this.#copyKey(key, removed)
    for (const each of removed) unmarkSharedEdit(this[$.findTyped](key, each.tag) as Container)
    if (tag !== undefined) this[$.noteOrder](key)
    // Undo restores the key with everything below it.
    unrecorded(this, () => this.#removeSeen(key, tag))
    const does = removed.length < present.length ? 'reappear' : 'restore'
    if (copied && hiding.length > 0) noteInverse(this, 'show', hiding, does, ...copied)
    else if (copied) noteInverse(this, does, ...copied)
  }

  /** Writes the generations of the values that a removal concerns, and returns those that it hides. */
  #markRemoved(key: string, tag: number | undefined): Required<Removed>[] {
    const removed: Required<Removed>[] = []
    for (const slot of this.slots.of(key).filter((each) => each.child && each.tag === (tag ?? each.tag))) {
      const { number, created, seconds } = this[generation](key, slot.tag)
      if (isPresent(slot)) {
        const latest = Math.max(created, existenceOf(slot).created)
        this[$.openGenerations]().set(slot, number | 1, latest)
        removed.push([slot.tag, number | 1, latest])
      } else if (tag !== undefined && seconds > 0) this[$.openGenerations]().markPurged(slot)
    }
    return removed
  }

  #removeSeen(key: string, tag?: number): void {
    const { site } = this[$.place]
    const was = this[$.heard](key)
    const { patches } = site
    // Subscribers get one patch for the whole value.
    site.patches = undefined
    if (tag === undefined || tag === tags.lww) {
      this.plain.remove(site, key)
      this.observer?.changed(key, true)
    }
    for (const slot of this.slots.of(key)) {
      if (tag !== undefined && tag !== slot.tag) continue
      slot.isNew = false
      slot.state.remove(site)
      if (!this[$.keepsContent](slot)) slot.child?.[$.reset]()
      // The next edit inside this value must mark the key as present again.
      if (slot.child) slot.child[$.place].stamp = 0
      this.slots.enqueue(slot)
      this.observer?.changed(key, true)
    }
    site.patches = patches
    this[$.tell](key, was, true)
  }

  /** @internal */
  [$.reset](): void {
    for (const key of this[$.presences].keys()) this[$.removeKey](key)
  }

  #copyOf(key: string, tag: number): ContainerCopy {
    noteLastEditor(this.slots.get(key, tag))
    const [, copied, shared] = copyOf(this[$.findTyped](key, tag) as Container)
    return [tag, copied, shared || this.#isOthersEmpty(this.slots.get(key, tag))]
  }

  /** @internal */
  override [$.copy](): JsonValue {
    return this[$.presences].keys().map((key) => this.#copyKey(key, this[$.presences].of(key)))
  }

  #copyKey(key: string, types: readonly { readonly tag: number }[]): CopiedKey {
    const { site } = this[$.place]
    const [shown, ...hidden] = types.map(({ tag }) => this.#copyOf(key, tag)) as [ContainerCopy, ...ContainerCopy[]]
    const slot = this.slots.get(key, shown[0])
    if (slot?.child) return [key, ...shown, ...hidden, versionOf(site, slot.state)]
    // Forget any earlier restoration of an equal value, so that this removal can be undone.
    if (site.joint?.restored.size) site.joint.restored.delete(restorationId(this, key, winnerOf(shown[1])))
    return [key, ...shown, ...hidden]
  }

  /** @internal */
  override [$.paste](copied: JsonValue): void {
    for (const key of copied as unknown as CopiedKey[]) this.#restore(key)
  }

  /** Restores a removed key, unless others have already restored it or written a value of another type. */
  #restore([key, tag, copied, shared, ...rest]: CopiedKey): void {
    const { site } = this[$.place]
    const hidden = rest.filter((each) => Array.isArray(each))
    const version = rest[hidden.length] as Version | undefined
    const id = restorationId(this, key, isRegister(tag) ? winnerOf(copied) : version?.by)
    if (site.joint?.restored.has(id) || ![NOTHING, tag].includes(this[$.presences].shown(key))) return
    const slot = this.slots.get(key, tag)
    const isReplaced = slot?.isNew && tag === tags.struct && !site.repairs.isRescuing
    if (isReplaced) copied = fieldsToRestore(slot.child as Container, copied as [string][])
    const values: ContainerCopy[] = [[tag, copied, shared], ...hidden]
    for (const value of values.toReversed()) this[$.pasteKey](key, value)
    if (version) {
      // If the key has values of several types, the timestamp determines which one is visible.
      const isAlone = this[$.presences].of(key).length === 1
      const timeMicros = isAlone ? repeatedTime(version.time, site.time()) : site.time()
      this.slots.get(key, tag)?.state.set(site, null, { timeMicros, replica: version.by }, 'unseen')
    }
    if (hidden.length > 0)
      this.#reorder(
        key,
        values.map(([each]) => each),
      )
  }

  /** @internal */
  protected [$.pasteKey](key: string, copy: ContainerCopy): void {
    const [tag, , isShared] = copy
    const slot = this.slots.get(key, tag)
    const { repairs, inverses = [] } = this[$.place].site
    lock(slot?.child)
    // A rescue adds its copy to what devices have written into the purged value, instead of replacing that.
    if (slot?.child && this[$.generations] && !repairs.isRescuing) {
      const { number, seconds, isTombstone } = this[generation](key, tag)
      if (this.#expected?.get(tag) === number) {
        slot.child[$.touch]()
        if (isShared) markSharedEdit(slot.child)
        return
      }
      if (!isPresent(slot) && seconds > 0 && !isTombstone) this[$.removeChild](slot.child)
    }
    const { length } = inverses
    if (slot?.child) existenceOf(slot).expectCopy()
    this.#pasteCopy(key, copy)
    // Redo hides the copy as a whole, instead of emptying it first.
    const created = inverses.slice(length).findIndex(([holder, [does]]) => holder === this && does === 'disappear')
    if (created >= 0) inverses.length = length + created + 1
  }

  #pasteCopy(key: string, [tag, copied, shared]: ContainerCopy): void {
    const again = this[$.findTyped](key, tag) ?? this[$.container](key, specIn(this[$.place].site.types, tag))
    again[$.touch]()
    pasteValue(again, copied)
    if (shared) markSharedEdit(again)
  }

  /** Saves the precedence of a key's value types for undo. Call before a write changes the visible type. @internal */
  protected [$.noteOrder](key: string): void {
    if (!this[$.place].site.inverses || this.slots.isEmpty) return
    const order = this[$.presences].of(key).map(({ tag }) => tag)
    if (order.length > 1) noteInverse(this, 'order', key, order)
  }

  /** Raises the timestamps of a key's values where needed, so that the first type in `order` wins. */
  #reorder(key: string, order: readonly number[]): void {
    const { site } = this[$.place]
    const present = this[$.presences].of(key)
    if (!present[0] || !isOwn(this, present[0].write.dot)) return
    this[$.noteOrder](key)
    let behind: Omit<Write, 'value'> | undefined
    for (const tag of order.toReversed()) {
      const writeOf = () => this[$.presences].of(key).find((each) => each.tag === tag)?.write
      const write = writeOf()
      if (write && behind && compareWrites(site, write, behind) <= 0) this.#renew(key, tag, after(behind.time))
      behind = writeOf() ?? behind
    }
  }

  /** Rewrites a container's existence write, or a register's values, with a later timestamp. */
  #renew(key: string, tag: number, timeMicros: number): void {
    const { site } = this[$.place]
    const slot = this.slots.get(key, tag)
    this[$.touch]()
    const was = this[$.heard](key)
    if (slot) {
      const [value = null, ...others] = slot.child ? [] : slot.state.live().map((write) => write.value)
      slot.state.set(site, value, { timeMicros }, 'unseen')
      for (const other of others) slot.state.add(site, other)
      this.slots.enqueue(slot)
    } else this[$.plainRegister](key).state.set(site, this[$.json](key, tag), { timeMicros }, 'unseen')
    this[$.tell](key, was, false)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    const [does, key, ...needs] = inverse as readonly [string, string, ...JsonValue[]]
    if (does === 'show') this.#show(inverse as unknown as Showing)
    else if (does === 'restore') this.#restore([key, ...needs] as unknown as CopiedKey)
    else if (does === 'reappear') this[$.pasteKey](key, needs as ContainerCopy)
    else if (does === 'order') this.#reorder(key, needs[0] as number[])
    else if (does === 'disappear') this.#disappear(key, needs[0] as number, needs[1], needs[2])
    else if (does === 'convert') this.#convert(key, needs[0] as number, needs[1] as JsonValue)
    else this.observer?.revert?.(inverse)
  }

  #show([, expected, ...restoration]: Showing): void {
    const key = restoration[1] as string
    for (const [tag, number, created = 0] of expected) {
      // Looking up the slot decodes a loaded map, and with it the generations.
      const slot = this.slots.get(key, tag)
      const now = this[generation](key, tag)
      if (created <= now.erased) return
      if (slot && now.number > number) slot.isNew = isPresent(slot)
    }
    this.#expected = new Map(expected.map(([tag, number]) => [tag, number]))
    try {
      this[$.revert](restoration)
    } finally {
      this.#expected = undefined
    }
  }

  /** @internal */
  [$.spared]([does, name, tag, hasReturned]: Inverse): readonly string[] {
    const key = name as string
    const container = does === 'disappear' && !hasReturned ? this[$.findTyped](key, tag as number) : undefined
    if (!container) return []
    if (this.observer?.keeps?.(key)) return [key]
    if (!this.#isKept(container)) return []
    // Only a record needs its first content. From any other value, its creator can take back their own part.
    const isRichText = container[$.find]?.('formats', tags.ormap) && container[$.find]?.('text', tags.text)
    const isRecord = tag === tags.ormap || (tag === tags.struct && !isRichText)
    // If two users created the value concurrently, each user can undo their own writes to it.
    const slot = this.slots.get(key, container[$.tag])
    return isRecord && !(hasRival(slot) && slot?.isNew) ? [key] : []
  }

  /** Redo hides exactly what undo has shown. Edits by others then stay in the hidden value. */
  #isKept(container: Container): boolean {
    if (this[$.place].site.joint?.isRedoing) return false
    const slot = this.slots.get(container[$.place].step as string, container[$.tag])
    noteLastEditor(slot)
    return isEditedByOthers(container, slot)
  }

  /** @internal */
  [$.renew](inverse: Inverse): Inverse {
    const [does, key, tag] = inverse
    if (does === 'disappear') persistOthersEdit(this[$.findTyped](key as string, tag as number))
    return inverse
  }

  /**
   * Undoes the creation of a key's value, unless others have edited it.
   * @param converted the plain value from which it was made.
   */
  #disappear(key: string, tag: number, hasReturned: JsonValue | undefined, converted: JsonValue | undefined): void {
    const container = this[$.findTyped](key, tag)
    if (!container) return
    const isEdited = converted !== undefined && !isSameJson(container.toJSON(), converted)
    if (!isEdited && !this.#isKept(container) && !this.observer?.keeps?.(key)) this[$.removeChild](container)
    else if (converted !== undefined) noteInverse(this, 'convert', key, tag, converted)
    // A snapshot or a restart leaves `isNew` unset, so the step's own writes may have been spared.
    else if (!hasReturned && hasRival(this.slots.get(key, tag))) withdrawValues(container)
  }

  /** Redoes a conversion whose container stayed for another user's edit. That user's undo may have hidden it since. */
  #convert(key: string, tag: number, converted: JsonValue): void {
    const hidden = this[hiddenChild](key, tag)
    if (hidden && isSameJson(this.plain.value(key), converted) && isSameJson(hidden.toJSON(), converted)) {
      this[$.touch]()
      this[$.removeKey](key, tags.lww)
      lock(hidden)
      unrecorded(this, () => hidden[$.touch]())
    }
    noteInverse(this, 'disappear', key, tag, true, converted)
  }
}
