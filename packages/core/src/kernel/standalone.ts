/**
 * The encoding of a standalone value's full state or delta:
 *
 *     kind  tag  actors: count, ids  [context]  payload
 *
 * A delta's context contains only the dots that it adds, never those that its author had seen. Deltas may arrive in any
 * order, and an early one must not make the receiver treat the missing ones as known (Almeida, Shoker, Baquero, "Delta
 * state replicated data types", 2018).
 */
import type { CausalContext } from '../causality/causal-context.ts'
import { Reader } from '../codec/reader.ts'
import { type Claim, Decoder, Encoder, type Frame, unknownTypes } from './codec.ts'
import type { Container } from './container.ts'
import type { Apply, Encodable, StandaloneCodec } from './contract.ts'
import { actorsOf } from './contract.ts'
import { KIND_DELTA, KIND_STATE, readActors, readKind, writeActors } from './frame.ts'
import * as $ from './members.ts'
import { SELF, type Site } from './site.ts'

/** The empty dot set, for blocks that declare no dots. */
const NOTHING: Claim = { has: () => false, covers: () => false }

/** The codec of counters and grow-only sets, which need no causal context. */
export class PlainCodec implements StandaloneCodec {
  /** Writes the causal context of a full state or delta. @internal */
  protected [$.writeContext](_out: Encoder, _whole: boolean): void {}

  /** Reads the output of `writeContext` and returns the frame for decoding the payload. @internal */
  protected [$.readFrame](site: Site, actors: readonly number[], _reader: Reader, _whole: boolean): Frame {
    return { actors, context: undefined, claim: NOTHING, ownLast: site.last }
  }

  /** Applies a validated block. @internal */
  protected [$.applyRead](_input: Decoder, apply: Apply): void {
    apply()
  }

  /** Writes everything before the payload. */
  #writeHead(out: Encoder, container: Encodable, kind: number): void {
    out.writer.byte(kind)
    out.writer.byte(container[$.tag])
    writeActors(out.writer, out.site, out.table)
    this[$.writeContext](out, kind === KIND_STATE)
  }

  encode(container: Encodable): Uint8Array {
    const { site } = container[$.place]
    site.show()
    const out = new Encoder(site, actorsOf(container))
    this.#writeHead(out, container, KIND_STATE)
    container[$.writeState](out)
    return out.finish()
  }

  takeDelta(container: Encodable): Uint8Array {
    const { site } = container[$.place]
    const payload = new Encoder(site)
    container[$.writePending](payload)
    const out = new Encoder(site, payload.table)
    this.#writeHead(out, container, KIND_DELTA)
    out.writer.append(payload.writer.bytes, payload.writer.length)
    payload.writer.release()
    site.next()
    return out.finish()
  }

  join(container: Encodable, encoded: Uint8Array): void {
    const { site } = container[$.place]
    const reader = new Reader(encoded)
    const kind = readKind(reader)
    if (kind !== KIND_STATE && kind !== KIND_DELTA) reader.invalid('unexpected type')
    if (reader.byte() !== container[$.tag]) reader.invalid('unexpected type')
    site.settle()
    const known = site.actors.ids.length
    try {
      const actors = readActors(reader, site.actors).map((id) => site.actors.intern(id))
      const input = new Decoder(reader, site, this[$.readFrame](site, actors, reader, kind === KIND_STATE))
      const apply = container[$.read](input)
      reader.finish()
      if (input.opaque) unknownTypes()
      this[$.applyRead](input, apply)
      // Later mutations causally follow this block, so they must mark their enclosing keys as present again.
      site.stamp += 1
    } catch (error) {
      // Drop the actors that the rejected input added, so that a sender cannot fill the table with invalid blocks.
      site.actors.truncate(known)
      throw error
    }
  }
}

export const plainCodec: StandaloneCodec = /* @__PURE__ */ new PlainCodec()

/**
 * Loads an encoded state into a new value. The local actor resumes after its last dot in that state. An outdated state
 * is detected only later, when data is exchanged with other replicas.
 */
export function loadEncoded<C extends Container>(container: C, encoded: Uint8Array): C {
  const { site } = container[$.place]
  site.resuming = true
  container.join(encoded)
  site.resuming = false
  site.resumeAfter((site.context as CausalContext | undefined)?.runs(SELF).at(-1) ?? 0)
  return container
}
