/**
 * The state of a counter under a removable key. Each actor has an entry `(sum, first, cut)`: its total, the dot that
 * started the entry, and the removed part of the total. A removal raises `cut` to the sum that its author had seen, so
 * only concurrent increments survive. An actor whose entry was removed completely starts a new one with a larger
 * `first`. The old entry can no longer grow, so only the entry with the largest `first` is kept per actor.
 */

import { packDot } from '../../causality/dot.ts'
import * as limits from '../../limits.ts'
import { type Container, type ContainerSite, type Decoder, type Encoder, emitValue } from '../container.ts'
import { checkMentioned } from '../dots.ts'
import * as $ from '../members.ts'
import { isAwaited } from '../seen.ts'
import { SELF } from '../site.ts'
import { CounterState, type Entry } from './counter-state.ts'

interface CutEntry extends Entry {
  readonly first: number
  readonly cut: number
}

export class RemovableCounterState extends CounterState<ContainerSite, CutEntry> {
  readonly #firsts = new Map<number, number>()
  readonly #cuts = new Map<number, number>()
  readonly #cutPending = new Set<number>()
  /** The local entry after an undo or a repair has added a removed total to it. */
  #restored: (CutEntry & { readonly counter: Container; readonly total: number }) | undefined

  #first(actor: number): number {
    return this.#firsts.get(actor) ?? 0
  }

  #cut(actor: number): number {
    return this.#cuts.get(actor) ?? 0
  }

  /** Returns the local actor's total, or 0 if its entry is missing or fully removed and a new one is needed. */
  override own(): number {
    return this.counted(SELF) === 0 ? 0 : this.sum(SELF)
  }

  override raise(by: number): void {
    const mark = this.site.mark()
    this.raised = true
    if (this.own() > 0) this.setSum(SELF, this.sum(SELF) + by)
    else this.#set({ actor: SELF, first: mark, sum: by, cut: 0 })
  }

  /** Clamped to 0, because untrusted input may claim that more was removed than was counted. */
  protected override counted(actor: number): number {
    return Math.max(0, this.sum(actor) - this.#cut(actor))
  }

  #set({ actor, first, sum, cut }: CutEntry): void {
    this.setSum(actor, sum)
    this.#firsts.set(actor, first)
    if (cut > 0) this.#cuts.set(actor, cut)
    else this.#cuts.delete(actor)
  }

  override cut(seen: CounterState<ContainerSite> | undefined): void {
    if (!(seen instanceof RemovableCounterState)) return
    for (const actor of this.counters()) {
      const observed = seen.#shownOf(this, actor)
      if (observed > this.#cut(actor)) this.#cutTo(actor, observed)
    }
  }

  #cutTo(actor: number, sum: number): void {
    this.site.mark()
    this.#cuts.set(actor, sum)
    this.#cutPending.add(actor)
  }

  /** Returns the part of an actor's total in `other` that this state has seen. Their actor indices may differ. */
  #shownOf(other: RemovableCounterState, actor: number): number {
    const here = other === this ? actor : this.site.actors.find(other.site.actors.id(actor))
    if (here === undefined || this.#first(here) !== other.#first(actor)) return 0
    return Math.min(this.sum(here), other.sum(actor))
  }

  /** @internal */
  override noteRestored(counter: Container, total: number): void {
    this.#restored = { counter, total, ...this.#entry(SELF) }
  }

  #entry(actor: number): CutEntry {
    return { actor, first: this.#first(actor), sum: this.sum(actor), cut: this.#cut(actor) }
  }

  /**
   * Schedules a correction if another actor has just added the total that this one has restored. Both replicas remove
   * the same duplicate. Because `cut` values merge by maximum, it is subtracted only once.
   */
  #planCorrection(actor: number, total: number): void {
    const [own, { site }] = [this.#restored, this]
    if (own?.total !== total || actor === SELF || !site.repairs.isRestorationArriving) return
    const theirs = this.#entry(actor)
    const loser = site.actors.compare(SELF, actor) > 0 ? own : theirs
    const isIntact = ({ actor, first, cut }: CutEntry) => this.#first(actor) === first && this.#cut(actor) === cut
    site.repairs.corrections.push(() => {
      if (!isIntact(own) || !isIntact(theirs) || !own.counter[$.shows]()) return
      own.counter[$.touch]()
      this.#cutTo(loser.actor, loser.cut + total)
      emitValue(own.counter)
    })
  }

  override clear(): void {
    super.clear()
    this.#firsts.clear()
    this.#cuts.clear()
    this.#cutPending.clear()
  }

  override writePending(out: Encoder): void {
    if (this.raised) this.#cutPending.add(SELF)
    this.write(out, [...this.#cutPending])
    this.#cutPending.clear()
    this.raised = false
  }

  protected override writeEntry(out: Encoder, actor: number): void {
    super.writeEntry(out, actor)
    out.writer.varint(this.#first(actor))
    out.writer.varint(this.#cut(actor))
  }

  protected override readEntry(input: Decoder, { actor, sum }: Entry): CutEntry {
    const { reader, author } = input
    const first = reader.varint(limits.dotCounterMax)
    const cut = reader.varint()
    if (first === 0) reader.invalid('invalid encoding')
    if (actor === author) checkMentioned(input, actor, first)
    // Ignore other actors' sums in a change: its author may remove their increments, but not add to them.
    return { actor, first, sum: author === undefined || actor === author ? sum : 0, cut }
  }

  protected override joinEntry(entry: CutEntry): void {
    const { actor, first } = entry
    const present = this.#first(actor)
    if (entry.sum === 0 && first !== present) {
      // Ignore the removal of an unknown entry unless it is awaited. Its container or actor may no longer exist here.
      if (entry.cut > 0 && isAwaited(this.site, packDot(actor, first))) this.joinEntry({ ...entry, sum: entry.cut })
      return
    }
    if (present === 0) this.site.mentioned.add(actor)
    if (first > present) {
      this.#set(entry)
      this.#planCorrection(actor, entry.sum)
    } else if (first === present) {
      const added = entry.sum - this.sum(actor)
      this.#set({
        actor,
        first,
        sum: Math.max(entry.sum, this.sum(actor)),
        cut: Math.max(entry.cut, this.#cut(actor)),
      })
      this.#planCorrection(actor, added)
    }
  }
}
