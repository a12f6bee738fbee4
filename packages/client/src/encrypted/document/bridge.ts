/**
 * Keeps a decrypted document and its carrier in step. Sealing is synchronous. Opening is not, so it runs in passes:
 * each reads what has changed in the carrier, and then updates the document at once.
 */
import {
  type ActorId,
  type DocEvent,
  type FieldSpecs,
  readChangeRecord,
  replicaOf,
  type SchemaDoc,
  type Seed,
} from '@joinery/core'
import type { ClientContext, ReplicaOptions } from '../../client/context.ts'
import { Listeners } from '../../client/listeners.ts'
import type { DocReplica } from '../../client/storage-provider.ts'
import { mayWrite } from '../../document/access.ts'
import type { LiveDocEvent } from '../../document/types.ts'
import { type CarrierFields, carrierSchema } from '../content/carrier.ts'
import { type Inspected, isAccepted, type Opened } from '../content/inspect.ts'
import { INCARNATION, type Part } from '../content/parts.ts'
import { includes, replay, versionBefore } from '../content/replay.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import { isOffline } from '../requests.ts'
import type { EncryptionState } from '../types.ts'
import { Serial, until } from '../waiting.ts'
import { ActorRecord } from './actor-record.ts'
import { Compactor } from './compactor.ts'
import { Inbox, type Reading } from './inbox.ts'
import { Outbox } from './outbox.ts'
import { Plaintext } from './plaintext.ts'
import { Refusals } from './refusals.ts'

type Progress = Required<Pick<DocReplica<CarrierFields>, 'isLive' | 'contact'>>

/** Work that needs the history, and so precedes compaction. */
export interface Repairs {
  readonly isDue: boolean
  watch(doc: Pick<SchemaDoc, 'find'>): void
  run(): Promise<void>
}

export interface BridgeOptions<S extends FieldSpecs> extends ReplicaOptions<S> {
  readonly repairerOf: (bridge: Bridge<S>) => Repairs
}

export class Bridge<S extends FieldSpecs> {
  readonly options: BridgeOptions<S>
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly compactor: Compactor<S> = new Compactor(this)
  readonly repairer: Repairs
  readonly refusals: Refusals<S> = new Refusals(this)
  /** Emitted when the status of the carrier or of the document may have changed. */
  readonly changed: Listeners<[]> = new Listeners()
  /** The number of envelopes that have disappeared without being replaced. */
  removed = 0
  /** The last failure of background work. */
  error: Error | undefined
  isClosed = false
  readonly #passes = new Serial()
  readonly #authors = new WeakMap<Part, string | undefined>()
  #seed: Seed | undefined
  #isStarted = false
  #progress: Progress = { isLive: false, contact: 'none' }
  /** The number of passes that are waiting or running. */
  #reads = 0
  readonly #actors: ActorRecord
  /** The carrier's actor when the document was built. The right to the document's actor goes with it. */
  #carrierActor: ActorId | undefined
  #hadPending = false
  #cancelCompaction: (() => void) | undefined

  constructor(options: BridgeOptions<S>, keyring: Keyring, openCarrier: ClientContext['replica']) {
    this.options = options
    this.keyring = keyring
    this.repairer = options.repairerOf(this)
    this.#seed = options.seed
    this.#actors = new ActorRecord(keyring, options.id)
    this.inbox = new Inbox(keyring, options.id)
    this.plaintext = new Plaintext(
      options,
      (event, source) => this.#onEvent(event, source),
      (doc) => this.repairer.watch(doc),
    )
    this.outbox = new Outbox({
      host: options.context.host,
      intervalMs: keyring.options.limits.envelopeMsMin,
      carrier: () => this.carrier,
      onSealed: (...sealed) => this.inbox.noteOwn(...sealed),
    })
    this.carrier = openCarrier({
      ...options,
      schema: carrierSchema,
      type: 'doc',
      types: undefined,
      seed: undefined,
      onChange: (event) => this.#onCarrierEvent(event),
      onStatus: () => this.#onCarrierStatus(),
    })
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
    if (this.keyring.state === 'locked' && this.inbox.decision) return 'locked'
    const isUnsupported = [...this.plaintext.failures.values()].some(({ code }) => code === 'CORE_FORMAT_UNSUPPORTED')
    return isUnsupported || this.inbox.count('unsupported') > 0 ? 'unsupported' : this.inbox.state
  }

