/**
 * The revocable deletions of one list or text. An id without a mark is either shown and never deleted, or purged. An id
 * with a mark is shown while none of its counts is odd, unless it is erased.
 */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { type Decoder, type Encoder, noteInverse } from '../kernel/container.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import type { Content as SavedContent } from '../kernel/lists/local-edits.ts'
import type { Moves } from '../kernel/lists/moves.ts'
import type { Ordered } from '../kernel/lists/ordered.ts'
import { piecesOf } from '../kernel/lists/pieces.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { added, NOTHING_YET } from '../lists.ts'
import { usesCollections } from '../platform/uses.ts'
import { elementsIn, indexOf, type Order, showElements } from './elements.ts'
import { writePlainRow, writeRows } from './mark-codec.ts'
import { MarkTable, type Piece } from './mark-table.ts'
import {
  type Content,
  clip,
  deletedOnce,
  EXPIRY,
  hides,
  isErased,
  isExpired,
  joinRuns,
  type MarkedRun,
  type Range,
  secondsOf,
} from './marks.ts'
import { type Arrival, arrivalsIn, isPlaceholder, type Side } from './placeholders.ts'
import { fromRows, markedRuns, toRows } from './state-rows.ts'

/** A list or a text. Only lists have moves. */
export type Host = Ordered<Content> & { readonly [$.moves]?: Moves }

/**
 * Whose deletions to cancel. `last` means this user's, or everybody's if there are none, because a client may have
 * repeated the deletion under another actor.
 */
type Whose = 'own' | 'last' | 'all'

const DELETED_HERE = /* @__PURE__ */ deletedOnce(SELF)

export class Deletions {
  readonly #host: Host
  readonly #marks = new MarkTable()
  /** Rows of a loaded text that are not in the table yet. Typing does not need them. */
  #unread: readonly MarkedRun[] = NOTHING_YET
  /** The rows of the next delta. */
  #pending: MarkedRun[] = NOTHING_YET
  /** False while no shown id has a mark, so that a deletion needs no lookup. */
  #hasRestored = false

  constructor(host: Host) {
    this.#host = host
  }

