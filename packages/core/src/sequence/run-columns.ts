/**
 * The ids of a sequence in columns, sorted by actor and counter: the form used for encoding and loading. A run is a
 * maximal range of one actor's consecutive counters in which each id is the right child of the previous one, regardless
 * of deletions or of ids inserted in between. So continuous typing gives one run, and equal states have equal columns.
 */
export class RunColumns {
  readonly actors: number[] = []
  /** The counter of each run's first id. */
  readonly counters: number[] = []
  readonly counts: number[] = []
  /** The parent and side of each run's first id. The root is (-1, 0). */
  readonly parentActors: number[] = []
  readonly parentCounters: number[] = []
  readonly sides: (0 | 1)[] = []
  /** Alternating lengths of visible and deleted ranges across all runs. A final visible range is omitted. */
  readonly stretches: number[] = []
  /** Number of visible ids. */
  shown = 0
  /** Number of visible ids after the last deleted one. */
  #tail = 0

  get length(): number {
    return this.actors.length
  }

  /** Appends a range of ids. Counters must ascend per actor. The placement applies to the first id. */
  add(
    actor: number,
    counter: number,
    count: number,
    deleted: boolean,
    parentActor: number,
    parentCounter: number,
    side: 0 | 1,
  ): void {
    const last = this.actors.length - 1
    const continues =
      last >= 0 &&
      side === 1 &&
      parentActor === actor &&
      parentCounter === counter - 1 &&
      this.actors[last] === actor &&
      (this.counters[last] as number) + (this.counts[last] as number) === counter
    if (continues) this.counts[last]! += count
    else {
      this.actors.push(actor)
      this.counters.push(counter)
      this.counts.push(count)
      this.parentActors.push(parentActor)
      this.parentCounters.push(parentCounter)
      this.sides.push(side)
    }
    if (deleted) this.#addDeleted(count)
    else {
      this.shown += count
      this.#tail += count
    }
  }

  #addDeleted(count: number): void {
    const { stretches } = this
    if (this.#tail === 0 && stretches.length > 0) stretches[stretches.length - 1]! += count
    else stretches.push(this.#tail, count)
    this.#tail = 0
  }
}

/**
 * A permanent empty instance. It keeps the hidden class alive: engines discard optimised code when the last object of a
 * class is collected, and other instances exist only while a document is loaded or written.
 */
export const NO_RUNS: RunColumns = new RunColumns()

/** Returns the index of each actor's first run, followed by the total number of runs. */
export function groupsOf({ actors }: RunColumns): number[] {
  const groups: number[] = []
  for (let i = 0; i < actors.length; i += 1) if (i === 0 || actors[i] !== actors[i - 1]) groups.push(i)
  groups.push(actors.length)
  return groups
}
