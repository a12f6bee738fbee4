/** Encodes moves, sorted by target position id (slot): `count, (slot, element, time)…, deleted elements`. */
import { dotActor, dotCounter } from '../../causality/dot.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { Ascending, dotOrder, readDot, readDots, readOwnDot, writeDot, writeDots } from '../dots.ts'
import type { Move } from './moves.ts'

/** The decoded moves of a block, and the moved elements that were deleted. */
export interface MoveBlock {
  readonly moves: readonly Move[]
  readonly deleted: readonly number[]
}

export function writeMoves(out: Encoder, moves: readonly Move[], deleted: readonly number[]): void {
  const { writer } = out
  writer.varint(moves.length)
  const order = moves.length > 1 ? dotOrder(out) : undefined
  for (const { slot, element, time } of order ? [...moves].sort((a, b) => order(a.slot, b.slot)) : moves) {
    writeDot(out, slot)
    writeDot(out, element)
    writer.varint(time)
  }
  writeDots(out, deleted)
}

/** Reads moves. Rejects duplicate targets, and moves whose element is itself a move target. */
export function readMoves(input: Decoder): MoveBlock {
  const { reader } = input
  const moves: Move[] = []
  const order = new Ascending()
  for (let count = reader.count(5); count > 0; count -= 1) {
    const slot = readOwnDot(input, order)
    const element = readDot(input)
    moves.push({ slot, element, time: input.site.believed(reader.varint()) })
  }
  const deleted = readDots(input)
  if (moves.length > 0) {
    const slots = new Set(moves.map(({ slot }) => slot))
    if (moves.some(({ element }) => slots.has(element))) reader.invalid('invalid move')
  }
  return { moves, deleted }
}

/**
 * Checks that a full state shows no element twice and no deleted element. An element may be visible at an older slot
 * while its newer slot is hidden: a replica can learn that a move has lost before it receives the winning move.
 */
export function checkMoves(input: Decoder, { moves, deleted }: MoveBlock, loaded: Sequence | undefined): void {
  const { reader } = input
  const here = (id: number): boolean => loaded?.has(dotActor(id), dotCounter(id)) === true
  const shows = (id: number): boolean => here(id) && loaded?.isVisible(dotActor(id), dotCounter(id)) === true
  const places = new Map<number, number>()
  for (const { slot, element } of moves) {
    // A move's target position cannot be in the sequence unless the moved element is too.
    if (here(slot) && !here(element)) reader.invalid('invalid move')
    const known = places.get(element) ?? Number(shows(element))
    places.set(element, known + Number(shows(slot)))
  }
  for (const element of deleted) {
    if (!places.has(element)) reader.invalid('invalid move')
    if (places.get(element) !== 0) reader.invalid('invalid move')
  }
  for (const count of places.values()) if (count > 1) reader.invalid('invalid move')
}
