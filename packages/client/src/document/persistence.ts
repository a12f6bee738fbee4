/** Keeps a replica and its stored document in step, while other tabs write to that document too. */
import type { FieldSpecs } from '@joinery/core'
import { builtIn } from '../common/features.ts'
import { refusedError } from '../common/refused-error.ts'
import type { DocumentTabs } from '../local/document-tabs.ts'
import { isEpochCurrent, retireActors } from '../local/epoch.ts'
import { loadReplica } from '../local/load.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { LogWriter } from '../local/log-writer.ts'
import { editIdOf } from '../local/pending-changes.ts'
import { type DocRecord, leftName, type StashedEdit } from '../local/records.ts'
import type { Contents } from '../local/replica-state.ts'
import { storeCode } from '../local/storage-error.ts'
import type { OpenStorage, Tabs } from '../local/storage-provider.ts'
import { StoredDocument } from '../local/stored-document.ts'
import type { StashedEdits } from '../refusals/stashed-edits.ts'
import type { ReplicaOptions } from './context.ts'
import { mergeStored } from './merge.ts'

/** Granularity of the last-opened time in a document's record. */
const OPENED_MS = 86_400_000

interface PersistenceEvents {
  /** Called when the state has been rebuilt from the storage, and so needs a new subscription. */
  onMerged(): void
  /** Called when another tab has delivered pending changes. */
  onDelivered(): void
}

/** The storage supplies the code for tabs, so that other clients do not bundle it. */
export interface JoinableTabs extends Tabs {
  join?<S extends FieldSpecs>(member: Persistence<S>): Promise<DocumentTabs>
}

export class Persistence<S extends FieldSpecs> {
  readonly log: LogWriter
  /**
   * Edits of closed pages are merged in the round after they are `found`. If their dependencies are missing, they are
   * `waiting` for a new subscription to catch up. Then they are `due` to be merged or stashed.
   */
  leftBehind: 'found' | 'waiting' | 'due' | undefined
  readonly options: ReplicaOptions<S>
  readonly copy: LocalCopy<S>
  readonly #stashed: StashedEdits<S>
  readonly events: PersistenceEvents
  /** Stays fixed, even if another user signs in. */
  readonly scope: string
  #storage: OpenStorage
  #stored: StoredDocument | undefined
  /** The storage in which no actor of this client is continued. */
  #retired: OpenStorage | undefined
  readonly #awaitingRound: (() => void)[] = []
  /** Removes the other copies of what the last merge has added to the log. */
  #cleanUp: (() => Promise<void>) | undefined

