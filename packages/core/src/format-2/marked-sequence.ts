/** Encodes and merges the marks of a list or text, around the format 1 body that its base class handles. */
import { packDot } from '../causality/dot.ts'
import type { Container, Decoder, Encoder, Place } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { readMoves } from '../kernel/lists/move-codec.ts'
import type { Ordered } from '../kernel/lists/ordered.ts'
import * as $ from '../kernel/members.ts'
import { hasExtension } from '../kernel/parts.ts'
import type { Sequence } from '../sequence/sequence.ts'
import { Deletions } from './deletions.ts'
import { type Order, receivedOrder } from './elements.ts'
import { type Extended, extension, known, withExtension } from './extension.ts'
import { readPlainRow, readRows } from './mark-codec.ts'
import type { Content, MarkedRun, Range } from './marks.ts'
import { fromRows } from './state-rows.ts'

export const record: unique symbol = Symbol.for('joinery.record')

interface MarkedSequence extends Extended<Deletions> {
  /** Returns the container of an element, even if it is hidden. Only lists have this method. */
  [record]?(element: number): Container | undefined
}

export type SequenceClass<More = unknown> = abstract new (place: Place) => Ordered<Content> & More

export function withMarks(Base: SequenceClass): SequenceClass<MarkedSequence> {
  const joinBody = (Base.prototype as Container)[$.joinPlain]
  abstract class Marked extends withExtension(Base, (host) => new Deletions(host)) {
    /** The body of the state that is being read. */
    #body: { readonly order: Order; readonly content: Content } | undefined
    /** The delta that is being merged. */
    #delta: Decoder | undefined

    declare [record]?: NonNullable<MarkedSequence[typeof record]>

    override [$.writeState](out: Encoder): void {
      super[$.writeState](out)
      this[known]?.writeState(out)
    }

    protected override [$.bury](actor: number, counter: number, count: number): void {
      this[known]?.drop({ first: packDot(actor, counter), count }, this.#delta)
      super[$.bury](actor, counter, count)
    }

    override [$.joinPlain](input: Decoder): boolean {
      const { reader } = input
      const { bytes, at } = reader
      // The body of a text's delta is three zeros if it has only rows.
      if (bytes[at] === 0 && bytes[at + 1] === 0 && bytes[at + 2] === 0 && !this[record]) return this.#joinRow(input)
      this.#delta = input
      const isJoined = joinBody.call(this, input)
      this.#delta = undefined
      return isJoined
    }

    #joinRow(input: Decoder): boolean {
      input.reader.skip(3)
      const ids = input.format === 2 && input.reader.remaining > 0 && readPlainRow(input)
      return !!ids && this[extension]().joinPlain(packDot(ids.actor, ids.counter), ids.count, input.author as number)
    }

    protected override [$.readMoves](
      input: Decoder,
      loaded: Sequence | undefined,
      content?: Content,
    ): Apply | undefined {
      if (loaded !== undefined && (input.format === 2 || this[known])) {
        const { at } = input.reader
        const order = receivedOrder(loaded, this[record] ? readMoves(input).moves : [])
        input.reader.at = at
        this.#body = { order, content: content as Content }
      }
      return super[$.readMoves]?.(input, loaded)
    }

    override [$.read](input: Decoder, isOpening?: boolean): Apply {
      this.#body = undefined
      const apply = super[$.read](input, isOpening)
      const rows = hasExtension(input) ? readRows(input, (count) => this[$.readContent](input, count)) : []
      return input.context ? this.#joinState(input, rows, apply, isOpening) : this.#joinDelta(input, rows, apply)
    }

    #joinDelta(input: Decoder, rows: readonly MarkedRun[], apply: Apply): Apply {
      if (input.format !== 2) return apply
      return () => {
        for (const row of rows) this[extension]().joinRow(row, input)
        this.#delta = input
        apply()
        this.#delta = undefined
        for (const row of rows) this[extension]().show(row)
      }
    }

    #joinState(input: Decoder, rows: readonly MarkedRun[], apply: Apply, isOpening = false): Apply {
      const body = this.#body
      this.#body = undefined
      if (body === undefined || (rows.length === 0 && this[known] === undefined)) return apply
      const { order, content } = body
      return () => {
        let restored: Range[] = []
        if (isOpening || this.isBottom()) this[extension]().load(order, rows, content)
        else restored = this[extension]().joinState(order, fromRows(order, rows, content), input)
        apply()
        for (const range of restored) this[extension]().show(range)
      }
    }
  }
  return Marked
}