  /** The carrier's connection as of the content that the document shows, which lags behind during a pass. */
  get progress(): Progress {
    const { isLive, contact = 'none' } = this.carrier
    if (this.#reads === 0 && !this.inbox.hasNews) this.#progress = { isLive, contact }
    else if (!isLive) this.#progress = { ...this.#progress, isLive }
    return this.#progress
  }

  get isOffline(): boolean {
    return !this.options.context.session.online && !this.keyring.options.isConnecting()
  }

  async start(): Promise<void> {
    if (!this.isClosed) await this.#actors.load()
    this.#isStarted = !this.isClosed
    await this.read()
    this.#onCarrierStatus()
  }

  /** Resolves when the document shows what the carrier has now. */
  read(): Promise<void> {
    this.#reads += 1
    return this.#passes.run(async () => {
      try {
        while (this.#isStarted && this.inbox.hasNews && !(await this.#pass()));
      } catch (error) {
        this.inbox.invalidate()
        throw error
      } finally {
        this.#reads -= 1
      }
      if (this.inbox.hasNews) this.#readSoon()
      this.changed.emit()
    })
  }

  /** Reads everything again, because the person's keys or contacts have changed. */
  refresh(): void {
    this.inbox.invalidate()
    this.#readSoon()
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
    // Being offline is no failure: the work is repeated on the next connection.
    if (!isOffline(error)) this.error = error
    this.changed.emit()
  }

  /** Whether the server would store a repair or a compaction now. */
  get canMaintain(): boolean {
    const { isLive, refusal, held, access } = this.carrier
    if (this.isClosed || !isLive || refusal || held || (access && !mayWrite(access))) return false
    return this.state === 'ready' && this.membership?.self?.role !== 'reader' && !this.outbox.isHeld
  }

  /** Makes any due repair, and then takes one step of compaction. */
  async compact(): Promise<void> {
    if (this.repairer.isDue) await this.repairer.run()
    await this.read()
    if (!this.canMaintain) return
    this.outbox.flush()
    if (!this.refusals.hasWithdrawn) this.compactor.step()
  }

  compactSoon(): void {
    const { host } = this.options.context
    if (this.isClosed || !this.carrier.isLive) return
    this.#cancelCompaction ??= host.setTimer(
      (this.keyring.options.limits.compactionDelayMsMax * (1 + 2 * host.random())) / 3,
      () => {
        this.#cancelCompaction = undefined
        this.inBackground(this.compact().then(() => this.#saveActor()))
      },
    )
  }

  sow(seed: Seed): void {
    this.#seed = seed
    if (this.state === 'ready') this.plaintext.showSeed(seed)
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
    await Promise.all([this.inbox.trust.save(async () => {}), this.#saveActor()]).catch((error) => this.report(error))
  }

  async #saveActor(): Promise<void> {
    if (this.#carrierActor === this.carrier.doc.actor.id) await this.#actors.save(this.carrier.doc, this.plaintext.doc)
  }

  #onCarrierStatus(): void {
    if (this.#isStarted && !this.isClosed) {
      const { pending, refusedCount } = this.carrier
      if (this.#hadPending && pending === 0) {
        this.outbox.noteSaved()
        this.compactSoon()
      }
      this.#hadPending = pending > 0
      if (refusedCount > 0) this.inBackground(this.refusals.withdraw())
    }
    this.changed.emit()
  }

  #readSoon(): void {
    if (this.#isStarted && this.#reads === 0 && !this.isClosed) this.inBackground(this.read())
  }

  #onCarrierEvent(event: LiveDocEvent): void {
    if (event.origin === 'reset' && this.#isStarted) this.outbox.isHeld = true
    this.inbox.note(event)
    this.#readSoon()
  }

  /** Returns false if the carrier was replaced meanwhile. */
  async #pass(): Promise<boolean> {
    const { doc, isLive, contact = 'none' } = this.carrier
    const reading = await this.inbox.read(doc)
    if (doc !== this.carrier.doc) return false
    this.#take(reading)
    this.#progress = { isLive, contact }
    this.compactSoon()
    return true
  }

  #take(reading: Reading): void {
    const { inbox, outbox, plaintext } = this
    const [before, stateBefore, wasReset] = [this.membership, inbox.state, outbox.isHeld]
    const isOtherLog = this.#isOtherLog(reading)
    const gone = this.#dropped(reading)
    const isLost = gone > 0 && !this.#isCovered(reading)
    // A reset gives content up on purpose. Any other loss is the server's doing.
    const isGivenUp = isLost && wasReset
    if (isGivenUp) this.#parkEdits()
    const added = this.#commit(reading, isOtherLog)
    if (isLost && !wasReset && !isOtherLog && inbox.count('no-key') === 0) this.removed += gone
    if (gone > 0 || before !== this.membership) this.compactor.mayBeIncomplete = true
    if (before !== this.membership) this.inBackground(this.savePin())

    const isFilled = plaintext.isBlank && (added.length > 0 || inbox.state !== stateBefore)
    if (isOtherLog) this.#rebuild(added)
    else if (isGivenUp || isFilled || this.#carrierActor !== this.carrier.doc.actor.id) this.#rebuild()
    else plaintext.apply(added.map(({ part }) => part))
    this.#nameIncarnation()
  }

  /** Whether the log does not continue the one followed so far, so that the content shown must not move into it. */
  #isOtherLog({ decision: { membership, state } }: Reading): boolean {
    const before = this.inbox.decision
    if (before === undefined || before.membership.origin !== membership.origin) return true
    if (state === 'forked') return false
    const { head } = before.membership
    return head ? !membership.chain.includes(head) : before.state === 'forked'
  }

