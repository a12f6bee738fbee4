/** Lists, quotes and other containers by their ids: type and attributes under the id, and under `id/in` the container around it. */

import { isSameJson } from '../codec/difference.ts'
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { OrMap } from '../types/or-map.ts'
import { type Attributes, headOf, isSameHead, type NodeHead, type Wrapper } from './blocks.ts'
import { changedHead, mergedHead, type TimedHead, typeInside } from './merge/heads.ts'
import { isReproducible } from './units.ts'

const AROUND = '/in'
const NONE: readonly Container[] = Object.freeze([])

/** Precedes the name of an attribute of the top node. No id begins with it. */
const DOCUMENT = ':'

export const documentAttributeKey = (name: string): string => DOCUMENT + name

/** A container that is there. */
export interface Container extends Wrapper {
  readonly ref: string
}

export class Containers {
  readonly #map: OrMap
  readonly newId: () => string
  /** What was read, by the innermost container. */
  readonly #known = new Map<string, readonly Container[]>()
  readonly #read = new Set<string>()
  /** Another object after each change of a container that was read. */
  version: object = {}
  /** Counts the changes of all keys, including the labels of tables. */
  revision = 0

  constructor(map: OrMap, newId: () => string) {
    this.#map = map
    this.newId = newId
    const cleared = (): void => {
      this.#known.clear()
      this.#read.clear()
      this.version = {}
    }
    map.observer = {
      changed: (key) => {
        this.revision += 1
        if (this.#read.has(key.endsWith(AROUND) ? key.slice(0, -AROUND.length) : key)) cleared()
      },
      cleared,
    }
  }

  /** The containers around a block, the outermost first. Of a circle, which concurrent edits can make, each is there once. */
  around(innermost: string | undefined): readonly Container[] {
    if (innermost === undefined) return NONE
    let around = this.#known.get(innermost)
    if (!around) {
      around = this.#readAround(innermost)
      this.#known.set(innermost, around)
    }
    return around
  }

  #readAround(innermost: string): readonly Container[] {
    const found = new Map<string, TimedHead>()
    for (let id: string | undefined = innermost; id !== undefined && !found.has(id); id = this.#around(id)) {
      this.#read.add(id)
      const head = mergedHead(this.#map, id)
      if (head) found.set(id, head)
    }
    const path = [...found].reverse()
    return Object.freeze(
      path.map(([ref, head], i) => Object.freeze({ ref, type: typeInside(path[i - 1]?.[1], head), attrs: head.attrs })),
    )
  }

  /** The attributes of the top node. */
  documentAttributes(): Attributes {
    const keys = [...this.#map.keys()].filter((key) => key.startsWith(DOCUMENT))
    return Object.fromEntries(keys.map((key) => [key.slice(DOCUMENT.length), this.#map.getLww(key) ?? null]))
  }

  /** Writes those that differ, and keeps the others. */
  setDocumentAttributes(attrs: Attributes): void {
    for (const [name, value] of Object.entries(attrs)) {
      const key = documentAttributeKey(name)
      if (value !== undefined && !isSameJson(this.#map.getLww(key), value)) this.#map.setLww(key, value)
    }
  }

  get isEmpty(): boolean {
    return this.#map.size === 0
  }

  has(id: string): boolean {
    return this.#map.has(id)
  }

  #around(id: string): string | undefined {
    const around = this.#map.getLww(id + AROUND)
    return typeof around === 'string' ? around : undefined
  }

  /** Writes what differs. */
  update(id: string, head: NodeHead, around: string | undefined): void {
    const write = (): void => this.#update(id, head, around)
    // Undo leaves a new table or row, because others may have added cells to it. Without blocks it does not show.
    if (head.type.startsWith('table') && !this.has(id)) unrecorded(this.#map, write)
    else write()
  }

  #update(id: string, head: NodeHead, around: string | undefined): void {
    const present = mergedHead(this.#map, id)
    if (!present || !isSameHead(present, head)) {
      const isPlain = !present || isReproducible(this.#map)
      this.#map.setLww(id, isPlain ? { ...headOf(head) } : changedHead(present, head, this.#map[$.place].site.time()))
    }
    if (this.#around(id) !== around) this.#map.setLww(id + AROUND, around ?? null)
  }
}

/**
 * Finds out which of the containers that a text has are meant by new ones, so that a list stays the same list when an item is added, and an item the same
 * when it is indented.
 */
export class ContainerMatch {
  readonly #ids = new Map<unknown, string>()
  readonly #taken = new Set<string>()
  readonly #containers: Containers

  constructor(containers: Containers) {
    this.#containers = containers
  }

  /** Containers that are named by their ids stay themselves. Call it with those of all blocks first, so that no other one takes their place. */
  keep(wanted: readonly Wrapper[]): void {
    for (const { ref } of wanted) if (typeof ref === 'string' && this.#containers.has(ref)) this.#take(ref, ref)
  }

  /** Containers with other blocks, too, are no new ones. */
  leave(containers: readonly Container[]): void {
    for (const { ref } of containers) this.#taken.add(ref)
  }

  /** Makes the containers around one block what they shall be. Answers the innermost. Call it when those around all blocks are matched. */
  apply(wanted: readonly Wrapper[]): string | undefined {
    let around: string | undefined
    for (const wrapper of wanted) {
      const id = this.#ids.get(wrapper.ref) ?? this.#containers.newId()
      this.#containers.update(id, wrapper, around)
      this.#take(wrapper.ref, id)
      around = id
    }
    return around
  }

  #take(ref: unknown, id: string): void {
    this.#ids.set(ref, id)
    this.#taken.add(id)
  }

  /**
   * Finds the containers that are meant around one block: from the innermost on, the next of the same type; if there are as many as before, the others by their
   * depth.
   */
  match(present: readonly Container[], wanted: readonly Wrapper[]): void {
    let end = present.length
    for (const { ref, type } of [...wanted].reverse()) {
      if (this.#ids.has(ref)) continue
      let at = end - 1
      while (at >= 0 && (present[at]?.type !== type || this.#taken.has((present[at] as Container).ref))) at -= 1
      if (at < 0) continue
      this.#take(ref, (present[at] as Container).ref)
      end = at
    }
    if (present.length !== wanted.length) return
    for (const [i, { ref }] of wanted.entries()) {
      const { ref: id } = present[i] as Container
      if (!this.#ids.has(ref) && !this.#taken.has(id)) this.#take(ref, id)
    }
  }
}
