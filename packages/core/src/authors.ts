/** Who wrote a text: each unit has its author in its id. */
import { type ActorId, replicaOf } from './causality/actor.ts'
import { dotActor, dotCounter, packDot } from './causality/dot.ts'
import { isReservedActor } from './causality/reserved-actors.ts'
import * as $ from './kernel/members.ts'
import { marksIn } from './kernel/restored.ts'
import type { RichText } from './rich/rich-text.ts'
import { firstWhere } from './search.ts'
import type { Sequence } from './sequence/sequence.ts'
import type { Text } from './types/text.ts'

/** Consecutive units that one actor wrote, in this order. */
export interface WrittenStretch {
  readonly from: number
  readonly to: number
  readonly text: string
  readonly actor: ActorId
  /** The counter of the first unit; the next ones follow. */
  readonly first: number
  /** The device; undefined for what seeds and migrations have written. */
  readonly node: string | undefined
}

/**
 * Says which device wrote each part of a text. Text that undo has brought back is of those who wrote it first. O(runs).
 * `joinery/client/authors` also knows the person and the time. Throws `CORE_POSITION_INVALID`.
 */
export function authors(text: Text | RichText, from = 0, to: number = text.length): readonly WrittenStretch[] {
  const stored = 'parts' in text ? text.parts.text : text
  const place = stored[$.place]
  const units = stored.units
  const { sequence } = units
  const copies = copiesIn(sequence)
  const stretches: Omit<WrittenStretch, 'text'>[] = []
  for (let at = from; at < to; ) {
    const { actor, counter } = sequence.idAt(at)
    const original = originalOf(copies, packDot(actor, counter), Math.min(to - at, sequence.stretchAt(at)))
    const id = place.site.actors.id(dotActor(original.unit))
    const next = { from: at, to: at + original.count, actor: id, first: dotCounter(original.unit) }
    const last = stretches.at(-1)
    const isOne = last?.actor === id && last.first + last.to - last.from === next.first
    if (isOne) stretches[stretches.length - 1] = { ...last, to: next.to }
    else stretches.push({ ...next, node: isReservedActor(id) ? undefined : replicaOf(id) })
    at = next.to
  }
  return stretches.map((stretch) => ({ ...stretch, text: stored.slice(stretch.from, stretch.to) }))
}

interface Copied {
  readonly copy: number
  readonly original: number
  readonly count: number
}

/** What undo has copied, in the order of the copies. */
function copiesIn(sequence: Sequence): readonly Copied[] {
  const copies = marksIn(sequence).map(({ actor, counter, count }): Copied => {
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    const copied = Math.min(count, parentCounter)
    const original = packDot(parentActor, parentCounter - copied + 1)
    return { copy: packDot(actor, counter + 2 * count - copied), original, count: copied }
  })
  return copies.sort((a, b) => a.copy - b.copy)
}

/** The first ids of some units, and for how many of them they follow each other. */
function originalOf(copies: readonly Copied[], unit: number, count: number): { unit: number; count: number } {
  const next = firstWhere(copies.length, (i) => (copies[i] as Copied).copy > unit)
  const found = copies[next - 1]
  const following = copies[next]?.copy ?? Number.POSITIVE_INFINITY
  if (found === undefined || found.copy + found.count <= unit) return { unit, count: Math.min(count, following - unit) }
  const offset = unit - found.copy
  return originalOf(copies, found.original + offset, Math.min(count, found.count - offset))
}