  #parkEdits(): void {
    this.inBackground(this.refusals.park())
    this.outbox.unsealed = []
  }

  /** Switches the inbox and the outbox to the keys of a reading, and returns its accepted envelopes. */
  #commit(reading: Reading, isOtherLog: boolean): Opened[] {
    const { inbox, outbox } = this
    const { membership } = reading.decision
    const wasHeld = outbox.isHeld
    outbox.isHeld = false
    // Edits stay with the log under which they were made.
    if (isOtherLog) outbox.flush()
    inbox.commit(reading)
    if (inbox.state === 'ready' && membership.self?.role !== 'reader') outbox.sealer = membership.sealer
    if (wasHeld) outbox.flush()
    const added = [...reading.envelopes.values()].flatMap((each) => (each && isAccepted(each) ? each : []))
    for (const { part, sender } of added) {
      this.#authors.set(part, membership.head ? membership.nameOf(sender) : this.keyring.device?.who)
      if (sender.epoch !== membership.sealer?.epoch) this.compactor.mayBeIncomplete = true
    }
    return added
  }

  /** Forgets the parts that no longer count, and returns how many of their envelopes were removed or altered. */
  #dropped({ envelopes }: Reading): number {
    let gone = 0
    for (const [id, now] of envelopes) {
      const before = this.inbox.envelopes.get(id)
      if (before?.part === undefined || (now?.part === before.part && isAccepted(now))) continue
      this.plaintext.drop(before.part)
      if (now?.text !== before.text) gone += 1
    }
    return gone
  }

  /** Whether the carrier still has everything that the document shows. */
  #isCovered({ envelopes }: Reading): boolean {
    const { doc, isBlank } = this.plaintext
    const left = new Map<string, Inspected | undefined>([...this.inbox.envelopes, ...envelopes])
    const parts = [...left.values()].flatMap((envelope) => envelope?.part ?? [])
    return isBlank || includes(replay(parts).known, versionBefore(doc.version(), this.outbox.unsealed))
  }

  /** @param only the envelopes to use, if those sealed in the meantime belong to another log. */
  #rebuild(only?: readonly Opened[]): void {
    const { inbox, plaintext } = this
    this.outbox.flush()
    const parts = (only ?? inbox.accepted).map(({ part }) => part)
    const isComplete = inbox.state === 'ready' && parts.length === inbox.envelopes.size
    plaintext.rebuild(parts, isComplete ? this.#seed : undefined, this.#actors.lastDot(this.carrier.doc))
    this.#carrierActor = this.carrier.doc.actor.id
    this.#nameIncarnation()
    this.options.onChange({ origin: 'reset', patches: [] })
  }

  /** Not done while content is hidden, or migrations would mistake the document for a new one. */
  #nameIncarnation(): void {
    if (this.inbox.state === 'ready') this.plaintext.doc.carrierIncarnation = this.carrier.doc.incarnation
  }

  #onEvent({ origin, header, record, patches }: DocEvent, source: Part | undefined): void {
    const { outbox, plaintext } = this
    if (origin === 'local' && record !== undefined) {
      const seed = this.#seed
      if (plaintext.isBlank && seed && plaintext.known(seed.actor) > 0)
        outbox.add(readChangeRecord(seed.change(INCARNATION)))
      plaintext.isBlank = false
      outbox.add(record)
    }
    const remote = source?.kind === 'changes' ? this.#authors.get(source) : undefined
    const change = header && {
      who: origin === 'local' ? this.keyring.device?.who : remote,
      node: replicaOf(header.actor),
      madeAtMs: Math.floor(header.timeMicros / 1000),
      message: header.message,
    }
    this.options.onChange({ origin, patches, ...(change && { change }) })
    this.changed.emit()
  }
}
