/**
 * Base class of lists and texts: a sequence of ids (`sequence/`) and the content of the visible ones. Block format:
 *
 *     [visible ids + 1, content, columns of runs]  deleted ids  [the same for runs that wait for their parent]
 *
 * A bracketed section without runs is a single zero. The content of a full state is in document order, so that it can
 * be read without the runs. The content of a delta is in id order.
 *
 * Ids are never dropped, so a join needs no causal context: it is the union of the ids and of the deletions. Deltas of
 * a standalone value may arrive in any order, so a run waits for its parent, and the deletion of an unknown id waits
 * for the id; both are part of the state. A document applies changes in causal order, so nothing waits there.
 */

import type { Actor } from '../../causality/actor.ts'
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { dotCounterMax } from '../../limits.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import { usesCollections } from '../../platform/uses.ts'
import { NO_RUNS, RunColumns } from '../../sequence/run-columns.ts'
import { Sequence } from '../../sequence/sequence.ts'
import type { Container, Decoder, Encoder, Place } from '../container.ts'
import type { Apply } from '../contract.ts'
import { dotOrder } from '../dots.ts'
import * as $ from '../members.ts'
import { sees } from '../seen.ts'
import { openUnread, type Unread } from '../unread.ts'
import { PendingRuns } from './pending-runs.ts'
import { piecesOf } from './pieces.ts'
import { type Entry, inDocument, loadRuns, type ReadContent, readDelta, readEntries, readPart } from './run-block.ts'
import { orderRuns, withoutDuplicates } from './run-order.ts'
import { firstDot, type Ids, ROOT, type Run, readIds, readSingle, sliceRun, writeIds } from './runs.ts'

/** A loaded sequence that has not been decoded yet. */
interface UnreadIds extends Unread {
  /** Number of visible ids. */
  readonly shown: number
}

/** The ids whose deletion has arrived before their insertion. See `early-deletions.ts`. */
export interface EarlyDeletions {
  covers(dot: number, count: number): boolean
  isEmpty(actor: number): boolean
  /** Deletes those among ids that have just arrived. */
  applyTo(ids: Ids): void
  /** Returns those that are still missing, and forgets the others. */
  missing(table: readonly number[]): Ids[]
}

export abstract class Ordered<C> extends PendingRuns<C> {
  #sequence: Sequence
  #readsContent: ReadContent<C> | undefined
  #unread: UnreadIds | undefined
  /** The runs that lack their parent. @internal */
  protected [$.waiting]: Entry<C>[] = NOTHING_YET
  /** @internal */
  protected [$.early]: EarlyDeletions | undefined = undefined

  constructor(at: Actor | Place) {
    super(at)
    this.#sequence = new Sequence(this[$.place].site.actors.compare)
  }

