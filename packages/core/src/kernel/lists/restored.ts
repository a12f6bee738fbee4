/**
 * Tracks the copies that undo has made of deleted text or elements. Every replica derives the same mapping.
 *
 * Deleted ids stay deleted: undo inserts a copy with new ids. If two users delete the same words and both undo, only
 * one copy must remain, so the document has to record which ids a copy replaces. It does so with a marker: extra ids
 * that are created as tombstones. Example: actor `b` restores the deleted ids `a5 a6 a7`, and its next counter is 20.
 *
 *     b20            deleted, right child of a7
 *     b21 b22 b23    deleted, a run that begins as right child of a7: as many ids as are copied
 *     b24 b25 b26    the copy
 *
 * Two right children by the same actor mark a copy, because ordinary insertions never produce them. Their parent is the
 * last copied id, and the run's length is the number of copied ids. Older library versions just see tombstones.
 *
 * If an id has several copies, the one in the longest run wins, which preserves the order of the text; ties go to the
 * smallest id. A replica that knows both deletes the loser and all its copies. The set of deleted ids only grows, so
 * replicas converge regardless of the order in which they receive the copies.
 */
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import * as limits from '../../limits.ts'
import { firstWhere } from '../../lists.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import { Copies } from '../copies.ts'
import { SELF, type Site } from '../site.ts'
import type { Ids } from './runs.ts'

export class Restored {
  readonly #compare: Site['actors']['compare']
  readonly #drop: (ids: Ids) => void
  /** Maps elements to their winning copies. */
  readonly copies: Copies = new Copies()
  /** Maps each losing copy to an id that resolves to the winning copy. */
  readonly dropped: Copies = new Copies()

  /** The runs of copies per actor, as `[first id, length, …]`, ascending. */
  readonly #stretches = new Map<number, number[]>()

  /** @param drop deletes a losing copy if it is still present. */
  constructor(site: Site, drop: (ids: Ids) => void) {
    this.#compare = site.actors.compare
    this.#drop = drop
  }

  /** Returns the id of an element's replacement, or undefined if the element has not been replaced. */
  get(element: number): number | undefined {
    return this.dropped.get(element) ?? this.copies.get(element)
  }

  /** Resolves a range of elements to their latest copies, or to themselves, and visits the resulting runs. */
  trace(first: number, count: number, visit: (at: number, offset: number, count: number) => void, offset = 0): void {
    for (const { first: at, copy, count: size } of this.#next(first, count)) {
      const from = offset + at - first
      if (copy === undefined) visit(at, from, size)
      else this.trace(copy, size, visit, from)
    }
  }

  #next(first: number, count: number): ReturnType<typeof Copies.pieces> {
    return Copies.pieces(this.dropped, first, count).flatMap((piece) =>
      piece.copy === undefined ? Copies.pieces(this.copies, piece.first, piece.count) : [piece],
    )
  }

  /** Reads a copy marker and links the original ids to their copies. */
  learn(sequence: Sequence, { actor, counter, count }: Ids): void {
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    if (counter + 2 * count - 1 > limits.dotCounterMax) return
    const copied = Math.min(count, parentCounter)
    const first = packDot(parentActor, parentCounter - copied + 1)
    this.link(first, packDot(actor, counter + 2 * count - copied), copied)
  }

  /** Records that `count` ids starting at `copy` are copies of the ids starting at `first`. */
  link(first: number, copy: number, count: number): void {
    // Ignore links that would form a cycle. Only corrupt or malicious input contains them.
    if (this.#leadsTo(copy, first, count)) return
    const stretches = this.#stretches.get(dotActor(copy)) ?? []
    this.#stretches.set(dotActor(copy), stretches)
    if ((stretches.at(-2) ?? 0) < copy) stretches.push(copy, count)
    for (const piece of this.#next(first, count)) {
      const made = copy + piece.first - first
      const known = piece.copy
      if (known === undefined) this.copies.set(piece.first, made, piece.count)
      else if (known !== made) this.#choose(piece.first, known, made, piece.count)
    }
  }

  #leadsTo(copy: number, first: number, count: number): boolean {
    if (copy < first + count && copy + count > first) return true
    return this.#next(copy, count).some((piece) => {
      return piece.copy !== undefined && this.#leadsTo(piece.copy, first, Math.max(count, piece.count))
    })
  }

  #choose(element: number, known: number, made: number, count: number): void {
    if (this.dropped.get(element) !== undefined) this.#lose(made, element, count)
    else if (this.#isBefore(known, made)) this.#lose(made, known, count)
    else {
      this.copies.set(element, made, count)
      this.#lose(known, made, count)
    }
  }

  #isBefore(a: number, b: number): boolean {
    return (this.#sizeOf(b) - this.#sizeOf(a) || this.#compare(dotActor(a), dotActor(b)) || a - b) < 0
  }

  /** Returns the length of the run that contains the id `copy`. */
  #sizeOf(copy: number): number {
    const stretches = this.#stretches.get(dotActor(copy)) ?? []
    const at = firstWhere(stretches.length / 2, (i) => (stretches[2 * i] as number) > copy) - 1
    return stretches[2 * at + 1] ?? 0
  }

  #lose(copy: number, instead: number, count: number): void {
    this.dropped.set(copy, instead, count)
    this.#drop({ actor: dotActor(copy), counter: dotCounter(copy), count })
    for (const next of Copies.pieces(this.copies, copy, count)) {
      if (next.copy !== undefined) this.#lose(next.copy, next.first, next.count)
    }
  }
}

/** Whether an actor's ids `counter` and `counter - 1` are right children of the same parent. */
export function hasSameParentAsFormer(sequence: Sequence, actor: number, counter: number): boolean {
  if (counter === 1 || !sequence.has(actor, counter) || !sequence.has(actor, counter - 1)) return false
  const here = sequence.placementOf(actor, counter)
  const before = sequence.placementOf(actor, counter - 1)
  const isSame = here.parentActor === before.parentActor && here.parentCounter === before.parentCounter
  return isSame && here.side === 1 && before.side === 1 && here.parentActor >= 0
}

/**
 * Whether a run of tombstones marks the ids after it as a copy. If several consecutive runs have the same parent, only
 * the last is a marker.
 */
export function isMark(sequence: Sequence, { actor, counter, count }: Ids): boolean {
  return hasSameParentAsFormer(sequence, actor, counter) && !hasSameParentAsFormer(sequence, actor, counter + count)
}

/** Returns all copy markers in a sequence. O(runs). */
export function marksIn(sequence: Sequence): Ids[] {
  const marks: Ids[] = []
  for (const actor of sequence.actors()) {
    sequence.forEachRunOf(actor, 1, limits.dotCounterMax, (_, counter, count, deleted, parentActor, parent, side) => {
      const isOwn = parentActor === actor && parent === counter - 1
      const ids = { actor, counter, count }
      if (deleted && side === 1 && !isOwn && isMark(sequence, ids)) marks.push(ids)
    })
  }
  return marks
}

/** Inserts a marker for a copy of the `count` ids that end at `last`. Returns the id at which the copy must start. */
export function announceCopy(site: Site, sequence: Sequence, last: number, count: number): number {
  const placement = { parentActor: dotActor(last), parentCounter: dotCounter(last), side: 1 } as const
  const first = site.dots(1 + count)
  sequence.integrate(SELF, first, 1, placement, true)
  sequence.integrate(SELF, first + 1, count, placement, true)
  return first + 1 + count
}
