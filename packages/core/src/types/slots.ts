/** The container values of a map, indexed by type and key. Nearly always, all values in a map share one type. */

import type { Container, Decoder, Encoder } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import * as $ from '../kernel/members.ts'
import { beginPart, emptyPart, endPart, ListOrder, partKey, readPart, skipPart } from '../kernel/parts.ts'
import { DotWrites } from '../kernel/registers/register-state.ts'
import type { Site } from '../kernel/site.ts'
import { ALL_PASSED } from '../kernel/unread.ts'
import * as limits from '../limits.ts'
import { Existence } from '../revocable/existence.ts'
import * as tags from './tag-numbers.ts'

/** A map entry (slot): the value of one type under one key. */
export class Slot {
  readonly key: string
  readonly tag: number
  /** For a register, its state. For other types, the valueless writes that mark the key as present. */
  readonly state: DotWrites
  /** The container, unless the value is a register. */
  readonly child: Container | undefined
  /** The number of containers that the site created before this entry. */
  readonly born: number
  /** Whether a remote change has created the value since this replica last removed it. @internal */
  declare isNew?: boolean

  constructor(
    key: string,
    tag: number,
    born: number,
    child?: Container,
    state: DotWrites = child ? new Existence(child) : new DotWrites(),
  ) {
    this.key = key
    this.tag = tag
    this.state = state
    this.child = child
    this.born = born
  }
}

/** A weak reference to the state of an entry that was dropped as empty. Application handles may still use it. */
interface Vacated {
  readonly held: Pick<WeakRef<DotWrites | Container>, 'deref'>
  readonly born: number
}

export class Slots {
  readonly #byTag = new Map<number, Map<string, Slot>>()
  /** The entries that changed since the last delta. */
  #queue: Slot[] = []
  /** Entries dropped as empty. The application may still hold their handles, whose writes must reach the map. */
  readonly #vacated = new Map<string, Vacated>()

  get isEmpty(): boolean {
    return this.#byTag.size === 0
  }

  get(key: string, tag: number): Slot | undefined {
    return this.#byTag.get(tag)?.get(key) ?? (this.#vacated.size === 0 ? undefined : this.#restore(key, tag))
  }

