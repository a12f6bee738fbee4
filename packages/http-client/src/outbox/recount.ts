/** Corrects the positions that count a refused insertion or deletion. This is arithmetic: no content is compared. */
import { isArray, isSameJson } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { premisesOf } from '../view/positions.ts'
import type { Path } from '../view/touches.ts'

/** Bounds the memory for an index that is far beyond the end of its list. */
const INDEX_MAX = 1_000_000

/** An element that is both in the author's view and on the server, or only in one of them. */
type Cell = 'both' | 'view' | 'server'

/**
 * Returns the later operations as if the refused ones had not been made. Returns undefined unless those all insert or
 * delete by index in one list or text, and every later edit of it has an index that exists on the server.
 */
export function recount(refused: readonly Operation[], later: readonly Operation[]): Operation[] | undefined {
  const path = refused[0]?.path
  if (!isArray(path) || path.some(Number.isInteger) || !refused.every((op) => edits(op, path))) return undefined
  if ([...refused, ...later].some(isFar)) return undefined
  const cells = new Cells()
  for (const op of refused) cells.refuse(op)
  const ops = later.map((op) => {
    if (edits(op, path)) return cells.edit(op)
    const steps = isArray(op.path) && overlap(op.path, path) ? op.path : []
    const index = steps[path.length]
    if (typeof index !== 'number') return premisesOf(op).some((each) => overlap(each, path)) ? undefined : op
    const stored = cells.indexOnServer(index)
    return stored === undefined ? undefined : { ...op, path: steps.with(path.length, stored) }
  })
  return ops.includes(undefined) ? undefined : (ops as Operation[])
}

const isFar = ({ path, index, count }: Operation): boolean =>
  [path, index, count].flat().some((n) => typeof n === 'number' && n > INDEX_MAX)
const edits = (op: Operation, path: Path): boolean => typeof op.index === 'number' && isSameJson(op.path, path)
const overlap = (a: Path, b: Path): boolean => a.every((step, i) => i >= b.length || step === b[i])
const countOnServer = (cells: readonly Cell[]): number => cells.filter((cell) => cell !== 'view').length

function inserted({ type, values, text }: Operation, cell: Cell): Cell[] {
  const content = type === 'insert' ? (values ?? text) : undefined
  const length = isArray(content) || typeof content === 'string' ? content.length : Number(type !== 'delete')
  return Array<Cell>(length).fill(cell)
}

/** The elements of a sequence, up to the last one that an operation has named. */
class Cells {
  #cells: Cell[] = []

  refuse(op: Operation): void {
    const [head, deleted, tail] = this.#split(op)
    this.#cells = head.concat(Array<Cell>(countOnServer(deleted)).fill('server'), inserted(op, 'view'), tail)
  }

  edit(op: Operation): Operation | undefined {
    const [head, deleted, tail] = this.#split(op)
    this.#cells = head.concat(inserted(op, 'both'), tail)
    if (deleted.includes('server')) return undefined
    return { ...op, index: countOnServer(head), ...(op.type === 'delete' && { count: countOnServer(deleted) }) }
  }

  indexOnServer(index: number): number | undefined {
    const offset = this.#offsetOf(index)
    return this.#cells[offset] === 'both' ? countOnServer(this.#cells.slice(0, offset)) : undefined
  }

  #split({ type, index, count = 1 }: Operation): [head: Cell[], deleted: Cell[], tail: Cell[]] {
    const start = this.#offsetOf(Number(index))
    const end = type === 'delete' && count ? this.#offsetOf(Number(index) + Number(count) - 1) + 1 : start
    return [this.#cells.slice(0, start), this.#cells.slice(start, end), this.#cells.slice(end)]
  }

  /** Finds the cell of an index in the author's view. */
  #offsetOf(index: number): number {
    for (let offset = 0, seen = 0; ; offset += 1) {
      this.#cells[offset] ??= 'both'
      if (this.#cells[offset] !== 'server' && seen++ >= index) return offset
    }
  }
}
