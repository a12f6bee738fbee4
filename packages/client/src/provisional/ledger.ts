/** Adds provisional changes to a document's pending list, and confirms or removes them. */
import { type ActorId, type ChangeRecord, CoreError, type FieldSpecs, isSnapshot, openChange } from '@joinery/core'
import type { Outgoing } from '@joinery/sync'
import type { ClientContext } from '../client/context.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import { isSame } from '../local/stored-document.ts'
import { isOfNode } from '../local/unsent.ts'
import { refusedError } from '../recovery/refused-error.ts'
import type { Refused } from '../recovery/settle.ts'
import { changesIn, nameOfPart, reachOf, withDependents } from './changes.ts'
import { compare, repeatedIn } from './compare.ts'
import type { CarrierOptions, Content } from './content.ts'
import { type JointPlan, planJointly } from './joint.ts'
import { Journal } from './journal.ts'
import { provisionalLimits } from './limits.ts'
import { forServer } from './own-changes.ts'
import { Partition } from './partition.ts'
import { type Removal, stateWithout } from './rebuild.ts'
import type { Transition } from './tab-messages.ts'
import type { Verdict } from './types.ts'

export class Ledger<S extends FieldSpecs> {
  /** The provisional changes that the server has relayed on the current subscription. */
  readonly relayed: Set<LocalChange> = new Set()
  /** Set until the next catch-up if own changes behind provisional ones may have been sent. */
  isUnsure = false
  /** The actors whose changes their author has repeated under another actor, so that they show twice. */
  readonly repeated: Set<ActorId> = new Set()
  readonly #context: ClientContext
  readonly #parts: Refused<S>
  readonly #copy: LocalCopy<S>
  readonly #content: Content<S> | undefined
  #partition: Partition
  #journal: Journal<S> | undefined
  /** How the journal's document came about, if by a removal. */
  #transition: Transition | undefined
  /** The changes that the update being applied confirms. */
  #confirming: readonly LocalChange[] = []

  constructor({ context, content }: CarrierOptions<S>, parts: Refused<S>) {
    this.#context = context
    this.#parts = parts
    this.#copy = parts.copy
    this.#partition = new Partition(context.nodeId)
    this.#content = content
    content?.lead(this)
  }

  get pending(): Partition {
    this.#partition = this.#partition.of(this.#copy.state.pending)
    return this.#partition
  }

  get isEmpty(): boolean {
    return this.pending.provisional.length === 0
  }

