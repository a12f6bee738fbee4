/** Adds provisional changes to a document's pending list, and confirms or removes them. */
import { type ChangeRecord, CoreError, type FieldSpecs, isSnapshot } from '@joinery/core'
import type { ClientContext } from '../document/context.ts'
import type { ReplicaParts } from '../document/replica-hooks.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import { take } from '../local/take.ts'
import { isOfNode } from '../local/unsent.ts'
import { bytesOf, changesIn, nameOfPart, reachOf } from './changes.ts'
import { compare, repeatedIn } from './compare.ts'
import type { CarrierOptions, Content } from './content.ts'
import { Journal } from './journal.ts'
import { provisionalLimits } from './limits.ts'
import { forServer } from './own-changes.ts'
import { Partition } from './partition.ts'
import type { Removal } from './rebuild.ts'
import { type Remover, removeProvisional } from './removal.ts'
import type { Verdict } from './types.ts'
import { unwrittenWithStandIns } from './unwritten.ts'

export class Ledger<S extends FieldSpecs> implements Remover<S> {
  /** The names of the changes that their author has taken back. */
  readonly withdrawn: Set<string> = new Set()
  /** Those that a new actor of their device has overtaken: it has repeated them, or has another user now. */
  readonly overtaken: Set<string> = new Set()
  isClosed = false
  readonly options: CarrierOptions<S>
  readonly parts: ReplicaParts<S>
  readonly #context: ClientContext
  readonly #copy: LocalCopy<S>
  readonly #content: Content<S> | undefined
  #partition: Partition
  #journal: Journal<S> | undefined
  /** The changes that the update being applied confirms. */
  #confirming: readonly LocalChange[] = []

  constructor(options: CarrierOptions<S>, parts: ReplicaParts<S>) {
    const { context, content } = options
    this.options = options
    this.#context = context
    this.parts = parts
    this.#copy = parts.copy
    this.#partition = new Partition(context)
    this.#content = content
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
    if (this.journal().isLong && this.#copy.state.remote?.state === 'live') return 'blocked'
    // A later time would advance this device's clock, and the server would refuse its edits.
    const timeMaxMicros = (this.#context.clock.nowMs() + aheadMsMax) * 1000
    if (header.timeMicros > timeMaxMicros) return 'rejected'
    try {
      if (this.#content?.admits(record) === false) return 'rejected'
      this.#markStorage()
      return take(this.#copy, new Uint8Array(bytes), { timeMaxMicros }) ? 'applied' : 'blocked'
    } catch (error) {
      if (error instanceof CoreError) return 'rejected'
      throw error
    }
  }

  /** Tells pages without direct connections that the pending changes of other nodes are provisional. */
  #markStorage(): void {
    const { log } = this.#copy
    if (log === undefined || log.record.provisional) return
    log.mark({ provisional: true })
    void log.save()
  }

  /** Checks an update before it is applied. If it contradicts a change, replaces the state and returns false. */
  admits(update: Uint8Array): boolean {
    this.#confirming = []
    if (this.isEmpty) {
      if (isSnapshot(update)) this.#keep(undefined)
      return true
    }
    const journal = this.journal()
    const { confirmed, contradicted } = compare(this.#copy, journal, this.pending.provisional, update)
    if (contradicted.length > 0) {
      this.remove({ lost: contradicted, update })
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

  replaceUnwritten(changes: readonly LocalChange[], parts: readonly Uint8Array[]): LocalChange[] | undefined {
    if (this.isEmpty || changes.length === 0 || this.#copy.logged !== this.#copy.state) return undefined
    try {
      const { provisional } = this.pending
      return unwrittenWithStandIns(this.#copy, { provisional, content: this.#content, changes, parts })
    } catch (error) {
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** Applies an update from the stored log. Returns false if it contradicts a change. */
  receive(update: Uint8Array): boolean {
    const journal = this.isEmpty ? undefined : this.journal()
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

  #confirm(changes: readonly LocalChange[]): void {
    if (changes.length === 0) return
    const { state, log } = this.#copy
    const done = new Set(changes)
    state.pending = state.pending.filter((change) => !done.has(change))
    this.#copy.dropWrittenAhead(changes)
    log?.mark({}, changes)
    if (state.pending.length > 0) state.remote?.send()
    else this.parts.onStatus()
  }

  remove(removal: Removal): void {
    removeProvisional(this, removal)
  }

  onRebuilt({ doc, base, pending }: RebuiltState<S>): void {
    this.#keep(base.length > 0 ? new Journal(doc, [...base, ...bytesOf(pending)]) : undefined)
  }

  /** Releases a journal that is no longer needed. */
  trim(): void {
    if (this.isEmpty && (this.#journal?.isLong || this.#journal?.doc !== this.#copy.state.doc)) this.#keep(undefined)
    if (this.isEmpty) this.overtaken.clear()
    // Another tab may log a provisional change at any time.
    if (this.#context.tabs && this.#copy.state.synced) this.journal()
  }

  journal(): Journal<S> {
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
