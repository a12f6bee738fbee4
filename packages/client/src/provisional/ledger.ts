/** Adds provisional changes to a document's pending list, and confirms or removes them. */
import { type ChangeRecord, CoreError, type FieldSpecs, isSnapshot } from '@joinery/core'
import { refusedError } from '../common/refused-error.ts'
import type { ClientContext } from '../document/context.ts'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import { isOfNode } from '../local/unsent.ts'
import { take } from '../tabs/take.ts'
import { changesIn, nameOfPart, reachOf } from './changes.ts'
import { compare, repeatedIn } from './compare.ts'
import type { CarrierOptions, Content } from './content.ts'
import { Journal } from './journal.ts'
import { provisionalLimits } from './limits.ts'
import { forServer } from './own-changes.ts'
import { Partition } from './partition.ts'
import { type Removal, stateWithout } from './rebuild.ts'
import type { Repeated } from './repeat.ts'
import type { Verdict } from './types.ts'
import { repeatUnwritten } from './unwritten.ts'

export class Ledger<S extends FieldSpecs> {
  /** Set until the next catch-up if own changes behind provisional ones may have been sent or delivered. */
  isUnsure: boolean
  /** The names of the changes that their author has taken back. */
  readonly withdrawn: Set<string> = new Set()
  /** Those that a new actor of their device has overtaken: it has repeated them, or has another user now. */
  readonly overtaken: Set<string> = new Set()
  isClosed = false
  readonly #context: ClientContext
  readonly #parts: ReplicaParts<S>
  readonly #copy: LocalCopy<S>
  readonly #content: Content<S> | undefined
  /** The number of confirmations that must be stored before own changes are sent. */
  #unrecorded = 0
  #partition: Partition
  #journal: Journal<S> | undefined
  /** The changes that the update being applied confirms. */
  #confirming: readonly LocalChange[] = []

  constructor({ context, content }: CarrierOptions<S>, parts: ReplicaParts<S>) {
    this.#context = context
    this.#parts = parts
    this.#copy = parts.copy
    this.#partition = new Partition(context)
    this.#content = content
    this.isUnsure = context.tabs !== undefined
    content?.attach(this)
  }

  get pending(): Partition {
    this.#partition = this.#partition.of(this.#copy.state.pending)
    return this.#partition
  }

  get isEmpty(): boolean {
    return this.pending.provisional.length === 0
  }

