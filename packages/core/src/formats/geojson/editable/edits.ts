/** Plans the writes for an editable export: only what its editor has changed, to the features that its keys name. */
import { isSameJson } from '../../../codec/difference.ts'
import type { JsonValue } from '../../../codec/json.ts'
import { pushTo } from '../../../lists.ts'
import { hashOf } from '../../../revocable/features/entries.ts'
import { editorOf } from '../../fingerprints.ts'
import { shown, type Warning } from '../../warnings.ts'
import { checkFeature } from '../check.ts'
import type { FeatureIndex } from '../feature-index.ts'
import { creator, remove, rewrite, rewriteMembers, type Write } from '../import.ts'
import { MEMBER, membersOf, PROPERTY, readMembers } from '../members.ts'
import { labelOf, nameOfCell } from '../review.ts'
import type { Row } from '../row.ts'
import { contentOf } from '../stored-feature.ts'
import { isRealMarker, realColumns, realMarkers } from '../text/reals.ts'
import type { Feature, FeatureCollection } from '../types.ts'
import { propertyOf } from './columns.ts'
import { cellsOf, digestOfFeature, EDITABLE_MEMBER, GEOMETRY, LAYER, type Origin } from './origin.ts'
import { Receipt } from './receipt.ts'
import { Table } from './table.ts'

export interface EditOptions {
  readonly layer: string | undefined
  readonly tolerance: number
  readonly isComplete: boolean
}

export interface Sides {
  /** The map to write to. */
  readonly seen: FeatureIndex
  readonly present: FeatureIndex
  /** Whether `seen` is the very state that was exported. */
  readonly isAtBase: boolean
}

/** An exported feature, and what the file makes of it. */
interface Edited {
  readonly row: Row
  readonly origin: Origin
  readonly filed: Feature
  readonly wanted: Feature
}

/** GDAL writes these members itself. */
const CONVERTER_MEMBERS = ['name', 'crs', 'bbox', 'xy_coordinate_resolution', EDITABLE_MEMBER]

export class Edits {
  readonly writes: Write[]
  readonly warnings: Warning[] = []
  readonly #sides: Sides
  readonly #options: EditOptions
  readonly #table: Table
  /** The exported features that the file still has, by key. A GIS copies the key when it splits or copies one. */
  readonly #edited = new Map<string, Edited[]>()

  /** @param origins that of each feature of the file, or undefined for a new one. */
  constructor(file: FeatureCollection, origins: readonly (Origin | undefined)[], sides: Sides, options: EditOptions) {
    this.#sides = sides
    this.#options = options
    const rows = origins.map((origin) => origin && sides.seen.row(origin.key))
    const pairs = file.features.map((filed, i) => ({ filed, stored: rows[i]?.feature }))
    const medium = EDITABLE_MEMBER in file ? 'geopackage' : 'shapefile'
    this.#table = new Table(pairs, { medium, tolerance: options.tolerance })
    const added: Feature[] = []
    for (const [i, filed] of file.features.entries()) {
      const [row, origin] = [rows[i], origins[i]]
      if (origin === undefined) added.push(this.#table.added(filed))
      else if (row === undefined) this.#warn('not-imported', `${labelOf(origin.key, filed)} is no longer in the map`)
      else
        pushTo(this.#edited, row.key, {
          row,
          origin,
          filed,
          wanted: this.#inLayer(this.#table.edited(filed, row.feature)),
        })
    }
    const edited = [...this.#edited.values()].map(originalFirst)
    const copies = edited.flatMap((each) => each.slice(1)).map(({ wanted: { id: _, ...copy } }) => copy)
    this.writes = [
      ...this.#writeMembers(file),
      ...edited.flatMap(([original]) => this.#update(original as Edited)),
      ...this.#add([...added, ...copies]),
      ...this.#delete(),
    ]
    this.#reportColumns()
  }

  #warn(kind: Warning['kind'], message: string): void {
    this.warnings.push({ kind, message })
  }

  #inLayer(feature: Feature, layer = this.#options.layer): Feature {
    return layer === undefined ? feature : { ...feature, layer }
  }