  get #content(): ReadContent<C> {
    this.#readsContent ??= (input, count) => this[$.readContent](input, count)
    return this.#readsContent
  }

  /** The sequence of ids, decoded on first access. Throws `CORE_DECODE_*` if it is corrupt. @internal */
  protected get [$.sequence](): Sequence {
    if (this.#unread) this.#open(this.#unread)
    return this.#sequence
  }

  /**
   * Skips encoded content and records its location. Only for types that append nothing to this class's encoding.
   * @internal
   */
  protected [$.passContent]?(input: Decoder): void
  /**
   * Reads moves, if the type has them. The returned function runs before the rest of the block is applied.
   * @internal
   */
  protected [$.readMoves]?(input: Decoder, loaded: Sequence | undefined, content?: C): Apply | undefined
  /** Shows the placeholders whose ids a change has just brought. @internal */
  protected [$.reveal]?(entries: readonly Entry<C>[], input: Decoder): void
  /** Whether a known id is a placeholder that the block being merged turns into the target of a move. @internal */
  protected [$.fills]?(id: number): boolean
  /** Reads the content of `count` ids. @internal */
  protected abstract [$.readContent](input: Pick<Decoder, 'reader'>, count: number): C

  /** The number of visible elements. For text, this counts UTF-16 code units. */
  get length(): number {
    return this.#unread ? this.#unread.shown : this.#sequence.length
  }

  /** Whether an id is missing, unless the sequence is in a purged element, where edits have no effect. @internal */
  [$.lacks](id: number): boolean {
    for (let { parent, step } = this[$.place]; usesCollections && parent; { parent, step } = parent[$.place]) {
      if ((parent as Container as Ordered<C>)[$.isTooLate]?.(step as number)) return false
    }
    return !this[$.sequence].has(dotActor(id), dotCounter(id))
  }

  /** Whether an element has been deleted together with its container. @internal */
  protected [$.isTooLate]?(element: number): boolean

  /** Applies a deletion of known ids. @internal */
  protected [$.bury](actor: number, counter: number, count: number): void {
    this[$.hide](actor, counter, count)
  }

  /** Records a deletion of ids that have not arrived yet. @internal */
  protected [$.buryEarly](actor: number, counter: number, count: number): void {
    this[$.place].site.deferDeletion?.(this, { actor, counter, count })
  }

  /** Merges a block's tombstones for ids that are already known. @internal */
  protected [$.joinDeleted](actor: number, counter: number, count: number): void {
    this[$.hide](actor, counter, count)
  }

  /** Called for each run of tombstones in a block, before it is merged. @internal */
  protected [$.arriveDeleted](_ids: Ids): void {}

  /** @internal */
  [$.reset](): void {
    const { site } = this[$.place]
    for (const { run } of this[$.waiting]) this.#deleteWaiting(run)
    if (this.length === 0) return
    if (!site.observes) {
      this[$.deleteRange](0, this.length)
      return
    }
    for (const dot of this[$.visibleDots]()) if (sees(site, dot)) this[$.removeElement](dot)
  }

  /** Deletes a run that is still waiting for its parent, as part of a reset. */
  #deleteWaiting({ actor, counter, count, deleted }: Run): void {
    if (deleted || this[$.early]?.covers(packDot(actor, counter), count)) return
    this[$.place].site.mark()
    this[$.buryEarly](actor, counter, count)
    this[$.gone] = added(this[$.gone], { actor, counter, count })
  }

  /** @internal */
  isBottom(): boolean {
    return !this.#unread && this.#sequence.idCount === 0 && this[$.waiting].length === 0 && !this[$.early]
  }

  /** @internal */
  [$.mentions](actor: number): boolean {
    if (this[$.waiting].some(({ run }) => run.actor === actor || run.placement.parentActor === actor)) return true
    return this[$.early]?.isEmpty(actor) === false
  }

  /** @internal */
  [$.clear](): void {
    this.#unread = undefined
    this.#sequence.clear()
    this[$.gone] = NOTHING_YET
    this.inserted = false
    this[$.waiting] = NOTHING_YET
    this[$.early] = undefined
    this[$.forgetRestored]()
  }

  /** @internal */
  [$.writeState](out: Encoder): void {
    const runs = new RunColumns()
    const actors = this[$.sequence].actors()
    if (actors.length > 1) actors.sort((a, b) => out.reference(a) - out.reference(b))
    for (const actor of actors) this[$.sequence].collect(runs, actor)
    this[$.writeRuns](out, runs, [{ content: undefined, from: 0, count: this.length }])
    writeIds(out, this[$.early]?.missing(out.table) ?? [])
    const order = dotOrder(out)
    const waiting = [...this[$.waiting]].sort((a, b) => order(firstDot(a.run), firstDot(b.run)))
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

  /** @param isOpening whether the input is the stored state whose decoding was deferred. @internal */
  [$.read](input: Decoder, isOpening?: boolean): Apply {
    if (isOpening) return this.#readWhole(input, true)
    const unread = input.lazy && this.isBottom() ? this.#skip(input) : undefined
    if (unread) {
      return () => {
        this.#unread = unread
      }
    }
    // Decode the stored state now, so that corruption is detected before the block is applied.
    if (this.#unread) this.#open(this.#unread)
    return input.context ? this.#readWhole(input) : this.#readDelta(input)
  }

  /** The number of trailing zero bytes in a delta that contains only insertions. @internal */
  protected get [$.emptyTail](): number {
    return 2
  }

  /** Fast path: merges a one-character insertion from `writeTyped`. Returns false for other input. @internal */
  protected [$.joinTyped]?(input: Decoder): boolean

  /** Fast path: merges a delta that consists of deletions and at most one inserted run. @internal */
  override [$.joinPlain](input: Decoder): boolean {
    if (this.#unread || this[$.waiting].length > 0) return false
    const { reader } = input
    const { at } = reader
    if (this[$.joinTyped]?.(input)) return true
    reader.at = at
    const shown = reader.varint()
    const content = shown === 0 ? undefined : this[$.readContent](input, shown - 1)
    const run = shown === 0 ? undefined : readSingle(input, shown - 1)
    if (shown > 0 && !run) return false
    const gone = readIds(input)
    if (!reader.endsInZeros(this[$.emptyTail] - 1)) return false
    if (run) this[$.put]({ run, content: content as C })
    for (const ids of gone) this.#delete(ids)
    return true
  }

  #readDelta(input: Decoder): Apply {
    const { standalone, listener, reserved } = this[$.place].site
    const entries = readDelta(input, this.#content)
    const gone = readIds(input)
    const waiting = readEntries(input, this.#content)
    const prepare = this[$.readMoves]?.(input, undefined)
    if (input.reserved) return this.#readStandIn(input, entries)
    if (input.needs) {
      for (const { parentActor, parentCounter } of entries.map(({ run }) => run.placement))
        if (parentActor >= 0) input.needs(this, packDot(parentActor, parentCounter))
      for (const ids of gone) input.needs(this, firstDot(ids) + ids.count - 1)
    }
    return () => {
      prepare?.()
      // A document applies each change once, so its deltas repeat no ids but those of placeholders.
      const hasPlaceholders = reserved?.has(packDot(input.author as number, input.first)) === true
      this.#join(entries, gone, waiting, standalone || hasPlaceholders)
      if (hasPlaceholders) this[$.reveal]?.(entries, input)
      listener?.joined(this, entries, gone, input.format)
    }
  }

  /** A stand-in only adds the ids that are missing, and has no content for them. */
  #readStandIn({ reader }: Decoder, entries: readonly Entry<C>[]): Apply {
    if (entries.some(({ run, content }) => !run.deleted && content !== undefined)) reader.invalid('invalid encoding')
    return () => {
      const missing: Entry<C>[] = []
      for (const { run, content } of entries) {
        piecesOf(
          this[$.sequence],
          run,
          (known, from, to) => known || missing.push({ run: sliceRun(run, from, to), content }),
        )
      }
      this.#join(missing, [], [], false)
    }
  }

  #readWhole(input: Decoder, adopts: boolean = this.isBottom()): Apply {
    const part = readPart(input, this.#content)
    const gone = readIds(input)
    const waiting = readEntries(input, this.#content)
    const loaded = part && loadRuns(input, part.runs)
    const prepare = this[$.readMoves]?.(input, loaded, part?.content)
    const entries = adopts || !loaded ? [] : orderRuns(inDocument(loaded, part?.content as C)).ordered
    return () => {
      prepare?.()
      if (adopts && loaded) this.#adopt(loaded, part?.content as C)
      this.#join(entries, gone, waiting, true)
    }
  }

  #join(entries: readonly Entry<C>[], gone: readonly Ids[], waiting: readonly Entry<C>[], mayBeKnown: boolean): void {
    this.#arriveAll(entries)
    for (const entry of this[$.arrange](entries)) {
      if (mayBeKnown) this[$.integrate](entry)
      else this[$.put](entry)
    }
    for (const ids of gone) this.#delete(ids)
    if (waiting.length > 0 || this[$.waiting].length > 0) this.#release(waiting)
    this[$.learnRestored]()
  }

  #arriveAll(entries: readonly Entry<C>[]): void {
    for (const { run } of entries) if (run.deleted) this[$.arriveDeleted](run)
  }

  #adopt(sequence: Sequence, content: C): void {
    this.#sequence = sequence
    this[$.forgetRestored]()
    if (sequence.length > 0) this[$.loadContent](content, sequence.length)
  }

  /** Loads a block's content into an empty container. @internal */
  protected [$.loadContent](content: C, count: number): void {
    this[$.insertContent](0, content, 0, count)
  }

  /** Skips a full state for lazy decoding: the content is decoded on first read, the runs on first edit. */
  #skip(input: Decoder): UnreadIds | undefined {
    const { reader } = input
    const { at } = reader
    const shown = this[$.passContent] ? reader.varint() : 0
    // A state without integrated runs may still contain waiting ones, so decode it normally.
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
      const apply = this[$.read](input, true)
      return () => {
        this.#unread = undefined
        apply()
      }
    })
  }

  /** Integrates those ids of a run that are new. @internal */
  protected [$.integrate](entry: Entry<C>): void {
    const { run, content } = entry
    piecesOf(this[$.sequence], run, (known, from, to) => {
      if (!known || this[$.fills]?.(firstDot(run))) this[$.put]({ run: sliceRun(run, from, to), content })
      else if (run.deleted) this[$.joinDeleted](run.actor, run.counter + from, to - from)
    })
  }

  /** Lets subclasses sort runs by additional dependencies. Each input run already follows its parent. @internal */
  protected [$.arrange](entries: readonly Entry<C>[]): readonly Entry<C>[] {
    return entries
  }

  /** Buffers a run until its dependencies have arrived. @internal */
  protected [$.wait](entry: Entry<C>): void {
    this[$.place].site.mentioned.add(entry.run.actor)
    this[$.waiting] = added(this[$.waiting], entry)
  }

  /** @internal */
  protected [$.lacksParent]({ placement: { parentActor, parentCounter } }: Run): boolean {
    return parentActor >= 0 && !this[$.sequence].has(parentActor, parentCounter)
  }

  /** Integrates a run of new ids, or buffers it if its parent is missing. @internal */
  protected [$.put](entry: Entry<C>): void {
    const { run, content } = entry
    if (this[$.lacksParent](run)) {
      // If the parent's actor is retired (has the maximum counter), the parent is gone. Attach the run to the root.
      if (this[$.place].site.context?.prefix(run.placement.parentActor) === dotCounterMax) {
        this[$.put]({ run: { ...run, placement: ROOT }, content })
        return
      }
      this[$.place].site.mentioned.add(run.placement.parentActor)
      this[$.wait](entry)
      return
    }
    const position = this[$.sequence].integrate(run.actor, run.counter, run.count, run.placement, run.deleted)
    if (run.deleted) this[$.arriveHidden](run)
    else this[$.insertContent](position, content, run.offset, run.count)
    this[$.early]?.applyTo(run)
  }

  /** Retries the waiting runs, together with newly received ones. */
  #release(arrived: readonly Entry<C>[]): void {
    this.#arriveAll(arrived)
    const entries = withoutDuplicates([...this[$.waiting], ...arrived], (run) =>
      this[$.place].site.deferDeletion?.(this, run),
    )
    const { ordered, circular } = orderRuns(entries)
    this[$.waiting] = [...circular]
    for (const entry of this[$.arrange](ordered)) this[$.integrate](entry)
  }

  #delete(ids: Ids): void {
    const { actor, counter, count } = ids
    if (this[$.sequence].hasAll(actor, counter, count)) {
      this[$.bury](actor, counter, count)
      return
    }
    piecesOf(this[$.sequence], ids, (known, from, to) => {
      if (known) this[$.bury](actor, counter + from, to - from)
      // Only standalone values buffer deletions of unknown ids. In a document, the insertion always arrives first.
      else if (this[$.place].site.standalone) this[$.buryEarly](actor, counter + from, to - from)
    })
  }
}
