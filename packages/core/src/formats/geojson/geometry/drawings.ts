/** A feature's geometry is one of its drawings. Replaced ones stay, so that concurrent edits of them are not lost. */
import { refuse } from '../../../errors.ts'
import { digestOf, drawingOf, type Entries, FIRST, nameFor, PURGED } from '../../../revocable/features/entries.ts'
import { checkGeometry } from '../check.ts'
import type { Geometry, VertexPath } from '../types.ts'
import { isEditOf } from './align.ts'
import { inForm } from './forms.ts'
import { ShapeReader, type StoredShape } from './read.ts'
import { type Shape, shapeOf, toGeometry } from './shape.ts'
import { snapped } from './snap.ts'
import { Track } from './track.ts'
import { alignmentFor, type VertexEdit, writeVertexEdit } from './vertex-edits.ts'
import { ID_LENGTH, writeShape } from './write.ts'

/** Matches the entries of a drawing that hide nothing: its content, its runs, its form and its dismissals. */
const ADDITION = /^\/[0-9a-z]*(\*|-|~\w+|(#\d+)?|(\/\w+)*\+[0-9a-z]+(#\d+)?)$/

export class Drawings {
  /** The path of the drawing that shows. */
  readonly current: string
  readonly #entries: Entries
  readonly #first: Geometry | null
  #reader: ShapeReader | undefined

  constructor(entries: Entries, first: Geometry | null) {
    this.#entries = entries
    // A first drawing that has returned after a purge has content of its own.
    this.#first = entries.content(FIRST, (value) => checkGeometry(value)) ?? first
    const chosen = entries.get('@')
    this.current = typeof chosen === 'string' && entries.has(chosen) && drawingOf(chosen) === chosen ? chosen : FIRST
  }

  geometry(path: string = this.current): Geometry | null {
    const drawn = this.#drawn(path)
    return drawn && this.#entries.paths.length > 0 ? inForm(drawn, this.#entries.get(`${path}*`)) : drawn
  }

  /** Returns a geometry in the form in which it was drawn. Digests cover this one. */
  #drawn(path: string): Geometry | null {
    if (this.#entries.paths.length === 0) return this.#first
    const shape = this.#shape(path)
    return shape && toGeometry(shape)
  }

  #shape(path: string): StoredShape | null {
    const original = path === FIRST ? this.#first : this.#entries.content(path, (value) => checkGeometry(value))
    this.#reader ??= new ShapeReader(this.#entries)
    return original ? this.#reader.read(path, shapeOf(original)) : null
  }

  /** @param tolerance how far a position may differ without counting as an edit. */
  write(geometry: Geometry | null, tolerance = 0): void {
    const stored = this.#shape(this.current)
    const wanted = stored && geometry && snapped(shapeOf(inForm(geometry, stored.kind)), stored, tolerance)
    if (!wanted || !continues(stored, wanted, geometry.type)) {
      this.#redraw(geometry)
      return
    }
    writeShape(this.#entries, stored, wanted)
    const form = `${this.current}*`
    if ((this.#entries.get(form) ?? stored.kind) !== geometry.type) this.#entries.edit(form, geometry.type)
  }

  /** @param shown the result of `geometry()`, to which the edit's path refers. */
  editVertex(shown: Geometry | null, edit: VertexEdit): void {
    const stored = this.#shape(this.current)
    if (!stored || !shown) refuse('CORE_POSITION_INVALID', 'the feature has no geometry')
    if (stored.kind !== 'Point' && shown.type !== 'Point') {
      writeVertexEdit(this.#entries, stored, { ...edit, at: storedPath(edit.at, shown, stored) })
      return
    }
    // A single point cannot take further vertices, so its multi form is then drawn anew.
    const shape = shapeOf(shown)
    const positions = alignmentFor(shape, edit, edit.at).items.map(([position]) => position)
    this.write(toGeometry({ ...shape, positions }))
  }

  track(): Track | undefined {
    const stored = this.#shape(this.current)
    return stored && this.#entries.get(`${this.current}*`) !== 'Point' ? Track.of(this.#entries, stored) : undefined
  }

  #redraw(geometry: Geometry | null): void {
    const path = this.#add(geometry)
    this.#entries.withdrawOnUndo(path, () => digestOf(geometry))
    this.choose(path)
  }

  #add(geometry: Geometry | null): string {
    const entries = this.#entries
    const text = JSON.stringify(geometry)
    const isFree = (name: string): boolean => !entries.has(`/${name}`) && !entries.has(`/${name}${PURGED}`)
    const path = `/${nameFor(this.current + text, isFree, ID_LENGTH)}`
    entries.addContent(path, text)
    return path
  }

  /**
   * Returns the drawings that a purge drops: the dismissed ones and the current one, or none if nothing in them is
   * hidden. Undo must not choose a dropped drawing, so the current one is never kept without the others.
   */
  outdated(): string[] {
    const rivals = this.rivals()
    const dismissed = this.#hidden().filter((path) => !rivals.includes(path))
    const isEdited = this.#entries.paths.some((path) => drawingOf(path) === this.current && !ADDITION.test(path))
    return dismissed.length > 0 || isEdited ? [this.current, ...dismissed] : []
  }

  /** Replaces the result of `outdated` with a copy of the geometry that shows. */
  purge(outdated: readonly string[]): void {
    const entries = this.#entries
    const geometry = this.geometry()
    const copy = this.#add(geometry)
    // The copy gives way to a concurrent drawing, and is then no conflict.
    entries.set(`${copy}-`, digestOf(geometry))
    entries.setYielding('@', copy)
    for (const path of entries.paths) if (outdated.includes(drawingOf(path) ?? '')) entries.remove(path)
    for (const path of outdated) entries.set(path + PURGED, path === this.current && copy)
  }

  choose(path: string): void {
    this.dismiss(this.current)
    this.#entries.edit('@', path)
  }

  /** Records that somebody has seen a drawing as it is now, and prefers another. */
  dismiss(path: string): void {
    this.#entries.set(`${path}-`, digestOf(this.#drawn(path)))
  }

  /** Returns the paths of the drawings that do not show. */
  #hidden(): string[] {
    const later = this.#entries.paths.filter((path) => path !== FIRST && drawingOf(path) === path)
    const all = this.#entries.has(FIRST + PURGED) ? later : [FIRST, ...later]
    return all.filter((path) => path !== this.current)
  }

  /** Returns the paths of the hidden drawings that nobody has dismissed in their present state. */
  rivals(): string[] {
    return this.#hidden().filter((path) => !this.#entries.tombstones(path).includes(digestOf(this.#drawn(path))))
  }
}

/** A single part continues a multi form only if it is an edit of one of its parts. */
function continues(stored: Shape, wanted: Shape, form: Geometry['type']): boolean {
  if (!isEditOf(stored, wanted)) return false
  const isSinglePart = stored.kind === `Multi${form}` && form !== 'Point'
  return !isSinglePart || stored.parts.some((part) => isEditOf(part, wanted.parts[0] as Shape))
}

function storedPath(at: VertexPath, { type }: Geometry, { kind }: Shape): VertexPath {
  if (type === kind) return at
  if (kind === `Multi${type}`) return [0, ...at]
  return at[0] === 0 ? at.slice(1) : []
}
