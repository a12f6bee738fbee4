/** The copy of a document that a page shows and edits before it can write to IndexedDB. */
import type { ActorId, FieldSpecs, VersionVector } from '@joinery/core'
import type { ReplicaOptions } from '../client/context.ts'
import type { OpenStorage } from '../client/storage-provider.ts'
import { isSynced, type LoadedReplica, loadReplica } from '../local/load.ts'
import { LocalCopy, type PersistenceDelegate } from '../local/local-copy.ts'
import { unwritten } from '../local/pending-changes.ts'
import { type ReplicaState, storedVersion } from '../local/replica-state.ts'
import type { LogStart } from '../local/stored-document.ts'
import { ActorLock } from '../tabs/actor-lock.ts'
import { type TabLocks, topicOf } from '../tabs/tab-locks.ts'
import type { TabReplicaOptions } from '../tabs/tab-replica.ts'

const WRITE_LATER: PersistenceDelegate = {
  parkedCount: 0,
  write() {
    // The change stays pending in the write-ahead log until a replica adopts this copy.
  },
}

export class EarlyCopy<S extends FieldSpecs> extends LocalCopy<S> {
  readonly #options: ReplicaOptions<S>
  /** The stored state at the time this copy was loaded. */
  #read: { readonly state: ReplicaState<S>; readonly log: LogStart; readonly version: VersionVector } | undefined
  /** Passed to the replica that adopts this copy. Undefined unless a stored document was loaded. */
  shown: TabReplicaOptions<S>['early']
  /** Releases the lock that signals this copy's existence to other tabs. */
  release: (() => void) | undefined

  constructor(given: ReplicaOptions<S>) {
    // Clone the options, because the replica that adopts this copy overwrites their callbacks.
    const options = { ...given }
    super(options)
    this.#options = options
    this.delegate = WRITE_LATER
  }

  get id(): string {
    return this.#options.id
  }

  /** Loads the stored document, unless another tab has it open and may be ahead of the storage. */
  async show(storage: OpenStorage, locks: TabLocks): Promise<void> {
    const topic = topicOf(this.#options.context.scope, this.#options.id)
    const lock = new ActorLock(locks)
    const leaveSeat = await locks.hold(`seat/${topic}`, { ifAvailable: true })
    try {
      this.release = leaveSeat && (await locks.hold(`early/${topic}`, { ifAvailable: true }))
      if (this.release !== undefined) await this.#load(storage, lock)
    } finally {
      if (this.shown === undefined) {
        lock.release()
        this.release?.()
      }
      // Release the lock now, so that other tabs are not blocked if this page's backend never loads.
      leaveSeat?.()
    }
  }

  async #load(storage: OpenStorage, lock: ActorLock): Promise<void> {
    const { id, context } = this.#options
    const drawn = this.state.actor.id
    const claim = (actor: ActorId): Promise<boolean> => lock.claim(actor, drawn)
    const loaded = await loadReplica(storage, { id, context, drawn, claim, isTakingOver: false })
    if (needsBackend(loaded) || loaded.log.record.actor !== lock.actor) return
    if (context.provisional?.isAmong([...loaded.pending, ...loaded.leftBehind])) return
    this.resume(loaded)
    const { state } = this
    const version = storedVersion({ doc: state.doc, pending: [...unwritten(state.pending)] })
    this.#read = { state, log: loaded.log, version }
    const adopt = (options: ReplicaOptions<S>): this => {
      Object.assign(this.#options, options)
      return this
    }
    this.shown = { lock, adopt }
  }

  /** Skips decoding the document again if the stored copy has not changed since it was read, as is usual. */
  override takeOver(loaded: LoadedReplica): boolean {
    const { found, log } = loaded
    const read = this.#read
    if (found === undefined || read?.state !== this.state) return super.takeOver(loaded)
    // A new generation means that another tab discarded or rewrote edits, which this copy may still contain.
    if (log.record.generation !== read.log.record.generation) return false
    if (found.access !== undefined) this.permit(found.access)
    const isUnchanged = log.version === read.log.version && log.record.epoch === read.log.record.epoch
    return super.takeOver(loaded, isUnchanged ? read.version : undefined)
  }
}

/** A document cannot be shown early if it is empty, has never synced (so may be replaced), or has refused edits. */
function needsBackend(loaded: LoadedReplica): boolean {
  return loaded.parts.length === 0 || !isSynced(loaded) || loaded.parked.length > 0
}
