/** Encodes the next delta of a list or text: the ids that the local actor has inserted and deleted. */

import { NOTHING_YET } from '../../lists.ts'
import { RunColumns } from '../../sequence/run-columns.ts'
import type { RunVisitor } from '../../sequence/runs.ts'
import type { Encoder } from '../container.ts'
import * as $ from '../members.ts'
import { SELF } from '../site.ts'
import { writeColumns, writeIds, writeSingle } from './runs.ts'
import { Undoable } from './undoable.ts'

/** A range of content to encode. It refers to a received block, or to this container if `content` is undefined. */
export interface Source<C> {
  readonly content: C | undefined
  readonly from: number
  readonly count: number
}

export abstract class PendingRuns<C> extends Undoable<C> {
  /** Writes `count` visible items, starting at position `from`. @internal */
  protected abstract [$.writePlaced](out: Encoder, from: number, count: number): void
  /** Writes several ranges of content in sequence. @internal */
  protected abstract [$.writeContent](out: Encoder, sources: readonly Source<C>[]): void
  /**
   * Fast path for one ASCII character typed after the previous id. Otherwise writes nothing and returns false.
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

  /** Fast path: encodes the inserted ids if they form one visible run. Otherwise writes nothing and returns false. */
  #writeOne(out: Encoder, first: number, last: number): boolean {
    const run = this[$.sequence].runAt(SELF, first, last)
    if (!run) return false
    out.writer.varint(run.count + 1)
    this[$.writePlaced](out, run.position, run.count)
    writeSingle(out, run)
    return true
  }

  #writeOwn(out: Encoder, first: number, last: number): void {
    const runs = new RunColumns()
    const sources: Source<C>[] = []
    this[$.sequence].forEachRunOf(SELF, first, last, this[$.collector](runs, sources))
    this[$.writeRuns](out, runs, sources)
  }

  /** Returns a visitor that appends new ids to `runs`, and the ranges of their content to `sources`. @internal */
  protected [$.collector](runs: RunColumns, sources: Source<C>[]): RunVisitor {
    return (actor, counter, count, deleted, parentActor, parentCounter, side) => {
      runs.add(actor, counter, count, deleted, parentActor, parentCounter, side)
      if (!deleted) sources.push({ content: undefined, from: this[$.sequence].positionOf(actor, counter), count })
    }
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
