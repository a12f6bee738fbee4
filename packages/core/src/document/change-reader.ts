/** Decodes and applies incoming changes, reusing one reader and decoder for all of them. */
import { packDot } from '../causality/dot.ts'
import { checksumOf } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { borrowView } from '../codec/words.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Decoder } from '../kernel/codec.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { Interval } from '../kernel/dots.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import type { Beginning } from './beginnings.ts'
import { type ChangeHeader, readHeader } from './change.ts'
import { readRecord } from './change-record.ts'
import type { Past } from './past.ts'

const NO_BYTES = new Uint8Array(0)

export class ChangeReader {
  readonly #site: ContainerSite
  readonly #past: Past
  readonly #root: Container
  /** A reader limited to the bytes of the change last passed to `open`. */
  readonly reader: Reader = new Reader(NO_BYTES)
  readonly #claim = new Interval(0, 0)
  readonly #input: Decoder<ContainerSite>
  /** The offset, header prefix and checksum of the open change. */
  from = 0
  #beginning!: Beginning
  check = 0
  /** The header prefix of the last applied change. Set only while `#input` still holds its actors. */
  #applied: Beginning | undefined

  constructor(site: ContainerSite, past: Past, root: Container) {
    this.#site = site
    this.#past = past
    this.#root = root
    this.#input = new Decoder(this.reader, site, { actors: [SELF], claim: this.#claim, ownLast: 0 })
  }

  /** Reads the header of the change in `from..to`. `view` is a view of `bytes`. Throws `CORE_DECODE_*`. */
  open(bytes: Uint8Array, from: number, to: number, view: DataView): ChangeHeader {
    const reader = this.reader
    reader.restart(bytes, from, to)
    const record = readRecord(reader, view, this.#site.actors)
    this.from = from
    this.#beginning = record.beginning
    this.check = checksumOf(view, from, to, record.beginning.start)
    return readHeader(reader, record)
  }

  /** Whether the open change belongs to this document, is its author's next change, and has all dependencies. */
  isNext(header: ChangeHeader, incarnation: string): boolean {
    const site = this.#site
    const isRepeated = this.#beginning === this.#applied
    if (!isRepeated && header.incarnation !== incarnation) return false
    const author = isRepeated ? this.#input.author : site.actors.find(header.actor)
    return (author !== SELF || site.resuming) && this.#past.isNext(author, header)
  }

  /** Validates a change without applying it. Its dependencies may be missing. Throws `CORE_DECODE_*`. */
  validate(bytes: Uint8Array): void {
    this.#begin(this.open(bytes, 0, bytes.length, borrowView(bytes)), false)
    this.#read()
  }

  /** Applies the open change, and returns the index of its author. Throws `CORE_DECODE_*`, with nothing changed. */
  perform(header: ChangeHeader): number {
    const input = this.#input
    const { at } = this.reader
    this.#begin(header, true)
    if (!FAST_PATHS || input.strangers !== undefined || !this.#root[$.joinPlain](input)) {
      this.reader.at = at
      this.#read()()
    }
    this.#applied = this.#beginning
    return input.author as number
  }

  /** Whether the change that was read last has types that this build does not know. */
  get opaque(): boolean {
    return this.#input.opaque
  }

  /** Prepares the decoder for the payload of the open change. */
  #begin(header: ChangeHeader, isDue: boolean): void {
    const input = this.#input
    const site = this.#site
    input.strangers = undefined
    if (this.#beginning !== this.#applied) this.#internActors(header)
    input.first = header.first
    input.time = header.timeMicros
    input.ownLast = site.resuming ? Number.POSITIVE_INFINITY : site.last
    input.opaque = false
    input.isDue = isDue
    input.depth = 0
    input.partEnd = this.reader.end
    this.#claim.from = packDot(input.author as number, header.first)
    this.#claim.to = this.#claim.from + header.length - 1
  }

  #internActors({ deps }: ChangeHeader): void {
    const input = this.#input
    const table = this.#site.actors
    const met = table.ids.length
    this.forget()
    input.actors = this.#beginning.actors.map((id) => table.intern(id))
    input.author = input.actors[0]
    if (table.ids.length === met || input.actors.length === 1) return
    input.strangers = new Set(input.actors.slice(1).filter((actor) => actor >= met))
    for (const { actor } of deps) input.strangers.delete(table.intern(actor))
  }

  /** Reads the payload. */
  #read(): Apply {
    const apply = this.#root[$.read](this.#input)
    this.reader.finish()
    // Reject unused actor ids, which could fill up the actor table. Allow them if unknown types may use them.
    const { strangers, opaque } = this.#input
    if (strangers !== undefined && strangers.size > 0 && !opaque) this.reader.invalid('unused actor id')
    return apply
  }

  /** Releases the bytes of the open change, which the log may drop. */
  close(): void {
    this.reader.bytes = NO_BYTES
  }

  /** Invalidates the cached actor indices. Call it whenever actors may be removed from the actor table. */
  forget(): void {
    this.#applied = undefined
  }
}
