/** Syncs documents through replicas without a handle, and so without a seed, migrations, presence or undo. */
import type { FieldSpecs } from '@joinery/core'
import type { SessionRefusal } from '@joinery/sync'
import type { ClientParts } from '../client/parts.ts'
import type { ClientContext } from '../document/context.ts'
import type { Document } from '../document/documents.ts'
import type { EncryptedReplica } from '../encrypted/document/replica.ts'
import type { ReplicaState } from '../local/replica-state.ts'
import { migratingOptions } from '../migrations/migrations.ts'
import { outboxOf } from '../outbox/outbox.ts'
import { storedEntry } from '../outbox/stored-entry.ts'
import type { OfflineLimits } from './limits.ts'
import type { OfflineCollection } from './types.ts'
import { abortable, Watchdog } from './watchdog.ts'

interface FetchRequest {
  readonly id: string
  readonly context: ClientContext
  readonly collection: OfflineCollection
  readonly isPinned: boolean
}

export interface Fetched {
  readonly refusal: SessionRefusal | undefined
  /** Whether the server has lost changes of the copy. */
  readonly isLacking: boolean
  /** The document as JSON, if it is pinned and can be decrypted. */
  readonly content: unknown
}

/** Returns the application's handle of a document, if it has one. */
export function handleOf({ documents }: ClientParts, id: string): Document | undefined {
  return [...documents.living].findLast((each) => each.id === id)
}

export class Fetcher {
  readonly #parts: ClientParts
  readonly #limits: OfflineLimits
  #pausedUntilMs = 0

  constructor(parts: ClientParts, limits: OfflineLimits) {
    this.#parts = parts
    this.#limits = limits
  }

  pause(): void {
    this.#pausedUntilMs = this.#parts.context.host.nowMs() + this.#limits.pauseMs
  }

  /** Waits for the outbox to attempt a document. */
  send(id: string, signal: AbortSignal): Promise<void> {
    const attempt = () => storedEntry(this.#parts, id).then(() => outboxOf(this.#parts).send(id))
    return this.#watched(signal, (watchdog) => abortable(attempt(), watchdog.signal))
  }

  /** Returns undefined if the application is using the document. */
  async fetch({ id, context, collection, isPinned }: FetchRequest, signal: AbortSignal): Promise<Fetched | undefined> {
    const pauseMs = Math.min(this.#limits.pauseMs, this.#pausedUntilMs - context.host.nowMs())
    if (pauseMs > 0) await new Promise<void>((resolve) => context.host.setTimer(pauseMs, resolve))
    const migrating = migratingOptions(collection.schema)
    const { schema, type = 'doc', types = migrating?.types } = collection
    const options = { ...migrating, id, context, schema, type, types, seed: undefined, isPinned }
    const { background } = outboxOf(this.#parts)
    return this.#watched(signal, async (watchdog) => {
      for (let other = background.ending(id); other; other = background.ending(id))
        await abortable(other, watchdog.signal)
      const isWanted = () => !watchdog.signal.aborted
      const fetching = background.run(options, isWanted, async (replica, until) => {
        // An encrypted replica also reports missing keys as a refusal. Only its carrier has the server's response.
        const { bridge } = replica as Partial<EncryptedReplica<FieldSpecs>>
        const synced = bridge?.carrier ?? replica
        let seen: unknown
        await until(() => {
          const { remote } = (synced.state ?? {}) as Partial<ReplicaState<FieldSpecs>>
          const progress = [remote?.progress?.bytes, remote?.position?.version].join()
          if (progress !== seen) watchdog.progress()
          seen = progress
          // An owner stays until it has uploaded what a restored server has lost.
          return synced.refusal || (synced.isLive && !(synced.access?.lacking && synced.access.role === 'owner'))
        })
        const { refusal, access } = synced
        await bridge?.read()
        const content = isPinned && !replica.refusal ? replica.doc.toJSON() : undefined
        return { refusal, isLacking: Boolean(access?.lacking), content }
      })
      return abortable(fetching, watchdog.signal).finally(() => isWanted() || background.cancel(id))
    })
  }

  #watched<T>(signal: AbortSignal, task: (watchdog: Watchdog) => Promise<T>): Promise<T> {
    const watchdog = new Watchdog(this.#parts.context.host, this.#limits.fetchTimeoutMs, signal)
    return task(watchdog).finally(() => watchdog.abort())
  }
}