  constructor(
    options: ReplicaOptions<S>,
    storage: OpenStorage,
    { copy, stashed }: { readonly copy: LocalCopy<S>; readonly stashed: StashedEdits<S> },
    events: PersistenceEvents,
  ) {
    const { context } = options
    this.options = options
    this.#storage = storage
    this.copy = copy
    this.#stashed = stashed
    this.events = events
    this.scope = context.scope
    this.log = new LogWriter(context, copy, (write) => this.#exclusively(() => this.#round(write)))
  }

  load(): Promise<void> {
    return this.#exclusively(async () => {
      const { record } = await this.#merge(this.#storage, true)
      if (record && this.options.context.host.nowMs() - (record.openedAtMs ?? 0) > OPENED_MS) this.log.mark({})
    })
  }

  /** Continues in a storage that has become available or replaces a lost one. It may have the document already. */
  async move(storage: OpenStorage): Promise<void> {
    if (storage.store === this.#stored?.store) return
    this.#storage = storage
    const stashed = this.#stashed.edits
    const written = stashed.length > 0 ? this.log.stash(stashed) : this.log.write()
    this.log.loop.wake?.()
    await written
  }

  /** Called when the server has nothing more to send. Merges or stashes the edits that were waiting for it. */
  recover(): void {
    if (this.leftBehind !== 'waiting') return
    this.leftBehind = 'due'
    void this.log.write()
    this.copy.retryNow()
  }

  /** Returns the stored log, once the replica has everything in it. */
  async readParts(): Promise<readonly Uint8Array[]> {
    await this.log.write()
    return (await loadReplica(this.#storage, this.options)).parts
  }

  get #mustMerge(): boolean {
    return this.leftBehind === 'found' || this.leftBehind === 'due'
  }

  async #exclusively(work: () => Promise<void>): Promise<void> {
    const tabs: JoinableTabs | undefined = this.options.context.tabs
    this.copy.tabs ??= await tabs?.join?.(this)
    return this.copy.tabs?.exclusively(work) ?? work()
  }

  async #round(write: (stored: StoredDocument, epoch: string) => Promise<void>): Promise<void> {
    const storage = this.#storage
    this.copy.isAhead = false
    const stored = (await this.#catchUp(storage)) ?? (await this.#merge(storage))
    this.copy.tabs?.beforeWrite(stored)
    try {
      await write(stored, storage.epoch)
    } catch (error) {
      if (storeCode(error) === 'STORE_FULL') await this.#goOnInMemory(storage, stored)
      throw error
    }
    await this.#cleanUp?.()
    this.#cleanUp = undefined
    if (this.#mustMerge) void this.log.write()
  }

  /** Lets edits reach the server while the storage has no space for them. */
  async #goOnInMemory(storage: OpenStorage, stored: StoredDocument): Promise<void> {
    if (this.#retired !== storage && !(await retireActors(storage))) return
    this.#retired = storage
    if (stored.version === 0) this.log.queueReplacement()
    // The next visit would send the replaced edits as well.
    if (this.log.replacement) return
    this.copy.sendAhead()
    for (const resolve of this.#awaitingRound.splice(0)) resolve()
  }

  /** Resolves when everything so far is written, or is being sent from memory. */
  async flushOrSend(): Promise<void> {
    if (!this.copy.isAhead)
      await Promise.race([this.log.flush(), new Promise<void>((resolve) => this.#awaitingRound.push(resolve))])
  }

  /** Returns the cursor once it is at the end of the log, or undefined if the whole document has to be read. */
  async #catchUp({ store }: OpenStorage): Promise<StoredDocument | undefined> {
    const stored = this.#stored
    if (stored?.store !== store) return undefined
    // A failed write may have taken effect.
    const mayHaveGrown = this.copy.tabs || this.log.loop.failures > 0
    if (mayHaveGrown && !(await stored.catchUp(this.copy.tabs?.readOn))) return undefined
    return this.#mustMerge && !this.log.replacement ? undefined : stored
  }

  /** Takes note of the stored record, and of the stashed edits if they have changed. */
  hear(record: DocRecord | undefined, stashed: readonly StashedEdit[] | undefined): void {
    const { context, type, isBackground, isPinned, onStatus } = this.options
    const { timed = context.clock.isKnown } = this.log.record
    const openedAtMs = (isBackground && !isPinned && record?.openedAtMs) || context.host.nowMs()
    this.log.heard({ type, ...(record ?? { ...this.log.record, timed }), openedAtMs })
    this.copy.hear(this.log.record)
    if (stashed) this.#stashed.resume(this.log.stashedAfter(stashed))
    onStatus()
  }

  /** Replaces the replica's state with the stored one, plus everything that the storage lacks. */
  async #merge(storage: OpenStorage, isFirst?: true): Promise<StoredDocument> {
    const { id, context } = this.options
    const { writeAhead } = context
    const { copy, scope } = this
    const { store } = storage
    const claimed = isFirst && (await copy.tabs?.claim(storage))
    // Read the epoch after the claim, when the actor's previous tab can no longer retire it.
    const mayContinue = isFirst && (await isEpochCurrent(storage))
    const loaded = await loadReplica(storage, { id, context: { scope, writeAhead } })
    // Do not `await` below this point: an edit made in the meantime would be missed.
    const { found } = loaded
    // Reusing an actor keeps version vectors short.
    const claim = !copy.tabs && found?.epoch === storage.epoch ? found.actor : claimed
    const cause =
      this.#stored?.store !== store ? 'moved' : loaded.generation > this.#stored.generation ? 'replaced' : 'diverged'
    const { state, replacement, updates, stashed, waiting, settled } = mergeStored(copy, this.#stashed, loaded, {
      cause,
      claim: mayContinue ? claim : undefined,
      hasWaited: this.leftBehind === 'due',
      node: context.nodeId,
      joinSeeds: builtIn(context.features, 'joinSeeds'),
    })
    const stored = new StoredDocument(store, scope, id, loaded)
    this.#stored = stored
    this.leftBehind = waiting ? 'waiting' : undefined
    this.log.restart()
    copy.attach(this.log, scope)
    this.hear(found, loaded.stashed)
    for (const update of updates) this.log.receive(update, undefined)
    void this.#stashed.stash(stashed)
    this.#report(replacement ?? state)
    copy.resume(state, loaded.parts)
    if (replacement) void copy.replace(replacement)
    this.events.onMerged()
    if (settled.length === 0 && !loaded.imported) return stored
    this.#cleanUp = async () => {
      copy.dropWrittenAhead(settled)
      const name = leftName(scope, id)
      if (loaded.imported && !waiting && (await store.value(name)) === loaded.imported)
        await store.setValue(name, undefined)
    }
    void this.log.write()
    return stored
  }

  /** Rejects the callers of `saved()` whose edits the next state has stashed or discarded. */
  #report({ doc, pending }: Contents<S>): void {
    const { own, waiters, state } = this.copy
    const gone = new Set(own.filter(({ actor, last }) => doc.known(actor) < last).map(editIdOf))
    const stashed = this.#stashed.edits.find(({ id }) => gone.has(id))
    if (stashed) waiters.rejectStashed(refusedError(stashed))
    else if (gone.size > 0 && pending.length === 0) waiters.reject(refusedError(state.refusal))
  }
}
