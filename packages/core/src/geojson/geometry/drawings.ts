/** A feature's geometry is one of its drawings. Replaced ones stay, so that concurrent edits of them are not lost. */
import { checkGeometry } from '../check.ts'
import { digestOf, type Entries, nameFor } from '../entries.ts'
import type { Geometry } from '../types.ts'
import { isEditOf } from './align.ts'
import { ShapeReader, type StoredShape } from './read.ts'
import { shapeOf, toGeometry } from './shape.ts'
import { ID_LENGTH, writeShape } from './write.ts'

/** The path of the drawing with which the feature was created. */
const FIRST = '/'
const DRAWING = /^\/[0-9a-z]*/

/** Returns the drawing to which an entry belongs, if any. */
export const drawingOf = (path: string): string | undefined => DRAWING.exec(path)?.[0]

export class Drawings {
  /** The path of the drawing that shows. */
  readonly current: string
  readonly #entries: Entries
  readonly #first: Geometry | null
  #reader: ShapeReader | undefined

  constructor(entries: Entries, first: Geometry | null) {
    this.#entries = entries
    this.#first = first
    const chosen = entries.get('@')
    this.current = typeof chosen === 'string' && entries.has(chosen) && drawingOf(chosen) === chosen ? chosen : FIRST
  }

  geometry(path: string = this.current): Geometry | null {
    if (this.#entries.paths.length === 0) return this.#first
    const shape = this.#shape(path)
    return shape && toGeometry(shape)
  }

  #shape(path: string): StoredShape | null {
    const original = path === FIRST ? this.#first : this.#entries.content(path, (value) => checkGeometry(value))
    this.#reader ??= new ShapeReader(this.#entries)
    return original ? this.#reader.read(path, shapeOf(original)) : null
  }

  write(geometry: Geometry | null): void {
    const [stored, wanted] = [this.#shape(this.current), geometry && shapeOf(geometry)]
    if (stored && wanted && isEditOf(stored, wanted)) writeShape(this.#entries, stored, wanted)
    else this.#redraw(geometry)
  }

  #redraw(geometry: Geometry | null): void {
    const entries = this.#entries
    const text = JSON.stringify(geometry)
    const path = `/${nameFor(this.current + text, (name) => !entries.has(`/${name}`), ID_LENGTH)}`
    entries.addContent(path, text)
    entries.withdrawOnUndo(path, () => digestOf(geometry))
    this.choose(path)
  }

  choose(path: string): void {
    this.dismiss(this.current)
    this.#entries.edit('@', path)
  }

  /** Records that somebody has seen a drawing as it is now, and prefers another. */
  dismiss(path: string): void {
    this.#entries.set(`${path}-`, digestOf(this.geometry(path)))
  }

  /** Returns the paths of the drawings that do not show, except the first. */
  replaced(): string[] {
    return this.#entries.paths.filter((path) => path !== this.current && path !== FIRST && drawingOf(path) === path)
  }

  /** Returns the paths of the hidden drawings that nobody has dismissed in their present state. */
  rivals(): string[] {
    const hidden = this.current === FIRST ? this.replaced() : [FIRST, ...this.replaced()]
    return hidden.filter((path) => !this.#entries.tombstones(path).includes(digestOf(this.geometry(path))))
  }
}
