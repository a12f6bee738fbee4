/** The replica behind the handle of an encrypted document. Its carrier stores, syncs and shares it among tabs. */
import type { ChangeNote, FieldSpecs, JsonValue, Seed } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { refuse, refuseReadOnly } from '@joinery/http-client/common'
import { type AccessState, SessionRefusal } from '@joinery/sync'
import { everythingAllowed, includesRole } from '@joinery/sync/internal/device'
import { onHide } from '../../common/host.ts'
import { refusedError } from '../../common/refused-error.ts'
import type { ClientContext, ReplicaOptions } from '../../document/context.ts'
import { mayWrite } from '../../local/may-write.ts'
import type { StashedEdit } from '../../local/records.ts'
import type { DocReplica, OpenStorage, ServerContact } from '../../local/storage-provider.ts'
import type { PeerState } from '../../presence/presence-state.ts'
import { PlainView } from '../conversion/plain-view.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import { LazySharing } from '../members/lazy-sharing.ts'
import { Serial } from '../waiting.ts'
import { Bridge, type BridgeOptions } from './bridge.ts'
import { openEvent, openPeers, sealSignal } from './signals.ts'
import { problemsOf, reasonOf } from './status.ts'

const NO_FIELDS: AccessState['fields'] = []
/** Loading may wait for the server, and editors would discard what is typed meanwhile. */
const LOADING: AccessState = { role: 'reader', fields: NO_FIELDS, reason: 'the document is loading' }

export class EncryptedReplica<S extends FieldSpecs> implements DocReplica<S> {
  readonly bridge: Bridge<S>
  readonly sharing: LazySharing<S>
  readonly plain: PlainView<S>
  readonly loaded: Promise<void>
  isReady = false
  isLive = false
  access: AccessState = LOADING
  readonly #signals = new Serial()
  readonly #stops: (() => void)[]
  /** Reports a state other than `ready` as a missing role, which applications already handle. */
  #denial: SessionRefusal | undefined
  #membership: Membership | undefined
  /** Set from an offline edit until it is readable with the current key. It counts as unsaved meanwhile. */
  #lateEdits: 'unsent' | Promise<void> | undefined
  #presence: { state: Uint8Array; membership: Membership | undefined; sealed: Uint8Array } | undefined

