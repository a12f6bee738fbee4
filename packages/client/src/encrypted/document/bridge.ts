/** Connects the parts that keep a decrypted document and its carrier in step, and starts and closes them. */

import type { FieldSpecs, SchemaDoc } from '@joinery/core'
import { hasUnknownTypes, needsRepair, schemaLevel, withLevel } from '@joinery/core/internal'
import { hookOf } from '../../common/features.ts'
import { Listeners } from '../../common/listeners.ts'
import type { ClientContext, ReplicaOptions } from '../../document/context.ts'
import { mayWrite } from '../../local/may-write.ts'
import { makeRepair } from '../../local/repairs.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { LiveDocEvent } from '../../local/types.ts'
import type { CarrierOptions } from '../../provisional/content.ts'
import { type CarrierFields, carrierSchema } from '../content/carrier.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import { isOffline } from '../request-failures.ts'
import { Rivals } from '../seeds/rivals.ts'
import type { EncryptionState } from '../types.ts'
import { hasProvisional } from '../unconfirmed/additions.ts'
import { Unconfirmed } from '../unconfirmed/unconfirmed.ts'
import { until } from '../waiting.ts'
import { Compactor, type LoadPruner } from './compactor.ts'
import { Dispatch } from './dispatch.ts'
import { Edits } from './edits.ts'
import { Inbox } from './inbox.ts'
import { Intake } from './intake.ts'
import { Outbox } from './outbox.ts'
import { Passes } from './passes.ts'
import { Plaintext } from './plaintext.ts'
import { Refusals } from './refusals.ts'
import { Salvage } from './salvage.ts'
import { Stranded } from './stranded.ts'

/** Work that needs the history, and so precedes compaction. */
export interface Repairs {
  readonly isDue: boolean
  watch(doc: Pick<SchemaDoc, 'find'>): void
  run(): Promise<void>
}

export interface BridgeOptions<S extends FieldSpecs> extends ReplicaOptions<S> {
  readonly repairerOf: (bridge: Bridge<S>) => Repairs
  readonly loadPruner: LoadPruner
}

export class Bridge<S extends FieldSpecs> {
  readonly options: BridgeOptions<S>
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly passes: Passes<S> = new Passes(this)
  readonly dispatch: Dispatch<S> = new Dispatch(this)
  readonly intake: Intake<S>
  readonly edits: Edits<S>
  readonly compactor: Compactor<S> = new Compactor(this)
  readonly salvage: Salvage<S> = new Salvage(this)
  readonly rivals: Rivals<S> = new Rivals(this)
  readonly stranded: Stranded<S> = new Stranded(this)
  readonly repairer: Repairs
  readonly refusals: Refusals<S> = new Refusals(this)
  /** Set if the client takes provisional changes. */
  readonly unconfirmed: Unconfirmed<S> | undefined
  /** Emitted when the status of the carrier or of the document may have changed. */
  readonly changed: Listeners<[]> = new Listeners()
  /** The last failure of background work. */
  error: Error | undefined
  /** The same, including failures to reach the server. */
  failure: Error | undefined
  /** Set when the device signs out, while the application may still show the document. */
  isConcealed = false
  isClosed = false
  /** The number of repairs that this replica has made. */
  repairCount = 0
  #hasRead = false
  /** Lets a replica without the schema purge and compact. */
  #isExpiring = false
  #hadPending = false
  #cancelCompaction: (() => void) | undefined

