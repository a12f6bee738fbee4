/** Encodes the change in progress at the end of the log. */

import { parseActorId } from '../causality/actor.ts'
import { checksumOf } from '../codec/checksum.ts'
import { Reader } from '../codec/reader.ts'
import { borrowView } from '../codec/words.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { FAST_PATHS } from '../fast-paths.ts'
import { Encoder } from '../kernel/codec.ts'
import type { ContainerSite } from '../kernel/container.ts'
import { blockFormat, KIND_CHANGE, kindIn, writeActors } from '../kernel/frame.ts'
import * as $ from '../kernel/members.ts'
import { SELF } from '../kernel/site.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { type Beginning, readBeginning } from './beginnings.ts'
import {
  type ChangeHeader,
  type ChangeNote,
  type ChangeRecord,
  flagsOf,
  type Head,
  headerOf,
  NO_DEPS,
  readChangeRecord,
  withBytes,
  writeLink,
  writeNote,
} from './change.ts'
import type { Replica } from './replica.ts'

/** The empty metadata of a change made without options. */
export const NO_NOTE: ChangeNote = {}

export class ChangeWriter {
  readonly #replica: Replica
  /** Reused for all changes, because an encoder uses more memory than a typical change. */
  readonly #out: Encoder<ContainerSite>
  /** The header prefix of the previous change, and the indices of its actors. */
  #beginning: Beginning | undefined
  #table: readonly number[] = [SELF]
  /** Offsets in the header that was written last. */
  #depsAt = 0
  #noteAt = 0

  constructor(replica: Replica) {
    this.#replica = replica
    this.#out = new Encoder(replica.site, undefined, replica.history.log.slab.writer)
  }

  /**
   * Appends the change to the log and the causal history, and returns its record. Throws `CORE_LIMIT_EXCEEDED` if the
   * change exceeds `limits.changeBytesMax`, and `CORE_DECODE_*` for metadata that peers would reject.
   */
  write(given: ChangeNote): ChangeRecord {
    const { site, past, root, history } = this.#replica
    const { log } = history
    const { slab } = log
    const { writer } = slab
    const { seal } = past
    const note = seal ? { ...given, signature: seal.signature } : given
    const from = log.begin()
    const out = this.#out
    out.restart()
    // The header lists the payload's actors. Write it up front only if the author is likely to be the sole actor.
    const isAlone = FAST_PATHS && this.#table.length === 1 && past.isLinear(SELF)
    let header = isAlone ? this.#writeHeader(note, NO_DEPS) : undefined
    const payloadAt = writer.length
    root[$.writePending](out)
    if (!header || out.table.length > 1) header = this.#replaceHeader(from, payloadAt, note)
    const bytes = slab.since(from)
    if (bytes.length > limits.changeBytesMax) refuse('CORE_LIMIT_EXCEEDED', explain('limits.changeBytesMax exceeded'))
    seal?.sign(bytes)
    // Validate application-supplied metadata by decoding the change as a peer would.
    const record = this.#beginning?.flags === 0 ? this.#recordOf(header, bytes) : readChangeRecord(bytes)
    log.adopt(writer.bytes, from, writer.length, SELF, site.last)
    if (out.table.length > 1) site.noteDerived(out.table)
    if (!past.isOnlyHead(SELF)) past.followAll()
    past.append(SELF, site.last, record.check, header.timeMicros)
    return record
  }

  #recordOf(header: ChangeHeader, bytes: Uint8Array): ChangeRecord {
    const { writer } = this.#out
    const prefix = this.#beginning as Beginning
    const noteAt = this.#noteAt
    const check = checksumOf(writer.view(), writer.length - bytes.length, writer.length, prefix.start)
    return withBytes({ header, prefix, depsAt: this.#depsAt, noteAt, payloadAt: noteAt, check }, bytes)
  }

  /** Discards the pending state of a change that had no effect. */
  drop(): void {
    const { root, history } = this.#replica
    const from = history.log.begin()
    root[$.writePending](this.#out)
    this.#out.writer.length = from
  }

  #replaceHeader(from: number, payloadAt: number, note: ChangeNote): ChangeHeader {
    const { past } = this.#replica
    const out = this.#out
    const { writer } = out
    const payload = writer.bytes.slice(payloadAt, writer.length)
    writer.length = from
    const heads = past.headsBut(SELF)
    const deps = heads.map((actor) => past.head(actor))
    const references = heads.map((actor) => out.reference(actor))
    const header = this.#writeHeader(note, deps, references)
    writer.append(payload)
    return header
  }

  /** Writes and returns the header. `references` gives each dependency's index in the change's actor table. */
  #writeHeader(note: ChangeNote, deps: readonly Head[], references?: readonly number[]): ChangeHeader {
    const { site, past } = this.#replica
    const { writer } = this.#out
    const from = writer.length
    const flags = note === NO_NOTE ? 0 : flagsOf(note)
    const prefix = this.#repeated(flags) ?? this.#begin(flags)
    const { first, last } = site
    const previous = past.checks[SELF] ?? 0
    const header = headerOf(prefix, { first, length: last - first + 1, previous, timeMicros: site.time() }, deps)
    writeLink(writer, prefix, header)
    this.#depsAt = writer.length - from
    writer.varint(deps.length)
    for (let i = 0; i < deps.length; i += 1) {
      writer.varint(references?.[i] as number)
      writer.varint((deps[i] as Head).counter)
    }
    this.#noteAt = writer.length - from
    if (flags !== 0) writeNote(writer, note)
    return header
  }

  /** Returns the header prefix of the previous change if this change can reuse it. */
  #repeated(flags: number): Beginning | undefined {
    const { table } = this.#out
    if (!FAST_PATHS || flags !== this.#beginning?.flags || table.length !== this.#table.length) return undefined
    for (let i = 1; i < table.length; i += 1) if (table[i] !== this.#table[i]) return undefined
    return blockFormat(this.#beginning.bytes) === this.#out.site.format ? this.#beginning : undefined
  }

  /** Builds a new header prefix. Throws `CORE_ID_INVALID` for an invalid actor or an empty incarnation. */
  #begin(flags: number): Beginning {
    const { site, incarnation } = this.#replica
    const { table } = this.#out
    if (incarnation === '') refuse('CORE_ID_INVALID', explain('the document is not loaded yet'))
    if (!this.#beginning) parseActorId(site.actors.id(SELF))
    const writer = Writer.take()
    writer.byte(kindIn(site.format, KIND_CHANGE))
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
