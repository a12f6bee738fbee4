/** Resends document data that the server has lost, for example after a restore from backup. */

import type { FieldSpecs, VersionVector } from '@joinery/core'
import type { AccessState, SyncSession } from '@joinery/sync'
import type { Restorer } from '../document/subscription.ts'
import type { LocalCopy } from '../local/local-copy.ts'
import { baseOf, baseSnapshotOf, storedVersion } from '../local/replica-state.ts'
import { earliestBaseOf } from '../refusals/earliest-base.ts'

type Copy<S extends FieldSpecs> = Pick<LocalCopy<S>, 'state' | 'access' | 'own'>

export class ServerRecovery<S extends FieldSpecs> implements Restorer {
  readonly #copy: Copy<S>
  readonly #session: Pick<SyncSession, 'welcome'>
  readonly #withholds: (() => boolean) | undefined
  /** The `welcome` frame of the connection on which the server refused recovery data. */
  #refusedBy: SyncSession['welcome']

  constructor(copy: Copy<S>, session: Pick<SyncSession, 'welcome'>, withholds?: () => boolean) {
    this.#copy = copy
    this.#session = session
    this.#withholds = withholds
  }

  version(): VersionVector {
    return storedVersion(this.#copy.state)
  }

  owns(): boolean {
    return this.#copy.access?.role === 'owner'
  }

  snapshot(): Uint8Array | undefined {
    return this.#refusedBy === this.#session.welcome ? undefined : baseSnapshotOf(this.#copy.state)?.[0]
  }

  history(): readonly Uint8Array[] | undefined {
    const { welcome } = this.#session
    if (this.#refusedBy === welcome || welcome === undefined) return undefined
    const { state, own } = this.#copy
    // After a snapshot merge, pending edits cannot be excluded. They may be sent along only if they are written to
    // local storage and not withheld, and none is another device's provisional change.
    const isHeld =
      this.#withholds?.() || state.pending.some((change, i) => change.state === 'made' || change !== own[i])
    const parts = isHeld ? (baseOf(state) ?? []) : earliestBaseOf(state)
    return parts.length > 0 ? parts : undefined
  }

  /** Clears a refusal, so that recovery is attempted again if the user later becomes an owner. */
  permitted({ role }: AccessState): void {
    if (role !== 'owner') this.#refusedBy = undefined
  }

  /** Records a refusal, so that recovery data is not offered again until the next connection. */
  refused(): void {
    this.#refusedBy = this.#session.welcome
  }
}
