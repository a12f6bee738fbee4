/** Caches the features of a map. After a change, only the features whose entries changed are read again. */
import type { KeyObserver } from '../types/keyed-values.ts'
import type { OrMap } from '../types/or-map.ts'
import { Entries } from './entries.ts'
import type { Box } from './geometry/boxes.ts'
import type { Problem } from './geometry/problems.ts'
import { StoredFeature } from './stored-feature.ts'
import type { Feature, FeatureConflict, FeatureRef } from './types.ts'

export interface Row {
  readonly key: string
  readonly rank: number
  readonly isDeleted: boolean
  readonly feature: Feature
  // These are computed on first use.
  boxes: readonly Box[] | undefined
  problems: readonly Problem[] | undefined
  conflicts: readonly FeatureConflict[] | undefined
}

const FEATURE_KEY = /^[0-9a-z]*/
const SHAPE_TOMBSTONE = /^[0-9a-z]+\/.*-$/

/** The keys of the features that maps have returned. */
const keys = /* @__PURE__ */ new WeakMap<object, string>()

const byRank = (a: Row, b: Row): number => a.rank - b.rank || (a.key < b.key ? -1 : 1)

export class FeatureIndex implements KeyObserver {
  readonly #map: OrMap
  readonly #rows = new Map<string, Row>()
  /** The paths of each feature's entries, apart from its content. */
  readonly #paths = new Map<string, Set<string>>()
  readonly #unreadable = new Set<string>()
  /** The features to read again. */
  readonly #stale = new Set<string>()
  /** The map keys that have changed. Undefined means all. */
  #changed: Set<string> | undefined
  #byId: Map<unknown, Set<Row>> | undefined
  #visible: readonly Row[] | undefined
  #lastRank = 0

  static of(map: OrMap): FeatureIndex {
    map.observer ??= new FeatureIndex(map)
    return map.observer as FeatureIndex
  }

  private constructor(map: OrMap) {
    this.#map = map
  }

  changed(key: string): void {
    this.#changed?.add(key)
  }

  mergesWrites(key: string): boolean {
    return SHAPE_TOMBSTONE.test(key)
  }

  cleared(): void {
    this.#changed = undefined
  }

  /** Returns the entries of a feature, or those of the collection for the empty key. */
  entries(key: string): Entries {
    this.#refreshPaths()
    return new Entries(this.#map, key, this.#paths.get(key))
  }

  stored({ key }: Row): StoredFeature {
    return StoredFeature.read(this.entries(key)) as StoredFeature
  }

  isUnused(key: string): boolean {
    return !this.#map.has(key) && !this.isEdited(key)
  }

  isEdited(key: string): boolean {
    this.#refreshPaths()
    return this.#paths.has(key)
  }

  /** Returns the feature with a key, even if it is deleted. */
  row(key: string): Row | undefined {
    this.#refresh()
    return this.#rows.get(key)
  }

  /** Returns several features only for a repeated id. */
  find(ref: FeatureRef, isDeleted = false): Row[] {
    const name = typeof ref === 'object' && ref !== null ? (keys.get(ref) ?? ref.id) : ref
    const row = this.row(name as string)
    if (row?.isDeleted === isDeleted) return [row]
    if (this.#byId === undefined) {
      this.#byId = new Map()
      for (const each of this.#rows.values()) this.#addId(each)
    }
    return [...(this.#byId.get(name) ?? [])].filter((each) => each.isDeleted === isDeleted).sort(byRank)
  }

  get visible(): readonly Row[] {
    this.#refresh()
    this.#visible ??= this.#sorted(false)
    return this.#visible
  }

  get deleted(): readonly Row[] {
    this.#refresh()
    return this.#sorted(true)
  }

  get unreadable(): string[] {
    this.#refresh()
    return [...this.#unreadable].sort()
  }

  /** No feature has a higher rank. */
  get lastRank(): number {
    this.#refresh()
    return this.#lastRank
  }

  #sorted(isDeleted: boolean): Row[] {
    return [...this.#rows.values()].filter((row) => row.isDeleted === isDeleted).sort(byRank)
  }

  #refreshPaths(): void {
    // This decodes a snapshot that was merged lazily, which reports its keys.
    this.#map.has('')
    if (this.#changed?.size === 0) return
    if (this.#changed === undefined) {
      for (const key of [...this.#rows.keys(), ...this.#unreadable]) this.#stale.add(key)
      this.#paths.clear()
    }
    for (const mapKey of this.#changed ?? this.#map.keys()) {
      const key = FEATURE_KEY.exec(mapKey)?.[0] ?? ''
      if (key !== '') this.#stale.add(key)
      if (key !== mapKey) setMember(this.#paths, key, mapKey.slice(key.length), this.#map.has(mapKey))
    }
    this.#changed = new Set()
  }

  #refresh(): void {
    this.#refreshPaths()
    for (const key of this.#stale) this.#reread(key)
    this.#stale.clear()
  }

  #reread(key: string): void {
    const [former, stored] = [this.#rows.get(key), StoredFeature.read(this.entries(key))]
    if (former && this.#byId) setMember(this.#byId, former.feature.id, former, false)
    if (former?.rank !== stored?.rank || former?.isDeleted !== stored?.isDeleted) this.#visible = undefined
    this.#unreadable.delete(key)
    if (stored === undefined) {
      this.#rows.delete(key)
      if (this.#map.has(key)) this.#unreadable.add(key)
      return
    }
    const { rank, isDeleted } = stored
    const feature = freeze(stored.toJSON())
    const fresh = { key, rank, isDeleted, feature, boxes: undefined, problems: undefined, conflicts: undefined }
    // Updating the row in place keeps the sorted list valid.
    const row = former ? Object.assign(former, fresh) : fresh
    keys.set(feature, key)
    this.#rows.set(key, row)
    this.#addId(row)
    this.#lastRank = Math.max(this.#lastRank, rank)
  }

  #addId(row: Row): void {
    if (this.#byId && row.feature.id !== undefined) setMember(this.#byId, row.feature.id, row, true)
  }
}

function setMember<K, V>(sets: Map<K, Set<V>>, key: K, value: V, isMember: boolean): void {
  const set = sets.get(key) ?? new Set()
  if (isMember) sets.set(key, set.add(value))
  else if (set.delete(value) && set.size === 0) sets.delete(key)
}

export function freeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  for (const member of Array.isArray(value) ? value : Object.values(value)) freeze(member)
  return Object.freeze(value)
}
