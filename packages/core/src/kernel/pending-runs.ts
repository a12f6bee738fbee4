/** What the next delta of a list or text says: the ids that the local actor inserted, and those that it deleted. */
import { packDot } from '../causality/dot.ts'
import { NOTHING_YET } from '../lists.ts'
import { RunColumns } from '../sequence/run-columns.ts'
import type { Encoder } from './container.ts'
import * as $ from './members.ts'
import { writeColumns, writeIds, writeSingle } from './runs.ts'
import { SELF } from './site.ts'
import { Undoable } from './undoable.ts'

/** A stretch of content: of a block, or of this value where `content` is undefined. */
export interface Source<C> {
  readonly content: C | undefined
  readonly from: number
  readonly count: number
}

export abstract class PendingRuns<C> extends Undoable<C> {
  /** Writes content of this value, by visible position. @internal */
  protected abstract [$.writePlaced](out: Encoder, from: number, count: number): void
  /** Writes stretches of content one after the other. @internal */
  protected abstract [$.writeContent](out: Encoder, sources: readonly Source<C>[]): void
  /**
   * Writes one id if it is an ASCII character typed after the previous id. Answers false, with nothing written, for any
   * other.
   * @internal
   */
  protected [$.writeTyped]?(out: Encoder, counter: number): boolean

  /** @internal */
  [$.writePending](out: Encoder): void {
    const { first, last } = out.site
    if (!this.inserted) out.writer.byte(0)
    else this.#writeInserted(out, first, last)
    this.inserted = false
    writeIds(out, this[$.gone])
    out.writer.byte(0)
    if (this[$.gone].length > 0) this[$.gone] = NOTHING_YET
  }

  #writeInserted(out: Encoder, first: number, last: number): void {
    if (first === last && this[$.writeTyped]?.(out, last)) return
    if (!this.#writeOne(out, first, last)) this.#writeOwn(out, first, last)
  }

  /** Writes the inserted ids if they are one visible run, as nearly always. Answers false, with nothing written, if not. */
  #writeOne(out: Encoder, first: number, last: number): boolean {
    const run = this[$.sequence].runAt(SELF, first, last)
    if (run === undefined) return false
    out.writer.varint(run.count + 1)
    this[$.writePlaced](out, run.position, run.count)
    writeSingle(out, run)
    return true
  }

  #writeOwn(out: Encoder, first: number, last: number): void {
    const runs = new RunColumns()
    const sources: Source<C>[] = []
    const hasMoves = this[$.hasMoves]
    this[$.sequence].forEachRunOf(
      SELF,
      first,
      last,
      (actor, counter, count, deleted, parentActor, parentCounter, side) => {
        if (deleted && hasMoves) {
          this.#writeHidden(runs, sources, actor, counter, count, [parentActor, parentCounter, side])
          return
        }
        runs.add(actor, counter, count, deleted, parentActor, parentCounter, side)
        if (!deleted) sources.push({ content: undefined, from: this[$.sequence].positionOf(actor, counter), count })
      },
    )
    this[$.writeRuns](out, runs, sources)
  }

  /** Adds ids that do not show where they were inserted: deleted ones, and those that others have moved, which this delta ignores. */
  #writeHidden(
    runs: RunColumns,
    sources: Source<C>[],
    actor: number,
    counter: number,
    count: number,
    parent: [number, number, 0 | 1],
  ): void {
    for (let i = 0; i < count; i += 1) {
      const from = this[$.showsElsewhere](packDot(actor, counter + i))
      const placement: [number, number, 0 | 1] = i === 0 ? parent : [actor, counter + i - 1, 1]
      runs.add(actor, counter + i, 1, from === undefined, ...placement)
      if (from !== undefined) sources.push({ content: undefined, from, count: 1 })
    }
  }

  /** The position of an element of the change in progress that others have moved in the meantime. @internal */
  protected [$.showsElsewhere](_element: number): number | undefined {
    return undefined
  }

  /** Writes runs with their content. @internal */
  protected [$.writeRuns](out: Encoder, runs: RunColumns, sources: readonly Source<C>[]): void {
    if (runs.length === 0) {
      out.writer.byte(0)
      return
    }
    out.writer.varint(runs.shown + 1)
    this[$.writeContent](out, sources)
    writeColumns(out, runs)
  }
}
