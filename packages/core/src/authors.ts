/** Text attribution. The id of each code unit identifies its author. */
import { type ActorId, replicaOf } from './causality/actor.ts'
import { dotActor, dotCounter, packDot } from './causality/dot.ts'
import { isReservedActor } from './causality/reserved-actors.ts'
import { sourceOf } from './kernel/derived.ts'
import { marksIn } from './kernel/lists/restored.ts'
import * as $ from './kernel/members.ts'
import { firstWhere } from './lists.ts'
import { blockSpans } from './rich/block-spans.ts'
import type { Span } from './rich/positions.ts'
import type { RichText } from './rich/rich-text.ts'
import type { Sequence } from './sequence/sequence.ts'
import type { Text } from './types/text.ts'

/** A run of code units that one actor wrote consecutively. */
export interface WrittenStretch {
  /** The position of the first character in the current text. */
  readonly from: number
  /** The position after the last character. */
  readonly to: number
  /** The characters between `from` and `to`. */
  readonly text: string
  /** The actor that inserted the text. */
  readonly actor: ActorId
  /** The counter of the first code unit. The others have consecutive counters, or the same in a converted string. */
  readonly first: number
  /** The author's device; undefined for text written by seeds and migrations. */
  readonly node: string | undefined
}

/**
 * Returns the device that wrote each part of a text. Text restored by undo keeps its original author. O(runs).
 * `joinery/client/authors` also reports the person and the time. Throws `CORE_POSITION_INVALID`.
 */
export function authors(text: Text | RichText, from = 0, to: number = text.length): readonly WrittenStretch[] {
  const stored = 'parts' in text ? text.parts.text : text
  const copies = copiesIn(stored.units.sequence)
  const spans = 'parts' in text ? blockSpans(text[$.positions]) : undefined
  if (spans === undefined) return writtenIn(stored, copies, from, to)
  ;(text as RichText)[$.positions].check(from, to)
  return joined(spans.flatMap((span) => writtenInBlock(stored, copies, span, from, to)))
}

/** Returns the authors of a block and of the boundary before it, clipped to `from..to`. */
function writtenInBlock(
  stored: Text,
  copies: readonly Copied[],
  span: Span,
  from: number,
  to: number,
): WrittenStretch[] {
  const by = span.at - span.from
  const [start, end] = [Math.max(span.from, from - by), Math.min(span.to, to - by)]
  const content = writtenIn(stored, copies, start, end).map((each) => ({
    ...each,
    from: each.from + by,
    to: each.to + by,
  }))
  if (from >= span.at || to < span.at) return content
  // A block boundary that is not stored is attributed to an adjacent code unit.
  const unit = Math.max(0, span.from - 1)
  const border = writtenIn(stored, copies, unit, unit + 1)[0] as WrittenStretch
  return [{ ...border, from: span.at - 1, to: span.at, text: '\n' }, ...content]
}

/** Merges adjacent runs with consecutive ids. */
function joined(stretches: readonly WrittenStretch[]): WrittenStretch[] {
  const all: WrittenStretch[] = []
  for (const next of stretches) {
    const last = all.at(-1)
    const isOne = last?.actor === next.actor && last.first + last.to - last.from === next.first
    if (isOne) all[all.length - 1] = { ...last, to: next.to, text: last.text + next.text }
    else all.push(next)
  }
  return all
}

function writtenIn(stored: Text, copies: readonly Copied[], from: number, to: number): WrittenStretch[] {
  const place = stored[$.place]
  const { sequence } = stored.units
  const stretches: WrittenStretch[] = []
  for (let at = from; at < to;) {
    const { actor, counter } = sequence.idAt(at)
    const original = originalOf(copies, packDot(actor, counter), Math.min(to - at, sequence.stretchAt(at)))
    const source = sourceOf(place.site, original.unit)
    const id = place.site.actors.id(dotActor(source))
    const next = { from: at, to: at + original.count, actor: id, first: dotCounter(source) }
    stretches.push({ ...next, node: isReservedActor(id) ? undefined : replicaOf(id), text: stored.slice(at, next.to) })
    at = next.to
  }
  return joined(stretches)
}

interface Copied {
  readonly copy: number
  readonly original: number
  readonly count: number
}

/** Returns the ranges that undo restored as copies, sorted by the id of the copy. */
function copiesIn(sequence: Sequence): readonly Copied[] {
  const copies = marksIn(sequence).map(({ actor, counter, count }): Copied => {
    const { parentActor, parentCounter } = sequence.placementOf(actor, counter)
    const copied = Math.min(count, parentCounter)
    const original = packDot(parentActor, parentCounter - copied + 1)
    return { copy: packDot(actor, counter + 2 * count - copied), original, count: copied }
  })
  return copies.sort((a, b) => a.copy - b.copy)
}

/** Traces units back through undo copies. Returns the first original id and the length of its consecutive run. */
function originalOf(copies: readonly Copied[], unit: number, count: number): { unit: number; count: number } {
  const next = firstWhere(copies.length, (i) => (copies[i] as Copied).copy > unit)
  const found = copies[next - 1]
  const following = copies[next]?.copy ?? Number.POSITIVE_INFINITY
  if (found === undefined || found.copy + found.count <= unit) return { unit, count: Math.min(count, following - unit) }
  const offset = unit - found.copy
  return originalOf(copies, found.original + offset, Math.min(count, found.count - offset))
}
