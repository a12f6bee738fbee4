/** Applies a feature's stored edits to one of its drawings. The result is always a valid geometry. */
import type { JsonValue } from '../../../codec/json.ts'
import { isArray, isObject } from '../../../codec/json-shapes.ts'
import { pushTo } from '../../../lists.ts'
import { digestOf, type Entries } from '../../../revocable/features/entries.ts'
import { checkShape, isPosition } from '../check.ts'
import { expected } from '../invalid.ts'
import type { Position } from '../types.ts'
import { type Run, Runs, type Slot } from './runs.ts'
import {
  isEmpty,
  isMultiple,
  minus,
  NO_OFFSET,
  type Offset,
  partKind,
  plus,
  type Shape,
  shifted,
  toValue,
  VERTICES_MIN,
} from './shape.ts'

/** A shape as it shows, with what is needed to edit it. */
export interface StoredShape extends Shape {
  readonly path: string
  /** The sum of the drags of this shape and those around it. */
  readonly offset: Offset
  readonly parts: readonly StoredShape[]
  readonly runs: Runs<unknown>
  /** The index in `runs.slots` of each position or part. */
  readonly indices: readonly number[]
  /** The indices of deleted vertices that show because the shape would be invalid without them. */
  readonly revived: readonly number[]
  /** Identifies the content, regardless of drags of the shapes around it. */
  digest(): string
}

interface Vertex {
  readonly index: number
  readonly position: Position
  /** Zero for a visible vertex. Later deletions have higher numbers. */
  readonly deletion: number
}

const RUN = /^(.*)\+([0-9a-z]+)$/

export function offsetIn(value: JsonValue | undefined): Offset {
  return isPosition(value) && value.every((degrees) => Math.abs(degrees) < 1e6) ? value : NO_OFFSET
}

/** Returns the stored edit of a vertex, or undefined if the value is not one. */
function vertexEditIn(value: JsonValue | undefined): Omit<Vertex, 'index'> | undefined {
  const [position, deletion] = isArray(value) && isArray(value[0]) ? value : [value, 0]
  return isPosition(position) && typeof deletion === 'number' ? { position, deletion } : undefined
}

/** Returns where a stored edit would show its vertex, or undefined if it would not show it. */
export function positionAfter(entries: Entries, path: string, write: JsonValue): Position | undefined {
  const drags = Array.from(path.matchAll(/\//g), ({ index }) => offsetIn(entries.get(`${path.slice(0, index)}>`)))
  const edit = vertexEditIn(write)
  return edit?.deletion === 0 ? shifted(edit.position, drags.reduce(plus, NO_OFFSET)) : undefined
}

export class ShapeReader {
  readonly #entries: Entries
  /** The ids of inserted runs, by the path of their shape. */
  readonly #runs = new Map<string, string[]>()
  /** The paths of shapes whose items have entries. */
  readonly #edited = new Set<string>()

  constructor(entries: Entries) {
    this.#entries = entries
    for (const path of entries.paths) {
      const [, shape, run] = RUN.exec(path) ?? []
      if (shape && run) pushTo(this.#runs, shape, run)
      this.#edited.add(path.slice(0, path.lastIndexOf('/')))
    }
  }

  /**
   * @param written how far the shapes around `original` had been dragged when it was written.
   * @param outer how far they are dragged now.
   */
  read(path: string, original: Shape, written: Offset = NO_OFFSET, outer: Offset = written): StoredShape {
    const offset = plus(outer, offsetIn(this.#entries.get(`${path}>`)))
    const members = this.#entries.get(`${path}:`)
    const shape: StoredShape = {
      kind: original.kind,
      members: original.members && (isObject(members) ? members : original.members),
      path,
      offset,
      ...(original.kind in VERTICES_MIN
        ? this.#vertices(path, original, written, offset)
        : this.#parts(path, original, written, offset)),
      digest: () => digestOf(toValue(minus(outer, written).some(Boolean) ? this.read(path, original, written) : shape)),
    }
    return shape
  }

  #vertices(path: string, original: Shape, written: Offset, offset: Offset) {
    const inserted = this.#inserted(path, original, (id) => readVertexRun(this.#entries, path, id))
    const runs = new Runs(originalRun(original.positions, written), inserted)
    const all = runs.slots.map((slot, index) => this.#vertex(path, slot, index, offset))
    const deleted = all.filter(({ deletion }) => deletion !== 0).sort((a, b) => b.deletion - a.deletion)
    const missing = (VERTICES_MIN[original.kind] ?? 0) - (all.length - deleted.length)
    const revived = deleted.slice(0, Math.max(0, missing)).map(({ index }) => index)
    const shown = all.filter(({ deletion, index }) => deletion === 0 || revived.includes(index))
    const positions = shown.map(({ position }) => position)
    return { runs, revived, positions, parts: [], indices: shown.map(({ index }) => index) }
  }

  #vertex(path: string, { id, run, item }: Slot<Position>, index: number, offset: Offset): Vertex {
    const edit = this.#edited.has(path) ? vertexEditIn(this.#entries.get(`${path}/${id}`)) : undefined
    if (edit) return { index, position: shifted(edit.position, offset), deletion: edit.deletion }
    const isUndone = run.id !== '' && this.#entries.tombstones(`${path}+${run.id}`).length > 0
    return { index, position: shifted(item, minus(offset, run.offset)), deletion: Number(isUndone) }
  }

  #parts(path: string, original: Shape, written: Offset, offset: Offset) {
    const check = (item: unknown): Shape => checkShape(partKind(original.kind, 1), item)
    const inserted = this.#inserted(path, original, (id) => readRun(this.#entries, path, id, check))
    const runs = new Runs(originalRun(original.parts, written), inserted)
    const shown = runs.slots
      .map(({ id, run, item }, index) => ({ index, run, part: this.read(`${path}/${id}`, item, run.offset, offset) }))
      .filter(({ part, run }) => !this.#isDeleted(part, `${path}+${run.id}`))
    const parts = shown.map(({ part }) => part)
    return { runs, revived: [], positions: [], parts, indices: shown.map(({ index }) => index) }
  }

  /** A tombstone applies only to the content that its author saw, so a concurrent edit keeps the part. */
  #isDeleted({ kind, path, digest }: StoredShape, run: string): boolean {
    const tombstones = kind === 'Shell' ? [] : this.#entries.tombstones(path, run)
    return tombstones.length > 0 && tombstones.includes(digest())
  }

  #inserted<T>(path: string, original: Shape, read: (id: string) => Run<T> | undefined): Run<T>[] {
    if (original.kind === 'Point' || (isEmpty(original) && !isMultiple(original))) return []
    return (this.#runs.get(path) ?? []).flatMap((id) => read(id) ?? [])
  }
}

function readRun<T>(entries: Entries, path: string, id: string, check: (item: unknown) => T): Run<T> | undefined {
  return entries.content(`${path}+${id}`, (items, [anchors, distance, offset]) => {
    const hasHeader = typeof anchors === 'string' && typeof distance === 'number'
    if (!hasHeader || !isArray(items) || items.length === 0) return undefined
    return { id, anchors: anchors.split(' '), distance, offset: offsetIn(offset), items: items.map(check) }
  })
}

export const readVertexRun = (entries: Entries, path: string, id: string): Run<Position> | undefined =>
  readRun(entries, path, id, (item) => (isPosition(item) ? item : expected('', 'a position', item)))

const originalRun = <T>(items: readonly T[], offset: Offset): Run<T> => ({
  id: '',
  anchors: [],
  distance: 0,
  offset,
  items,
})
