/**
 * Deletions that undo can cancel. Their marks are encoded as an extension, which follows the whole body of a list or
 * text, so each subclass reads and writes them last. In a change, the extension begins with the content of a value
 * that was converted into this list or text, because the marks may refer to that.
 */
import { spend } from '../../budget.ts'
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { Deletions, type Host } from '../../format-2/deletions.ts'
import type { Order } from '../../format-2/elements.ts'
import { type Hidden, hidden } from '../../format-2/hidden.ts'
import { readRows } from '../../format-2/mark-codec.ts'
import { MarkTable } from '../../format-2/mark-table.ts'
import { type Content, clip, endOf, isExpired, type MarkedRun, type Range } from '../../format-2/marks.ts'
import type { Arrival } from '../../format-2/placeholders.ts'
import { fromRows } from '../../format-2/state-rows.ts'
import { added, NOTHING_YET } from '../../lists.ts'
import type * as codec from '../codec.ts'
import type { Decoder, Encoder } from '../container.ts'
import type { Apply } from '../contract.ts'
import { writeDot } from '../dots.ts'
import * as $ from '../members.ts'
import { hasExtension } from '../parts.ts'
import { lookUpElementId } from './element-id.ts'
import { Nested } from './items.ts'
import type { Content as SavedContent } from './local-edits.ts'
import { Ordered } from './ordered.ts'
import type { Entry } from './run-block.ts'
import { firstDot, type Ids, ROOT, readIdRun } from './runs.ts'
import { insertCopies } from './sequence-undo.ts'
import type { Paste } from './undoable.ts'

// V8 does not cache `super[symbol]`, and this runs on every key.
const joinBody = Ordered.prototype[$.joinPlain]

/** Converts content that undo has saved. A record needs only its type, because its container was kept. */
function contentOf(saved: SavedContent): Content {
  if (typeof saved === 'string') return saved
  return (saved as JsonValue[][]).map((item) =>
    item.length === 1 ? (item[0] as JsonValue) : new Nested(item[0] as number),
  )
}

/** Begins the content of a converted value. */
const ORIGINAL = 1

const originalOf = <C>(ids: Ids, content: C): Entry<C> => ({
  run: { ...ids, deleted: false, placement: ROOT, offset: 0 },
  content,
})

/** Writes the ids of a converted value. Its content follows, except in a stand-in. */
export function beginOriginal(out: codec.Encoder, first: number, count: number): void {
  out.writer.byte(ORIGINAL)
  writeDot(out, first)
  out.writer.varint(count)
}

/** Reads the converted values at the start of an extension. Throws `CORE_DECODE_*`. */
export function readOriginals<C>(input: codec.Decoder, readContent: (count: number) => C): Entry<C>[] {
  const { reader } = input
  let originals: Entry<C>[] = NOTHING_YET
  while (!input.context && hasExtension(input) && reader.bytes[reader.at] === ORIGINAL) {
    reader.byte()
    const ids = readIdRun(input)
    if (!input.site.isDerived(ids.actor)) reader.invalid('unknown id')
    input.converts?.(ids.actor)
    originals = added(originals, originalOf(ids, readContent(ids.count)))
  }
  return originals
}

export abstract class Revocable<C extends Content> extends Ordered<C> {
  /** Undefined until the first revocable deletion. @internal */
  protected [$.deletions]: Deletions | undefined = undefined
  /** The body of the state that is being read. */
  #body: { readonly order: Order; readonly content: Content } | undefined
  /** The delta that is being merged. */
  #delta: Decoder | undefined
  /** The converted values of the next delta. */
  #originals: Entry<C>[] = NOTHING_YET

  /** Returns the approximate size that hidden content has in a snapshot. @internal */
  protected abstract [$.sizeOf](first: number, content: C): number