  constructor(options: BridgeOptions<S>, keyring: Keyring, openCarrier: ClientContext['replica']) {
    const receivers: Pick<ReplicaOptions<S>, 'onPeers' | 'onEvent'> = {
      onPeers: (peers: readonly PeerState[]) =>
        this.#receive(async (membership, isLive) => {
          const current = peers.filter(({ isDirect }) => isLive || isDirect)
          options.onPeers(await openPeers(membership, current))
        }),
      onEvent: (frame) =>
        this.#receive(async (membership, isLive) => {
          if (isLive) options.onEvent?.(await openEvent(membership, frame))
        }),
    }
    const bridge = new Bridge({ ...options, ...receivers }, keyring, openCarrier)
    this.bridge = bridge
    this.plain = new PlainView(bridge)
    this.sharing = new LazySharing(bridge)
    this.#stops = [
      onHide(() => bridge.outbox.flush()),
      keyring.changed.add(() => bridge.changed.emit()),
      keyring.updated.add(() => bridge.refresh()),
      keyring.checked.add(() => this.#checkKeys()),
    ]
    bridge.changed.add(() => this.#update())
    this.loaded = this.#load()
  }

  get doc(): BareDoc<S, JsonValue> {
    return this.plain.doc ?? this.bridge.plaintext.doc
  }

  get contact(): ServerContact {
    return this.#denial ? 'refused' : this.bridge.passes.progress.contact
  }

  get refusal(): SessionRefusal | undefined {
    return this.#denial ?? this.bridge.carrier.refusal
  }

  get pending(): number {
    return this.bridge.outbox.unsaved && this.bridge.carrier.pending + this.bridge.outbox.unsealed.length
  }

  get unsaved(): number {
    return this.bridge.outbox.unsaved || Number(this.#lateEdits !== undefined)
  }

  get undurable(): number {
    return this.bridge.carrier.undurable + this.bridge.outbox.unsealed.length
  }

  get storedAtMs(): number | undefined {
    return this.bridge.carrier.storedAtMs
  }

  get held(): string | undefined {
    return this.bridge.carrier.held
  }

  get refused(): readonly StashedEdit[] {
    return this.bridge.refusals.list
  }

  get refusedCount(): number {
    return this.refused.length
  }

  change(mutate: (root: BareDoc<S>['root']) => void, note?: ChangeNote): boolean {
    this.requireWritable()
    return this.doc.change(mutate, note) !== undefined
  }

  requireWritable(): void {
    if (this.bridge.isClosed) refuse('CLIENT_CLOSED', 'the document was closed')
    if (!this.isReady) refuse('CLIENT_NOT_READY', 'the document is not loaded yet')
    this.bridge.carrier.requireWritable()
    const access = this.#access()
    if (!mayWrite(access)) refuseReadOnly(access.reason)
  }

  /** Also waits for a due repair or snapshot, and until edits under an earlier key are readable with the new one. */
  async saved(): Promise<void> {
    const { bridge } = this
    for (let repairs = -1; repairs < bridge.repairCount;) {
      repairs = bridge.repairCount
      await bridge.flush()
      await this.#editsSaved()
    }
    if (bridge.lacksLog) await this.sharing.check()
    this.#watchLateEdits()
    await (this.#lateEdits instanceof Promise ? this.#lateEdits : this.#moveToCurrentKey())
  }

  async #moveToCurrentKey(): Promise<void> {
    const { bridge } = this
    await bridge.read()
    if (!(bridge.compactor.isUrgent || bridge.repairer.isDue) || bridge.isClosed) return
    await bridge.compact()
    if (!bridge.isClosed) await this.#editsSaved()
  }

  /** Offline edits are acknowledged before the device has caught up, and so before it can know of a new key. */
  #watchLateEdits(): void {
    const { bridge } = this
    const { carrier, outbox } = bridge
    if (!carrier.isLive && outbox.unsaved > 0) this.#lateEdits ??= 'unsent'
    if (!this.isReady || this.#lateEdits !== 'unsent' || outbox.unsaved > 0) return
    this.#lateEdits = bridge
      .expect(() => carrier.isLive || carrier.refusal !== undefined)
      .then(() => this.#moveToCurrentKey())
      .catch((error: Error & { readonly code?: string }) => {
        // `doc.status` reports a refusal for as long as it lasts.
        if (error.code !== 'CLIENT_REFUSED') bridge.report(error)
      })
      .then(() => {
        this.#lateEdits = undefined
        bridge.changed.emit()
      })
  }

  /** Like `saved()` of the carrier, but unaffected by a compaction that cannot be stored. */
  async #editsSaved(): Promise<void> {
    const { bridge } = this
    const { carrier, refusals } = bridge
    const isStuck = (): boolean => carrier.pending > 0 && (!carrier.isLive || carrier.held !== undefined)
    const isBlocked = (): boolean => carrier.pending > 0 && bridge.dispatch.isBlocked
    try {
      await bridge.waitFor(carrier.saved(), () => isBlocked() || (isStuck() && bridge.outbox.unsaved === 0))
      if (isBlocked()) throw refusedError(this.#denial)
    } catch (error) {
      if (refusals.withdrawal === undefined) throw error
      await refusals.withdrawal
      await this.#editsSaved()
    }
  }

  async durable(): Promise<void> {
    await this.bridge.flush()
    await this.bridge.carrier.durable()
  }

  async retry(): Promise<void> {
    await this.bridge.flush()
    await this.bridge.carrier.retry()
  }

  async discard(id?: string): Promise<void> {
    await this.loaded
    await this.bridge.flush()
    await this.bridge.refusals.discard(id)
    await this.bridge.read()
  }

  showSeed(seed: Seed): void {
    this.bridge.edits.showSeed(seed)
  }

  present(state: Uint8Array): void {
    const membership = this.#membership
    // A renewal repeats its ciphertext. New bytes would count as activity, and keep the server from sleeping.
    if (this.#presence?.state !== state || this.#presence.membership !== membership) {
      this.#presence = { state, membership, sealed: sealSignal(membership, 'presence', state) }
    }
    this.bridge.carrier.present(this.#presence.sealed)
  }

  broadcast(id: string, payload: Uint8Array): void {
    this.bridge.carrier.broadcast?.(id, sealSignal(this.#membership, 'event', payload))
  }

  askForRole(): void {
    this.bridge.carrier.askForRole?.()
  }

  move(place: OpenStorage): Promise<void> {
    return this.bridge.carrier.move(place)
  }

  abandon(): void {
    this.bridge.carrier.abandon()
  }

  changeUser(): void {
    this.bridge.carrier.changeUser?.()
  }

  /** The next user learns that edits were not sent, but cannot read them. */
  unstored(): readonly StashedEdit[] {
    this.bridge.outbox.flush()
    return this.bridge.carrier.unstored?.() ?? []
  }

  async stash(edits: readonly StashedEdit[]): Promise<void> {
    await this.bridge.carrier.stash?.(edits)
  }

  onConnection(): void {
    this.bridge.carrier.onConnection?.()
  }

  close(): Promise<void> {
    for (const stop of this.#stops) stop()
    return this.bridge.close()
  }

  async #load(): Promise<void> {
    const { bridge } = this
    await bridge.carrier.loaded
    bridge.salvage.noteStored()
    await bridge.keyring.settled()
    // Wait for a document that this device lacks, so that edits build on its content.
    await bridge.expect(() => bridge.carrier.doc.version().size > 0 || bridge.carrier.contact !== 'none')
    await bridge.start()
    this.isReady = true
    bridge.changed.emit()
  }

  /** Opens signals in order, each after the changes that arrived before it, to which a cursor may refer. */
  #receive(open: (membership: Membership | undefined, isLive: boolean) => Promise<void>): void {
    const task = async (): Promise<void> => {
      await this.loaded
      await this.bridge.read()
      if (!this.bridge.isClosed) await open(this.#membership, this.bridge.carrier.isLive)
    }
    this.bridge.inBackground(this.#signals.run(task))
  }

  #checkKeys(): void {
    const { bridge } = this
    if (bridge.error || bridge.inbox.decision?.offer || bridge.refusals.hasWithdrawn) bridge.refresh()
    bridge.refusals.hasWithdrawn = false
    bridge.error = undefined
    void this.sharing.check()
  }

  #access(): AccessState {
    if (!this.isReady) return LOADING
    const { carrier, membership } = this.bridge
    const granted = carrier.access ?? everythingAllowed
    const [reason, role] = [reasonOf(this.bridge), membership?.self?.role ?? 'owner']
    if (granted.role === 'none') return granted
    if (reason !== undefined) return { role: 'reader', fields: NO_FIELDS, reason }
    const limited = !includesRole(role, granted.role) && { role, reason: `the key log gives you the role ${role}` }
    return {
      ...granted,
      fields: NO_FIELDS,
      ...limited,
      lacking: granted.lacking ?? problemsOf(this.bridge)[0]?.message,
    }
  }

  #update(): void {
    const { bridge } = this
    const { state } = bridge
    this.plain.update()
    const [reason, wasLive, access] = [this.plain.doc ? undefined : reasonOf(bridge), this.isLive, this.#access()]
    if (reason !== this.#denial?.message)
      this.#denial = reason ? new SessionRefusal('permission_denied', reason) : undefined
    if (JSON.stringify(access) !== JSON.stringify(this.access)) this.access = access
    const isShown = (state === 'ready' && !bridge.rivals.hideStored) || !!this.plain.doc
    this.isLive = this.isReady && isShown && bridge.passes.progress.isLive
    const before = this.#membership
    this.#membership = state === 'ready' ? bridge.membership : undefined
    if (this.isLive && !wasLive && !this.plain.doc) {
      bridge.compactSoon()
      void this.sharing.check()
    } else if (this.isLive && this.#presence && before !== this.#membership) this.present(this.#presence.state)
    if (state === 'forked' && !this.sharing.isLoaded && !bridge.error) void this.sharing.check()
    this.#watchLateEdits()
    bridge.options.onStatus()
  }
}
