/** Brings back what the server had stored of a document and has lost, as after it was restored from a backup. */
import { CoreError, type FieldSpecs, type VersionVector } from '@joinery/core'
import { partsAt } from '@joinery/core/internal'
import { protocolVersions, type StoredThere, type SyncSession } from '@joinery/sync'
import type { LocalCopy } from '../local/local-copy.ts'
import { baseOf, storedVersion } from '../local/replica-state.ts'

type Copy<S extends FieldSpecs> = Pick<LocalCopy<S>, 'state' | 'access'>

export class ServerRecovery<S extends FieldSpecs> implements StoredThere {
  readonly #copy: Copy<S>
  readonly #session: Pick<SyncSession, 'storeId' | 'welcome'>
  /** The store that does not take it from this client. */
  refusedBy: string | undefined

  constructor(copy: Copy<S>, session: Pick<SyncSession, 'storeId' | 'welcome'>) {
    this.#copy = copy
    this.#session = session
  }

  version(): VersionVector {
    return storedVersion(this.#copy.state)
  }

  owns(): boolean {
    return this.#copy.access?.role === 'owner'
  }

  snapshot(): Uint8Array | undefined {
    return this.refusedBy === this.#session.storeId ? undefined : baseOf(this.#copy.state)?.[0]
  }

  history(): readonly Uint8Array[] | undefined {
    const { storeId, welcome } = this.#session
    if (this.refusedBy === storeId || (welcome?.version ?? 0) < protocolVersions.histories) return undefined
    try {
      return partsAt(this.#copy.state.doc, this.version())
    } catch (error) {
      // The log does not reach back that far. The application is told when an edit is refused because of it.
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** The server refused it: it is not offered to that store again. */
  refused(): void {
    this.refusedBy = this.#session.storeId
  }
}
