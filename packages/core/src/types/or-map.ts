/**
 * OR-Map: keys present by observed removal, values of any type, merged per value (riak_dt_map, Brown et al. 2014; deltas
 * after Almeida et al. 2018).
 *
 * For users: set, remove and nest values. A removal removes what its author had seen of the key and of everything below it. If another
 * replica edits the value at the same time, the key comes back with only that edit, and is hidden if the type of the values requires more.
 * Conflicts: an update wins over a removal; values merge by their own type. Where replicas give one key different types, the map keeps both
 * values and shows the one that was written last; `conflicts` has the others.
 * Space: per key its value and, unless that is a register, one dot that makes the key present. Removed counters and sequences leave what
 * they need to merge; other removed keys are dropped with the next snapshot. Left out: an order of keys (see `Rga`).
 *
 * A key is present while its value has writes: those of a register, or writes without value beside another container. Plain values are in the
 * columns of `KeyedWrites`, all others in `Slots`.
 */

import type { Actor } from '../causality/actor.ts'
import { type Dot, dotActor, dotCounter } from '../causality/dot.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import type { Container, Place, TypeTable } from '../kernel/container.ts'
import { loadEncoded } from '../kernel/frame.ts'
import { NONE } from '../kernel/key-rows.ts'
import * as $ from '../kernel/members.ts'
import { copyOf } from '../kernel/shared-edit-marks.ts'
import { requireResettable, type Spec } from '../kernel/spec.ts'
import { trialActor } from '../kernel/trial-actor.ts'
import { checkStamp, replicaOfWrite, type Stamp } from '../kernel/writes.ts'
import { KeyedEdits } from '../map/keyed-edits.ts'
import { changedPart, refuseSpreadRecords, rewrite } from '../map/rewrite.ts'
import { fill } from './fill.ts'
import type { MapInput, MapValue, MemberJson, PlainJson } from './json-of.ts'
import { checkKey } from './struct.ts'
import * as tags from './tag-numbers.ts'

/** A write of a plain value under a key. Of several the one with the largest (time, replica, actor, counter) shows. */
export interface KeyWrite {
  readonly value: JsonValue
  /** Microseconds since 1970, by the clock of the author. */
  readonly timeMicros: number
  readonly replica: string
  readonly dot: Dot
}

/**
 * @typeParam H what `open` answers: the handle of a value.
 * @typeParam V what `setLww` takes.
 * @typeParam G what `get` returns.
 * @typeParam S what `set` takes. Both follow from `H`; as parameters they keep any map assignable to `OrMap`.
 */
export class OrMap<
  H = unknown,
  V extends JsonValue = JsonValue,
  G = MapValue<H>,
  S = MapInput<H, V>,
