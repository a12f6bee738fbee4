/** Encodes the change in progress at the end of the log. */
import { parseActorId } from '../causality/actor.ts'
import { borrowView, checksumOf } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { RESTING_BYTES_MAX } from '../codec/writer-sizes.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Encoder } from '../kernel/codec.ts'
import type { ContainerSite } from '../kernel/container.ts'
import { KIND_CHANGE, writeActors } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { NOTHING_YET } from '../lists.ts'
import { type Beginning, readBeginning } from './beginnings.ts'
import { type ChangeNote, flagsOf, openChange, writeNote } from './change.ts'
import { writeRecord } from './change-record.ts'
import type { Replica } from './replica.ts'

/** The note of a change without options. */
export const NO_NOTE: ChangeNote = {}

/** A payload is written here first, because the header lists the actors that it refers to. */
const payload = /* @__PURE__ */ new Writer()

export class ChangeWriter {
  readonly #replica: Replica
  /** One encoder for all changes, as most are smaller than an encoder. */
  readonly #out: Encoder<ContainerSite>
  /** The beginning of the last change, and the indices of its actors. */
  #beginning: Beginning | undefined
  #table: readonly number[] = NOTHING_YET

  constructor(replica: Replica) {
    this.#replica = replica
    this.#out = new Encoder(replica.site, undefined, payload)
  }

  /**
   * Adds the change to the log and the past, and returns a view of its bytes. Throws `CORE_LIMIT_EXCEEDED` above
   * `limits.changeBytesMax`, and `CORE_DECODE_*` for a note that other replicas would refuse.
   */
  write(given: ChangeNote): Uint8Array {
    const { site, past, history } = this.#replica
    const { log } = history
    const { slab } = log
    const { writer } = slab
    const { seal } = past
    this.takePending()
    const from = log.begin()
    const { start } = this.#writeHeader(writer, seal ? { ...given, signature: seal.signature } : given)
    writer.append(payload.bytes, payload.length)
    if (payload.bytes.length > RESTING_BYTES_MAX) payload.bytes = new Uint8Array(0)
    const bytes = slab.since(from)
    if (bytes.length > limits.changeBytesMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.changeBytesMax')
    if (given !== NO_NOTE) openChange(bytes)
    seal?.sign(bytes)
    log.adopt(writer.bytes, from, writer.length, SELF, site.last)
    if (!past.isOnlyHead(SELF)) past.followAll()
    past.append(SELF, site.last, checksumOf(slab.view(), from, writer.length, start), site.time())
    return bytes
  }

  /** Encodes what the containers have queued, which they then forget. */
  takePending(): void {
    payload.length = 0
    this.#out.restart()
    this.#replica.root[$.writePending](this.#out)
  }

  #writeHeader(writer: Writer, note: ChangeNote): Beginning {
    const { site, past } = this.#replica
    const out = this.#out
    const heads = FAST_PATHS && past.isOnlyHead(SELF) ? undefined : past.headsBut(SELF)
    if (heads !== undefined) for (const actor of heads) out.reference(actor)
    const flags = flagsOf(note)
    const beginning = this.#repeated(flags) ?? this.#begin(flags)
    const { first, last } = site
    const previous = past.checks[SELF] ?? 0
    writeRecord(writer, { beginning, first, length: last - first + 1, previous, timeMicros: site.time() })
    writer.varint(heads?.length ?? 0)
    if (heads !== undefined) {
      for (const actor of heads) {
        writer.varint(out.reference(actor))
        writer.varint(past.context.prefix(actor))
      }
    }
    if (flags !== 0) writeNote(writer, note)
    return beginning
  }

  /** The beginning of the last change, if this one has the same. */
  #repeated(flags: number): Beginning | undefined {
    const { table } = this.#out
    if (!FAST_PATHS || flags !== this.#beginning?.flags || table.length !== this.#table.length) return undefined
    for (let i = 1; i < table.length; i += 1) if (table[i] !== this.#table[i]) return undefined
    return this.#beginning
  }

  /** Throws `CORE_ID_INVALID` for an invalid actor or without an incarnation: the change could not be loaded. */
  #begin(flags: number): Beginning {
    const { site, incarnation } = this.#replica
    const { table } = this.#out
    if (incarnation === '') refuse('CORE_ID_INVALID', 'changed before it has an incarnation')
    if (this.#beginning === undefined) parseActorId(site.actors.id(SELF))
    const writer = Writer.take()
    writer.byte(KIND_CHANGE)
    writer.varint(flags)
    writer.string(incarnation)
    writeActors(writer, site, table)
    const bytes = writer.bytes.subarray(0, writer.length)
    this.#beginning = readBeginning(new Reader(bytes), borrowView(bytes), site.actors)
    this.#table = [...table]
    writer.release()
    return this.#beginning
  }
}
