/**
 * The copies of deleted text or elements that undo has made in a sequence, known to every replica.
 *
 * Deleted ids stay deleted: undo inserts a copy with new ids. If two users delete the same words and both undo that, one copy must remain. So
 * the document has to record which ids a copy replaces. It does so with additional ids that are deleted from the beginning. Example: actor `b`
 * restores the deleted ids `a5 a6 a7`, and its next counter is 20.
 *
 *     b20            deleted, right child of a7
 *     b21 b22 b23    deleted, a run that begins as right child of a7: as many ids as are copied
 *     b24 b25 b26    the copy
 *
 * Two right children of one actor mark a copy, because ordinary insertions never make them. Their parent is the last copied id, and the length
 * of the run says how many ids are copied. Versions that do not know this rule just see deleted ids.
 *
 * Of several copies of one id the one in the longest run remains, so that the order of the text is kept; among equals the one with the
 * smallest id. The others are deleted wherever both are known, with all copies of them. As the set of deleted ids only grows, replicas
 * agree in whatever order they learn of the copies.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import * as limits from '../limits.ts'
import { firstWhere } from '../search.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { Copies } from './copies.ts'
import type { Ids } from './runs.ts'
import { SELF, type Site } from './site.ts'

export class Restored {
  readonly #compare: Site['actors']['compare']
  readonly #drop: (ids: Ids) => void
  /** The copies that remain. */
  readonly copies: Copies = new Copies()
  /** Copies that were deleted, and the elements that lead to the remaining ones. */
  readonly dropped: Copies = new Copies()

  /** Per actor the first copy and the length of each run, alternating and ascending. */
  readonly #stretches = new Map<number, number[]>()

  /** @param drop deletes a copy where it is still here. */
  constructor(site: Site, drop: (ids: Ids) => void) {
    this.#compare = site.actors.compare
    this.#drop = drop
  }

  /** The element or copy that replaces an element; undefined where there is none. */
  get(element: number): number | undefined {
    return this.dropped.get(element) ?? this.copies.get(element)
  }

  /** Visits what stands for consecutive elements now, in runs: the elements themselves, or their last copies. */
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

  /** Records the copy that a run of deleted ids announces. */
  learn(sequence: Sequence, { actor, counter, count }: Ids): void {
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    if (counter + 2 * count - 1 > limits.dotCounterMax) return
    const copied = Math.min(count, parentCounter)
    const first = packDot(parentActor, parentCounter - copied + 1)
    this.link(first, packDot(actor, counter + 2 * count - copied), copied)
  }

  /** Records that elements have copies. */
  link(first: number, copy: number, count: number): void {
    // A copy of a later copy cannot exist, but damaged or hostile bytes may claim it.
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

  /** Length of the run that a copy belongs to. */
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

/** Whether an id and the one before it are both right children of the same id. */
function hasSameParentAsFormer(sequence: Sequence, actor: number, counter: number): boolean {
  if (counter === 1 || !sequence.has(actor, counter) || !sequence.has(actor, counter - 1)) return false
  const [here, before] = [sequence.placementOf(actor, counter), sequence.placementOf(actor, counter - 1)]
  const isSame = here.parentActor === before.parentActor && here.parentCounter === before.parentCounter
  return isSame && here.side === 1 && before.side === 1 && here.parentActor >= 0
}

/** Whether a run of deleted ids announces that the ids after it are a copy. Of several such siblings in a row it is the last. */
export function isMark(sequence: Sequence, { actor, counter, count }: Ids): boolean {
  return hasSameParentAsFormer(sequence, actor, counter) && !hasSameParentAsFormer(sequence, actor, counter + count)
}

/** All runs of deleted ids that announce copies. O(runs). */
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

/** Announces that the next ids are a copy of the `count` ids that end with `last`. Answers the first id that the copy must have. */
export function announceCopy(site: Site, sequence: Sequence, last: number, count: number): number {
  const placement = { parentActor: dotActor(last), parentCounter: dotCounter(last), side: 1 } as const
  const first = site.dots(1 + count)
  sequence.integrate(SELF, first, 1, placement, true)
  sequence.integrate(SELF, first + 1, count, placement, true)
  return first + 1 + count
}
