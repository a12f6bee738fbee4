/**
 * A replica for a document opened before the backend has loaded. It shows the stored copy if possible. Once the
 * backend's replica exists, that replica adopts the copy and handles all calls, transparently to the application.
 */
import type { ChangeNote, FieldSpecs, SchemaDoc, Seed } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { AccessState, SessionRefusal } from '@joinery/sync'
import type { ReplicaOptions } from '../client/context.ts'
import type { DocReplica, OpenStorage, ServerContact } from '../client/storage-provider.ts'
import { countEdits, countForPeople, unwritten } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { usableStorage } from '../local/storage-error.ts'
import { closedError } from '../recovery/refused-error.ts'
import type { TabReplicaOptions } from '../tabs/tab-replica.ts'
import { EarlyCopy } from './early-copy.ts'
import type { EarlyStorage } from './early-storage.ts'

export interface Loading {
  /** The latest attempt to load the backend. Rejects with `CLIENT_OFFLINE`. */
  readonly attempt: Promise<unknown>
  readonly storage: EarlyStorage
  /** Resolves when the client starts to close. */
  readonly closing: Promise<void>
}

const NONE: readonly ParkedEdit[] = []

export class EarlyReplica<S extends FieldSpecs> implements DocReplica<S> {
  readonly loaded: Promise<void>
  readonly #options: ReplicaOptions<S>
  readonly #loading: Loading
  readonly #copy: EarlyCopy<S>
  readonly #read: Promise<void>
  #next: DocReplica<S> | undefined
  #onAdopted: (() => void) | undefined
  #isClosing = false
  #isClosed = false

  constructor(options: ReplicaOptions<S>, loading: Loading) {
    this.#options = options
    this.#loading = loading
    this.#copy = new EarlyCopy(options)
    this.#read = Promise.resolve(options.after).then(() => loading.storage.show(this.#copy))
    this.loaded = this.#load()
  }

  async #load(): Promise<void> {
    await this.#read
    if (this.#copy.shown === undefined) {
      await this.#loading.attempt
      return this.#handOver()?.loaded
    }
    void usableStorage(this.#options.context).then((storage) => storage && this.#handOver())
    this.#options.onStatus()
  }

  /**
   * Passes the document to the backend's replica. If a copy is already shown, the storage must be open first. Otherwise
   * edits would be sent without being stored, and the next page would reuse their operation ids.
   */
  #handOver(): DocReplica<S> | undefined {
    if (this.#next !== undefined || this.#isClosed) return this.#next
    const { shown, seed, release } = this.#copy
    const options: TabReplicaOptions<S> = { ...this.#options, seed, early: shown }
    this.#next = options.context.replica(options)
    const adopted = (): void => {
      release?.()
      this.#onAdopted?.()
    }
    if (shown === undefined) options.onChange({ origin: 'reset', patches: [] })
    else this.#next.durable().then(adopted, adopted)
    return this.#next
  }

  /** Rejects if the backend cannot be loaded, or cannot open the storage. */
  async #whenHandedOver(): Promise<DocReplica<S>> {
    await this.loaded
    await this.#loading.attempt
    if (!(this.#next ?? (await this.#options.context.storage()))) refuse('CLIENT_STORAGE', 'IndexedDB is unresponsive')
    return this.#handOver() ?? Promise.reject(closedError())
  }

  get isReady(): boolean {
    return this.#next?.isReady ?? this.#copy.shown !== undefined
  }

  get isLive(): boolean {
    return this.#next?.isLive ?? false
  }

  get contact(): ServerContact {
    return this.#copy.hasSeenServer ? 'seen' : (this.#next?.contact ?? 'none')
  }

  get incarnation(): string | undefined {
    return this.#next?.incarnation
  }

  get state(): Pick<ReplicaState<S>, 'doc' | 'pending'> {
    return this.#next?.state ?? this.#copy.state
  }

  get doc(): SchemaDoc<S> {
    return this.state.doc
  }

  get pending(): number {
    return this.#next?.pending ?? countEdits(this.state.pending)
  }

  get unsaved(): number {
    return this.#next?.unsaved ?? countForPeople(this.state.pending)
  }

  get undurable(): number {
    return (this.#next ?? this.#copy).undurable
  }

  get storedAtMs(): number | undefined {
    return (this.#next ?? this.#copy).storedAtMs
  }

  get access(): AccessState | undefined {
    return (this.#next ?? this.#copy).access
  }

  get refusal(): SessionRefusal | undefined {
    return this.#next?.refusal
  }

  get held(): string | undefined {
    return this.#next?.held
  }

  get refused(): readonly ParkedEdit[] {
    return this.#next?.refused ?? NONE
  }

  get refusedCount(): number {
    return this.#next?.refusedCount ?? 0
  }

  change(mutate: (root: SchemaDoc<S>['root']) => void, note?: ChangeNote): boolean {
    this.requireWritable()
    return this.doc.change(mutate, note) !== undefined
  }

  requireWritable(): void {
    if (this.#isClosing) throw closedError()
    if (this.#next !== undefined) this.#next.requireWritable()
    else if (this.isReady) this.#copy.requireRoom(this.pending)
    else refuse('CLIENT_NOT_READY', 'the document is not loaded yet')
  }

  async saved(): Promise<void> {
    if (this.#isClosing) throw closedError()
    return (this.#next ?? this.#copy).saved()
  }

  async durable(): Promise<void> {
    await this.loaded
    if (this.#next !== undefined || this.undurable > 0) await (await this.#whenHandedOver()).durable()
  }

  async retry(id?: string): Promise<void> {
    return (this.#next ?? (await this.#whenHandedOver())).retry(id)
  }

  async discard(id?: string): Promise<void> {
    return (this.#next ?? (await this.#whenHandedOver())).discard(id)
  }

  async move(storage: OpenStorage): Promise<void> {
    if (this.#next !== undefined) await this.#next.move(storage)
    else if (this.isReady) await this.#handOver()?.durable()
  }

  async close(): Promise<void> {
    this.#isClosing = true
    await this.#read
    const copy = this.#copy
    if (copy.undurable > 0) {
      await this.durable().catch(() => {
        // Do not rethrow: `client.status` already reports the failure.
        return this.#keepEdits()
      })
    }
    this.#isClosed = true
    if (this.#next !== undefined) return this.#next.close()
    this.#loading.storage.edits?.release(copy.id)
    copy.state.unsubscribe()
    copy.waiters.reject(closedError())
    copy.shown?.lock.release()
    copy.release?.()
  }

  /** Waits for the backend to store any edits that are not safe in `localStorage`. */
  async #keepEdits(): Promise<void> {
    const { storage, closing } = this.#loading
    const { context, id } = this.#options
    if (this.#next || storage.edits?.has(context.scope, id, unwritten(this.state.pending))) return
    await new Promise<void>((resolve) => {
      this.#onAdopted = resolve
      void closing.then(() => this.#next ?? resolve())
    })
  }

  sow(seed: Seed): void {
    if (this.#next) this.#next.sow?.(seed)
    else this.#copy.showSeed(seed)
  }

  unkept(): readonly ParkedEdit[] {
    return this.#next?.unkept?.() ?? NONE
  }

  present(state: Uint8Array): void {
    this.#next?.present(state)
  }

  broadcast(id: string, payload: Uint8Array): void {
    this.#next?.broadcast?.(id, payload)
  }

  askForRole(): void {
    this.#next?.askForRole?.()
  }

  abandon(): void {
    this.#next?.abandon()
  }

  changeUser(): void {
    this.#next?.changeUser?.()
  }

  touch(): void {
    this.#next?.touch?.()
  }
}
