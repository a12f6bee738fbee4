/**
 * Reads the next change of an author whose last change was applied here, too. Nearly all received changes are of this kind, so this path avoids
 * look-ups, and uses the same objects for all of them.
 */
import type { ActorId } from '../causality/actor.ts'
import { packDot } from '../causality/dot.ts'
import { type HashedStart, NO_START } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Decoder } from '../kernel/codec.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { Interval } from '../kernel/dots.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { Beginnings } from './beginnings.ts'
import { type Change, type ChangeHeader, readExtent } from './change.ts'
import type { Past } from './past.ts'

const NO_BYTES = new Uint8Array(0)

export class NextReader {
  readonly #site: ContainerSite
  readonly #past: Past
  readonly #root: Container
  readonly #reader = new Reader(NO_BYTES)
  readonly #claim = new Interval(0, 0)
  readonly #input: Decoder<ContainerSite>
  #beginnings = new Beginnings()
  /** What the change that was read last begins with. */
  start: HashedStart = NO_START
  /** Author of the change that was read last. */
  #actor = SELF

  constructor(site: ContainerSite, past: Past, root: Container) {
    this.#site = site
    this.#past = past
    this.#root = root
    this.#input = new Decoder(this.#reader, site, { actors: [SELF], claim: this.#claim, ownLast: 0 })
  }

  /**
   * Reads the header of the change in `from..to`, which `perform` then applies; undefined if it is not the next change of its author. Throws
   * `CORE_DECODE_*`.
   */
  read(bytes: Uint8Array, from: number, to: number, incarnation: string): ChangeHeader | undefined {
    const beginning = this.#beginnings.find(bytes, from, to)
    if (beginning === undefined || to - from > limits.changeBytesMax) return undefined
    const { actors, indices } = beginning
    const actor = indices[0] as number
    const site = this.#site
    if (actor === SELF && !site.resuming) return undefined
    const reader = this.#reader
    reader.restart(bytes, from + beginning.bytes.length, to)
    const header = readExtent(reader, incarnation, actors[0] as ActorId, actors)
    if (!this.#past.isNext(actor, header)) return undefined
    this.#begin(indices, header.first, header.length, header.timeMicros)
    this.#input.isDue = true
    this.start = beginning.start
    return header
  }

  /** Prepares any change that can be applied for `perform`. Answers the indices of its actors. */
  begin(change: Change): readonly number[] {
    const indices = this.#stand(change)
    this.#input.isDue = true
    return indices
  }

  #stand({ bytes, payloadAt, header, actors }: Change): readonly number[] {
    this.start = NO_START
    const table = this.#site.actors
    const met = table.ids.length
    const indices = actors.map((id) => table.intern(id))
    this.#reader.restart(bytes, payloadAt, bytes.length)
    this.#begin(indices, header.first, header.length, header.timeMicros)
    const unconfirmed = indices.slice(1).filter((actor) => actor >= met)
    if (unconfirmed.length > 0) {
      this.#input.strangers = new Set(unconfirmed)
      for (const { actor } of header.deps) this.#input.strangers.delete(table.intern(actor))
    }
    return indices
  }

  /** Checks the payload of a change, which may be early, and applies nothing. Throws `CORE_DECODE_*`. */
  check(change: Change): void {
    this.#stand(change)
    this.#read()
  }

  /** Applies the change that was read last. Answers the index of its author. Throws `CORE_DECODE_*`, with nothing changed. */
  perform(): number {
    const { at } = this.#reader
    if (!FAST_PATHS || this.#input.strangers !== undefined || !this.#root[$.joinPlain](this.#input)) {
      this.#reader.at = at
      this.#read()()
    }
    return this.#actor
  }

  /** Whether the change that was read last has types that this build does not know. */
  get opaque(): boolean {
    return this.#input.opaque
  }

  /** Sets the frame of the payload that the reader is at. */
  #begin(indices: readonly number[], first: number, length: number, timeMicros: number): void {
    restart(this.#input, indices, timeMicros)
    this.#actor = indices[0] as number
    this.#claim.from = packDot(this.#actor, first)
    this.#claim.to = this.#claim.from + length - 1
  }

  /** Reads the payload. */
  #read(): Apply {
    const apply = this.#root[$.read](this.#input)
    this.#reader.finish()
    // Actors that nothing refers to would fill the limited table. Parts of unknown types may refer to them.
    const { strangers, opaque } = this.#input
    if (strangers !== undefined && strangers.size > 0 && !opaque) this.#reader.invalid('not as announced')
    return apply
  }

  /** Remembers the beginning of an author's changes. */
  learn(change: Change, indices: readonly number[]): void {
    this.#beginnings.learn(change, indices)
  }

  /** Forgets all beginnings, since some of their actors may be removed from the table. */
  forget(): void {
    this.#beginnings = new Beginnings()
  }
}

/** Resets a decoder for the change that its reader is at. The change before must have been applied. */
function restart(input: Decoder, actors: readonly number[], timeMicros: number): void {
  const { reader, site } = input
  input.actors = actors
  input.author = actors[0]
  input.time = timeMicros
  input.ownLast = site.resuming ? Number.POSITIVE_INFINITY : site.last
  input.opaque = false
  input.isDue = false
  input.strangers = undefined
  input.depth = 0
  input.partEnd = reader.end
}
