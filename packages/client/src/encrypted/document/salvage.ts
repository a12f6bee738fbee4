/**
 * Keeps what a device accepted before it learned of a removal, as after a restore that lost one. Other edits may depend
 * on the removed member's, or exist only in their packs, so the device signs a snapshot of it all.
 */
import type { FieldSpecs } from '@joinery/core'
import { mayWrite } from '../../local/may-write.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { type CarrierFields, envelopeAt, envelopeIds, idOf, KEYS } from '../content/carrier.ts'
import { inspect, isAccepted } from '../content/inspect.ts'
import { includes, replay, versionBefore } from '../content/replay.ts'
import type { LogNode } from '../keys/key-log.ts'
import { Membership } from '../keys/membership.ts'
import type { EncryptionState } from '../types.ts'
import { hasProvisional } from '../unconfirmed/additions.ts'
import type { Compactor } from './compactor.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import type { Plaintext } from './plaintext.ts'

interface SalvageParts<S extends FieldSpecs> {
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly compactor: Compactor<S>
  readonly membership: Membership | undefined
  readonly state: EncryptionState
  readonly isClosed: boolean
}

export class Salvage<S extends FieldSpecs> {
  readonly #bridge: SalvageParts<S>
  /** The carrier as the device had stored it. The server may change it before the first pass. */
  #stored: { readonly entries: ReadonlySet<string>; readonly texts: readonly string[] } | undefined
  #head: LogNode | undefined
  /** Set while a snapshot has to wait, because it would keep the content of provisional changes. */
  #isDue = false

  constructor(bridge: SalvageParts<S>) {
    this.#bridge = bridge
  }

  /** Called when the carrier has been loaded from the storage. */
  noteStored(): void {
    const { root } = this.#bridge.carrier.doc
    const texts = envelopeIds(root).flatMap((id) => envelopeAt(root, id) ?? [])
    this.#stored = { entries: new Set(root[KEYS].keys()), texts }
  }

  /** Called after each pass. */
  async run(): Promise<void> {
    const { membership, state } = this.#bridge
    const stored = this.#stored
    this.#stored = undefined
    if (stored)
      this.#head = membership?.chain.findLast(({ entry, hash }) => stored.entries.has(`${entry.previous}.${hash}`))
    if (this.#isDue && state === 'ready') this.#sign()
    if (state !== 'ready' || !membership || membership.head === this.#head) return
    const before = this.#head
    this.#head = membership.head
    if (before === undefined) return
    if (stored) await this.#applyAsOf(new Membership(membership.held, before), stored.texts)
    this.#sign()
  }

  /** Applies the envelopes that counted earlier, and no longer do. */
  async #applyAsOf(earlier: Membership, texts: readonly string[]): Promise<void> {
    const { inbox, plaintext } = this.#bridge
    const dropped = texts.filter((text) => inbox.envelopes.get(idOf(text))?.verdict !== 'accepted')
    const accepted = (await Promise.all(dropped.map((text) => inspect(earlier, text)))).filter(isAccepted)
    plaintext.apply(accepted.map(({ part }) => part))
    plaintext.isBlank &&= accepted.length === 0
  }

  /** Writes a snapshot if the valid envelopes no longer hold the document. A reload would lose the rest. */
  #sign(): void {
    const { carrier, compactor, inbox, membership, outbox, plaintext, isClosed } = this.#bridge
    this.#isDue = hasProvisional(carrier)
    const isWriter = (membership?.self?.role ?? 'reader') !== 'reader' && (!carrier.access || mayWrite(carrier.access))
    if (this.#isDue || !isWriter || isClosed || outbox.isHeld || plaintext.isBlank) return
    const { known } = replay(inbox.accepted.map(({ part }) => part))
    if (includes(known, versionBefore(plaintext.doc.version(), outbox.unsealed))) return
    outbox.flush()
    const snapshot = compactor.snapshot()
    if (snapshot) outbox.write(snapshot)
  }
}