  /** The provisional changes before the first own one. */
  get leading(): readonly LocalChange[] {
    const { own, provisional } = this.pending
    return own[0] ? provisional.slice(0, this.#copy.state.pending.indexOf(own[0])) : provisional
  }

  get sendable(): readonly LocalChange[] {
    const { pending } = this.#copy.state
    if (this.#unrecorded > 0)
      return this.pending.own.map((own) => (own.state === 'sent' ? own : { ...own, state: 'made' }))
    return this.isEmpty ? pending : forServer(pending, this.#context.nodeId)
  }

  /** The oldest pending change, if it is provisional. */
  get awaited(): LocalChange | undefined {
    const [first] = this.pending.provisional
    return first && first === this.#copy.state.pending[0] ? first : undefined
  }

  /** Continues with the provisional changes that were found in the storage. */
  resume(parts: readonly Uint8Array[]): void {
    if (this.isEmpty || parts.length === 0) return
    const copy = this.#copy
    const { doc, pending } = copy.state
    const later = doc.changesSince(copy.load(parts, copy.drawActor()).version())
    this.#keep(new Journal(doc, [...parts, ...(later ? changesIn(later) : pending.map(({ bytes }) => bytes))]))
    this.isUnsure = true
    // The record is written with a delay, so it may lack confirmations that the log has.
    const reaches = parts.filter((part) => nameOfPart(part) === '').map(reachOf)
    this.#confirm(this.pending.provisional.filter(({ actor, last }) => reaches.some((each) => each.get(actor) >= last)))
  }

  add(record: ChangeRecord): Verdict {
    const { actor, first } = record.header
    if (isOfNode(actor, this.#context.nodeId)) return 'rejected'
    return this.#copy.state.doc.known(actor) >= first ? 'applied' : this.#apply(record)
  }

  #apply(record: ChangeRecord): Verdict {
    const { header, bytes } = record
    const { changesMax, bytesMax, aheadMsMax } = provisionalLimits
    const { provisional, provisionalBytes } = this.pending
    if (provisional.length >= changesMax || provisionalBytes + bytes.length > bytesMax) return 'blocked'
    // The first pending change would queue the seed as an edit of this device.
    if (this.#copy.state.seed !== undefined) return 'blocked'
    // A steady stream would keep the journal and the stored log from being compacted, so let the server catch up.
    if (this.#currentJournal().isLong && this.#copy.state.remote?.state === 'live') return 'blocked'
    // A later time would advance this device's clock, and the server would refuse its edits.
    const timeMaxMicros = (this.#context.clock.nowMs() + aheadMsMax) * 1000
    if (header.timeMicros > timeMaxMicros) return 'rejected'
    try {
      if (this.#content?.admits(record) === false) return 'rejected'
      return take(this.#copy, new Uint8Array(bytes), { timeMaxMicros }) ? 'applied' : 'blocked'
    } catch (error) {
      if (error instanceof CoreError) return 'rejected'
      throw error
    }
  }

  /** Checks an update before it is applied. If it contradicts a change, replaces the state and returns false. */
  admits(update: Uint8Array): boolean {
    this.#confirming = []
    if (this.isEmpty) {
      if (isSnapshot(update)) this.#keep(undefined)
      return true
    }
    const journal = this.#currentJournal()
    const { confirmed, contradicted } = compare(this.#copy, journal, this.pending.provisional, update)
    if (contradicted.length > 0) {
      this.remove({ lost: contradicted, update, isUnsure: this.isUnsure && isSnapshot(update) })
      return false
    }
    if (isSnapshot(update)) journal.add(update)
    this.#confirming = confirmed
    this.#noteRepeated(update)
    return true
  }

  #noteRepeated(update: Uint8Array): void {
    const { provisional } = this.pending
    const actors = repeatedIn(update, this.#copy.state.doc, provisional)
    for (const change of provisional) if (actors.has(change.actor)) this.overtaken.add(nameOf(change))
  }

  repeat(changes: readonly LocalChange[], parts: readonly Uint8Array[]): Repeated | undefined {
    if (this.isEmpty || changes.length === 0 || this.#copy.logged !== this.#copy.state) return undefined
    try {
      return repeatUnwritten(this.#copy, { journal: this.#currentJournal(), content: this.#content, changes, parts })
    } catch (error) {
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** Applies an update from the stored log. Returns false if it contradicts a change. */
  receive(update: Uint8Array): boolean {
    const journal = this.isEmpty ? undefined : this.#currentJournal()
    const found = journal && compare(this.#copy, journal, this.pending.provisional, update)
    if (found?.contradicted.length) return false
    if (isSnapshot(update)) {
      journal?.add(update)
      this.#keep(journal)
    }
    if (found) this.#noteRepeated(update)
    this.#copy.state.doc.apply(update)
    this.#confirm(found?.confirmed ?? [])
    return true
  }

  /** Called when the admitted update has been applied and queued for the storage. */
  onUpdate(): void {
    this.#confirm(this.#confirming)
    this.#confirming = []
  }

  /** Whether a change is so late that another tab may be about to repeat the edits behind it. */
  #isContested({ timeMicros }: LocalChange): boolean {
    const { tabs, clock } = this.#context
    return tabs !== undefined && clock.nowMs() - timeMicros / 1000 >= provisionalLimits.deliverAfterMs
  }

  /** Of a confirmation and a removal, the one that is stored first wins. */
  async #record(): Promise<void> {
    this.#unrecorded += 1
    await this.#copy.log?.save()
    this.#unrecorded -= 1
    this.#copy.state.remote?.send()
  }

  #confirm(changes: readonly LocalChange[]): void {
    if (changes.length === 0) return
    const { state, log } = this.#copy
    const done = new Set(changes)
    state.pending = state.pending.filter((change) => !done.has(change))
    this.#copy.dropWrittenAhead(changes)
    log?.mark({}, changes)
    if (changes.some((change) => this.#isContested(change))) void this.#record()
    if (state.pending.length > 0) state.remote?.send()
    else this.#parts.onStatus()
  }

  remove(removal: Removal): void {
    if (this.#content || this.#context.tabs) this.#removeLater(removal)
    else this.#removeNow(removal)
  }

  /** Ends the subscription first, so that nothing is refused or offered while the content or another tab is busy. */
  #removeLater({ update, ...rest }: Removal): void {
    const { state, log, tabs } = this.#copy
    const removal = { ...rest, ...(update && { update: new Uint8Array(update) }) }
    state.position = (state.remote ?? state).position
    this.#parts.subscription.leave()
    state.remote = undefined
    const remove = (): void => {
      if (this.isClosed || state !== this.#copy.state || state.remote !== undefined) return
      const pending = new Set(state.pending)
      // Another tab may have seen the server store them.
      if (removal.lost.every((change) => pending.has(change))) this.#removeNow(removal)
      else this.#parts.subscription.begin(state)
    }
    const exclusively = (task: () => void): void => (log && tabs ? tabs.schedule(task) : task())
    if (this.#content) this.#content.prepare(remove, exclusively)
    else exclusively(remove)
  }

  #removeNow(removal: Removal): void {
    const { copy, stashed, subscription } = this.#parts
    const rebuilt = stateWithout(copy, this.#currentJournal(), removal, this.#content)
    const { doc, base, pending, stashed: edits = [] } = rebuilt
    this.#keep(base.length > 0 ? new Journal(doc, [...base, ...pending.map(({ bytes }) => bytes)]) : undefined)
    void stashed.stash(edits)
    if (edits[0]) copy.waiters.rejectStashed(refusedError(edits[0]))
    copy.waiters.settle(this.#partition.of(pending).own[0]?.order)
    void subscription.replace(rebuilt)
  }

  /** Releases a journal that is no longer needed. */
  trim(): void {
    if (this.isEmpty && (this.#journal?.isLong || this.#journal?.doc !== this.#copy.state.doc)) this.#keep(undefined)
    if (this.isEmpty) this.overtaken.clear()
    // Another tab may log a provisional change at any time.
    if (this.#context.tabs && this.#copy.state.synced) this.#currentJournal()
  }

  #currentJournal(): Journal<S> {
    const { doc } = this.#copy.state
    const journal = this.#journal?.doc === doc ? this.#journal : new Journal(doc)
    this.#keep(journal)
    return journal
  }

  #keep(journal: Journal<S> | undefined): void {
    if (journal === this.#journal) return
    this.#journal?.close()
    this.#journal = journal
  }
}
