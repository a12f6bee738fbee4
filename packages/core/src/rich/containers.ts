/** Stores lists, quotes and other containers in a map: type and attributes under `id`, the parent under `id/in`. */

import { isSameJson } from '../codec/difference.ts'
import { unrecorded } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import type { OrMap } from '../types/or-map.ts'
import { type Attributes, headOf, isSameHead, type NodeHead, type Wrapper } from './blocks.ts'
import { changedHead, mergedHead, type TimedHead, typeInside } from './merge/heads.ts'

export const AROUND = '/in'
const NONE: readonly Container[] = []

/** The key prefix for attributes of the root node. No container id starts with it. */
const DOCUMENT = ':'

export const documentAttributeKey = (name: string): string => DOCUMENT + name

/** A stored container, identified by its id. */
export interface Container extends Wrapper {
  readonly ref: string
}

export class Containers {
  readonly #map: OrMap
  readonly newId: () => string
  /** Cached container paths, keyed by the innermost container. */
  readonly #known = new Map<string, readonly Container[]>()
  readonly #read = new Set<string>()
  /** Replaced with a new object whenever a cached container changes. */
  version: object = {}
  /** Incremented whenever any key of the map changes, including keys that hold table row and column data. */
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
      mergesWrites: () => true,
    }
  }

  /** Returns a block's containers, outermost first. If concurrent edits formed a cycle, none is listed twice. */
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
    return path.map(([ref, head], i) => ({ ref, type: typeInside(path[i - 1]?.[1], head), attrs: head.attrs }))
  }

  /** Returns the attributes of the root node. */
  documentAttributes(): Attributes {
    const keys = [...this.#map.keys()].filter((key) => key.startsWith(DOCUMENT))
    return Object.fromEntries(keys.map((key) => [key.slice(DOCUMENT.length), this.#map.getLww(key) ?? null]))
  }

  /** Writes the root attributes that have changed, and keeps all others. */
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

  /** Updates a container's type, attributes and parent, writing only what has changed. */
  update(id: string, head: NodeHead, around: string | undefined): void {
    const write = (): void => this.#update(id, head, around)
    // Creating a table or row is not undoable, because others may add cells to it. Empty tables and rows are hidden.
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
 * Matches the containers in an edit with the stored ones, so that a list keeps its identity when an item is added, and
 * an item keeps its identity when it is indented.
 */
export class ContainerMatch {
  readonly #ids = new Map<unknown, string>()
  readonly #taken = new Set<string>()
  readonly #containers: Containers

  constructor(containers: Containers) {
    this.#containers = containers
  }

  /** Reserves containers that are given by id. Call this first for all blocks, so that nothing else matches them. */
  keep(wanted: readonly Wrapper[]): void {
    for (const { ref } of wanted) if (typeof ref === 'string' && this.#containers.has(ref)) this.#take(ref, ref)
  }

  /** Excludes from matching the containers that also hold blocks outside the edit. */
  leave(containers: readonly Container[]): void {
    for (const { ref } of containers) this.#taken.add(ref)
  }

  /** Writes one block's containers and returns the innermost id. Call only after all blocks have been matched. */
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
   * Matches one block's containers by type, from the innermost outwards. If the nesting depth is unchanged, the
   * remaining ones are matched by depth.
   */
  match(present: readonly Container[], wanted: readonly Wrapper[]): void {
    let end = present.length
    for (const { ref, type } of [...wanted].reverse()) {
      if (this.#ids.has(ref)) continue
      const at = present.slice(0, end).findLastIndex((each) => each.type === type && !this.#taken.has(each.ref))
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
