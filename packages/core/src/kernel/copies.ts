/**
 * The copies of deleted list elements or text units that undo has made, as runs: a long text that was deleted and restored takes hardly
 * more than one.
 */
import * as limits from '../limits.ts'
import { firstWhere } from '../search.ts'

/** The elements `first … first + count - 1`, and their copies from `copy` on. */
export interface CopyRun {
  readonly first: number
  readonly copy: number
  readonly count: number
}

/** Consecutive elements that have consecutive copies, or none. */
interface Piece {
  first: number
  copy: number | undefined
  count: number
}

/** Runs do not cross multiples of this, so that lists of runs stay short: elements may be copied in any order. */
const GROUP = 4096

export class Copies {
  /** Runs by group of elements, ascending and disjoint. */
  readonly #groups = new Map<number, CopyRun[]>()

  /** The copy of an element; undefined where it has none. O(1). */
  get(element: number): number | undefined {
    const runs = this.#groups.get(Math.floor(element / GROUP)) ?? NONE
    const run = runs[firstWhere(runs.length, (i) => endOf(runs[i] as CopyRun) > element)]
    return run === undefined || run.first > element ? undefined : run.copy + element - run.first
  }

  /** Splits a range of elements into pieces, each with the first of its copies, or without copies. */
  static pieces(copies: Copies, first: number, count: number): readonly Readonly<Piece>[] {
    const found: Piece[] = []
    const add = (piece: Piece): void => {
      const last = found.at(-1)
      if (last !== undefined && last.copy === (piece.copy && piece.copy - last.count)) last.count += piece.count
      else found.push({ ...piece })
    }
    const end = first + count
    for (let at = first; at < end; ) {
      const to = Math.min(end, (Math.floor(at / GROUP) + 1) * GROUP)
      const runs = copies.#groups.get(Math.floor(at / GROUP)) ?? NONE
      for (let i = firstWhere(runs.length, (run) => endOf(runs[run] as CopyRun) > at); at < to; i += 1) {
        const run = runs[i]
        const from = Math.min(to, run?.first ?? to)
        if (from > at) add({ first: at, copy: undefined, count: from - at })
        at = Math.max(at, from)
        const part = cut(run, at, to)
        if (part === undefined) break
        add(part)
        at += part.count
      }
    }
    return found
  }

  /** Records copies, in place of those that the same elements had before. */
  set(first: number, copy: number, count: number): void {
    for (let from = first; from < first + count; ) {
      const group = Math.floor(from / GROUP)
      const to = Math.min(first + count, (group + 1) * GROUP)
      this.#setIn(group, { first: from, copy: copy + from - first, count: to - from })
      from = to
    }
  }

  #setIn(group: number, added: CopyRun): void {
    const runs = this.#groups.get(group)
    if (runs === undefined) {
      this.#groups.set(group, [added])
      return
    }
    const from = firstWhere(runs.length, (i) => endOf(runs[i] as CopyRun) > added.first)
    const to = firstWhere(runs.length, (i) => (runs[i] as CopyRun).first >= endOf(added))
    const [former, latter] = [runs[from], runs[to - 1]]
    const kept = [cut(former, 0, added.first), added, cut(latter, endOf(added), Number.POSITIVE_INFINITY)]
    runs.splice(from, to - from, ...kept.filter((run) => run !== undefined))
  }

  /** Forgets the runs with ids of the local actor from a counter on. */
  dropFrom(counter: number): void {
    const stays = (id: number): boolean => id < counter || id > limits.dotCounterMax
    for (const [group, runs] of this.#groups) {
      const kept = runs.filter((run) => stays(run.copy) && stays(run.first))
      if (kept.length < runs.length) this.#groups.set(group, kept)
    }
  }

  /** All runs, ascending, with neighbours joined. */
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

/** The part of a run in `from..to`; undefined where there is none. */
function cut(run: CopyRun | undefined, from: number, to: number): CopyRun | undefined {
  if (run === undefined) return undefined
  const first = Math.max(run.first, from)
  const count = Math.min(endOf(run), to) - first
  return count > 0 ? { first, copy: run.copy + first - run.first, count } : undefined
}