  /** Takes the rows of the state that an empty host is about to adopt. */
  load(order: Order, rows: readonly MarkedRun[], shown: Content): void {
    this.#hasRestored = rows.some(({ mark }) => !hides(mark))
    if (typeof shown === 'string' && !this.#hasRestored) this.#unread = rows
    else for (const run of fromRows(order, rows, shown)) this.#marks.add(run)
  }

  /** Call also before hiding ids that are not deleted, which a loaded row would otherwise be taken to mark. */
  table(): MarkTable {
    if (this.#unread.length === 0) return this.#marks
    // Ids that were deleted after loading have their marks already.
    const runs = markedRuns(this.#order(), this.#unread).flatMap((run) =>
      this.#marks.pieces(run).flatMap((piece) => (piece.mark ? [] : clip(run, piece))),
    )
    for (const run of runs) this.#marks.add(run)
    this.#unread = NOTHING_YET
    return this.#marks
  }

  #order(): Order {
    return { sequence: this.#host[$.sequence], moves: this.#host[$.moves] }
  }

  /** Marks those ids of a stand-in's row as placeholders that the host is about to add. */
  reserve({ first, count }: Range): void {
    const actor = dotActor(first)
    const mark = deletedOnce(actor)
    piecesOf(this.#host[$.sequence], { actor, counter: dotCounter(first), count }, (known, from, to) => {
      if (!known) this.table().set({ first: first + from, count: to - from, mark, content: undefined })
    })
  }

  /** Returns the ids that are placeholders either here or in a received state, and elements in the other. */
  arrivals(there: Side, content: Side['content']): Arrival[] {
    const { site } = this.#host[$.place]
    const { context, reserved } = site
    if (!reserved && !there.reserved && !site.derived) return []
    const here = { order: this.#order(), marks: this.table(), context, reserved, content }
    return [...arrivalsIn(site, here, there), ...arrivalsIn(site, there, here)]
  }

  /** Turns placeholders into elements. Those that somebody has deleted meanwhile stay hidden. */
  reveal({ first, count, content }: Arrival): void {
    for (const run of this.table().pieces({ first, count })) {
      if (run.mark === undefined || !isPlaceholder(run)) continue
      const counts = new Map(run.mark.counts)
      counts.delete(dotActor(first))
      if (counts.size > 0) {
        this.#set({ ...run, mark: { ...run.mark, counts } })
        this.show(run)
      } else if (content !== undefined) {
        this.table().delete(run)
        if (this.#showAll(run, content.slice(run.first - first))) this.#host[$.copiesChanged]()
      }
    }
  }

  /** Records a local deletion of ids that the host is hiding. @param kept the item of a record. */
  delete(first: number, count: number, kept?: Content): void {
    const { repairs, observes } = this.#host[$.place].site
    const { isExpiring } = repairs
    // A change that is based on an earlier version may delete what others have deleted since.
    if (this.#hasRestored || kept !== undefined || isExpiring || observes) {
      for (const piece of this.table().pieces({ first, count }))
        this.#raise(piece, [isExpiring ? EXPIRY : SELF], piece.content ?? kept)
      return
    }
    const run = { first, count, mark: DELETED_HERE, content: undefined }
    this.#marks.addDeleted(SELF, first, count)
    this.#pending = added(this.#pending, run)
  }

  /** Cancels the deletions of a range, and its expiry. Returns the parts that only a copy can restore. */
  cancel(range: Range, content: Content, whose: Whose): Range[] {
    const pieces = this.table().pieces(range)
    for (const piece of pieces) {
      const offset = piece.first - range.first
      if (piece.mark) this.#cancel(piece, piece.content ?? content.slice(offset, offset + piece.count), whose)
    }
    // Restoring a version asks for erased content explicitly.
    return pieces.filter(({ mark }) => mark === undefined || (whose === 'all' && isErased(mark)))
  }

  #cancel(run: MarkedRun, content: Content, whose: Whose): void {
    const { site } = this.#host[$.place]
    const counts = [...run.mark.counts]
    const own = counts.filter(([actor]) => site.selves.has(actor) || (actor === EXPIRY && isExpired(run.mark)))
    const cancelled = (whose === 'all' || (whose === 'last' && own.length === 0) ? counts : own).filter(
      ([, count]) => count % 2 === 1 && count < limits.dotCounterMax,
    )
    if (cancelled.length === 0) return
    this.#host[$.touch]()
    this.#raise(
      run,
      cancelled.map(([actor]) => actor),
      content,
      site.mark(),
    )
    this.show(run)
    // Even if another deletion still hides the ids: that may be undone before this one is redone.
    noteInverse(this.#host, 'delete', formatElementId(site, run.first), run.count)
  }

  #raise(piece: Piece, actors: readonly number[], content: Content | undefined, shownBy?: number): void {
    const counts = new Map(actors.map((actor) => [actor, (piece.mark?.counts.get(actor) ?? 0) + 1]))
    const seconds = content === undefined ? 0 : secondsOf(this.#host[$.place].site.time())
    const mark = { counts, seconds }
    const row = {
      first: piece.first,
      count: piece.count,
      mark,
      content: isExpired(mark) ? undefined : content,
      shownBy,
    }
    this.write(row, piece)
  }

  /** Marks a piece with a row of the next delta. */
  write(row: MarkedRun, piece?: Piece): void {
    this.#set(piece?.mark ? joinRuns(piece, row) : row)
    this.#pending = added(this.#pending, row)
  }

  #set(run: MarkedRun): void {
    this.table().set(run)
    this.#hasRestored ||= !hides(run.mark)
  }

  /** Drops the marks of ids that a received block has purged. Call before the host hides them. */
  drop(range: Range, input: Decoder | undefined): void {
    for (const run of this.table().pieces(range)) {
      if (run.mark === undefined || isErased(run.mark)) continue
      if (input && input.format > 1 && !hides(run.mark)) this.#rescue(run, input)
      this.table().delete(run)
    }
  }

  /** If this user's undo loses to a purge that had not seen it, has the content inserted again under new ids. */
  #rescue(run: MarkedRun, { context }: Decoder): void {
    const host = this.#host
    const { site } = host[$.place]
    const { shownBy, mark } = run
    // After loading a snapshot, only the counts tell who undid. A change that saw the undo deletes first.
    const isMissed =
      shownBy === undefined
        ? !context && [...mark.counts.keys()].some((actor) => actor !== EXPIRY && site.isOfDevice(actor))
        : site.isOfDevice(dotActor(shownBy)) && !context?.has(shownBy)
    if (!isMissed) return
    const order = this.#order()
    for (const { first, count } of elementsIn(order, run).filter(({ isShown }) => isShown)) {
      const saved = host[$.copyContent](indexOf(order, first), count) as SavedContent
      site.repairs.rescues.push(() => {
        if (host[$.shows]()) host[$.bringBack]?.(first, count, saved)
        return []
      })
    }
  }

