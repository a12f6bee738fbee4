/**
 * Stores, encodes and merges the values of a map. Plain values are in `KeyedWrites`, all others in `Slots`. A key is
 * present while it has live writes: a register's own writes, or valueless existence writes for other containers.
 * The `Generations` of removed values follow the body as an extension.
 */

import type { Actor } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { attachCollections } from '../collections.ts'
import { causalCodec } from '../kernel/causal-codec.ts'
import type { Container, Decoder, Encoder, Inverse, Parent, Place, TypeTable } from '../kernel/container.ts'
import type { Apply, StandaloneCodec } from '../kernel/contract.ts'
import { RemovableCounterState } from '../kernel/counters/removable-counter-state.ts'
import { enableDeferral } from '../kernel/deferral.ts'
import { LazyContainer } from '../kernel/lazy-container.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension, skipExtension } from '../kernel/parts.ts'
import type { Path } from '../kernel/patch.ts'
import { KeyedRegisterState } from '../kernel/registers/keyed-register-state.ts'
import type { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import type { Register } from '../kernel/registers/register.ts'
import { readRegister } from '../kernel/registers/register-block.ts'
import { readSingle } from '../kernel/registers/write-block.ts'
import type { Write } from '../kernel/registers/writes.ts'
import { namesRestored, readWrites, type WritesDelta, writesOf } from '../kernel/registers/writes-delta.ts'
import { mergeRestoration } from '../kernel/repairs.ts'
import { isRest, jsonBy, requireResettable, type Spec, typesOf } from '../kernel/spec.ts'
import { beforeArrival } from '../map/last-editor.ts'
import { rescueOf } from '../map/rescue.ts'
import { noteRestoration } from '../map/restorations.ts'
import { existenceOf, generation, isPresent } from '../revocable/existence.ts'
import { holdsFeatures } from '../revocable/features/entries.ts'
import { FeatureRescues } from '../revocable/features/rescue.ts'
import { type Generation, NEVER_REMOVED } from '../revocable/generation.ts'
import { Generations, hasTombstones } from '../revocable/generations.ts'
import { NOTHING, Presences } from './presences.ts'
import { isRegister, openRegister } from './registers.ts'
import { Slot, type Slots } from './slots.ts'
import { checkKey } from './struct.ts'
import * as tags from './tag-numbers.ts'
import { mapJson, passMap } from './unread-map.ts'

/** Observes changes to the keys of a map. */
export interface KeyObserver {
  /**
   * Called when the value under a key has changed.
   * @param isAddedOrRemoved whether the key may have been added or removed, rather than only updated.
   */
  changed(key: string, isAddedOrRemoved: boolean): void
  /** Called when the map's state is discarded, so any key may have changed. */
  cleared(): void
  /** Whether undo must keep a key because of other users' edits outside its value. */
  keeps?(key: string): boolean
  /** Whether the value of a key is computed from all its concurrent writes, so that undo must add no fallback. */
  mergesWrites?(key: string): boolean
  /** Undoes an effect that the observer has recorded for the map. */
  revert?(inverse: Inverse): void
}

export abstract class KeyedValues extends LazyContainer implements Parent {
  /** @internal */
  readonly [$.tag]: number = tags.ormap
  #presences: Presences | undefined = undefined
  #values: Spec | undefined
  #observer: KeyObserver | undefined = undefined
  /** Undefined until a container is removed, and while a loaded map is not decoded. @internal */
  protected [$.generations]: Generations | undefined = undefined

  constructor(at: Actor | Place, values: Spec | undefined, types: TypeTable | undefined) {
    super(at)
    this.#values = values
    if (values !== undefined) requireResettable(values)
    const { site } = this[$.place]
    enableDeferral()
    site.cutTally ??= (place) => new RemovableCounterState(place)
    attachCollections(site)
    if (site.standalone) site.types ??= types ?? typesOf(values)
  }

  /** The spec of the values, if the schema declares one. */
  protected get values(): Spec | undefined {
    return this.#values
  }

  protected set values(values: Spec | undefined) {
    this.#values = values
  }

  /** @internal */
  get observer(): KeyObserver | undefined {
    return this.#observer
  }

  /** @internal */
  set observer(observer: KeyObserver | undefined) {
    this.#observer = observer
  }

  /** @internal */
  get [$.presences](): Presences {
    this[$.ensureRead]()
    this.#presences ??= new Presences(this[$.place].site)
    return this.#presences
  }

  /** The map entries that hold plain JSON values. */
  protected get plain(): KeyedWrites {
    return this[$.presences].plain
  }

  /** The values that are containers. @internal */
  get slots(): Slots {
    return this[$.presences].slots
  }

  /** @internal */
  protected [$.openGenerations](): Generations {
    this[$.generations] ??= new Generations(this[$.place].site)
    return this[$.generations]
  }

  /** @internal */
  [generation](key: string, tag: number): Generation {
    return this[$.generations]?.get({ key, tag }) ?? NEVER_REMOVED
  }

  /** Returns a key's container of the given type, creating it if necessary. @internal */
  protected [$.container](key: string, spec: Spec): Container {
    const { tag } = spec
    const known = this.slots.get(key, tag)
    if (known) return this.#containerOf(known)
    checkKey(key)
    if (tag === tags.lww) return this[$.plainRegister](key)
    const child = isRegister(tag) ? undefined : spec.create(this[$.placeOf](key, true))
    return this.#containerOf(this.slots.add(this.#newSlot(key, tag, child)))
  }

  #newSlot(key: string, tag: number, child?: Container): Slot {
    return new Slot(key, tag, this[$.place].site.made++, child)
  }

  /** Returns the container with type `tag` under a key, or by default the visible one. @internal */
  override [$.find](step: string | number, tag?: number): Container | undefined {
    const key = `${step}`
    return this[$.findTyped](key, tag ?? this[$.presences].shown(key))
  }

  /** @internal */
  protected [$.findTyped](key: string, tag: number): Container | undefined {
    if (tag === tags.lww) return this.plain.has(key) ? this[$.plainRegister](key) : undefined
    const slot = this.slots.get(key, tag)
    return !slot || slot.state.dot === 0 ? undefined : this.#containerOf(slot)
  }

  /** @internal */
  protected [$.plainRegister](key: string): Register {
    return openRegister(tags.lww, this[$.placeOf](key, true), new KeyedRegisterState(this.plain, key))
  }

  #containerOf({ key, tag, state, child }: Slot): Container {
    return child ?? openRegister(tag, this[$.placeOf](key, true), state)
  }

  /** Whether a key holds an incomplete record, left by an edit concurrent with its deletion. @internal */
  protected [$.isRest](key: string): boolean {
    return this[$.hidesRests] && isRest(this[$.find](key), this.#values as Spec)
  }

  /** Whether the values have required fields, so that editing a field can show or hide its key. @internal */
  protected get [$.hidesRests](): boolean {
    return this.#values !== undefined && 'required' in this.#values
  }

  /** The write that makes a key present. @internal */
  presence(key: string): Omit<Write, 'value'> | undefined {
    return this[$.presences].of(key)[0]?.write
  }

  /** Returns the tag of the visible type under a key, or `NOTHING` if there are no subscribers. @internal */
  protected [$.heard](key: string): number {
    return this[$.place].site.patches ? this[$.presences].shown(key) : NOTHING
  }

  /** Queues a patch for a key if its visible type differs from `was`, or if `always` is set. @internal */
  protected [$.tell](key: string, was: number, always: boolean): void {
    const { patches } = this[$.place].site
    if (!patches || !this[$.shows]()) return
    const now = this[$.presences].shown(key)
    if (now === NOTHING) {
      if (was !== NOTHING) patches.push({ type: 'unset', path: this[$.childPath](key) })
    } else if (now !== was || always) {
      patches.push({ type: 'set', path: this[$.childPath](key), value: this[$.json](key, now) })
    }
  }

  /** @internal */
  abstract [$.childTouched](child: Container): void

  /** @internal */
  [$.showsChild](child: Container): boolean {
    return this[$.presences].shown(child[$.place].step as string) === child[$.tag]
  }

  /** @internal */
  [$.childPath](key: string | number): Path {
    return [...this.path(), key]
  }

  /** @internal */
  protected [$.json](key: string, tag: number): JsonValue {
    if (tag === tags.lww) return this.plain.value(key) as JsonValue
    return jsonBy(this.#values, this.#containerOf(this.slots.get(key, tag) as Slot))
  }

  /** @internal */
  override [$.visitTags](visit: (dot: number) => void): void {
    this.plain.visitTags(visit)
    this.slots.visitTags(visit)
  }

  /** @internal */
  override [$.visitAuthors](visit: (actor: number) => void): void {
    for (const key of this[$.presences].keys()) {
      for (const { tag, write } of this[$.presences].of(key)) {
        const value = this[$.findTyped](key, tag) as Container
        let isEmpty = true
        value[$.visitAuthors]((actor) => {
          isEmpty = false
          visit(actor)
        })
        // Attribute an empty value to the actor that made its key present.
        if (isEmpty) visit(dotActor(write.dot))
      }
    }
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    const { site } = this[$.place]
    return (
      this.plain.mentions(site, actor) || this.slots.mentions(site, actor) || !!this[$.generations]?.mentions(actor)
    )
  }

  /** @internal */
  isBottom(): boolean {
    if (this[$.unread]) return false
    if (!this.#presences) return true
    const { site } = this[$.place]
    return this.plain.isBottom(site) && this.slots.isBottom(site) && this[$.generations]?.isBottom() !== false
  }

  /** @internal */
  override [$.tidy](): void {
    this.slots.tidy(this[$.place].site)
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#observer?.cleared()
    this.#presences?.plain.clear()
    this.#presences?.slots.clear(this[$.place].site.madeMax)
    this[$.generations] = undefined
  }

  /** @internal */
  [$.writePending](out: Encoder): void {
    this.plain.writePending(out)
    this.slots.writePending(out)
    this[$.generations]?.writePending(out)
  }

  /** @internal */
  protected [$.writeContent](out: Encoder): void {
    this.plain.writeState(out)
    this.slots.writeState(out)
    this[$.generations]?.writeState(out)
  }

  /** @internal */
  [$.pass](input: Decoder): boolean {
    const passes = passMap(input, this)
    skipExtension(input)
    return passes
  }

  /** @internal */
  override [$.jsonIn](input: Decoder): JsonValue | undefined {
    const json = mapJson(input, this)
    if (!hasExtension(input)) return json
    const mayBePurged = hasTombstones(input)
    input.reader.at = input.partEnd
    return mayBePurged ? undefined : json
  }

  /** @internal */
  protected [$.readContent](input: Decoder): Apply {
    const apply = this.#readBody(input)
    if (!hasExtension(input) && !(input.context && this[$.generations])) return apply
    const join = this[$.openGenerations]().read(input)
    return () => {
      const changed = join()
      const rescues = changed.flatMap(({ key, tag }) => rescueOf(this, this.slots.get(key, tag)))
      apply()
      for (const { key, tag } of changed) this.#refresh(this.slots.get(key, tag))
      for (const step of rescues) step()
    }
  }

  /** Shows or hides a value whose generation has changed. */
  #refresh(slot: Slot | undefined): void {
    if (slot === undefined) return
    const [was, wasPresent] = [this[$.heard](slot.key), isPresent(slot)]
    existenceOf(slot).refresh()
    if (isPresent(slot) === wasPresent) return
    this.#observer?.changed(slot.key, true)
    this[$.tell](slot.key, was, false)
  }

  #readBody(input: Decoder): Apply {
    const plain = readWrites(input)
    const count = input.reader.count(4)
    if (count === 0 && (!input.context || this.slots.isEmpty)) return () => this.#joinPlain(input, plain)
    const { fresh, steps } = this.slots.read(
      input,
      count,
      (key, tag) => this.#arriving(key, tag),
      (part, slot) => this.#readSlot(part, slot),
    )
    return () => {
      this.#joinPlain(input, plain)
      for (const slot of fresh) this.slots.add(slot)
      for (const step of steps) step()
    }
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    if (input.reader.byte() !== 1) return false
    const write = readSingle(input)
    const was = this[$.heard](write.key)
    if (!this.plain.joinPlain(input, write)) return false
    noteRestoration(this, write.key, write)
    this.#observer?.changed(write.key, true)
    this[$.tell](write.key, was, true)
    return true
  }

  #joinPlain(input: Decoder, plain: WritesDelta): void {
    if (this[$.place].site.joint && namesRestored(plain)) {
      for (const { key, write } of writesOf(plain)) noteRestoration(this, key, write)
    }
    const rescues = holdsFeatures(this) && this.plain.size > 0 && new FeatureRescues(this)
    if (!this[$.place].site.patches && !this.#observer && !rescues) {
      this.plain.join(input, plain, undefined)
      return
    }
    const shown = new Map<string, number>()
    this.plain.join(input, plain, (key) => {
      if (!shown.has(key)) shown.set(key, this[$.presences].shown(key))
      if (rescues) rescues.save(key)
    })
    if (rescues) rescues.plan()
    for (const key of shown.keys()) this.#observer?.changed(key, true)
    for (const [key, was] of shown) this[$.tell](key, was, true)
  }

  #arriving(key: string, tag: number): Slot | undefined {
    if (isRegister(tag)) return this.#newSlot(key, tag)
    const child = this[$.place].site.types?.(tag, this[$.placeOf](key, true))
    return child ? this.#newSlot(key, tag, child) : undefined
  }

  #readSlot(input: Decoder, slot: Slot): Apply {
    const delta = readRegister(input)
    const apply = slot.child?.[$.read](input)
    return () => {
      const { site } = this[$.place]
      const was = this[$.heard](slot.key)
      beforeArrival(slot, input.author)
      const wasThere = slot.state.dot !== 0
      const changed = slot.state.join(input, delta, 'unseen')
      this.#observer?.changed(slot.key, this[$.hidesRests] || wasThere !== (slot.state.dot !== 0))
      const { patches } = site
      // If the visible type has changed, suppress nested patches: subscribers get one patch with the whole value.
      if (this[$.heard](slot.key) !== was) site.patches = undefined
      let isRestored = false
      for (const write of delta.writes) {
        if (noteRestoration(this, slot.key, write, !!apply)) isRestored = true
        // If a delta replaces no earlier write, the value is new. Skip full states, which do not list replaced writes.
        else if (!input.context && delta.removed.length === 0) slot.isNew = true
      }
      if (isRestored && apply) mergeRestoration(site.repairs, apply)
      else apply?.()
      site.patches = patches
      this[$.tell](slot.key, was, changed && !slot.child)
    }
  }

  /** @internal */
  override [$.codec](): StandaloneCodec {
    return causalCodec
  }
}
