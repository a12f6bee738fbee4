/**
 * What lists and texts share: a sequence of ids (`sequence/`), content at the visible positions, and how blocks of them are read and joined.
 *
 *     [visible ids + 1, content, columns of runs]  deleted ids  [the same for runs that wait for their parent]
 *
 * Without runs a bracket is one zero. The content of a whole state is in document order, so that it can be read without the runs; that of a
 * delta is in the order of the ids.
 *
 * Ids are never dropped, so a join needs no causal context: it is the union of the ids and of the deletions. The deltas of a stand-alone
 * value may arrive in any order, so a run waits for its parent, and the deletion of an unknown id waits for the id; both are part of the
 * state. A document applies changes in causal order, so nothing waits there.
 */

import type { Actor } from '../causality/actor.ts'
import { CausalContext, subtractRuns } from '../causality/causal-context.ts'
import { packDot } from '../causality/dot.ts'
import { dotCounterMax } from '../limits.ts'
import { added, NOTHING_YET } from '../lists.ts'
import { NO_RUNS, RunColumns } from '../sequence/run-columns.ts'
import { Sequence } from '../sequence/sequence.ts'
import type { Decoder, Encoder, Place } from './container.ts'
import type { Apply } from './contract.ts'
import { dotOrder } from './dots.ts'
import * as $ from './members.ts'
import { PendingRuns } from './pending-runs.ts'
import { knownIn, piecesOf } from './pieces.ts'
import { type Entry, inDocument, loadRuns, type ReadContent, readDelta, readEntries, readPart } from './run-block.ts'
import { orderRuns, withoutDuplicates } from './run-order.ts'
import { firstDot, type Ids, ROOT, type Run, readIds, readSingle, sliceRun, toIds, writeIds } from './runs.ts'
import { sees } from './seen.ts'
import { openUnread, type Unread } from './unread.ts'

/** A loaded sequence that was not needed yet. */
interface UnreadIds extends Unread {
  /** Number of visible ids. */
  readonly shown: number
}

export abstract class Ordered<C> extends PendingRuns<C> {
  #sequence: Sequence
  #readsContent: ReadContent<C> | undefined
  #unread: UnreadIds | undefined
  #waiting: Entry<C>[] = NOTHING_YET
  /** Ids whose deletion arrived before them. */
  #early: CausalContext | undefined

  constructor(at: Actor | Place) {
    super(at)
    this.#sequence = new Sequence(this[$.place].site.actors.compare)
  }

