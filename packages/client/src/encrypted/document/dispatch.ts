/**
 * Keeps envelopes on the device until it knows which key they need. Without the server, it cannot tell whether a
 * document exists, or whether the device itself has been removed.
 *
 * A **draft** is an unsent envelope under the person's own key. If the document turns out to have a key log, the
 * draft is sealed again for its members.
 */
import type { FieldSpecs } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { SessionRefusal } from '@joinery/sync'
import type { Listeners } from '../../common/listeners.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Sealer } from '../content/envelope.ts'
import { isAccepted, type Opened } from '../content/inspect.ts'
import { digest } from '../crypto/symmetric.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import type { Unmerged } from '../seeds/repeat.ts'
import type { Rivals } from '../seeds/rivals.ts'
import type { EncryptionState } from '../types.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'

interface DispatchParts<S extends FieldSpecs> {
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly rivals: Pick<Rivals<S>, 'exist' | 'needsSeed' | 'unmerged'>
  readonly outbox: Outbox
  readonly membership: Membership | undefined
  readonly state: EncryptionState
  readonly changed: Listeners<[]>
  readonly isClosed: boolean
  read(): Promise<void>
  report(error: Error): void
}

export class Dispatch<S extends FieldSpecs> {
  readonly #bridge: DispatchParts<S>
  /** Whether the device has read the person's identity and the key log since the carrier became live. */
  #progress: 'behind' | Promise<void> | 'current' = 'behind'
  /** The membership for which the device's envelopes were last reviewed. */
  #reviewed: Membership | undefined
  #wasRefused = false
  #unmerged: (Unmerged<S> & { readonly refusal: SessionRefusal | undefined }) | undefined

  constructor(bridge: DispatchParts<S>) {
    this.#bridge = bridge
  }

  /** Asked by the carrier before it sends. */
  maySend(): boolean {
    if (!this.#bridge.carrier.isLive) this.#progress = 'behind'
    this.#wasRefused = !this.#isOpen
    return !this.#wasRefused
  }

  /** Whether unsent edits need a decision or a key that only a person can provide. */
  get isBlocked(): boolean {
    const { rivals, state } = this.#bridge
    const isWaiting = state === 'ready' ? rivals.needsSeed : this.#hasDrafts || rivals.exist
    return this.#progress === 'current' && (this.#isShutOut || isWaiting)
  }

  /**
   * Whether unsent edits must not help to restore the server either. Drafts in a log that the device follows may,
   * because sealing them again can take an entry, which the server accepts only once it has the rest of the log.
   */
  get withholds(): boolean {
    return this.#isShutOut || (this.#hasDrafts && !this.#bridge.membership?.head)
  }

  /** Set while the key log has a replaced key of this owner, which a removed device may know. Edits are drafts then. */
  get draftSealer(): Sealer | undefined {
    const { carrier, keyring, membership } = this.#bridge
    const isOwner = membership?.self?.role === 'owner' && (carrier.access?.role ?? 'owner') === 'owner'
    return isOwner && membership.needsRenewal && keyring.state === 'ready' ? membership.ownSealer : undefined
  }

  /** The stored document, if the carrier is refused because the edits wait for a migration. */
  get obstacle(): BareDoc<S> | undefined {
    return this.#unmerged?.refusal === this.#bridge.carrier.state?.remote?.refusal ? this.#unmerged?.stored : undefined
  }

  /** Called when another tab has added envelopes. They are read before they are sent, as they may have a rival seed. */
  pause(): void {
    this.#progress = 'behind'
  }

  /** Called when the carrier or the document may have changed. */
  update(): void {
    const { carrier, rivals, isClosed } = this.#bridge
    if (isClosed) return
    if (!carrier.isLive) this.#progress = 'behind'
    else if (this.#progress === 'behind') this.#catchUp()
    if (this.#progress !== 'current') return
    if (rivals.unmerged) this.#refuse(rivals.unmerged)
    else if (!rivals.exist) this.#sealAgain()
    if (!this.#wasRefused || !this.#isOpen) return
    this.#wasRefused = false
    carrier.state?.remote?.send()
  }

  get #isOpen(): boolean {
    return this.#progress === 'current' && !this.#isShutOut && !this.#hasDrafts && !this.#bridge.rivals.exist
  }

  /** A device without keys has been removed, or cannot tell its drafts. One that a reset has left behind still can. */
  get #isShutOut(): boolean {
    const { state, keyring } = this.#bridge
    return state === 'locked' && !keyring.isLeftBehind
  }

  get #hasDrafts(): boolean {
    return this.#bridge.inbox.drafts.size > 0
  }

  #catchUp(): void {
    const bridge = this.#bridge
    const attempt: Promise<void> = bridge.keyring
      .lastCheck()
      .then(() => bridge.read())
      // The edits are safer on the server, even if the device cannot read the document.
      .catch((error: Error) => bridge.report(error))
      .then(() => {
        if (this.#progress !== attempt) return
        this.#progress = 'current'
        bridge.changed.emit()
      })
    this.#progress = attempt
  }

  /** The carrier reacts as to the server's refusal: it has the stored document migrated, or asks the application. */
  #refuse(unmerged: Unmerged<S>): void {
    const remote = this.#bridge.carrier.state?.remote
    remote?.fail(unmerged.code, unmerged.message)
    this.#unmerged = { ...unmerged, refusal: remote?.refusal }
  }

  /** Replaces the device's envelopes that count only here: drafts, and those that it signed with a replaced key. */
  #sealAgain(): void {
    const { inbox, outbox, membership, state } = this.#bridge
    if (state !== 'ready' || outbox.isHeld || this.draftSealer || !membership?.self) return
    if (membership.self.role === 'reader') return
    if (membership === this.#reviewed && !this.#hasDrafts) return
    this.#reviewed = membership
    const isOutdated = ({ id, sender, text }: Opened): boolean =>
      inbox.drafts.has(id) || (sender.sign !== membership.self?.sign && !membership.kept.has(digest(text)))
    const unconfirmed = ({ id, sender }: Opened): boolean => inbox.unsent.has(id) || membership.retired.has(sender.sign)
    const own = [...inbox.own].flatMap((id) => inbox.envelopes.get(id) ?? []).filter(isAccepted)
    for (const envelope of own.filter(unconfirmed).filter(isOutdated)) {
      inbox.disown(envelope.id)
      outbox.write(envelope.part, [envelope])
    }
  }
}