  /** Fast path: merges the first deletion of adjacent ids. Otherwise changes nothing and returns false. */
  joinPlain(first: number, count: number, author: number): boolean {
    const actor = dotActor(first)
    const counter = dotCounter(first)
    const sequence = this.#host[$.sequence]
    if (this.#hasRestored || !sequence.hasAll(actor, counter, count) || !sequence.isVisible(actor, counter))
      return false
    this.#marks.addDeleted(author, first, count)
    this.#host[$.hide](actor, counter, count)
    return true
  }

  /** Merges a row of a change, and hides what it deletes. Call `show` after merging the rest of the delta. */
  joinRow(row: MarkedRun, { author, first }: Decoder): void {
    if (
      row.mark === deletedOnce(author as number) &&
      !this.#host[$.moves]?.size &&
      this.joinPlain(row.first, row.count, author as number)
    )
      return
    const added = hides(row.mark) ? row : { ...row, shownBy: packDot(author as number, first) }
    for (const elements of elementsIn(this.#order(), row)) {
      for (const piece of this.table().pieces(elements)) {
        if (piece.mark === undefined && !elements.isShown && !isErased(row.mark)) continue
        const run = piece.mark ? joinRuns(piece, clip(added, piece)) : clip(added, piece)
        this.#set(run)
        if (elements.isShown && hides(run.mark)) this.#hide(run)
      }
    }
  }

  #hide({ first, count }: Range): void {
    const host = this.#host
    const slot = host[$.slotOf](first)
    if (usesCollections && host[$.moves]?.isMoved(first)) host[$.moves].markDeleted(first)
    host[$.hide](dotActor(slot), dotCounter(slot), count)
  }

  /**
   * Merges the marks of a state. The host then hides all that either side hides, so pass the returned runs to `show`
   * after that.
   */
  joinState(order: Order, marks: MarkTable, input: Decoder): Range[] {
    const purgedHere = marks
      .all()
      .flatMap((run) => (isErased(run.mark) ? [] : purgedIn(this.#order(), this.table(), run)))
    for (const range of this.table()
      .all()
      .flatMap((run) => purgedIn(order, marks, run)))
      this.drop(range, input)
    for (const range of purgedHere) marks.delete(range)
    for (const run of marks.all()) {
      for (const piece of this.table().pieces(run))
        this.#set(piece.mark ? joinRuns(piece, clip(run, piece)) : clip(run, piece))
    }
    return this.table()
      .all()
      .filter(({ mark }) => !hides(mark))
  }

  /** Shows the ids in a range whose deletions are all cancelled. */
  show(range: Range): void {
    if (!this.#hasRestored) return
    const shown = this.table()
      .pieces(range)
      .filter((run) => run.mark && !hides(run.mark) && this.#showAll(run, run.content as Content))
    // Formats that are anchored to these ids must be placed again.
    if (shown.length > 0) this.#host[$.copiesChanged]()
  }

  /** Returns whether any id of the range was hidden. */
  #showAll(range: Range, content: Content): boolean {
    const order = this.#order()
    const hidden = elementsIn(order, range).filter(({ isShown }) => !isShown)
    for (const elements of hidden)
      this.#host[$.insertContent](showElements(order, elements), content, elements.first - range.first, elements.count)
    return hidden.length > 0
  }

  writePending(out: Encoder): void {
    if (this.#pending.length === 0) return
    const { first, count, mark } = this.#pending[0] as MarkedRun
    if (this.#pending.length === 1 && mark === DELETED_HERE) writePlainRow(out, first, count)
    else this.#writeRows(out, this.#pending, false)
    this.#pending = NOTHING_YET
  }

  writeState(out: Encoder): void {
    const { idCount, length } = this.#host[$.sequence]
    this.#writeRows(out, toRows(out, this.#order(), this.#marks.spans(idCount - length) ?? this.table().all()), true)
  }

  #writeRows(out: Encoder, rows: readonly MarkedRun[], isState: boolean): void {
    writeRows(out, rows, isState, (content) =>
      this.#host[$.writeContent](out, [{ content, from: 0, count: content.length }]),
    )
  }
}

/** Returns the hidden elements of a range that have no mark. */
function purgedIn(order: Order, marks: MarkTable, range: Range): Range[] {
  return elementsIn(order, range)
    .flatMap((elements) => (elements.isShown ? [] : marks.pieces(elements)))
    .filter(({ mark }) => mark === undefined)
}