  #restore(key: string, tag: number): Slot | undefined {
    const name = partKey(key, tag)
    const vacated = this.#vacated.get(name)
    const held = vacated?.held.deref()
    this.#vacated.delete(name)
    if (!vacated || !held) return undefined
    const { born } = vacated
    return this.add(
      held instanceof DotWrites ? new Slot(key, tag, born, undefined, held) : new Slot(key, tag, born, held),
    )
  }

  #vacate({ key, tag, state, child, born }: Slot): void {
    const slots = this.#byTag.get(tag)
    slots?.delete(key)
    if (slots?.size === 0) this.#byTag.delete(tag)
    const held = child ?? state
    // In engines without `WeakRef`, keep the value alive as long as the map.
    const reference = typeof WeakRef === 'undefined' ? { deref: () => held } : new WeakRef(held)
    this.#vacated.set(partKey(key, tag), { held: reference, born })
  }

  /** Returns the entries for a key, one per value type. */
  of(key: string): Slot[] {
    const found: Slot[] = []
    for (const slots of this.#byTag.values()) {
      const slot = slots.get(key)
      if (slot) found.push(slot)
    }
    return found
  }

  *all(): Iterable<Slot> {
    for (const slots of this.#byTag.values()) yield* slots.values()
  }

  /** Empties all entries, and drops those whose creation index (`born`) is at least `madeMax`. */
  clear(madeMax: number): void {
    for (const [tag, slots] of this.#byTag) {
      for (const [key, { state, child, born }] of slots) {
        state.clear()
        child?.[$.clear]()
        if (born >= madeMax) slots.delete(key)
      }
      if (slots.size === 0) this.#byTag.delete(tag)
    }
    this.#queue = []
  }

  add(slot: Slot): Slot {
    let slots = this.#byTag.get(slot.tag)
    if (!slots) {
      slots = new Map()
      this.#byTag.set(slot.tag, slots)
    }
    slots.set(slot.key, slot)
    return slot
  }

  enqueue(slot: Slot): void {
    if (slot.state.queued) return
    slot.state.queued = true
    this.#queue.push(slot)
  }

  visitTags(visit: (dot: number) => void): void {
    for (const { state, child } of this.all()) {
      for (const { dot } of state.live()) visit(dot)
      child?.[$.visitTags](visit)
    }
  }

  mentions(site: Site, actor: number): boolean {
    for (const { state, child } of this.all())
      if (state.mentions(site, actor) || child?.[$.mentions](actor)) return true
    return false
  }

  isBottom(site: Site): boolean {
    for (const slot of this.all()) if (!isEmpty(site, slot)) return false
    return true
  }

  writePending(out: Encoder): void {
    const queue = this.#queue
    if (queue.length > 0) this.#queue = []
    out.writer.varint(queue.length)
    for (const slot of queue) {
      slot.state.queued = false
      writeSlot(out, slot, 'writePending')
    }
  }

  /** Drops empty entries, left by removed keys and keys that were only read. Returns the non-empty entries. */
  tidy(site: Site): Slot[] {
    for (const [name, { held }] of this.#vacated) if (!held.deref()) this.#vacated.delete(name)
    const slots: Slot[] = []
    for (const slot of this.all()) {
      if (!isEmpty(site, slot)) slots.push(slot)
      else if (!slot.state.queued) this.#vacate(slot)
    }
    return slots
  }

  /**
   * Decodes a block's entries. Returns the newly created entries, and the functions that merge all received content.
   * @param make creates an entry, or returns undefined for an unknown type.
   */
  read(
    input: Decoder,
    count: number,
    make: (key: string, tag: number) => Slot | undefined,
    readSlot: (input: Decoder, slot: Slot) => Apply,
  ): { readonly fresh: readonly Slot[]; readonly steps: readonly Apply[] } {
    const { reader, context } = input
    const fresh: Slot[] = []
    const steps: Apply[] = []
    const listed = new Set<Slot>()
    const order = new ListOrder(reader, context !== undefined)
    for (let left = count; left > 0; left -= 1) {
      const key = reader.string(limits.keyBytesMax)
      const tag = reader.byte()
      if (tag === tags.lww) reader.invalid('unexpected type')
      order.pass(key, tag)
      const known = this.get(key, tag)
      const slot = known ?? make(key, tag)
      if (!slot) {
        skipPart(input)
        continue
      }
      listed.add(slot)
      const step = readPart(input, { [$.read]: () => readSlot(input, slot) })
      if (input.selfContained === ALL_PASSED) {
        // Apply immediately to save memory. A corrupt stored map stays unusable, so partial state does no harm.
        this.add(slot)
        step()
        continue
      }
      if (!known) fresh.push(slot)
      steps.push(step)
    }
    // Merge an empty state into every entry that a full state omits.
    if (context) {
      for (const slot of this.all()) if (!listed.has(slot)) steps.push(readSlot(emptyPart(input), slot))
    }
    return { fresh, steps }
  }

  writeState(out: Encoder): void {
    const slots = this.tidy(out.site)
    slots.sort((a, b) => (a.key === b.key ? a.tag - b.tag : a.key < b.key ? -1 : 1))
    out.writer.varint(slots.length)
    for (const slot of slots) writeSlot(out, slot, 'writeState')
  }
}

function isEmpty(site: Site, { state, child }: Slot): boolean {
  return state.isBottom(site) && (!child || child.isBottom())
}

/** Writes an entry's key and type tag, then a length-prefixed part with its state and its container, if any. */
function writeSlot(out: Encoder, { key, tag, state, child }: Slot, as: 'writePending' | 'writeState'): void {
  const { writer } = out
  writer.string(key)
  writer.byte(tag)
  const body = beginPart(writer)
  state[as](out)
  child?.[as === 'writeState' ? $.writeState : $.writePending](out)
  endPart(writer, body)
}
