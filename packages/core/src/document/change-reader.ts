/** Decodes and applies incoming changes, reusing one reader and decoder for all of them. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { DotPrefixes } from '../causality/dot-prefixes.ts'
import { Reader } from '../codec/reader.ts'
import { viewOf } from '../codec/words.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Decoder } from '../kernel/codec.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { checkMentioned, Interval } from '../kernel/dots.ts'
import { blockFormat } from '../kernel/frame.ts'
import type { Ordered } from '../kernel/lists/ordered.ts'
import * as $ from '../kernel/members.ts'
import { isAwaited } from '../kernel/seen.ts'
import { SELF } from '../kernel/site.ts'
import { explain } from '../platform/platform.ts'
import type { Beginning } from './beginnings.ts'
import { bytesOf, type ChangeRecord, type Head, isRecord, readRecord } from './change.ts'
import type { ChangeLog } from './change-log.ts'
import { STAGED_BYTES_MAX } from './change-log-layout.ts'
import type { Past } from './past.ts'

const NO_BYTES = new Uint8Array(0)

export class ChangeReader {
  readonly #site: ContainerSite
  readonly #past: Past
  readonly #root: Container
  /** A reader over the log's copy of the change last passed to `open`. Containers may keep views of that copy. */
  readonly reader: Reader = new Reader(NO_BYTES)
  readonly #claim = new Interval(0, 0)
  readonly #input: Decoder<ContainerSite>
  /** The offset of the open change in the reader's buffer. */
  from = 0
  /** The header prefix of the last applied change. Set only while `#input` still holds its actors. */
  #applied: Beginning | undefined

  constructor(site: ContainerSite, past: Past, root: Container) {
    this.#site = site
    this.#past = past
    this.#root = root
    this.#input = new Decoder(this.reader, site, { actors: [SELF], claim: this.#claim, ownLast: 0 })
  }

  /** Copies a change for the log and returns its record. Throws `CORE_DECODE_*`. */
  open(change: Uint8Array | ChangeRecord, log: ChangeLog): ChangeRecord {
    const bytes = bytesOf(change)
    const { reader } = this
    const { writer } = log.slab
    const isStaged = bytes.length <= STAGED_BYTES_MAX
    this.from = isStaged ? log.stage(bytes) : 0
    reader.restart(isStaged ? writer.bytes : new Uint8Array(bytes), this.from, this.from + bytes.length)
    if (isRecord(change)) return change
    return readRecord(bytes, reader, isStaged ? writer.view() : viewOf(reader.bytes), this.#site.actors)
  }

  /** Whether a change belongs to this document, is its author's next change, and has all dependencies. */
  isNext({ prefix, header }: ChangeRecord, incarnation: string): boolean {
    const site = this.#site
    const isRepeated = prefix === this.#applied
    if (!isRepeated && header.incarnation !== incarnation) return false
    const author = isRepeated ? this.#input.author : site.actors.find(header.actor)
    return (author !== SELF || site.resuming) && this.#past.isNext(author, header)
  }

  /** Validates a change without applying it. Its dependencies may be missing. Throws `CORE_DECODE_*`. */
  validate(record: ChangeRecord): void {
    this.reader.restart(record.bytes, 0, record.bytes.length)
    this.#begin(record, record.payloadAt, false)
    this.#read()
  }

  /**
   * Returns an id that a change needs in a sequence, if a stand-in has reserved it without adding it there. A stand-in
   * has only the placeholders that its author's edits need, and comes with only the conversions that they need. For
   * the id of a converted value, the counter is 0, because no version includes it. Throws `CORE_DECODE_*`.
   */
  missingId(record: ChangeRecord): Head | undefined {
    const site = this.#site
    const [missing, brought] = [new Map<number, number>(), new Set<number>()]
    this.#input.converts = (actor) => brought.add(actor)
    this.#input.needs = (sequence, id) => {
      const isDerived = site.isDerived(dotActor(id))
      if ((isDerived || isAwaited(site, id)) && !this.#claim.has(id) && (sequence as Ordered<unknown>)[$.lacks](id))
        missing.set(dotActor(id), isDerived ? 0 : dotCounter(id))
    }
    this.validate(record)
    for (const [actor, counter] of missing) if (!brought.has(actor)) return { actor: site.actors.id(actor), counter }
    return undefined
  }

  /** Applies the change from `open` atomically and returns its author's index. Throws `CORE_DECODE_*`. */
  perform(record: ChangeRecord): number {
    const input = this.#input
    const at = this.from + record.payloadAt
    this.#begin(record, at, true)
    const hasPlaceholders = input.reserved !== undefined || input.site.reserved?.has(this.#claim.from)
    if (!FAST_PATHS || input.strangers || hasPlaceholders || !this.#root[$.joinPlain](input)) {
      this.reader.at = at
      this.#read()()
    }
    if (record.prefix !== this.#applied) input.site.noteDerived(input.actors)
    this.#applied = record.prefix
    input.site.raiseFormat(input.format)
    return input.author as number
  }

  /** Whether the most recently read change contains types unknown to this build. */
  get opaque(): boolean {
    return this.#input.opaque
  }

  /** Prepares the decoder for the payload of a change. */
  #begin(record: ChangeRecord, payloadAt: number, isDue: boolean): void {
    const { header } = record
    const input = this.#input
    const site = this.#site
    input.strangers = undefined
    this.reader.at = payloadAt
    if (record.prefix !== this.#applied) this.#internActors(record)
    input.first = header.first
    input.time = header.timeMicros
    input.ownLast = site.resuming ? Infinity : site.last
    input.opaque = false
    input.isDue = isDue
    input.depth = 0
    input.partEnd = this.reader.end
    this.#claim.from = packDot(input.author as number, header.first)
    this.#claim.to = this.#claim.from + header.length - 1
    input.reserved = undefined
    if (header.standsFor) this.#reserve(input.actors[1] as number, header.standsFor.counter)
  }

  #reserve(actor: number, last: number): void {
    this.#input.reserved = new DotPrefixes()
    this.#input.reserved.advance(actor, last)
    checkMentioned(this.#input, actor, last)
  }

  #internActors({ actors, header, bytes }: ChangeRecord): void {
    const input = this.#input
    const table = this.#site.actors
    const met = table.ids.length
    this.forget()
    input.actors = actors.map((id) => table.intern(id))
    input.author = input.actors[0]
    if (this.#site.isDerived(input.author as number)) this.reader.invalid(explain('invalid actor id'))
    input.format = blockFormat(bytes)
    if (table.ids.length === met || input.actors.length === 1) return
    input.strangers = new Set(input.actors.slice(1).filter((actor) => actor >= met))
    for (const { actor } of header.deps) input.strangers.delete(table.intern(actor))
  }

  /** Reads the payload. */
  #read(): Apply {
    const apply = this.#root[$.read](this.#input)
    this.reader.finish()
    // Reject unused actor ids, which could fill the actor table. Allow them if skipped content may refer to them.
    const { strangers, opaque } = this.#input
    if (strangers && strangers.size > 0 && !opaque) this.reader.invalid(explain('unused actor id'))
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
