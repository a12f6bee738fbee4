/**
 * Maps deleted list elements or text units to the copies that undo created for them. The map is run-length encoded, so
 * restoring a long text needs very few entries.
 */
import * as limits from '../limits.ts'
import { firstWhere } from '../lists.ts'

/** Maps `count` consecutive element ids starting at `first` to consecutive copy ids starting at `copy`. */
export interface CopyRun {
  readonly first: number
  readonly copy: number
  readonly count: number
}

/** A run of elements that either have consecutive copy ids or have no copies at all. */
interface Piece {
  first: number
  copy: number | undefined
  count: number
}

/** Runs are bucketed by id ranges of this size, which keeps arrays short for insertions in any order. */
const GROUP = 4096

export class Copies {
  /** The runs in each bucket of element ids, sorted and disjoint. */
  readonly #groups = new Map<number, CopyRun[]>()

  /** Returns the copy of an element, or undefined if it has none. O(1). */
  get(element: number): number | undefined {
    const run = this.#runFrom(element)
    return !run || run.first > element ? undefined : run.copy + element - run.first
  }

  /** Returns the run that holds an element, or else the next one in its bucket. */
  #runFrom(element: number): CopyRun | undefined {
    const runs = this.#groups.get(Math.floor(element / GROUP)) ?? NONE
    return runs[firstWhere(runs.length, (i) => endOf(runs[i] as CopyRun) > element)]
  }

  /** Splits a range of element ids into pieces that have either consecutive copies or no copies. */
  static pieces(copies: Copies, first: number, count: number): readonly Readonly<Piece>[] {
    const found: Piece[] = []
    for (let at = first; at < first + count;) {
      const run = copies.#runFrom(at)
      const copy = run && copies.get(at)
      const end = !run ? (Math.floor(at / GROUP) + 1) * GROUP : run.first > at ? run.first : endOf(run)
      const size = Math.min(first + count, end) - at
      const last = found.at(-1)
      if (last && last.copy === (copy && copy - last.count)) last.count += size
      else found.push({ first: at, copy, count: size })
      at += size
    }
    return found
  }

  /** Records copies for a range of elements, replacing any earlier entries for them. */
  set(first: number, copy: number, count: number): void {
    for (let from = first; from < first + count;) {
      const group = Math.floor(from / GROUP)
      const to = Math.min(first + count, (group + 1) * GROUP)
      this.#setIn(group, { first: from, copy: copy + from - first, count: to - from })
      from = to
    }
  }

  #setIn(group: number, added: CopyRun): void {
    const runs = this.#groups.get(group)
    if (!runs) {
      this.#groups.set(group, [added])
      return
    }
    const from = firstWhere(runs.length, (i) => endOf(runs[i] as CopyRun) > added.first)
    const to = firstWhere(runs.length, (i) => (runs[i] as CopyRun).first >= endOf(added))
    const former = runs[from]
    const latter = runs[to - 1]
    const kept = [cut(former, 0, added.first), added, cut(latter, endOf(added), Infinity)]
    runs.splice(from, to - from, ...kept.filter((run) => run !== undefined))
  }

  /** Removes the runs that use ids of the local actor at or above `counter`. */
  dropFrom(counter: number): void {
    const stays = (id: number): boolean => id < counter || id > limits.dotCounterMax
    for (const [group, runs] of this.#groups) {
      const kept = runs.filter((run) => stays(run.copy) && stays(run.first))
      if (kept.length < runs.length) this.#groups.set(group, kept)
    }
  }

  /** Returns all runs in ascending order, merging adjacent ones. */
  runs(): CopyRun[] {
    const all: CopyRun[] = []
    for (const group of [...this.#groups.keys()].sort((a, b) => a - b)) {
      for (const run of this.#groups.get(group) as CopyRun[]) {
        const last = all.at(-1)
        const goesOn = last !== undefined && endOf(last) === run.first && last.copy + last.count === run.copy
        if (goesOn) all[all.length - 1] = { ...last, count: last.count + run.count }
        else all.push(run)
      }
    }
    return all
  }
}

const NONE: readonly CopyRun[] = []

const endOf = ({ first, count }: CopyRun): number => first + count

/** Clips a run to `from..to`. Returns undefined if nothing remains. */
function cut(run: CopyRun | undefined, from: number, to: number): CopyRun | undefined {
  if (!run) return undefined
  const first = Math.max(run.first, from)
  const count = Math.min(endOf(run), to) - first
  return count > 0 ? { first, copy: run.copy + first - run.first, count } : undefined
}
