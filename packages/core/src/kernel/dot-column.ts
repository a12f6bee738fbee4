/**
 * Encodes sorted dots as a column, each with the number of elements or writes that share that dot:
 *
 *     count of groups  per group: actor  count of dots  per dot: 2 × (counters skipped) + more, [how many more - 1]
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import * as limits from '../limits.ts'
import type { Decoder, Encoder } from './codec.ts'
import { checkMentioned } from './dots.ts'

/** A decoded dot column. */
export interface DotColumn {
  readonly dots: readonly number[]
  /** How many elements or writes share each dot. */
  readonly counts: readonly number[]
}

/**
 * Writes dots that are sorted by actor reference, then counter.
 * @param counts the number of elements or writes that share each dot. Default: one each.
 */
export function writeDotColumn(out: Encoder, dots: readonly number[], counts?: readonly number[]): void {
  const { writer } = out
  const ends: number[] = []
  for (let i = 1; i < dots.length; i += 1) {
    if (dotActor(dots[i] as number) !== dotActor(dots[i - 1] as number)) ends.push(i)
  }
  if (dots.length > 0) ends.push(dots.length)
  writer.varint(ends.length)
  let from = 0
  for (const end of ends) {
    out.actor(dotActor(dots[from] as number))
    writer.varint(end - from)
    let before = 0
    for (let i = from; i < end; i += 1) {
      const counter = dotCounter(dots[i] as number)
      const count = counts ? (counts[i] as number) : 1
      writer.varint(2 * (counter - before - 1) + (count > 1 ? 1 : 0))
      if (count > 1) writer.varint(count - 2)
      before = counter
    }
    from = end
  }
}

/** Reads the dots of `total` elements or writes. The caller checks that the block may add content with them. */
export function readDotColumn(input: Decoder, total: number): DotColumn {
  const { reader } = input
  const dots: number[] = []
  const counts: number[] = []
  let left = total
  let referenceBefore = -1
  for (let groups = reader.count(3); groups > 0; groups -= 1) {
    const reference = reader.varint(input.actors.length - 1)
    if (reference <= referenceBefore) reader.invalid('unsorted ids')
    referenceBefore = reference
    const count = reader.count()
    if (count === 0) reader.invalid('invalid encoding')
    left -= readGroup(input, input.actors[reference] as number, count, dots, counts)
  }
  if (left !== 0) reader.invalid('invalid length')
  return { dots, counts }
}

/** Reads the dots of one actor and returns the number of elements or writes that use them. */
function readGroup(input: Decoder, actor: number, count: number, dots: number[], counts: number[]): number {
  const { reader } = input
  let stamped = 0
  let counter = 0
  for (let i = 0; i < count; i += 1) {
    const head = reader.varint()
    const more = head % 2
    counter += (head - more) / 2 + 1
    if (counter > limits.dotCounterMax) reader.invalid('value out of range')
    checkMentioned(input, actor, counter)
    const dot = packDot(actor, counter)
    const things = more === 0 ? 1 : reader.varint() + 2
    dots.push(dot)
    counts.push(things)
    stamped += things
  }
  return stamped
}