> extends KeyedEdits {
  /**
   * @param values the type of the values, for `open`; plain JSON needs none.
   * @param types makes the types of values from other replicas; by default only that of `values`.
   */
  constructor(at: Actor | Place, values?: Spec<H>, types?: TypeTable) {
    super(at, values, types)
  }

  /** Loads what `encode` wrote; the actor continues it. */
  static decode<H>(bytes: Uint8Array, actor: Actor, values?: Spec<H>, types?: TypeTable): OrMap<H> {
    return loadEncoded(new OrMap<H>(actor, values, types), bytes)
  }

  /** Sets the type of the values of a map that was received without it. @internal */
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
   * Replaces the value under a key, and returns the map. A map of containers takes plain data as `toJSON` returns it,
   * and writes only what differs from the present value, so that the edits of others inside it stay.
   * Throws `CORE_VALUE_INVALID`.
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
    // Tried in another map first, so that a value which is refused changes nothing.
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
    // So that the key is there even if the value has no content.
    made[$.touch]()
    try {
      fill(made, spec, value, key)
    } catch (error) {
      // If the application catches this within the change, the key has its former value.
      this.remove(key)
      if (copied !== undefined) this[$.pasteKey](key, copied)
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
    if (this[$.place].site.inverses !== undefined) {
      this[$.noteOrder](key)
      this[$.plainRegister](key)[$.noteWrite](normal)
    }
    this.plain.set(this[$.place].site, key, row, normal, stamp)
    this.observer?.changed(key, true)
    if (this[$.place].site.patches !== undefined) this[$.tell](key, was, true)
  }

  /** The plain value under a key; undefined when there is none. O(1). */
  getLww(key: string): PlainJson<H> | undefined {
    return this.plain.value(key) as PlainJson<H> | undefined
  }

  /**
   * All concurrent writes of a plain value under a key, the one that shows first. If that is removed by a replica that has not seen the
   * next one, the next one shows. O(1) for one write.
   */
  writes(key: string): KeyWrite[] {
    const { actors } = this[$.place].site
    return this.plain.live(key).map(({ dot, time, by, value }) => {
      const actor = actors.id(dotActor(dot))
      return { value, timeMicros: time, replica: replicaOfWrite(by, actor), dot: { actor, counter: dotCounter(dot) } }
    })
  }

  /** The keys with several concurrent plain values: see `writes`. O(keys) where there are any, else O(1). */
  contested(): string[] {
    return this.plain.contested()
  }

  /**
   * The container of a type under a key, present or not: a mutation makes the key present.
   * @param spec the type; by default that of the map's values.
   */
  open(key: string): H
  open<O>(key: string, spec: Spec<O>): O
  open(key: string, spec?: Spec): unknown {
    const type = spec ?? this.values
    if (type === undefined) throw new TypeError('name the type of the value: this map was declared without one')
    requireResettable(type)
    return type.handle(this.#open(key, type))
  }

  /** A migration may have written below a key while it was removed. A change drops that, so a new value begins empty. */
  #open(key: string, spec: Spec): Container {
    const container = this[$.container](key, spec)
    const { open, standalone } = this[$.place].site
    if (open && !standalone && this.slots.get(key, spec.tag)?.state.dot === 0 && hasContent(container)) {
      this[$.touch]()
      this[$.removeKey](key, spec.tag)
    }
    return container
  }

  /** Whether a key is present. */
  has(key: string): boolean {
    return this[$.presences].has(key) && !this[$.isRest](key)
  }

  /** The present keys, in an order of this replica. */
  keys(): string[] {
    const keys = this[$.presences].keys()
    return this[$.hidesRests] ? keys.filter((key) => !this[$.isRest](key)) : keys
  }

  /** Pairs of a key and its value, in the order of `keys`. */
  entries(): IterableIterator<[string, G]> {
    return this.#asMap().entries()
  }

  /** Calls a function for each key that the map has when the call begins. */
  forEach(visit: (value: G, key: string) => void): void {
    this.#asMap().forEach(visit)
  }

  [Symbol.iterator](): IterableIterator<[string, G]> {
    return this.entries()
  }

  #asMap(): Map<string, G> {
    return new Map(this.keys().map((key) => [key, this.get(key) as G]))
  }

  get size(): number {
    return this.slots.isEmpty ? this.plain.size : this.keys().length
  }

  /** Values of other types than the one shown, where replicas gave one key several. */
  conflicts(key: string): JsonValue[] {
    return this[$.presences]
      .of(key)
      .slice(1)
      .map(({ tag }) => this[$.json](key, tag))
  }

  /** Removes a key with everything below it, as far as the author has seen it. O(size of the value). @returns whether it was there. */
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

  /** Removes all keys. What others write at the same time stays. */
  override clear(): void {
    for (const key of this[$.presences].keys()) this.remove(key)
  }

  /** Present keys in code-unit order, each with the value that shows. */
  toJSON(): Record<string, MemberJson<H>> {
    const unread = this.values?.json === undefined ? this[$.unreadJson]() : undefined
    if (unread !== undefined) return unread as Record<string, MemberJson<H>>
    return Object.fromEntries(
      this.keys()
        .sort()
        .map((key) => [key, this[$.json](key, this[$.presences].shown(key))]),
    ) as Record<string, MemberJson<H>>
  }
}

function hasContent(container: Container): boolean {
  let has = false
  container[$.visitAuthors](() => {
    has = true
  })
  return has
}
