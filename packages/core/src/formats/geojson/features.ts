/** The handle of a `features()` field. */
import { refuse } from '../../errors.ts'
import { Handle } from '../../kernel/handle.ts'
import * as $ from '../../kernel/members.ts'
import { nameFor } from '../../revocable/features/entries.ts'
import { takenIds } from '../../types/new-ids.ts'
import type { OrMap } from '../../types/or-map.ts'
import { checkFeature, checkPosition, isGeometry, isPosition, objectAt } from './check.ts'
import { isSameConflict } from './conflicts.ts'
import { FeatureIndex } from './feature-index.ts'
import { boxesOf, touching } from './geometry/boxes.ts'
import { problemsOf } from './geometry/problems.ts'
import { shapeOf, shiftedShape, toGeometry } from './geometry/shape.ts'
import { checkTolerance } from './geometry/snap.ts'
import { appendedTo, checkVertexPath, type VertexEdit } from './geometry/vertex-edits.ts'
import { inBatches, planImport, reorder, type Write } from './import.ts'
import { MEMBER, readMembers, withBounds } from './members.ts'
import { ranksFor } from './ranks.ts'
import { freeze, type Row } from './row.ts'
import { contentOf, createFeature, deleteFeature, restoreFeature } from './stored-feature.ts'
import { realColumns, realMarkers } from './text/reals.ts'
import type {
  Feature,
  FeatureChanges,
  FeatureCollection,
  FeatureConflict,
  FeatureProblem,
  FeatureRef,
  Geometry,
  GeometryOptions,
  ImportOptions,
  Position,
  Properties,
  VertexPath,
} from './types.ts'

/**
 * An ordered collection of GeoJSON features. Each has a key that never changes. A returned feature is frozen, and stays
 * the same object until it is edited. Invalid GeoJSON throws `CORE_VALUE_INVALID` and changes nothing, and editing an
 * unknown feature throws `CORE_POSITION_INVALID`.
 * @typeParam P the type of the properties. It is not checked at run time.
 */
export class Features<P = Properties> extends Handle {
  readonly #map: OrMap
  readonly #index: FeatureIndex
  readonly #newId: () => string

  /** Called by the `features` spec. @internal */
  constructor(map: OrMap) {
    super()
    this.#map = map
    this.#index = FeatureIndex.of(map)
    this.#newId = takenIds(map)
  }