  get sendable(): readonly LocalChange[] {
    const { pending } = this.#copy.state
    return this.isEmpty ? pending : forServer(pending, this.#context.nodeId, this.relayed)
  }

  /** The oldest pending change, if only its author can bring it to the server. */
  get awaited(): LocalChange | undefined {
    const [first] = this.pending.provisional
    return first && first === this.#copy.state.pending[0] && !this.relayed.has(first) ? first : undefined
  }

  get transition(): Transition | undefined {
    return this.#journal?.doc === this.#copy.state.doc ? this.#transition : undefined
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

  add(record: ChangeRecord, isRelayed: boolean): Verdict {
    const { header, bytes } = record
    const { actor, first } = header
    if (isOfNode(actor, this.#context.nodeId)) return 'rejected'
    const verdict = this.#copy.state.doc.known(actor) >= first ? 'applied' : this.#apply(record)
    if (isRelayed && verdict === 'applied') {
      const change = this.pending.provisional.findLast((each) => each.first === first && each.actor === actor)
      if (change && isSame(change.bytes, bytes)) this.relayed.add(change)
    }
    return verdict
  }

  #apply(record: ChangeRecord): Verdict {
    const { header, bytes } = record
    const { changesMax, bytesMax, aheadMsMax } = provisionalLimits
    const { provisional, provisionalBytes } = this.pending
    if (provisional.length >= changesMax || provisionalBytes + bytes.length > bytesMax) return 'early'
    if (header.first === 1 && this.givenUpBy([header.actor]).length > 0) return 'early'
    // The first pending change would queue the seed as an edit of this device.
    if (this.#copy.state.seed !== undefined) return 'early'
    // A steady stream would keep the journal and the stored log from being compacted, so let the server catch up.
    if (this.#currentJournal().isLong && this.#copy.state.remote?.state === 'live') return 'early'
    // A later time would advance this device's clock, and the server would refuse its edits.
    const timeMaxMicros = (this.#context.clock.nowMs() + aheadMsMax) * 1000
    if (header.timeMicros > timeMaxMicros) return 'rejected'
    try {
      if (this.#content?.admits(record) === false) return 'rejected'
      return this.#copy.take(new Uint8Array(bytes), { timeMaxMicros }) ? 'applied' : 'early'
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
    if (this.#followsRepetition(update)) return false
    const journal = this.#currentJournal()
    const { confirmed, contradicted } = compare(this.#copy, journal, this.pending.provisional, update)
    if (contradicted.length > 0) {
      this.remove({ lost: contradicted, update, isUnsure: this.isUnsure && isSnapshot(update) })
      return false
    }
    if (isSnapshot(update)) journal.add(update)
    this.#confirming = confirmed
    for (const actor of repeatedIn(update, this.#copy.state.doc, this.pending.provisional)) this.repeated.add(actor)
    return true
  }

  /** Joins a repetition that begins in the update. The new subscription then receives that update again. */
  #followsRepetition(update: Uint8Array): boolean {
    if (this.awaited === undefined) return false
    const headers = changesIn(update).map((bytes) => openChange(bytes).header)
    const lost = this.givenUpBy(headers.flatMap(({ actor, first }) => (first === 1 ? actor : [])))
    if (lost.length > 0) this.giveUp(lost)
    return lost.length > 0
  }

  /** Returns the awaited change if one of these new actors shows that another device has given it up. */
  givenUpBy(actors: readonly ActorId[]): readonly LocalChange[] {
    const lost = this.awaited && actors.length > 0 ? [this.awaited] : []
    return [...(this.#jointPlan(lost)?.actors.values() ?? [])].some((actor) => actors.includes(actor)) ? lost : []
  }

  /** Encrypted edits can be sealed only by their author. */
  #jointPlan(lost: readonly LocalChange[]): JointPlan | undefined {
    if (lost.length === 0 || this.#content || this.isUnsure) return undefined
    const { doc, pending } = this.#copy.state
    const plan = planJointly(lost, withDependents(pending, new Set(lost), new Set(this.pending.own)))
    return plan && [...plan.actors.values()].every((actor) => doc.known(actor) === 0) ? plan : undefined
  }

  /** Called when the admitted update has been applied and queued for the storage. */
  onUpdate(): void {
    this.#confirm(this.#confirming)
    this.#confirming = []
  }

  /** An acknowledgement may overtake the update with the changes that the server relayed before. */
  onStored(changes: readonly Outgoing[]): void {
    if (this.relayed.size === 0) return
    const { pending } = this.#copy.state
    const before = pending.slice(0, pending.indexOf(changes.at(-1) as LocalChange) + 1)
    this.#confirm(before.filter((change) => this.relayed.has(change)))
  }

  onSuspended(): void {
    this.isUnsure ||= this.relayed.size > 0
    this.relayed.clear()
  }

  #confirm(changes: readonly LocalChange[]): void {
    if (changes.length === 0) return
    const { state, log } = this.#copy
    const done = new Set(changes)
    state.pending = state.pending.filter((change) => !done.has(change))
    for (const change of changes) this.relayed.delete(change)
    this.#copy.dropWrittenAhead(changes)
    if (log) {
      // These actors get no epoch, so that no tab writes under them.
      const all = [...log.record.former, ...changes.map(({ actor, last }) => ({ actor, stored: last }))]
      log.mark({ former: [...new Map(all.map((each) => [each.actor, each])).values()] })
    }
    if (state.pending.length > 0) state.remote?.send()
    else this.#parts.onStatus()
  }

  /** Removes changes that the other devices are losing too. */
  giveUp(lost: readonly LocalChange[]): void {
    this.remove({ lost, isUnsure: this.isUnsure, joint: this.#jointPlan(lost) })
  }

  remove(removal: Removal): void {
    if (this.#content) this.#removeLater(removal, this.#content)
    else this.#removeNow(removal)
  }

  /** Ends the subscription first, so that no change is confirmed, refused or offered while the content prepares. */
  #removeLater({ update, ...rest }: Removal, content: Content<S>): void {
    const { state } = this.#copy
    const removal = { ...rest, ...(update && { update: new Uint8Array(update) }) }
    state.position = (state.remote ?? state).position
    this.#parts.subscription.leave(state)
    state.remote = undefined
    content.prepare(() => {
      if (state === this.#copy.state && state.remote === undefined) this.#removeNow(removal)
    })
  }

  #removeNow(removal: Removal): void {
    const { copy, parked, subscription } = this.#parts
    const rebuilt = stateWithout(copy, this.#currentJournal(), removal, this.#content)
    const { doc, base, pending, recipe, parked: edits = [] } = rebuilt
    this.#keep(base.length > 0 ? new Journal(doc, [...base, ...pending.map(({ bytes }) => bytes)]) : undefined)
    this.#transition = recipe && {
      ...recipe,
      after: copy.log?.record.removal,
      known: new Map(copy.state.doc.version().entries()),
      parked: edits.map(({ id }) => id),
    }
    copy.log?.mark({ removal: copy.drawName() })
    void parked.park(edits)
    if (edits[0]) copy.waiters.rejectParked(refusedError(edits[0]))
    copy.waiters.settle(this.#partition.of(pending).own[0]?.order)
    void subscription.replace(rebuilt)
  }

  /** Releases a journal that is no longer needed. */
  trim(): void {
    if (this.isEmpty && (this.#journal?.isLong || this.#journal?.doc !== this.#copy.state.doc)) this.#keep(undefined)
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
    this.#transition = undefined
    this.#journal = journal
  }
}