  get #content(): ReadContent<C> {
    this.#readsContent ??= (input, count) => this[$.readContent](input, count)
    return this.#readsContent
  }

  /**
   * The order of the ids. Reads it if that was left for later, and throws `CORE_DECODE_*` when it is damaged.
   * @internal
   */
  protected get [$.sequence](): Sequence {
    if (this.#unread !== undefined) this.#open(this.#unread)
    return this.#sequence
  }

  /**
   * Skips content and remembers where it is. Only for types whose encoding ends with what this class reads.
   * @internal
   */
  protected [$.passContent]?(input: Decoder): void
  /**
   * Reads moves, in types that have them. The function that it answers runs before anything else is applied.
   * @internal
   */
  protected [$.readMoves]?(input: Decoder, loaded: Sequence | undefined): Apply
  /** Reads the content of `count` ids. @internal */
  protected abstract [$.readContent](input: Pick<Decoder, 'reader'>, count: number): C

  /** Number of visible elements (of a text: UTF-16 units). */
  get length(): number {
    return this.#unread === undefined ? this.#sequence.length : this.#unread.shown
  }

  /** Applies a deletion of known ids. @internal */
  protected [$.bury](actor: number, counter: number, count: number): void {
    this[$.hide](actor, counter, count)
  }

  /** Records a deletion of ids that have not arrived yet. @internal */
  protected [$.buryEarly](actor: number, counter: number, count: number): void {
    this.#deleteEarly(actor, counter, counter + count - 1)
  }

  /** Joins known ids that a block has as deleted. @internal */
  protected [$.joinDeleted](actor: number, counter: number, count: number): void {
    this[$.hide](actor, counter, count)
  }

  /** Called for all ids that a block has as deleted, before they are joined. @internal */
  protected [$.arriveDeleted](_ids: Ids): void {}

  /** Whether the deletion of an id has arrived before the id. @internal */
  protected [$.isEarly](dot: number): boolean {
    if (this.#early?.has(dot)) return true
    const holds = ({ run }: Entry<C>): boolean => run.deleted && dot >= firstDot(run) && dot < firstDot(run) + run.count
    return this.#waiting.some(holds)
  }

  /** @internal */
  [$.reset](): void {
    const { site } = this[$.place]
    for (const { run } of this.#waiting) this.#deleteWaiting(run)
    if (this.length === 0) return
    if (site.observes === undefined) {
      this[$.deleteRange](0, this.length)
      return
    }
    for (const dot of this[$.visibleDots]()) if (sees(site, dot)) this[$.removeElement](dot)
  }

  /** A reset also deletes the runs that are still waiting. */
  #deleteWaiting({ actor, counter, count, deleted }: Run): void {
    if (deleted || this.#early?.covers(packDot(actor, counter), count)) return
    this[$.place].site.mark()
    this[$.buryEarly](actor, counter, count)
    this[$.gone] = added(this[$.gone], { actor, counter, count })
  }

  /** @deprecated Not part of the public API. */
  isBottom(): boolean {
    return (
      this.#unread === undefined &&
      this.#sequence.idCount === 0 &&
      this.#waiting.length === 0 &&
      this.#early === undefined
    )
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    if (this.#waiting.some(({ run }) => run.actor === actor || run.placement.parentActor === actor)) return true
    return this.#early !== undefined && !this.#early.isEmpty(actor)
  }

  /** @internal */
  [$.clear](): void {
    this.#unread = undefined
    this.#sequence.clear()
    this[$.gone] = NOTHING_YET
    this.inserted = false
    this.#waiting = NOTHING_YET
    this.#early = undefined
    this[$.forgetRestored]()
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    const runs = new RunColumns()
    const actors = this[$.sequence].actors()
    if (actors.length > 1) actors.sort((a, b) => out.reference(a) - out.reference(b))
    for (const actor of actors) this[$.sequence].collect(runs, actor)
    this[$.writeRuns](out, runs, [{ content: undefined, from: 0, count: this.length }])
    writeIds(out, this.#earlyIds(out.table))
    const order = dotOrder(out)
    const waiting = [...this.#waiting].sort((a, b) => order(firstDot(a.run), firstDot(b.run)))
    const columns = waiting.length === 0 ? NO_RUNS : new RunColumns()
    for (const { run } of waiting) {
      const { parentActor, parentCounter, side } = run.placement
      columns.add(run.actor, run.counter, run.count, run.deleted, parentActor, parentCounter, side)
    }
    const shown = waiting.filter(({ run }) => !run.deleted)
    this[$.writeRuns](
      out,
      columns,
      shown.map(({ run, content }) => ({ content, from: run.offset, count: run.count })),
    )
  }

  /** The early deletions whose ids have still not arrived; forgets the others. */
  #earlyIds(table: readonly number[]): Ids[] {
    const early = this.#early
    if (early === undefined) return []
    const left = table.flatMap((actor) => {
      const runs = early.runs(actor)
      if (runs.length === 0) return []
      return toIds(
        actor,
        subtractRuns(runs, knownIn(this[$.sequence], actor, runs[0] as number, runs.at(-1) as number)),
      )
    })
    this.#early = undefined
    for (const { actor, counter, count } of left) this.#deleteEarly(actor, counter, counter + count - 1)
    return left
  }

  /** @internal */
  [$.read](input: Decoder): Apply {
    const unread = input.lazy && this.isBottom() ? this.#skip(input) : undefined
    if (unread !== undefined) {
      return () => {
        this.#unread = unread
      }
    }
    // Damage in the stored state must show now, not while this block is applied.
    if (this.#unread !== undefined) this.#open(this.#unread)
    return input.context === undefined ? this.#readDelta(input) : this.#readWhole(input)
  }

  /** Number of zeros that a delta with nothing but runs ends with. @internal */
  protected get [$.emptyTail](): number {
    return 2
  }

  /** Joins what `writeTyped` writes. Answers false for any other block. @internal */
  protected [$.joinTyped]?(input: Decoder): boolean

  /** Joins a delta that has only deletions and at most one inserted run. @internal */
  override [$.joinPlain](input: Decoder): boolean {
    if (this.#unread !== undefined || this.#waiting.length > 0) return false
    const { reader } = input
    const { at } = reader
    if (this[$.joinTyped]?.(input)) return true
    reader.at = at
    const shown = reader.varint()
    const content = shown === 0 ? undefined : this[$.readContent](input, shown - 1)
    const run = shown === 0 ? undefined : readSingle(input, shown - 1)
    if (shown > 0 && run === undefined) return false
    const gone = readIds(input)
    if (!reader.endsInZeros(this[$.emptyTail] - 1)) return false
    if (run !== undefined) this[$.put]({ run, content: content as C })
    for (const ids of gone) this.#delete(ids)
    return true
  }

  #readDelta(input: Decoder): Apply {
    const { standalone, listener } = this[$.place].site
    const entries = readDelta(input, this.#content)
    const gone = readIds(input)
    const waiting = readEntries(input, this.#content)
    const prepare = this[$.readMoves]?.(input, undefined)
    return () => {
      prepare?.()
      this.#arriveAll(entries)
      for (const entry of this[$.arrange](entries)) {
        // The ids of a change are new, as a change is applied only once.
        if (standalone) this.#integrate(entry)
        else this[$.put](entry)
      }
      for (const ids of gone) this.#delete(ids)
      if (waiting.length > 0 || this.#waiting.length > 0) this.#release(waiting)
      this[$.learnRestored]()
      listener?.joined(this, entries, gone)
    }
  }

  #readWhole(input: Decoder, adopts: boolean = this.isBottom()): Apply {
    const part = readPart(input, this.#content)
    const gone = readIds(input)
    const waiting = readEntries(input, this.#content)
    const loaded = part && loadRuns(input, part.runs)
    const prepare = this[$.readMoves]?.(input, loaded)
    const entries = adopts || loaded === undefined ? [] : orderRuns(inDocument(loaded, part?.content as C)).ordered
    return () => {
      prepare?.()
      if (adopts && loaded !== undefined) this.#adopt(loaded, part?.content as C)
      this.#arriveAll(entries)
      for (const entry of this[$.arrange](entries)) this.#integrate(entry)
      for (const ids of gone) this.#delete(ids)
      if (waiting.length > 0 || this.#waiting.length > 0) this.#release(waiting)
      this[$.learnRestored]()
    }
  }

  #arriveAll(entries: readonly Entry<C>[]): void {
    for (const { run } of entries) if (run.deleted) this[$.arriveDeleted](run)
  }

  #adopt(sequence: Sequence, content: C): void {
    this.#sequence = sequence
    this[$.forgetRestored]()
    if (sequence.length > 0) this[$.loadContent](content, sequence.length)
  }

  /** Takes over the content of a block where there is none yet. @internal */
  protected [$.loadContent](content: C, count: number): void {
    this[$.insertContent](0, content, 0, count)
  }

  /** Skips a whole state. Its content is read when it is first needed, its runs at the first edit. */
  #skip(input: Decoder): UnreadIds | undefined {
    const { reader } = input
    const { at } = reader
    const shown = this[$.passContent] ? reader.varint() : 0
    // Without runs there may still be waiting ones.
    if (shown === 0) {
      reader.at = at
      return
    }
    this[$.passContent]?.(input)
    reader.at = input.partEnd
    return { input, at, end: reader.at, shown: shown - 1 }
  }

  #open(unread: UnreadIds): void {
    openUnread(unread, (input) => {
      const apply = this.#readWhole(input, true)
      return () => {
        this.#unread = undefined
        apply()
      }
    })
  }

  #integrate(entry: Entry<C>): void {
    const { run, content } = entry
    piecesOf(this[$.sequence], run, (known, from, to) => {
      if (!known) this[$.put]({ run: sliceRun(run, from, to), content })
      else if (run.deleted) this[$.joinDeleted](run.actor, run.counter + from, to - from)
    })
  }

  /**
   * Orders runs, which come after their parents already, so that they also come after everything else they need.
   * @internal
   */
  protected [$.arrange](entries: readonly Entry<C>[]): readonly Entry<C>[] {
    return entries
  }

  /** Keeps a run until everything it needs has arrived. @internal */
  protected [$.wait](entry: Entry<C>): void {
    this[$.place].site.mentioned.add(entry.run.actor)
    this.#waiting = added(this.#waiting, entry)
  }

  /** Drops the waiting run with exactly these ids. @internal */
  protected [$.dropWaiting](actor: number, counter: number, count: number): void {
    this.#waiting = this.#waiting.filter(
      ({ run }) => run.actor !== actor || run.counter !== counter || run.count !== count,
    )
  }

  /** @internal */
  protected [$.lacksParent]({ placement: { parentActor, parentCounter } }: Run): boolean {
    return parentActor >= 0 && !this[$.sequence].has(parentActor, parentCounter)
  }

  /** @deprecated Not part of the public API. */
  declare protected put: (entry: Entry<C>) => void

  /** Takes in a run of new ids. @internal */
  protected [$.put](entry: Entry<C>): void {
    const { run, content } = entry
    if (this[$.lacksParent](run)) {
      // An actor whose counters are all used was retired with everything it wrote. Children of that become children of the root.
      if (this[$.place].site.context?.prefix(run.placement.parentActor) === dotCounterMax) {
        this[$.put]({ run: { ...run, placement: ROOT }, content })
        return
      }
      this[$.place].site.mentioned.add(run.placement.parentActor)
      this[$.wait](entry)
      return
    }
    const position = this[$.sequence].integrate(run.actor, run.counter, run.count, run.placement, run.deleted)
    if (!run.deleted) this[$.insertContent](position, content, run.offset, run.count)
    else this[$.arriveHidden](run)
    if (this.#early === undefined) return
    const early = this.#early.runs(run.actor)
    for (let i = 0; i < early.length; i += 2) {
      const first = Math.max(run.counter, early[i] as number)
      const last = Math.min(run.counter + run.count - 1, early[i + 1] as number)
      if (first <= last) this[$.bury](run.actor, first, last - first + 1)
    }
  }

  /** Tries the waiting runs again, with those that have just arrived. */
  #release(arrived: readonly Entry<C>[]): void {
    this.#arriveAll(arrived)
    const entries = withoutDuplicates([...this.#waiting, ...arrived], (run) =>
      this.#deleteEarly(run.actor, run.counter, run.counter + run.count - 1),
    )
    const { ordered, circular } = orderRuns(entries)
    this.#waiting = [...circular]
    for (const entry of this[$.arrange](ordered)) this.#integrate(entry)
  }

  #deleteEarly(actor: number, first: number, last: number): void {
    this[$.place].site.mentioned.add(actor)
    this.#early ??= new CausalContext()
    this.#early.add(actor, first, last)
  }

  #delete(ids: Ids): void {
    const { actor, counter, count } = ids
    if (this[$.sequence].hasAll(actor, counter, count)) {
      this[$.bury](actor, counter, count)
      return
    }
    piecesOf(this[$.sequence], ids, (known, from, to) => {
      if (known) this[$.bury](actor, counter + from, to - from)
      // In a document ids always arrive before their deletion.
      else if (this[$.place].site.standalone) this[$.buryEarly](actor, counter + from, to - from)
    })
  }
}
