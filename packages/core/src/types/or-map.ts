/**
 * OR-Map: an observed-remove map whose values can have any type and merge individually (riak_dt_map, Brown et al. 2014;
 * deltas after Almeida et al. 2018).
 *
 * Conflicts: an update wins over a concurrent removal, and values merge by their own type. If replicas give one key
 * different types, the map keeps all values and shows the one written last; `conflicts` returns the others. In a
 * document, a removed value stays hidden until it is purged, so a concurrent edit brings it back whole. A standalone
 * map removes the content that the author had seen, so the key reappears with only that edit.
 *
 * Space: the value of each key plus, unless it is a register, one existence dot. Keys are unordered (see `Rga`). See
 * `KeyedValues` for how values and keys are stored.
 */

import type { Actor } from '../causality/actor.ts'
import { type Dot, dotActor, dotCounter } from '../causality/dot.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import type { Container, Place, TypeTable } from '../kernel/container.ts'
import { copyOf } from '../kernel/copying.ts'
import { unreadJson } from '../kernel/deferral.ts'
import { NONE } from '../kernel/key-rows.ts'
import { enableAssignments } from '../kernel/lists/assign.ts'
import * as $ from '../kernel/members.ts'
import { checkStamp, replicaOfWrite, type Stamp, withoutFallbacks } from '../kernel/registers/writes.ts'
import type { Repeater } from '../kernel/repetition.ts'
import { hasContent } from '../kernel/shared-edit-marks.ts'
import { requireResettable, type Spec } from '../kernel/spec.ts'
import { loadEncoded } from '../kernel/standalone.ts'
import { trialActor } from '../kernel/trial-actor.ts'
import { KeyedEdits } from '../map/keyed-edits.ts'
import { repeatKeys } from '../map/repeated-keys.ts'
import { changedPart, refuseSpreadRecords, rewrite } from '../map/rewrite.ts'
import { noteMade } from '../revocable/creation-undo.ts'
import { type Expiring, type Hidden, hidden, tombstones } from '../revocable/hidden.ts'
import { hiddenValues, purgedKeys } from '../revocable/maps.ts'
import { fill } from './fill.ts'
import type { MapInput, MapValue, MemberJson, PlainJson } from './json-of.ts'
import { checkKey } from './struct.ts'
import * as tags from './tag-numbers.ts'

/** A write of a plain value under a key. The write with the largest (time, replica, actor, counter) wins. */
export interface KeyWrite {
  /** The value that was written. */
  readonly value: JsonValue
  /** Microseconds since 1970, by the clock of the author. */
  readonly timeMicros: number
  /** The name of the device or node that made the write. */
  readonly replica: string
  /** Uniquely identifies the write. */
  readonly dot: Dot
}

/**
 * A map with unordered string keys, whose values merge individually by their own type. A concurrent update wins over
 * the removal of a key.
 * @typeParam H the handle type that `open` returns.
 * @typeParam V the type that `setLww` accepts.
 * @typeParam G the type that `get` returns.
 * @typeParam S the type that `set` accepts. `G` and `S` are parameters so that any map is assignable to `OrMap`.
 */
export class OrMap<
  H = unknown,
  V extends JsonValue = JsonValue,
  G = MapValue<H>,
  S = MapInput<H, V>,
