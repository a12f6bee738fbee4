import { packDot } from '../../causality/dot.ts'
import { Deletions, type Host } from '../../revocable/deletions.ts'
import type { Order } from '../../revocable/elements.ts'
import { readRows } from '../../revocable/mark-codec.ts'
import { MarkTable } from '../../revocable/mark-table.ts'
import { type Content, endOf, type MarkedRun, type Range } from '../../revocable/marks.ts'
import type { Arrival } from '../../revocable/placeholders.ts'
import { fromRows } from '../../revocable/state-rows.ts'
import { collectionsOf, type Decoder, type Encoder } from '../container.ts'
import type { Apply } from '../contract.ts'
import * as $ from '../members.ts'
import { hasExtension } from '../parts.ts'
import type { Content as SavedContent } from './local-edits.ts'
import { Ordered } from './ordered.ts'
import type { Entry } from './run-block.ts'
import { firstDot, type Ids } from './runs.ts'
import { insertCopies } from './sequence-undo.ts'
import type { Paste } from './undoable.ts'

// V8 does not cache `super[symbol]`, and this runs on every key.
const joinBody = Ordered.prototype[$.joinPlain]

export abstract class Revocable<C extends Content> extends Ordered<C> {
  /** Undefined until the first revocable deletion. @internal */
  protected [$.deletions]: Deletions | undefined = undefined
  /** The body of the state that is being read. */
  #body: { readonly order: Order; readonly content: Content } | undefined
  /** The delta that is being merged. */
  #delta: Decoder | undefined
  /** Writes the converted values of the next delta, if there are any. @internal */
  protected [$.writeOriginals]: ((out: Encoder) => void) | undefined = undefined

  /** Returns the approximate size that hidden content has in a snapshot. Default: its length. @internal */
  protected [$.sizeOf]?(first: number, content: C): number

  /** Converts content that undo has saved. @internal */
  protected [$.contentOf](saved: SavedContent): Content {
    return saved as Content
  }

  /** Purges what an assignment has replaced among restored copies. Only lists have it. @internal */
  protected [$.dropAssigned]?(range: Range): void

  /** Shows the ids in a range that are hidden but not deleted, before a merge deletes them. @internal */
  protected [$.uncover]?(range: Range): void

  /** @internal */
  protected [$.openDeletions](): Deletions {
    this[$.deletions] ??= new Deletions(this as unknown as Host)
    return this[$.deletions]
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this[$.deletions] = undefined
    this[$.writeOriginals] = undefined
  }

  /** Writes the extension of a delta. @internal */
  protected [$.writeExtension](out: Encoder): void {
    this[$.writeOriginals]?.(out)
    this[$.deletions]?.writePending(out)
  }

  /** @internal */
  override [$.reset](): void {
    super[$.reset]()
    collectionsOf(this[$.place].site)?.purgeHidden(this)
  }

  /** @internal */
  protected override [$.bury](actor: number, counter: number, count: number): void {
    this[$.deletions]?.drop({ first: packDot(actor, counter), count }, this.#delta)
    this[$.hide](actor, counter, count)
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    this.#delta = input
    const isJoined = joinBody.call(this, input)
    this.#delta = undefined
    return isJoined
  }

  /** @internal */
  override [$.read](input: Decoder, isOpening?: boolean): Apply {
    this.#body = undefined
    return super[$.read](input, isOpening)
  }

  /** Keeps the order and content of a received state, to which its marks refer. @internal */
  protected [$.keepBody](input: Decoder, order: Order | undefined, content?: C): void {
    if (order === undefined || (input.format === 1 && !this[$.deletions])) return
    this.#body = { order, content: content as C }
  }

  /** Reads the extension. The result merges it together with the body, which `apply` merges. @internal */
  protected [$.readDeletions](input: Decoder, apply: Apply, isOpening = false): Apply {
    const isExtended = hasExtension(input)
    const convert = isExtended ? collectionsOf(input.site)?.readConversions(this, input) : undefined
    const rows = isExtended ? readRows(input, (count) => this[$.readContent](input, count)) : []
    return input.context ? this.#joinState(input, rows, apply, isOpening) : this.#joinDelta(input, convert, rows, apply)
  }

  #joinDelta(input: Decoder, convert: Apply | undefined, rows: readonly MarkedRun[], apply: Apply): Apply {
    if (input.format === 1) return apply
    if (input.needs) for (const row of rows) input.needs(this, endOf(row) - 1)
    if (input.reserved) {
      return () => {
        convert?.()
        for (const row of rows) this[$.openDeletions]().reserve(row)
        apply()
      }
    }
    return () => {
      convert?.()
      for (const row of rows) this[$.uncover]?.(row)
      for (const row of rows) this[$.openDeletions]().joinRow(row, input)
      this.#delta = input
      apply()
      this.#delta = undefined
      for (const row of rows) this[$.openDeletions]().show(row)
    }
  }

  #joinState(input: Decoder, rows: readonly MarkedRun[], apply: Apply, isOpening: boolean): Apply {
    const body = this.#body
    this.#body = undefined
    if (body === undefined || (rows.length === 0 && this[$.deletions] === undefined)) return apply
    const { order, content } = body
    return () => {
      const deletions = this[$.openDeletions]()
      let restored: Range[] = []
      let arrivals: Arrival[] = []
      if (isOpening || this.isBottom()) deletions.load(order, rows, content)
      else {
        const marks = new MarkTable()
        for (const run of fromRows(order, rows, content)) marks.add(run)
        const { context, reserved } = input
        arrivals = deletions.arrivals(
          { order, marks, context, reserved, content: (index, count) => content.slice(index, index + count) },
          (index, count) => this[$.contentOf](this[$.copyContent](index, count) as SavedContent),
        )
        restored = deletions.joinState(order, marks, input)
      }
      apply()
      for (const range of restored) deletions.show(range)
      for (const arrival of arrivals) deletions.reveal(arrival)
    }
  }

  /** @internal */
  protected override [$.reveal](entries: readonly Entry<C>[], input: Decoder): void {
    for (const { run, content: all } of entries.filter(({ run }) => !run.deleted)) {
      const content = all.slice(run.offset, run.offset + run.count)
      this[$.deletions]?.reveal({ first: firstDot(run), count: run.count, content })
      this[$.revealMoved]?.(run, content as C, input)
    }
  }

  /** Shows the placeholders of the elements that have been moved to a run. Only lists have it. @internal */
  protected [$.revealMoved]?(run: Ids, content: C, input: Decoder): void

  /** Only the content of purged ids is inserted again. @internal */
  protected override [$.bringBack](first: number, size: number, saved: SavedContent, paste?: Paste): void {
    const isEmptied = paste === 'all'
    if (this[$.deletions] === undefined && !isEmptied) {
      if (paste !== 'expired') insertCopies(this, first, size, saved)
      return
    }
    const deletions = this[$.openDeletions]()
    const purged: [first: number, saved: SavedContent][] = []
    this[$.restored].trace(first, size, (at, offset, count) => {
      const content = this[$.contentOf](saved.slice(offset, offset + count))
      if (at !== first + offset) this[$.dropAssigned]?.({ first: at, count })
      for (const rest of deletions.cancel({ first: at, count }, content, paste ? 'own' : 'last')) {
        const from = offset + rest.first - at
        purged.push([isEmptied ? rest.first : first + from, saved.slice(from, from + rest.count)])
      }
    })
    if (paste !== 'expired') for (const [id, content] of purged) insertCopies(this, id, content.length, content)
  }
}
