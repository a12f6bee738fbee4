/** Encodes the change in progress at the end of the log. */
import { parseActorId } from '../causality/actor.ts'
import { type HashedStart, NO_START } from '../codec/checksum.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Encoder } from '../kernel/codec.ts'
import type { ContainerSite } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { ChangeEncoder, type ChangeNote, openChange } from './change.ts'
import type { Replica } from './replica.ts'

/** The note of a change without options. */
export const NO_NOTE: ChangeNote = {}

export class ChangeWriter {
  readonly #replica: Replica
  /** One encoder for all changes, as most are smaller than an encoder. */
  readonly #out: Encoder<ContainerSite>
  #encoder: ChangeEncoder | undefined
  /** Where the change that was written last begins in its slab. */
  from = 0

  constructor(replica: Replica) {
    this.#replica = replica
    this.#out = new Encoder(replica.site, undefined, replica.history.log.writer)
  }

  /** Throws `CORE_LIMIT_EXCEEDED` above `limits.changeBytesMax`, and `CORE_DECODE_*` for a note that other replicas would refuse. */
  write(given: ChangeNote): void {
    const { site, past, root, history, incarnation } = this.#replica
    const { log } = history
    const { writer } = log
    const { seal } = past
    const note = seal ? { ...given, signature: seal.signature } : given
    const out = this.#out
    const from = log.begin()
    this.from = from
    this.#encoder ??= new ChangeEncoder(site, incarnation)
    out.restart()
    const { first, last } = site
    const previous = past.checks[SELF]
    // Most changes follow only changes of their author and refer to no other actor, so the header can be written first.
    const isNext = FAST_PATHS && note === NO_NOTE && past.isLinear(SELF)
    if (isNext) this.#encoder.writeNext(writer, first, last - first + 1, previous ?? 0, site.time())
    const payloadAt = writer.length
    root[$.writePending](out)
    if (!isNext || out.table.length > 1) this.#putBefore(payloadAt, note)
    if (writer.length - from > limits.changeBytesMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.changeBytesMax')
    // What the application gave is checked, so that no change is sent that others refuse: notes each time, the actor once.
    if (given !== NO_NOTE) openChange(this.#written())
    else if (previous === undefined) parseActorId(site.actors.id(SELF))
    seal?.sign(this.#written())
  }

  /** What the change that was written last begins with. */
  get start(): HashedStart {
    return this.#encoder?.start ?? NO_START
  }

  #written(): Uint8Array {
    const { writer } = this.#replica.history.log
    return writer.bytes.subarray(this.from, writer.length)
  }

  /** Writes a header with references to other actors before a payload that was written already. */
  #putBefore(payloadAt: number, note: ChangeNote): void {
    const { site, past } = this.#replica
    const { writer, table } = this.#out
    const payload = writer.bytes.slice(payloadAt, writer.length)
    const heads = past.headsBut(SELF)
    for (const actor of heads) this.#out.reference(actor)
    writer.length = this.from
    const { first, last } = site
    const extent = {
      first,
      length: last - first + 1,
      previous: past.checks[SELF] ?? 0,
      timeMicros: site.time(),
      heads,
    }
    this.#encoder?.write(writer, table, extent, note)
    writer.append(payload)
  }

  /** Clears what is pending after a change without effect. */
  drop(): void {
    const { root, history } = this.#replica
    const { log } = history
    log.begin()
    this.#out.restart()
    root[$.writePending](this.#out)
    log.abandon()
  }
}