> extends KeyedEdits {
  /**
   * @param values the type of the values, used by `open`. Not needed for plain JSON.
   * @param types creates containers received from other replicas. Default: only the type of `values`.
   */
  constructor(at: Actor | Place, values?: Spec<H>, types?: TypeTable) {
    super(at, values, types)
    // `set` can assign to the elements of nested lists.
    enableAssignments()
  }

  /** Restores a value from the output of `encode`. Further edits are made as `actor`. */
  static decode<H>(bytes: Uint8Array, actor: Actor, values?: Spec<H>, types?: TypeTable): OrMap<H> {
    return loadEncoded(new OrMap<H>(actor, values, types), bytes)
  }

  /** Sets the value type, which a map created by a remote change does not know yet. @internal */
  [$.bind](values: Spec<H> | undefined): this {
    this.values ??= values
    return this
  }

  /** The value under a key: a plain value, or the handle of a container in a map of containers. Undefined if absent. */
  get(key: string): G | undefined {
    if (!this.has(key)) return undefined
    const tag = this[$.presences].shown(key)
    const isHandle = tag !== tags.lww && tag === this.values?.tag
    return (isHandle ? this.open(key) : this[$.json](key, tag)) as G
  }

  /**
   * Replaces the value under a key and returns the map. A map of containers accepts plain data in the form of `toJSON`
   * and writes only the differences, which preserves concurrent edits. Throws `CORE_VALUE_INVALID`.
   */
  set(key: string, value: S): this {
    const spec = this.values
    if (spec === undefined || spec.tag === tags.lww) this.setLww(key, value as unknown as V)
    else this.#setContainer(key, spec, value as JsonValue)
    for (const { tag } of this.slots.isEmpty ? [] : this[$.presences].of(key)) {
      if (tag !== (spec?.tag ?? tags.lww)) this[$.removeChild](this[$.findTyped](key, tag) as Container)
    }
    return this
  }

  #setContainer(key: string, spec: Spec, value: JsonValue): void {
    refuseSpreadRecords(spec, value)
    if (this[$.presences].shown(key) === spec.tag) this.#rewrite(key, spec, value)
    else this.#replace(key, spec, value)
  }

  #rewrite(key: string, spec: Spec, value: JsonValue): void {
    this[$.requireOpen]()
    const present = this[$.json](key, spec.tag)
    // Validate the value in a scratch map first, so that an invalid value changes nothing.
    const trial = new OrMap(trialActor(this), spec, this[$.place].site.types)
    trial.#replace(key, spec, changedPart(spec, present, value))
    rewrite(this.#open(key, spec), spec, present, value)
  }

  #replace(key: string, spec: Spec, value: JsonValue): void {
    this[$.requireOpen]()
    const made = this.#open(key, spec)
    const former = this[$.find](key)
    const copied = former && copyOf(former)
    this.remove(key)
    // Create the key even if the value is empty.
    this.#open(key, spec)[$.touch]()
    try {
      fill(made, spec, value, key)
      noteMade(made)
    } catch (error) {
      // Restore the former value, in case the application catches the error and continues the change.
      this.remove(key)
      if (copied) this[$.pasteKey](key, copied)
      throw error
    }
  }

  /** Writes a plain value under a key; the last write wins. O(1). Throws `CORE_VALUE_INVALID`. */
  setLww(key: string, value: V, stamp?: Stamp): void {
    const normal = normalizeJson(value)
    if (stamp !== undefined) checkStamp(stamp)
    this[$.requireOpen]()
    const row = this.plain.head(key)
    if (row === NONE) checkKey(key)
    this[$.touch]()
    const was = this[$.heard](key)
    if (this[$.place].site.inverses) {
      this[$.noteOrder](key)
      this[$.plainRegister](key)[$.noteWrite](normal)
    }
    this.plain.set(this[$.place].site, key, row, normal, stamp)
    this.observer?.changed(key, true)
    if (this[$.place].site.patches) this[$.tell](key, was, true)
  }

  /** Adds a member of a converted object under a derived dot. @internal */
  [$.addOriginal](dot: number, key: string, value: JsonValue): void {
    checkKey(key)
    this[$.touch]()
    const was = this[$.heard](key)
    this.plain.addOriginal(this[$.place].site, key, dot, value)
    this.observer?.changed(key, true)
    this[$.tell](key, was, true)
  }

  /** The plain value under a key; undefined when there is none. O(1). */
  getLww(key: string): PlainJson<H> | undefined {
    return this.plain.value(key) as PlainJson<H> | undefined
  }

  /**
   * Returns all concurrent writes of a plain value under a key, winner first. If a replica removes the winner without
   * having seen the runner-up, the runner-up becomes visible. O(1) for a single write.
   */
  writes(key: string): KeyWrite[] {
    const { actors } = this[$.place].site
    return withoutFallbacks(this.plain.live(key)).map(({ dot, time, by, value }) => {
      const actor = actors.id(dotActor(dot))
      return { value, timeMicros: time, replica: replicaOfWrite(by, actor), dot: { actor, counter: dotCounter(dot) } }
    })
  }

  /** Returns the keys with concurrent plain values (see `writes`). O(keys), or O(1) if there are none. */
  contested(): string[] {
    return this.plain.contested().filter((key) => this.writes(key).length > 1)
  }

  /**
   * Returns the container under a key, even if the key is absent. Mutating the container adds the key.
   * @param spec the container's type. Default: the map's value type.
   */
  open(key: string): H
  open<O>(key: string, spec: Spec<O>): O
  open(key: string, spec?: Spec): unknown {
    const type = spec ?? this.values
    if (type === undefined) throw new TypeError('an untyped map needs a type argument')
    requireResettable(type)
    return type.handle(this.#open(key, type))
  }

  /** Opens a container. In a change, first clears any content that is hidden below a removed key. */
  #open(key: string, spec: Spec): Container {
    const container = this[$.container](key, spec)
    const { open, standalone } = this[$.place].site
    if (open && !standalone && this[$.hasRemains](key, spec.tag)) {
      this[$.touch]()
      this[$.removeKey](key, spec.tag)
    }
    return container
  }

  /** Whether content is hidden below a removed key. @internal */
  [$.hasRemains](key: string, tag: number): boolean {
    const slot = this.slots.get(key, tag)
    return slot?.child !== undefined && slot.state.dot === 0 && (this[$.keepsContent](slot) || hasContent(slot.child))
  }

  /** Whether a key is present. */
  has(key: string): boolean {
    return this[$.presences].has(key) && !this[$.isRest](key)
  }

  /** Returns the keys in the same order everywhere: those of plain values by name, then the others by creation. */
  keys(): string[] {
    return this[$.presences].sorted(this.#keys())
  }

  #keys(): string[] {
    const keys = this[$.presences].keys()
    return this[$.hidesRests] ? keys.filter((key) => !this[$.isRest](key)) : keys
  }

  /** Returns `[key, value]` pairs, in the order of `keys`. */
  entries(): IterableIterator<[string, G]> {
    return this.#asMap().entries()
  }

  /** Calls `visit` for each key that is present when iteration starts. */
  forEach(visit: (value: G, key: string) => void): void {
    this.#asMap().forEach(visit)
  }

  /** Iterates over the key-value pairs, like `entries()`. */
  [Symbol.iterator](): IterableIterator<[string, G]> {
    return this.entries()
  }

  #asMap(): Map<string, G> {
    return new Map(this.keys().map((key) => [key, this.get(key) as G]))
  }

  /** The number of keys in the map. */
  get size(): number {
    return this.slots.isEmpty ? this.plain.size : this.#keys().length
  }

  /** If replicas wrote values of different types to a key, returns all of them except the visible one. */
  conflicts(key: string): JsonValue[] {
    return this[$.presences]
      .of(key)
      .slice(1)
      .map(({ tag }) => this[$.json](key, tag))
  }

  /** Removes a key and its nested content, keeping concurrent edits. Returns whether the key existed. O(size). */
  remove(key: string): boolean {
    if (!this[$.presences].has(key)) return false
    this[$.touch]()
    this[$.removeKey](key)
    return true
  }

  /** The same as `remove`. */
  delete(key: string): boolean {
    return this.remove(key)
  }

  /** Removes all keys. Concurrent writes by other replicas are kept. */
  override clear(): void {
    for (const key of this[$.presences].keys()) this.remove(key)
  }

  /** Returns the visible values as a plain object, with keys in code-unit order. */
  toJSON(): Record<string, MemberJson<H>> {
    const unread = this.values?.json ? undefined : unreadJson(this)
    if (unread !== undefined) return unread as Record<string, MemberJson<H>>
    return Object.fromEntries(
      this.#keys()
        .sort()
        .map((key) => [key, this[$.json](key, this[$.presences].shown(key))]),
    ) as Record<string, MemberJson<H>>
  }

  /** Inside a deleted record, a reset is part of purging or replacing that record. @internal */
  override [$.reset](): void {
    super[$.reset]()
    if (this[$.generations] && !this[$.shows]()) for (const each of this[hidden]()) each.purge()
  }

  /** @internal */
  [hidden](only?: string): Hidden[] {
    return hiddenValues(this, only)
  }

  /** @internal */
  [tombstones](): Expiring[] {
    return purgedKeys(this)
  }

  /** @internal */
  [$.repeater](): Repeater {
    return repeatKeys
  }
}
