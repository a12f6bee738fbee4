/** A dot is encoded as `actor  counter`. Lists of dots are sorted by actor reference, then counter. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { type Claim, type Decoder, type Encoder, reusedActor } from './codec.ts'
import { SELF } from './site.ts'

export function writeDot(out: Encoder, dot: number): void {
  out.actor(dotActor(dot))
  out.writer.varint(dotCounter(dot))
}

/** Returns a comparator for the canonical order of dots in a block. */
export function dotOrder(out: Encoder): (a: number, b: number) => number {
  return (a, b) => out.reference(dotActor(a)) - out.reference(dotActor(b)) || dotCounter(a) - dotCounter(b)
}

export function writeDots(out: Encoder, dots: readonly number[]): void {
  out.writer.varint(dots.length)
  if (dots.length === 0) return
  for (const dot of [...dots].sort(dotOrder(out))) writeDot(out, dot)
}

/** Reads a dot's actor reference and counter, packed into one number that sorts in block order. */
function readPlace({ reader, actors }: Decoder): number {
  const reference = reader.varint(actors.length - 1)
  const counter = reader.varint(limits.dotCounterMax)
  if (counter === 0) reader.invalid('value out of range')
  return packDot(reference, counter)
}

/** Converts a result of `readPlace` to a local dot and validates it. */
function dotOf(input: Decoder, place: number): number {
  const actor = input.actors[dotActor(place)] as number
  const counter = dotCounter(place)
  checkMentioned(input, actor, counter)
  return packDot(actor, counter)
}

export function readDot(input: Decoder): number {
  return dotOf(input, readPlace(input))
}

/**
 * Validates a reference to a dot. Rejects a dot of the local actor that this replica never wrote, which can only come
 * from a lost or copied state. In a change, also rejects a dot that the author cannot have seen, because that dot's
 * actor may yet use it for a different edit.
 */
export function checkMentioned(input: Decoder, actor: number, counter: number): void {
  if (actor === SELF && counter > input.ownLast) reusedActor()
  input.strangers?.delete(actor)
  if (!input.isDue || counter <= (input.site.context?.prefix(actor) ?? 0)) return
  const dot = packDot(actor, counter)
  if (input.claim.has(dot) || input.site.isDerived(actor)) return
  if (!input.site.reserved?.has(dot) && !input.reserved?.has(dot)) input.reader.invalid('unknown id')
}

/** Reads dots and requires strictly ascending order, which rules out duplicates. */
export class Ascending {
  #last = 0

  read(input: Decoder): number {
    const place = readPlace(input)
    if (place <= this.#last) input.reader.invalid(explain('unsorted ids'))
    this.#last = place
    return dotOf(input, place)
  }
}

/**
 * Reads the dot of content that the block adds. Rejects a dot that the block's header does not declare.
 * @param order enforces ascending order if the dot is part of a list.
 */
export function readOwnDot(input: Decoder, order?: Ascending): number {
  const dot = order ? order.read(input) : readDot(input)
  if (!input.claim.has(dot)) input.reader.invalid('unknown id')
  return dot
}

export function readDots(input: Decoder): number[] {
  const count = input.reader.count(2)
  const dots: number[] = []
  const order = new Ascending()
  for (let i = 0; i < count; i += 1) dots.push(order.read(input))
  return dots
}

/** The dots of one change. */
export class Interval implements Claim {
  declare from: number
  declare to: number

  constructor(from: number, to: number) {
    this.from = from
    this.to = to
  }

  has(dot: number): boolean {
    return dot >= this.from && dot <= this.to
  }

  covers(dot: number, count: number): boolean {
    return dot >= this.from && dot + count - 1 <= this.to
  }
}
