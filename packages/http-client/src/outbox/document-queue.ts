import { premisesOf } from '../view/positions.ts'
import type { Path } from '../view/touches.ts'
import { type Entry, lengthOf } from './records.ts'

/** The queued entries of one document, with totals, so that handling a response does not have to visit them all. */
export class DocumentQueue {
  /** Oldest first. */
  readonly entries: Set<Entry> = new Set()
  ops = 0
  /** The number of entries that a branch cannot build on: they have none, or the view only predicts their result. */
  unbranched = 0
  /** Whether `orderWrites` has seen all entries. */
  isOrdered = false
  /** How many operations have each premise. */
  readonly #premises = new Map<string, number>()
  readonly #uncount = new Map<Entry, () => void>()

  get premises(): Path[] {
    return Array.from(this.#premises.keys(), (path) => JSON.parse(path))
  }

  /** Yields the entries before the next PUT or DELETE. Later ones do not depend on the known value. */
  *leading(): Generator<Extract<Entry, { kind: 'ops' }>> {
    for (const entry of this.entries) {
      if (entry.kind !== 'ops') return
      yield entry
    }
  }

  /** Adds an entry, or counts one again that has changed. */
  save(entry: Entry): void {
    this.isOrdered &&= this.entries.has(entry)
    this.entries.add(entry)
    this.#uncount.get(entry)?.()
    const [ops, unbranched] = [lengthOf(entry), Number(entry.kind === 'ops' && (!entry.branch || !!entry.shown))]
    const isNested = entry.kind === 'ops' && (entry.type === 'doc' || entry.type === 'ormap')
    const premises = isNested ? entry.ops.flatMap(premisesOf).map((path) => JSON.stringify(path)) : []
    const count = (sign: 1 | -1): void => {
      this.ops += sign * ops
      this.unbranched += sign * unbranched
      for (const path of premises) {
        const total = (this.#premises.get(path) ?? 0) + sign
        if (total === 0) this.#premises.delete(path)
        else this.#premises.set(path, total)
      }
    }
    count(1)
    this.#uncount.set(entry, () => count(-1))
  }

  delete(entry: Entry): void {
    this.#uncount.get(entry)?.()
    this.#uncount.delete(entry)
    this.entries.delete(entry)
  }
}
