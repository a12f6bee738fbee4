/** The end of a line that grows. It writes and reads appended vertices without looking at the earlier ones. */
import type { Entries } from '../../../revocable/features/entries.ts'
import type { Geometry, Position } from '../types.ts'
import { readVertexRun, type StoredShape } from './read.ts'
import { anchorsAt, itemId, type Run, type Slot } from './runs.ts'
import { minus, type Offset, shifted } from './shape.ts'
import { writeVertexRun } from './write.ts'

/** Finds the run in the path of a vertex, of a withdrawal, or of a further piece of content. */
const RUN_IN_PATH = /[+/]([0-9a-z]+)(?:_\d+|~[0-9a-z]+|#\d+)$/

export class Track {
  readonly #path: string
  readonly #offset: Offset
  readonly #positions: Position[]
  /** Runs that are missing although entries refer to them. Their return would change more than the end. */
  readonly #awaited: ReadonlySet<string>
  /** The last vertex, which may be deleted. */
  #last: Omit<Slot<unknown>, 'item'>

  /** Returns undefined if the drawing ends in no line, or if more vertices could change more than its end. */
  static of(entries: Entries, drawing: StoredShape): Track | undefined {
    const line = drawing.kind === 'MultiLineString' ? drawing.parts.at(-1) : drawing
    if ((line?.kind !== 'LineString' && line?.kind !== 'MultiPoint') || line.positions.length === 0) return undefined
    const isConditional = line.revived.length > 0 || entries.paths.some((path) => isTombstoneOf(line, path))
    return isConditional ? undefined : new Track(entries, line)
  }

  private constructor({ paths }: Entries, { path, offset, positions, runs }: StoredShape) {
    const present = new Set(runs.slots.map(({ run }) => run.id))
    const mentioned = [...runs.anchoring(), ...paths.flatMap((each) => RUN_IN_PATH.exec(each)?.[1] ?? [])]
    this.#path = path
    this.#offset = offset
    this.#positions = positions.map((position) => Object.freeze(position) as Position)
    this.#awaited = new Set(mentioned.filter((id) => !present.has(id)))
    this.#last = runs.slots.at(-1) as Slot<unknown>
  }

  /** The track includes the vertices only after `extend`, like those that others append. */
  append(entries: Entries, positions: readonly Position[]): void {
    const line = { path: this.#path, offset: this.#offset }
    writeVertexRun(entries, line, anchorsAt('>', this.#last), positions, this.#positions.at(-1))
  }

  /** Reads the changed entries. Returns false if they do more than append, after which the track is of no use. */
  extend(entries: Entries, changed: ReadonlySet<string>): boolean {
    const prefix = `${this.#path}+`
    const runs = new Map<string | undefined, Run<Position>>()
    for (const path of changed) {
      if (path === '!' && entries.has(path)) continue
      const [id = '', author] = path.slice(prefix.length).split('~')
      if (!path.startsWith(prefix) || this.#awaited.has(id)) return false
      // The author's undo record writes a withdrawal and removes it again.
      if (author !== undefined && changed.has(prefix + id) && !entries.has(path)) continue
      const run = /^[0-9a-z]+$/.test(path.slice(prefix.length)) && readVertexRun(entries, this.#path, id)
      if (!run || runs.has(run.anchors[0])) return false
      runs.set(run.anchors[0], run)
    }
    for (let left = runs.size; left > 0; left -= 1) {
      const run = runs.get(`>${this.#last.id}`)
      if (run === undefined) return false
      const drag = minus(this.#offset, run.offset)
      for (const item of run.items) this.#positions.push(Object.freeze(shifted(item, drag)) as Position)
      this.#last = { id: itemId(run.id, run.items.length - 1), run }
    }
    return true
  }

  /** Returns a frozen copy of the geometry, with the present vertices in its last line. */
  applyTo(geometry: Geometry): Geometry {
    const line = Object.freeze(this.#positions.slice()) as Position[]
    const coordinates = geometry.type === 'MultiLineString' ? Object.freeze(geometry.coordinates.with(-1, line)) : line
    return Object.freeze({ ...geometry, coordinates }) as Geometry
  }
}

const isTombstoneOf = ({ path }: StoredShape, entry: string): boolean =>
  path.lastIndexOf('/') > 0 && (entry === `${path}-` || entry.startsWith(`${path}~`))