  /** Whether any element is a container. @internal */
  protected get [$.holdsContainers](): boolean {
    return false
  }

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
    this.#originals = NOTHING_YET
  }

  /** Adds the content of a converted value, with derived ids from `first` on. @internal */
  [$.addOriginal](first: number, content: C): void {
    if (content.length === 0) return
    spend(0, content.length)
    this[$.touch]()
    const original = originalOf({ actor: dotActor(first), counter: dotCounter(first), count: content.length }, content)
    this.#originals = added(this.#originals, original)
    this.#joinOriginal(original)
  }

  #joinOriginal(original: Entry<C>): void {
    const { run, content } = original
    this[$.integrate](original)
    this[$.deletions]?.reveal({ first: firstDot(run), count: run.count, content })
  }

  /** Adds placeholders for a converted value that is lost. */
  #reserveOriginal({ run, content }: Entry<C>): void {
    if (this[$.sequence].has(run.actor, run.counter)) return
    this[$.openDeletions]().reserve({ first: firstDot(run), count: run.count })
    this[$.integrate]({ run: { ...run, deleted: true }, content })
  }

  /** Writes the extension of a delta. @internal */
  protected [$.writeExtension](out: Encoder): void {
    if (this.#originals.length > 0) this.#writeOriginals(out)
    this[$.deletions]?.writePending(out)
  }

  #writeOriginals(out: Encoder): void {
    for (const { run, content } of this.#originals) {
      beginOriginal(out, firstDot(run), run.count)
      this[$.writeContent](out, [{ content, from: 0, count: run.count }])
    }
    this.#originals = NOTHING_YET
  }

  /** Inside a deleted record, a reset is part of purging or replacing that record. @internal */
  override [$.reset](): void {
    super[$.reset]()
    const { format, repairs } = this[$.place].site
    if (format === 1 || this[$.shows]()) return
    // Expiry keeps the marks without content, so that late edits find the same ids when the value returns.
    const isKept = ({ mark }: MarkedRun): boolean =>
      repairs.isExpiring && (isExpired(mark) || (mark.seconds === 0 && !this[$.holdsContainers]))
    for (const run of this.#hiddenRuns()) if (!isKept(run)) this[$.openDeletions]().purge(run)
  }

  #hiddenRuns(): MarkedRun[] {
    return this[$.sequence].idCount > this.length ? (this[$.deletions]?.hidden() ?? []) : []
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
    const originals = isExtended
      ? readOriginals(input, (count) => (input.reserved ? undefined : this[$.readContent](input, count)) as C)
      : []
    const rows = isExtended ? readRows(input, (count) => this[$.readContent](input, count)) : []
    return input.context
      ? this.#joinState(input, rows, apply, isOpening)
      : this.#joinDelta(input, originals, rows, apply)
  }

  #joinDelta(input: Decoder, originals: readonly Entry<C>[], rows: readonly MarkedRun[], apply: Apply): Apply {
    if (input.format === 1) return apply
    if (input.needs) for (const row of rows) input.needs(this, endOf(row) - 1)
    if (input.reserved) {
      return () => {
        for (const original of originals) this.#reserveOriginal(original)
        for (const row of rows) this[$.openDeletions]().reserve(row)
        apply()
      }
    }
    return () => {
      for (const original of originals) this.#joinOriginal(original)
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
          (index, count) => contentOf(this[$.copyContent](index, count) as SavedContent),
        )
        restored = deletions.joinState(order, marks, input)
      }
      apply()
      for (const range of restored) deletions.show(range)
      for (const arrival of arrivals) deletions.reveal(arrival)
    }
  }

  /** @internal */
  protected override [$.reveal](entries: readonly Entry<C>[], { claim }: Decoder): void {
    const moves = (this as unknown as Host)[$.moves]
    for (const { run, content: all } of entries.filter(({ run }) => !run.deleted)) {
      const first = firstDot(run)
      const content = all.slice(run.offset, run.offset + run.count)
      this[$.deletions]?.reveal({ first, count: run.count, content })
      // An element that its own change has moved has its content at the target.
      for (const slot of moves?.slotsIn(run.actor, run.counter, run.count) ?? []) {
        const element = moves?.elementOf(slot) as number
        if (claim.has(element))
          this[$.deletions]?.reveal({ first: element, count: 1, content: content.slice(slot - first) })
      }
    }
  }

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
      const content = contentOf(saved.slice(offset, offset + count))
      // An assignment has put other content in the element's place, which only its author can restore.
      const assigned = typeof saved === 'string' || at === first + offset ? [] : deletions.expired({ first: at, count })
      if (assigned.length > 0) this[$.touch]()
      for (const range of assigned) deletions.purge(range)
      for (const rest of deletions.cancel({ first: at, count }, content, paste ? 'own' : 'last')) {
        const from = offset + rest.first - at
        purged.push([isEmptied ? rest.first : first + from, saved.slice(from, from + rest.count)])
      }
    })
    if (paste !== 'expired') for (const [id, content] of purged) insertCopies(this, id, content.length, content)
  }

  /** Cancels everybody's deletions of a range, and returns the parts that only a copy can restore. @internal */
  [$.cancel](range: Range, saved: SavedContent): Range[] {
    return this[$.deletions]?.cancel(range, contentOf(saved), 'all') ?? [range]
  }

  /** Whether an element has been deleted revocably, so that it keeps its container. @internal */
  protected [$.keepsContent](element: number): boolean {
    return this[$.deletions]?.has(element) === true
  }

  /** Makes the deletion of an element permanent. @internal */
  protected [$.purge](element: number): void {
    if (this[$.keepsContent](element)) this[$.openDeletions]().purge({ first: element, count: 1 })
  }

  /** @internal */
  [hidden](only?: string): Hidden[] {
    let runs = this.#hiddenRuns()
    if (only !== undefined) {
      const first = this[$.standIn](lookUpElementId(this[$.place].site, only) ?? 0)
      runs = runs.filter((run) => run.first <= first && first < endOf(run)).map((run) => clip(run, { first, count: 1 }))
    }
    return runs.map((run) => ({
      seconds: run.mark.seconds,
      bytes: () => (run.content === undefined ? 0 : this[$.sizeOf](run.first, run.content as C)),
      purge: (erases) => this[$.openDeletions]().purge(run, erases),
    }))
  }
}