  /** For `purge`. @internal */
  get [$.parts](): readonly [OrMap] {
    return [this.#map]
  }

  /** For the import of editable exports. @internal */
  static indexOf(map: Features): FeatureIndex {
    return map.#index
  }

  /** Makes the map equal to a collection, feature, geometry or array of features, by writing only the difference. */
  set(geoJson: object, options: ImportOptions = {}): void {
    this.#run(planImport(this.#index, geoJson, options, true))
  }

  /** Like `set`, but keeps the features that `geoJson` lacks, and appends new ones. */
  merge(geoJson: object, options: ImportOptions = {}): void {
    this.#run(planImport(this.#index, geoJson, options, false))
  }

  /**
   * Splits `set` or `merge` into steps of about 1 MB, for files that are too large for one change. Run them in order:
   * `for (const step of doc.root.map.steps('set', file)) doc.change((root) => step(root.map))`.
   */
  steps(method: 'set' | 'merge', geoJson: object, options: ImportOptions = {}): ((map: Features<P>) => void)[] {
    if (method !== 'set' && method !== 'merge') refuse('CORE_VALUE_INVALID', 'expected "set" or "merge"')
    return inBatches(planImport(this.#index, geoJson, options, method === 'set')).map(
      (writes) => (map) => map.#run(writes),
    )
  }

  #run(writes: readonly Write[]): void {
    this.#map[$.requireOpen]()
    for (const write of writes) write.run(this.#index)
  }

  /** Appends a feature or geometry and returns its key. A feature without an `id` gets its key as `id`. */
  add(feature: FeatureChanges<P> | Geometry): string {
    const checked = changed({ type: 'Feature', properties: {}, geometry: null }, feature)
    // All seeds draw the same ids, so the content is part of the key too.
    const key = nameFor(this.#newId() + JSON.stringify(checked), (name) => this.#index.isUnused(name))
    const text = JSON.stringify(contentOf({ id: key, ...checked }))
    createFeature(this.#index.entries(key), text, Math.floor(this.#index.lastRank) + 1)
    return key
  }

  /** Writes the given geometry, properties or other members of a feature, and leaves the rest unchanged. */
  update(ref: FeatureRef, changes: FeatureChanges<P> | Geometry, options: GeometryOptions = {}): void {
    const row = this.#editable(ref)
    this.#index.stored(row).write(row.feature, changed(row.feature, changes), checkTolerance(options.tolerance))
  }

  /** Moves one vertex. A ring's first and closing positions are the same vertex. */
  moveVertex(ref: FeatureRef, at: VertexPath, position: Position): void {
    this.#editVertex(ref, { kind: 'move', at: checkVertexPath(at), position: checkPosition(position, 'position') })
  }

  /** Inserts a vertex before the one at `at`, or at the end if the last index is the length of a line. */
  insertVertex(ref: FeatureRef, at: VertexPath, position: Position): void {
    this.#editVertex(ref, { kind: 'insert', at: checkVertexPath(at), position: checkPosition(position, 'position') })
  }

  /** Deletes one vertex. A line keeps at least two, and a ring three. */
  deleteVertex(ref: FeatureRef, at: VertexPath): void {
    this.#editVertex(ref, { kind: 'delete', at: checkVertexPath(at) })
  }

  #editVertex(ref: FeatureRef, edit: VertexEdit): void {
    const row = this.#editable(ref)
    this.#index.stored(row).editVertex(row.feature, edit)
  }

  /** Appends vertices to a LineString, a MultiPoint or the last line of a MultiLineString, at any length in O(1). */
  appendVertices(ref: FeatureRef, positions: readonly Position[]): void {
    const row = this.#editable(ref)
    if (!Array.isArray(positions)) refuse('CORE_VALUE_INVALID', 'expected an array of positions')
    const added = Array.from(positions, (position, i) => checkPosition(position, `positions[${i}]`))
    if (added.length === 0) return
    row.track ??= this.#index.stored(row).track()
    if (row.track) row.track.append(this.#index.unlisted(row.key), added)
    else this.update(row.key, appendedTo(row.feature.geometry, added))
  }

  /** Moves a whole feature by degrees of longitude and latitude. Concurrently edited vertices move along. */
  translate(ref: FeatureRef, offset: readonly [east: number, north: number]): void {
    const { geometry } = this.#editable(ref).feature
    if (!isPosition(offset) || offset.length > 2) refuse('CORE_VALUE_INVALID', 'expected an offset: [east, north]')
    if (geometry) this.update(ref, { geometry: toGeometry(shiftedShape(shapeOf(geometry), offset)) })
  }

  /** Puts a feature before another in the drawing order, or by default last. */
  reorder(ref: FeatureRef, before?: FeatureRef): void {
    const [row, next] = [this.#editable(ref), before === undefined ? undefined : this.#editable(before)]
    if (row === next) return
    const rows = this.#index.visible.filter((each) => each !== row)
    rows.splice(next ? rows.indexOf(next) : rows.length, 0, row)
    const ranks = ranksFor(
      rows.map((each) => (each === row ? undefined : each.rank)),
      this.#index.lastRank,
    )
    this.#run(rows.flatMap((each, i) => reorder(each, ranks[i] as number)))
  }

  #editable(ref: FeatureRef): Row {
    this.#map[$.requireOpen]()
    const name = typeof ref === 'object' ? 'object: pass its key or id' : JSON.stringify(ref)
    return this.#only(ref) ?? refuse('CORE_POSITION_INVALID', `unknown feature ${name}`)
  }

  #only(ref: FeatureRef, isDeleted = false): Row | undefined {
    const [row, other] = this.#index.find(ref, isDeleted)
    if (other) refuse('CORE_POSITION_INVALID', `several features have the id ${JSON.stringify(other.id)}: pass a key`)
    return row
  }

  /** Deletes a feature, unless somebody edits it concurrently. Returns whether it existed. */
  delete(ref: FeatureRef): boolean {
    const row = this.#only(ref)
    if (row) deleteFeature(this.#index.entries(row.key))
    return row !== undefined
  }

  /** Deletes all features and the collection's foreign members. */
  clear(): void {
    this.set([])
  }

  /** Returns the deleted features that `restore` can bring back. */
  deleted(): Feature<P>[] {
    return this.#features(this.#index.deleted)
  }

  /** Restores a deleted feature. Returns false if there is none. */
  restore(ref: FeatureRef): boolean {
    const row = this.#only(ref, true)
    if (row) restoreFeature(this.#index.entries(row.key))
    return row !== undefined
  }

  /** Returns a feature, or undefined if it is deleted or unknown. For a repeated id, returns the first. */
  get(ref: FeatureRef): Feature<P> | undefined {
    return this.#index.find(ref)[0]?.feature as Feature<P> | undefined
  }

  /** Returns whether a feature exists and is not deleted. */
  has(ref: FeatureRef): boolean {
    return this.#index.find(ref).length > 0
  }

  /** Returns the key of a feature, even a deleted one. */
  keyOf(ref: FeatureRef): string | undefined {
    return (this.#only(ref) ?? this.#only(ref, true))?.key
  }

  /** The number of features. */
  get size(): number {
    return this.#index.visible.length
  }

  /** Returns the keys of the features, in order. */
  keys(): string[] {
    return this.#index.visible.map(({ key }) => key)
  }

  /** Returns the features with their keys, in order. */
  entries(): [key: string, feature: Feature<P>][] {
    return this.#index.visible.map(({ key, feature }) => [key, feature as Feature<P>])
  }

  /** Iterates over the features. */
  [Symbol.iterator](): IterableIterator<Feature<P>> {
    return this.#features(this.#index.visible).values()
  }

  /** Returns the names of the layers, in the order of their first features. */
  layers(): string[] {
    return [...new Set(this.#index.visible.map(({ feature }) => feature.layer))].filter(
      (name) => typeof name === 'string',
    )
  }

  /** Returns the features of a layer, or for undefined, those without a layer. */
  layer(name: string | undefined): FeatureCollection<P> {
    const rows = this.#index.visible.filter(({ feature }) => feature.layer === name)
    const reals = realColumns(readMembers(this.#index.entries(''), MEMBER, {}))
    return { type: 'FeatureCollection', ...realMarkers(reals), features: this.#features(rows) }
  }

  /**
   * Returns the features with a part whose bounding box touches `[west, south, east, north]`. If west is greater than
   * east, the box crosses the antimeridian. O(features).
   */
  within(bbox: readonly number[]): Feature<P>[] {
    const touches = touching(bbox)
    const rows = this.#index.visible.filter((row) => {
      row.boxes ??= boxesOf(row.feature.geometry)
      return row.boxes.some(touches)
    })
    return this.#features(rows)
  }

  /** Returns the edits that concurrent ones have hidden. */
  conflicts(): FeatureConflict[] {
    const index = this.#index
    return index.visible.flatMap((row) => {
      row.conflicts ??= index.isEdited(row.key)
        ? Array.from(index.stored(row).choices(), ({ conflict }) => freeze(conflict))
        : []
      return row.conflicts
    })
  }

  /** Makes a hidden edit win. Returns false if `conflicts()` no longer lists it. */
  prefer(conflict: FeatureConflict): boolean {
    const row = this.#only(conflict.key)
    const choices = row ? this.#index.stored(row).choices() : []
    const choice = choices.find((each) => isSameConflict(each.conflict, conflict))
    choice?.prefer()
    return choice !== undefined
  }

  /** Accepts a feature as it shows, which clears all its conflicts. */
  resolve(ref: FeatureRef): void {
    this.#index.stored(this.#editable(ref)).dismissConflicts()
  }

  /** Returns what GeoJSON allows but other tools may reject, such as a ring that crosses itself after a merge. */
  problems(): FeatureProblem[] {
    const ids = new Set<string>()
    const found = this.#index.visible.flatMap((row): FeatureProblem[] => {
      const { key, feature } = row
      row.problems ??= feature.geometry ? problemsOf(shapeOf(feature.geometry)) : []
      const problems = row.problems.map((problem) => ({ key, ...problem }))
      if (feature.id === undefined) return problems
      const id = JSON.stringify([feature.layer, feature.id])
      if (ids.has(id)) problems.push({ key, kind: 'repeated-id' })
      ids.add(id)
      return problems
    })
    return [...found, ...this.#index.unreadable.map((key) => ({ key, kind: 'unreadable' as const }))]
  }

  /** Returns the map as a FeatureCollection. */
  toJSON(): FeatureCollection<P> {
    const features = this.#features(this.#index.visible)
    const members = readMembers(this.#index.entries(''), MEMBER, {})
    return {
      type: 'FeatureCollection',
      ...withBounds(members, () => features.map(({ geometry }) => geometry)),
      features,
    }
  }

  #features(rows: readonly Row[]): Feature<P>[] {
    return rows.map(({ feature }) => feature as Feature<P>)
  }
}

/** Applies the argument of `add` or `update` to a feature, and validates the result. */
function changed(feature: Feature, changes: unknown): Feature {
  const {
    properties,
    geometry = feature.geometry,
    ...members
  } = objectAt(isGeometry(changes) ? { geometry: changes } : changes, '')
  const merged = properties && { ...feature.properties, ...objectAt(properties, 'properties') }
  return checkFeature({
    ...feature,
    ...members,
    geometry,
    properties: merged === undefined ? feature.properties : merged,
  })
}