  constructor(options: BridgeOptions<S>, keyring: Keyring, openCarrier: ClientContext['replica']) {
    this.options = options
    this.keyring = keyring
    this.repairer = options.repairerOf(this)
    this.edits = new Edits(this)
    this.intake = new Intake(this)
    this.inbox = new Inbox(keyring, options.id)
    this.plaintext = new Plaintext(
      options,
      (event, source) => this.edits.note(event, source),
      (doc) => this.repairer.watch(doc),
    )
    this.outbox = new Outbox({
      host: options.context.host,
      intervalMs: keyring.options.limits.envelopeMsMin,
      carrier: () => this.carrier,
      draftSealer: () => this.dispatch.draftSealer,
      onSealed: (...sealed) => this.inbox.noteOwn(...sealed),
    })
    this.unconfirmed = hookOf(options.context.features, 'takesProvisional') && new Unconfirmed(this)
    const carrierOptions: CarrierOptions<CarrierFields> = {
      ...options,
      content: this.unconfirmed,
      schema: withLevel(carrierSchema, schemaLevel(options.schema)),
      isOpaque: true,
      isUnread: () => this.inbox.state === 'loading' || this.inbox.state === 'locked',
      firstRead: this.until(() => this.#hasRead),
      maySend: () => this.dispatch.maySend(),
      withholds: () => this.dispatch.withholds,
      convert: (obstacle) => options.convert?.((this.dispatch.obstacle as typeof obstacle) ?? obstacle),
      type: 'doc',
      types: undefined,
      seed: undefined,
      onChange: (event) => this.#onCarrierEvent(event),
      onStatus: () => this.#onCarrierStatus(),
    }
    this.carrier = openCarrier(carrierOptions)
    this.changed.add(() => this.passes.isStarted && this.dispatch.update())
  }

  get membership(): Membership | undefined {
    return this.inbox.decision?.membership
  }

  get state(): EncryptionState {
    const { access, refusal } = this.carrier
    if (access?.role === 'none') return 'no-access'
    // The server, or the carrier itself, has found fields that do not belong in a carrier.
    if (refusal?.code === 'schema_mismatch') return 'not-encrypted'
    // Keys of an abandoned identity still read, but the person's other devices could not open what they write.
    if (this.isConcealed || (this.keyring.state === 'locked' && this.inbox.decision)) return 'locked'
    // Without a schema, only the key log is used.
    const isUnsupported =
      !this.options.schemaless &&
      [...this.plaintext.failures.values()].some(({ code }) => code === 'CORE_FORMAT_UNSUPPORTED')
    return isUnsupported || this.inbox.count('unsupported') > 0 ? 'unsupported' : this.inbox.state
  }

  /** Whether this device has written to a document that has no key log, and nobody else has. */
  get lacksLog(): boolean {
    return !this.membership?.head && this.inbox.own.size > 0 && this.inbox.count('no-key') === 0
  }

  get isOffline(): boolean {
    return !this.options.context.session.online && !this.keyring.options.isConnecting()
  }

  async start(): Promise<void> {
    try {
      if (!this.isClosed) await this.intake.loadActor()
      this.passes.isStarted = !this.isClosed
      await this.read()
    } finally {
      this.#hasRead = true
      this.changed.emit()
    }
    this.#onCarrierStatus()
  }

  /** Writes content again that was purged while this device edited it. */
  repair(): void {
    const { carrier, options, outbox, plaintext } = this
    const isSettled = outbox.unsaved === 0
    if (!needsRepair(plaintext.doc, isSettled) || this.state !== 'ready') return
    if (this.membership?.self?.role === 'reader' || (carrier.access && !mayWrite(carrier.access))) return
    if (options.schemaless && hasUnknownTypes(plaintext.doc)) return
    this.repairCount += 1
    const voided = makeRepair(plaintext.doc, isSettled).voided.map((edit) => this.refusals.seal(edit))
    if (carrier.stash) this.inBackground(carrier.stash(voided))
  }

  /** Resolves when the document shows what the carrier has now. */
  read(): Promise<void> {
    return this.passes.read()
  }

  /** Reads everything again, because the person's keys or contacts have changed. */
  refresh(): void {
    this.inbox.invalidate()
    this.passes.readSoon()
  }

  /** Resolves when `condition` holds or the document is closed. */
  until(condition: () => boolean): Promise<void> {
    return until(this.changed, () => this.isClosed || condition())
  }

  /** Like `until`, for something that the server may be about to send. Gives up when offline, or after a while. */
  async expect(condition: () => boolean): Promise<void> {
    let isOverdue = false
    const cancel = this.options.context.host.setTimer(this.keyring.options.limits.firstCopyMsMax, () => {
      isOverdue = true
      this.changed.emit()
    })
    await this.until(() => isOverdue || this.isOffline || condition())
    cancel()
  }

  /** Waits for a task, but no longer than until `givesUp` holds. */
  async waitFor(task: Promise<void>, givesUp: () => boolean): Promise<void> {
    let isSettled = false
    await Promise.race([task, until(this.changed, () => isSettled || givesUp())]).finally(() => {
      isSettled = true
    })
  }

  /** Reports a failure of the task in the status. */
  inBackground(task: Promise<unknown>): void {
    task.catch((error: Error) => this.report(error))
  }

  report(error: Error): void {
    this.failure = error
    // The application need not know of being offline: the work is repeated on the next connection.
    if (!isOffline(error)) this.error = error
    this.changed.emit()
  }

  /** Whether the server would store a repair or a compaction now. */
  get canMaintain(): boolean {
    const { isLive, refusal, held, access } = this.carrier
    if (this.isClosed || !isLive || refusal || held || (access && !mayWrite(access))) return false
    if (this.options.schemaless && !this.#isExpiring) return false
    if (this.dispatch.draftSealer || this.inbox.drafts.size > 0 || this.rivals.exist) return false
    return this.state === 'ready' && this.membership?.self?.role !== 'reader' && !this.outbox.isHeld
  }

  /** Makes any due repair, and then takes one step of compaction. */
  async compact(): Promise<void> {
    if (this.repairer.isDue) await this.repairer.run()
    if (this.carrier.isLive) await this.compactor.load().catch((error: Error) => this.report(error))
    await this.read()
    if (!this.canMaintain) return
    this.repair()
    this.outbox.flush()
    if (!this.refusals.hasWithdrawn) this.compactor.step()
    if (hasProvisional(this.carrier)) this.compactSoon()
  }

  /** Purges expired content, and replaces the history that still has it. */
  async expire(): Promise<void> {
    await this.read()
    this.#isExpiring = !hasUnknownTypes(this.plaintext.doc) && !this.repairer.isDue
    // One step each completes the epoch, purges, and writes the snapshot.
    for (let step = 0; step < 3 && this.canMaintain; step += 1) {
      await this.compact()
      await this.flush()
      await this.until(() => this.carrier.pending === 0 || !this.canMaintain)
    }
  }

  compactSoon(): void {
    const { host } = this.options.context
    if (this.isClosed || !this.carrier.isLive) return
    this.#cancelCompaction ??= host.setTimer(
      (this.keyring.options.limits.compactionDelayMsMax * (1 + 2 * host.random())) / 3,
      () => {
        this.#cancelCompaction = undefined
        this.inBackground(this.compact().then(() => this.intake.saveActor()))
      },
    )
  }

  /** Puts all local changes into the carrier. */
  async flush(): Promise<void> {
    while (this.outbox.isHeld) await this.read()
    this.outbox.flush()
  }

  savePin(): Promise<void> {
    return this.inbox.trust.save(() => this.carrier.durable())
  }

  async close(): Promise<void> {
    this.isClosed = true
    this.#cancelCompaction?.()
    this.changed.emit()
    try {
      await this.flush()
    } finally {
      this.outbox.close()
      await this.carrier.close()
    }
    // Both records are optional, so a failing storage must not keep the client from closing.
    await Promise.all([this.inbox.trust.save(async () => {}), this.intake.saveActor()]).catch((error) =>
      this.report(error),
    )
  }

  #onCarrierStatus(): void {
    if (this.passes.isStarted && !this.isClosed) {
      const { pending, refusedCount } = this.carrier
      if (this.#hadPending && pending === 0) {
        this.outbox.noteSaved()
        if (this.inbox.noteSaved()) this.inBackground(this.savePin())
        this.compactSoon()
      }
      this.#hadPending = pending > 0
      if (refusedCount > 0) this.inBackground(this.refusals.withdraw())
    }
    this.changed.emit()
  }

  #onCarrierEvent(event: LiveDocEvent): void {
    const { origin, change } = event
    const gone = origin === 'reset' && this.passes.isStarted ? this.inbox.missingIn(this.carrier.doc) : []
    // An unsealed edit would not survive a crash of the page, so a reset that keeps every envelope holds none.
    if (gone.length > 0) this.outbox.hold(gone.every(({ id }) => this.inbox.unsent.has(id)))
    if (origin !== 'local' && change?.node === this.options.context.nodeId) {
      this.dispatch.pause()
      this.intake.noteOtherTab()
    }
    this.inbox.note(event)
    this.passes.readSoon()
  }
}
