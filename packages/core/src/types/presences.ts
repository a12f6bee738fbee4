/** Tracks which keys of a map are present, and which type is visible under each: the one written last. */

import { isReservedActor } from '../causality/reserved-actors.ts'
import { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import { compareWrites, type Write } from '../kernel/registers/writes.ts'
import { SELF, type Site } from '../kernel/site.ts'
import { existenceOf, isPresent } from '../revocable/existence.ts'
import { Slots } from './slots.ts'
import * as tags from './tag-numbers.ts'

/** The type of a value under a key, and the write that makes it present. */
interface Existence {
  readonly tag: number
  readonly write: Omit<Write, 'value'>
}

/** The type tag of an absent key. */
export const NOTHING = 0

export class Presences {
  /** The map entries that hold plain JSON values. */
  readonly plain: KeyedWrites = new KeyedWrites()
  /** The values that are containers. */
  readonly slots: Slots = new Slots()
  readonly #site: Site

  constructor(site: Site) {
    this.#site = site
  }

  has(key: string): boolean {
    if (this.plain.has(key)) return true
    return this.slots.of(key).some(({ state }) => state.dot !== 0)
  }

  /** Sorts present keys alike on all replicas: by the creation time of their values, if they have one, then by name. */
  sorted(keys: string[]): string[] {
    // Seeds and migrations are named by their hash, which must not change between releases.
    if (isReservedActor(this.#site.actors.id(SELF))) return keys
    keys.sort()
    if (this.slots.isEmpty) return keys
    const createdOf = (key: string): number =>
      Math.max(
        0,
        ...this.slots
          .of(key)
          .filter(isPresent)
          .map((slot) => existenceOf(slot).created),
      )
    return keys
      .map((key) => [key, createdOf(key)] as const)
      .sort((a, b) => a[1] - b[1])
      .map(([key]) => key)
  }

  /** Returns the present keys, in an order that may differ between replicas. */
  keys(): string[] {
    if (this.slots.isEmpty) return this.plain.keys()
    const keys = new Set<string>(this.plain.keys())
    for (const { key, state } of this.slots.all()) if (state.dot !== 0) keys.add(key)
    return [...keys]
  }

  /** Returns the tag of the visible type under a key, or `NOTHING` if the key is absent. */
  shown(key: string): number {
    if (this.slots.isEmpty) return this.plain.has(key) ? tags.lww : NOTHING
    return this.of(key)[0]?.tag ?? NOTHING
  }

  /** Returns the types present under a key, most recently written first. */
  of(key: string): Existence[] {
    const present: Existence[] = []
    const plain = this.plain.winner(key)
    if (plain) present.push({ tag: tags.lww, write: plain })
    for (const { tag, state } of this.slots.of(key)) if (state.dot !== 0) present.push({ tag, write: state })
    if (present.length < 2) return present
    return present.sort((a, b) => compareWrites(this.#site, b.write, a.write) || a.tag - b.tag)
  }
}