  #update({ row, origin, filed, wanted }: Edited): Write[] {
    const { key, feature } = row
    const id = this.#table.idOf(filed)
    if (id !== undefined && feature.id !== undefined && `${id}` !== `${feature.id}`) {
      this.#warn('not-imported', `${labelOf(key, feature)} keeps its id, although the file has ${shown(id)}`)
    }
    if (isSameJson(contentOf(feature), contentOf(wanted))) return []
    const present = this.#sides.present.row(key)
    if (present?.isDeleted !== false) return this.#skipDeleted({ row, origin, filed, wanted })
    const receipt = new Receipt(this.#sides.present, key, origin.base)
    const isAsExported = digestOfFeature(feature) === origin.digest
    const [before, after, now] = [cellsOf(feature), cellsOf(wanted), cellsOf(present.feature)]
    let result = wanted
    for (const name of differingCells(feature, wanted)) {
      const [stored, value] = [before.get(name) ?? null, after.get(name) ?? null]
      const editor = isAsExported ? 'file' : editorOf(origin.fingerprints, name, stored, value)
      const isThere =
        receipt.has(name, value) || (!isSameJson(stored, value) && isSameJson(now.get(name) ?? null, value))
      const isWanted = editor !== 'document' && !isThere
      const obstacle =
        isWanted && (editor === 'both' ? changedTwice(name, value) : importedBefore(name, receipt, wanted))
      if (obstacle) this.#warn('not-imported', `${labelOf(key, feature)}: ${nameOfCell(name)} ${obstacle}`)
      if (isWanted && !obstacle) receipt.add(name, value)
      else result = withCellOf(feature, name, result)
    }
    return [...rewrite(row, checkFeature(result), 0), ...receipt.writes()]
  }

