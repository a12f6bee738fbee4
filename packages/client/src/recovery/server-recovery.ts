/** Resends document data that the server has lost, for example after a restore from backup. */
import { CoreError, type FieldSpecs, type VersionVector } from '@joinery/core'
import { partsAt } from '@joinery/core/internal'
import type { StoredThere, SyncSession } from '@joinery/sync'
import { supports } from '@joinery/sync/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { baseOf, storedVersion } from '../local/replica-state.ts'
import { earliestBaseOf } from './earliest-base.ts'

type Copy<S extends FieldSpecs> = Pick<LocalCopy<S>, 'state' | 'access' | 'own'>

export class ServerRecovery<S extends FieldSpecs> implements StoredThere {
  readonly #copy: Copy<S>
  readonly #session: Pick<SyncSession, 'welcome'>
  /** The `welcome` frame of the connection on which the server refused recovery data. */
  refusedBy: SyncSession['welcome']

  constructor(copy: Copy<S>, session: Pick<SyncSession, 'welcome'>) {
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
    return this.refusedBy === this.#session.welcome ? undefined : baseOf(this.#copy.state)?.[0]
  }

  history(): readonly Uint8Array[] | undefined {
    const { welcome } = this.#session
    if (this.refusedBy === welcome || !supports(welcome, 'histories')) return undefined
    try {
      return partsAt(this.#copy.state.doc, this.version())
    } catch (error) {
      if (error instanceof CoreError) return this.#withPending()
      throw error
    }
  }

  /**
   * Returns recovery data including pending edits, for when a snapshot merge has made it impossible to exclude them.
   * Returns undefined if there is nothing to send; the application is then notified when an edit is refused.
   */
  #withPending(): readonly Uint8Array[] | undefined {
    const { state, own } = this.#copy
    // Never send a change before it has been written to local storage, nor another device's provisional change.
    const parts = state.pending.some((change, i) => change.state === 'made' || change !== own[i])
      ? []
      : earliestBaseOf(state)
    return parts.length > 0 ? parts : undefined
  }

  /** Records a refusal, so that recovery data is not offered again until the next connection. */
  refused(): void {
    this.refusedBy = this.#session.welcome
  }
}
