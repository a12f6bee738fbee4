/** Caches the features of a map. After a change, only the features whose entries changed are read again. */

import type { Inverse } from '../../kernel/container.ts'
import { Entries, splitKey } from '../../revocable/features/entries.ts'
import { revertDeletion } from '../../revocable/features/purges.ts'
import type { KeyObserver } from '../../types/keyed-values.ts'
import type { OrMap } from '../../types/or-map.ts'
import { featureKeys, Row } from './row.ts'
import { StoredFeature } from './stored-feature.ts'
import type { FeatureRef } from './types.ts'

const SHAPE_TOMBSTONE = /^[0-9a-z]+\/.*-$/

const byRank = (a: Row, b: Row): number => a.rank - b.rank || (a.key < b.key ? -1 : 1)

export class FeatureIndex implements KeyObserver {
  readonly #map: OrMap
  readonly #rows = new Map<string, Row>()
  /** The paths of each feature's entries, apart from its content. */
  readonly #paths = new Map<string, Set<string>>()
  readonly #unreadable = new Set<string>()
  /** The features to read again, with the paths that have changed. The empty path stands for all. */
  readonly #stale = new Map<string, Set<string>>()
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

  revert(inverse: Inverse): void {
    revertDeletion(inverse, (key) => this.entries(key))
  }

  cleared(): void {
    this.#changed = undefined
  }

  /** Returns the entries of a feature, or those of the collection for the empty key. */
  entries(key: string): Entries {
    this.#refreshPaths()
    return new Entries(this.#map, key, this.#paths.get(key))
  }

  /** Like `entries`, but without `paths`, whose cost grows with the feature. */
  unlisted(key: string): Entries {
    return new Entries(this.#map, key)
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
    const name = typeof ref === 'object' && ref !== null ? (featureKeys.get(ref) ?? ref.id) : ref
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
      for (const key of [...this.#rows.keys(), ...this.#unreadable]) setMember(this.#stale, key, '', true)
      this.#paths.clear()
    }
    for (const mapKey of this.#changed ?? this.#map.keys()) {
      const [key, path] = splitKey(mapKey)
      if (key !== '') setMember(this.#stale, key, path, true)
      if (key !== mapKey) setMember(this.#paths, key, path, this.#map.has(mapKey))
    }
    this.#changed = new Set()
  }

  #refresh(): void {
    this.#refreshPaths()
    for (const [key, changed] of this.#stale) {
      if (!this.#rows.get(key)?.extend(this.unlisted(key), changed)) this.#reread(key, changed)
    }
    this.#stale.clear()
  }

  #reread(key: string, changed: ReadonlySet<string>): void {
    const [former, stored] = [this.#rows.get(key), StoredFeature.read(this.entries(key))]
    if (former && this.#byId) setMember(this.#byId, former.id, former, false)
    if (former?.rank !== stored?.rank || former?.isDeleted !== stored?.isDeleted) this.#visible = undefined
    this.#unreadable.delete(key)
    if (stored === undefined) {
      this.#rows.delete(key)
      if (this.#map.has(key)) this.#unreadable.add(key)
      return
    }
    // Updating the row in place keeps the sorted list valid.
    former?.read(stored)
    const row = former ?? new Row(key, stored)
    if (former && !changed.has('') && [...changed].some((path) => path.includes('+'))) row.track = stored.track()
    this.#rows.set(key, row)
    this.#addId(row)
    this.#lastRank = Math.max(this.#lastRank, row.rank)
  }

  #addId(row: Row): void {
    if (this.#byId && row.id !== undefined) setMember(this.#byId, row.id, row, true)
  }
}

function setMember<K, V>(sets: Map<K, Set<V>>, key: K, value: V, isMember: boolean): void {
  const set = sets.get(key) ?? new Set()
  if (isMember) sets.set(key, set.add(value))
  else if (set.delete(value) && set.size === 0) sets.delete(key)
}