  /** Filling a column edits every row, which must not bring back what was deleted meanwhile. */
  #skipDeleted({ row: { key, feature }, origin, wanted }: Edited): Write[] {
    if (digestOfFeature(wanted) === origin.digest) return []
    this.#warn('not-imported', `${labelOf(key, feature)} was deleted since the export; restore it to import its edits`)
    return []
  }

  /** The layer to which the export was limited. */
  get #exportedLayer(): string | undefined {
    for (const [first] of this.#edited.values()) {
      if (first?.origin.scope !== 'l') continue
      const layer = first.row.feature.layer
      if (layer !== undefined && editorOf(first.origin.fingerprints, LAYER, layer, null) === 'file') return layer
    }
    return undefined
  }

  #add(features: readonly Feature[]): Write[] {
    const { seen, present } = this.#sides
    const [create, layer] = [creator(seen), this.#exportedLayer]
    const next = Math.floor(present.lastRank) + 1
    return features.flatMap((each, i) => {
      const feature = checkFeature(this.#inLayer(each, this.#options.layer ?? each.layer ?? layer))
      // A key is the hash of the first content, so an earlier import of the same file has used this one.
      let key = hashOf(JSON.stringify(contentOf(feature)))
      while (this.#edited.has(key) || (this.#sides.isAtBase && seen.row(key))) key = hashOf(key)
      return present.row(key) ? [] : create(feature, next + i)
    })
  }

  #delete(): Write[] {
    const { seen, present, isAtBase } = this.#sides
    const { isComplete } = this.#options
    const scopes = new Set(Array.from(this.#edited.values(), ([first]) => first?.origin.scope))
    const layer = this.#options.layer ?? this.#exportedLayer
    const isKnown = isAtBase && !scopes.has('s') && (layer !== undefined || !scopes.has('l'))
    if (!isKnown && !isComplete) return []
    const lacking = seen.visible.filter(
      ({ key, feature }) =>
        !this.#edited.has(key) &&
        (layer === undefined || feature.layer === layer) &&
        present.row(key)?.isDeleted === false,
    )
    if (isKnown && isComplete) {
      for (const { key, feature } of lacking) {
        if (isSameJson(present.row(key)?.feature, feature)) continue
        this.#warn('not-deleted', `${labelOf(key, feature)} is not in the file, but stays because it was edited since`)
      }
      return lacking.filter(({ key, feature }) => isSameJson(present.row(key)?.feature, feature)).map(remove)
    }
    const cause = isAtBase ? 'the export was only a part of the map' : 'it may be newer than the export'
    const reason = isComplete ? `stays because ${cause}` : 'stays unless you import with "replace"'
    for (const { key, feature } of lacking) {
      this.#warn('not-deleted', `${labelOf(key, feature)} is not in the file, and ${reason}`)
    }
    return []
  }

  /** Like `merge`, this adds members to the collection and changes none. */
  #writeMembers(file: FeatureCollection): Write[] {
    const { seen } = this.#sides
    const { properties, examples } = this.#table.columns
    const reals = realColumns(file).flatMap((column) => properties.get(column) ?? [])
    const filed = Object.entries(membersOf(file)).filter(
      ([name]) => !CONVERTER_MEMBERS.includes(name) && !isRealMarker(name),
    )
    const stored = readMembers(seen.entries(''), MEMBER, {})
    for (const [name, value] of filed) {
      if (!Object.hasOwn(stored, name) || isSameJson(stored[name], value)) continue
      this.#warn(
        'not-imported',
        `the collection keeps its member ${shown(name)}, although the file has ${shown(value)}`,
      )
    }
    const added = { ...Object.fromEntries(filed), ...realMarkers(reals.filter((name) => !examples.has(name))) }
    return rewriteMembers(seen, added, false)
  }

  #reportColumns(): void {
    const edited = [...this.#edited.values()].flat()
    for (const name of this.#table.columns.missing) {
      const wasExported = ({ row, origin }: Edited): boolean =>
        editorOf(origin.fingerprints, PROPERTY + name, propertyOf(row.feature, name), null) === 'file' &&
        propertyOf(row.feature, name) !== null
      if (!edited.some(wasExported)) continue
      this.#warn('converted', `the file has no column ${shown(name)}, so its values stay; write null to clear them`)
    }
    for (const warning of this.#table.warnings()) this.warnings.push(warning)
  }
}

function changedTwice(name: string, value: JsonValue): string {
  const lost = name === GEOMETRY ? 'geometry' : shown(value)
  return `has changed since the export, whose version is no longer kept; the file's ${lost} was not imported`
}

/** Two versions of a line from one base would merge, and repeat the vertices that both have added. */
function importedBefore(name: string, receipt: Receipt, { geometry }: Feature): string | false {
  const wouldMerge = name === GEOMETRY && geometry?.type !== 'Point' && receipt.hasAny(name)
  return wouldMerge && 'was already imported from this export in another form; export again to edit it further'
}

/** Sorts the features that have one key by the number of their edits. */
function originalFirst(all: readonly Edited[]): readonly Edited[] {
  const edits = ({ row, wanted }: Edited): number => differingCells(row.feature, wanted).length
  return all.length > 1 ? all.toSorted((a, b) => edits(a) - edits(b)) : all
}

function differingCells(a: Feature, b: Feature): string[] {
  const [first, second] = [cellsOf(a), cellsOf(b)]
  return [...new Set([...first.keys(), ...second.keys()])].filter((name) =>
    name === GEOMETRY
      ? !isSameJson(a.geometry, b.geometry)
      : !second.has(name) || !isSameJson(first.get(name), second.get(name) ?? null),
  )
}

/** Returns `feature` with one value of `source`. */
function withCellOf(source: Feature, cell: string, feature: Feature): Feature {
  const name = cell.slice(1)
  const copied = <T extends object>(from: T, to: T): T => {
    const others = Object.entries(to).filter(([each]) => each !== name)
    return Object.fromEntries([...others, ...Object.entries(from).filter(([each]) => each === name)]) as T
  }
  if (cell === GEOMETRY) return { ...feature, geometry: source.geometry }
  if (cell.startsWith(MEMBER)) return copied(source, feature)
  const properties = copied(source.properties ?? {}, feature.properties ?? {})
  return { ...feature, properties: Object.keys(properties).length > 0 || source.properties ? properties : null }
}
