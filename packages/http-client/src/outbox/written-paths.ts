/** The places at which operations have written whole values. Indices follow later insertions and deletions. */
import type { JsonValue } from '@joinery/core'
import { isArray } from '@joinery/core/internal'
import type { Operation } from '@joinery/sync'
import { childOf, LIST_OPERATIONS, scopesOf } from '../view/positions.ts'
import { type Path, targetOf } from '../view/touches.ts'

/** Stands for every index, where an operation by id has left the real one unknown. */
const ANY_INDEX = NaN
/** Beyond this, everything counts as written, so that the time for a queue stays linear. */
const PATHS_MAX = 1_000

export class WrittenPaths {
  readonly #value: JsonValue | undefined
  #paths: JsonValue[][] = []
  /** By how many elements each list has grown. */
  readonly #growth = new Map<string, number>()

  /** @param value the document before the operations, if it is known. */
  constructor(value: JsonValue | undefined) {
    this.#value = value
  }

  add(path: Path): void {
    if (!this.covers(path) && this.#paths.push([...path]) > PATHS_MAX) this.#paths = [[]]
  }

  covers(path: Path): boolean {
    return this.#paths.some((written) => startsWith(path, written))
  }

  /** Adjusts the indices to an operation, and records the whole values that it writes. */
  follow(outer: Operation): void {
    const { op, path } = targetOf(outer)
    if (!LIST_OPERATIONS.includes(op.type)) {
      if ((op.values ?? op.value ?? op.patch) !== undefined) for (const scope of scopesOf(outer)) this.add(scope)
      return
    }
    const index = this.#indexOf(op, path)
    const growth = growthOf(op)
    this.#shift(path, index, growth)
    for (let i = 0; i < growth; i += 1) this.add([...path, op.id ?? index + i])
  }

  #indexOf(op: Operation, path: Path): number {
    if (typeof op.index === 'number') return op.index
    const list = path.reduce(childOf, this.#value)
    const isAppend = op.type === 'create' && op.after === undefined && op.before === undefined
    // The known length is that of another list if an index in the path has shifted.
    if (!isAppend || !isArray(list) || path.some((step) => typeof step === 'number')) return ANY_INDEX
    return list.length + (this.#growth.get(JSON.stringify(path)) ?? 0)
  }

  #shift(list: Path, index: number, growth: number): void {
    const name = JSON.stringify(list)
    this.#growth.set(name, (this.#growth.get(name) ?? 0) + growth)
    this.#paths = this.#paths.flatMap((path) => {
      const step = path[list.length]
      if (typeof step !== 'number' || step < index || !startsWith(path, list)) return [path]
      return step < index - growth ? [] : [path.with(list.length, Number.isNaN(index) ? ANY_INDEX : step + growth)]
    })
  }
}

function growthOf({ type, values, ids, count = 1 }: Operation): number {
  if (type === 'delete') return -(isArray(ids) ? ids.length : Number(count))
  if (type === 'create') return 1
  return isArray(values) ? values.length : 0
}

function startsWith(path: Path, start: Path): boolean {
  return start.every((step, i) => step === path[i] || (Number.isNaN(step) && typeof path[i] === 'number'))
}
