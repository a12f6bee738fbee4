/** One feature: the content with which it was created, and the edits since then. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray } from '../../codec/json-shapes.ts'
import { type Entries, FIRST, PURGED } from '../../revocable/features/entries.ts'
import { noteDeleted, noteShown } from '../../revocable/features/purges.ts'
import type { Expiring } from '../../revocable/hidden.ts'
import { checkFeature, objectAt } from './check.ts'
import { type Choice, hiddenDrawings, hiddenWrites } from './conflicts.ts'
import { Drawings } from './geometry/drawings.ts'
import type { Track } from './geometry/track.ts'
import type { VertexEdit } from './geometry/vertex-edits.ts'
import { MEMBER, membersOf, PROPERTY, readMembers, withBounds, writeMembers } from './members.ts'
import type { Feature, Geometry, Properties } from './types.ts'

/** Returns what is stored of a new feature. */
export function contentOf(feature: Feature): JsonValue {
  return [membersOf(feature), feature.properties, feature.geometry]
}

export function createFeature(entries: Entries, text: string, rank: number): void {
  entries.addContent('', text, rank)
  noteShown(entries)
  entries.withdrawOnUndo('')
}

/** Removes only the marks of the edits that this replica has seen. Any other mark keeps the feature. */
export function deleteFeature(entries: Entries): void {
  entries.remove('!')
  entries.set('-', true)
  noteDeleted(entries)
}

export function restoreFeature(entries: Entries): void {
  noteShown(entries)
  entries.remove(PURGED)
  entries.removeTombstones('')
  entries.markEdited()
}

/** A view of the entries as they were when it was created. Read it again after writing. */
export class StoredFeature {
  readonly rank: number
  readonly #entries: Entries
  readonly #content: readonly [members: Properties, properties: Properties | null, geometry: Geometry | null]
  readonly #members: Properties
  readonly #properties: Properties | null
  readonly #drawings: Drawings

  /** Returns undefined if the content is missing or invalid. */
  static read(entries: Entries): StoredFeature | undefined {
    return entries.content('', (content, [rank]) => {
      const [members, properties, geometry] = isArray(content) ? content : []
      const { bbox, ...others } = objectAt(members, '')
      const original = checkFeature({ ...others, type: 'Feature', properties, geometry })
      return new StoredFeature(entries, original, bbox ? { ...others, bbox } : others, entries.get('^') ?? rank)
    })
  }

  private constructor(entries: Entries, original: Feature, members: Properties, rank: unknown) {
    const properties = readMembers(entries, PROPERTY, original.properties ?? {})
    const isNull = entries.get('?') ?? original.properties === null
    this.rank = typeof rank === 'number' ? rank : 0
    this.#entries = entries
    this.#content = [members, original.properties, original.geometry]
    this.#members = readMembers(entries, MEMBER, members)
    this.#properties = isNull && Object.keys(properties).length === 0 ? null : properties
    this.#drawings = new Drawings(entries, original.geometry)
  }

  get isDeleted(): boolean {
    return this.#entries.isDeleted
  }

  toJSON(): Feature {
    const geometry = this.#drawings.geometry()
    const { id, ...members } = withBounds(this.#members, () => [geometry])
    const hasId = typeof id === 'string' || typeof id === 'number'
    return { type: 'Feature', ...(hasId && { id }), ...members, properties: this.#properties, geometry }
  }

  /** @param present the result of `toJSON`. */
  write(present: Feature, wanted: Feature, tolerance = 0): void {
    const entries = this.#entries
    const { properties, geometry } = wanted
    writeMembers(entries, MEMBER, this.#members, membersOf(wanted))
    writeMembers(entries, PROPERTY, this.#properties ?? {}, properties ?? {})
    const isEmptied = Object.keys(properties ?? {}).length === 0 && !isSameJson(this.#properties, properties)
    if (isEmptied) entries.edit('?', properties === null)
    if (!isSameJson(present.geometry, geometry)) this.#drawings.write(geometry, tolerance)
  }

  /** @param present the result of `toJSON`. */
  editVertex(present: Feature, edit: VertexEdit): void {
    this.#drawings.editVertex(present.geometry, edit)
  }

  track(): Track | undefined {
    return this.#drawings.track()
  }

  choices(): Choice[] {
    const entries = this.#entries
    return [...hiddenDrawings(entries, this.#drawings), ...entries.paths.flatMap((path) => hiddenWrites(entries, path))]
  }

  dismissConflicts(): void {
    const entries = this.#entries
    for (const path of this.#drawings.rivals()) this.#drawings.dismiss(path)
    for (const path of entries.paths) {
      if (hiddenWrites(entries, path).length > 0) entries.set(path, entries.get(path) as JsonValue)
    }
  }

  /** Returns the purge of the geometry and the original values that edits have replaced, if there are any. */
  overwritten(): Expiring | undefined {
    const outdated = this.#drawings.outdated()
    const [members, properties, geometry] = this.#content
    const content = [
      withEdits(members, this.#members),
      properties && withEdits(properties, this.#properties ?? {}),
      outdated.includes(FIRST) ? null : geometry,
    ]
    const isStale = !isSameJson(content, this.#content)
    if (!isStale && outdated.length === 0) return undefined
    const purge = (): void => {
      if (outdated.length > 0) this.#drawings.purge(outdated)
      if (isStale) this.#entries.replaceContent(JSON.stringify(content))
    }
    return { seconds: 0, rewrittenBytes: JSON.stringify(this).length, purge }
  }
}

/** Gives the original members their present values. Members that were added later stay edits. */
function withEdits(original: Properties, present: Properties): Properties {
  const kept = Object.keys(original).filter((name) => Object.hasOwn(present, name))
  return Object.fromEntries(kept.map((name) => [name, present[name] as JsonValue]))
}
