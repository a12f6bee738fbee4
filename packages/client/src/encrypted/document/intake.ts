/** Applies a reading of the carrier to the decrypted document, or builds the document again if it cannot continue. */
import type { ActorId, FieldSpecs } from '@joinery/core'
import type { ReplicaOptions } from '../../document/context.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { type CarrierFields, ENVELOPES } from '../content/carrier.ts'
import { type Inspected, isAccepted, type Opened } from '../content/inspect.ts'
import { includes, replay, versionBefore } from '../content/replay.ts'
import { digest } from '../crypto/symmetric.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import type { Rivals } from '../seeds/rivals.ts'
import { ActorRecord } from './actor-record.ts'
import { type Compactor, partsOf } from './compactor.ts'
import type { Edits } from './edits.ts'
import type { Inbox, Reading } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import type { Plaintext } from './plaintext.ts'
import type { Refusals } from './refusals.ts'
import type { Stranded } from './stranded.ts'

interface IntakeParts<S extends FieldSpecs> {
  readonly options: ReplicaOptions<S>
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly compactor: Compactor<S>
  readonly refusals: Refusals<S>
  readonly edits: Edits<S>
  readonly rivals: Rivals<S>
  readonly stranded: Stranded<S>
  readonly membership: Membership | undefined
  readonly unconfirmed: object | undefined
  inBackground(task: Promise<unknown>): void
  savePin(): Promise<void>
}

export class Intake<S extends FieldSpecs> {
  /** The number of envelopes that have disappeared without being replaced. */
  removed = 0
  readonly #actors: ActorRecord
  /** The envelopes with a rival seed that other tabs have replaced. */
  readonly #replaced = new Set<string>()
  /** The carrier's actor when the document was built. The right to the document's actor goes with it. */
  #carrierActor: ActorId | undefined
  readonly #bridge: IntakeParts<S>

  constructor(bridge: IntakeParts<S>) {
    this.#bridge = bridge
    this.#actors = new ActorRecord(bridge.keyring, bridge.options.id)
  }

  loadActor(): Promise<void> {
    return this.#actors.load()
  }

  async saveActor(): Promise<void> {
    const { carrier, plaintext } = this.#bridge
    if (this.#carrierActor === carrier.doc.actor.id) await this.#actors.save(carrier.doc, plaintext.doc)
  }

  /** Called after a change that another tab has made in the carrier. */
  noteOtherTab(): void {
    const { carrier, inbox } = this.#bridge
    for (const id of inbox.seeded.intersection(inbox.own))
      if (!carrier.doc.root[ENVELOPES].has(id)) this.#replaced.add(id)
  }

  take(reading: Reading): void {
    const { carrier, compactor, inbox, outbox, plaintext, rivals, stranded } = this.#bridge
    const [before, stateBefore] = [this.#bridge.membership, inbox.state]
    const isOtherLog = this.#isOtherLog(reading)
    const gone = this.#dropped(reading)
    const wasReset = outbox.isHeld || gone.some(({ id }) => this.#replaced.has(id))
    const isLost = gone.length > 0 && ((wasReset && this.#mayLoseProvisional(reading)) || !this.#isCovered(reading))
    // A reset gives content up on purpose. Any other loss is the server's doing.
    const isGivenUp = isLost && wasReset
    if (isGivenUp) this.#giveUp(reading, gone)
    const added = this.#commit(reading, isOtherLog)
    // The replacement may be under a key that this device lacks, such as that of another branch.
    const mayBeReplaced = inbox.count('no-key') > 0 || (inbox.state === 'forked' && inbox.count('withheld') > 0)
    // An owner may discard the envelopes of a removed member.
    const { membership } = reading.decision
    const isMissed = ({ sender, text }: Opened) => membership.mayWrite(sender) || membership.kept.has(digest(text))
    if (isLost && !wasReset && !isOtherLog && !mayBeReplaced) this.removed += gone.filter(isMissed).length
    if (gone.length > 0 || before !== this.#bridge.membership) compactor.mayBeIncomplete = true
    if (before !== this.#bridge.membership) this.#bridge.inBackground(this.#bridge.savePin())

    const isFilled = plaintext.isBlank && (added.length > 0 || inbox.state !== stateBefore)
    const isOtherSeed = rivals.update(this.#carrierActor === undefined)
    if (isOtherLog) this.rebuild(added)
    else if (isGivenUp || isFilled || isOtherSeed || this.#carrierActor !== carrier.doc.actor.id) this.rebuild()
    else plaintext.apply(partsOf(rivals.shownOf(added)))
    this.#nameIncarnation()
    if (plaintext.waiting.length > 0 && inbox.unsent.size > 0 && inbox.state === 'ready') stranded.settle()
  }

  /** Whether the log does not continue the one followed so far, so that the content shown must not move into it. */
  #isOtherLog({ decision: { membership, state } }: Reading): boolean {
    const before = this.#bridge.inbox.decision
    if (before === undefined || before.membership.origin !== membership.origin) return true
    if (state === 'forked') return false
    if (before.offer && !before.membership.head && membership.head) return true
    const { head } = before.membership
    return head ? !membership.chain.includes(head) : before.state === 'forked'
  }

  #giveUp(reading: Reading, gone: readonly Opened[]): void {
    // Edits on a seed may still follow those that another tab has repeated.
    if (gone.some(({ id }) => this.#bridge.inbox.seeded.has(id))) this.#bridge.outbox.flush()
    this.#bridge.stranded.noteGone(gone, this.#leftAfter(reading))
    this.#bridge.inBackground(this.#bridge.refusals.stash())
    this.#bridge.outbox.unsealed = []
  }

  /** Switches the inbox and the outbox to the keys of a reading, and returns its accepted envelopes. */
  #commit(reading: Reading, isOtherLog: boolean): Opened[] {
    const { compactor, edits, inbox, keyring, outbox } = this.#bridge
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
      edits.authors.set(part, membership.head ? membership.nameOf(sender) : keyring.device?.who)
      if (sender.epoch !== membership.sealer?.epoch) compactor.mayBeIncomplete = true
    }
    return added
  }

  /** Forgets the parts that no longer count, and returns those of their envelopes that were removed or altered. */
  #dropped({ envelopes }: Reading): Opened[] {
    const gone: Opened[] = []
    for (const [id, now] of envelopes) {
      const before = this.#bridge.inbox.envelopes.get(id)
      if (before?.part === undefined || (now?.part === before.part && isAccepted(now))) continue
      this.#bridge.plaintext.drop(before.part)
      if (now?.text !== before.text) gone.push(before)
    }
    return gone
  }

  /** Versions cannot tell whether such edits are still there, because their author may have used the dots again. */
  #mayLoseProvisional({ envelopes }: Reading): boolean {
    const { inbox, unconfirmed } = this.#bridge
    return !!unconfirmed && inbox.editsIn([...envelopes.keys()].filter((id) => !envelopes.get(id))).length > 0
  }

  #leftAfter({ envelopes }: Reading): Inspected[] {
    const left = new Map<string, Inspected | undefined>([...this.#bridge.inbox.envelopes, ...envelopes])
    return [...left.values()].flatMap((envelope) => envelope ?? [])
  }

  /** Whether the carrier still has everything that the document shows. */
  #isCovered(reading: Reading): boolean {
    const { doc, isBlank } = this.#bridge.plaintext
    const parts = this.#leftAfter(reading).flatMap(({ part }) => part ?? [])
    return isBlank || includes(replay(parts).known, versionBefore(doc.version(), this.#bridge.outbox.unsealed))
  }

  /** @param only the envelopes to use, if those sealed in the meantime belong to another log. */
  rebuild(only?: readonly Opened[]): void {
    const { carrier, edits, inbox, options, outbox, plaintext, rivals } = this.#bridge
    outbox.flush()
    const parts = partsOf(rivals.shownOf(only ?? inbox.accepted))
    const isComplete = inbox.state === 'ready' && parts.length + inbox.count('marker') === inbox.envelopes.size
    plaintext.rebuild(parts, isComplete ? edits.seed : undefined, this.#actors.lastDot(carrier.doc))
    this.#carrierActor = carrier.doc.actor.id
    this.#nameIncarnation()
    options.onChange({ origin: 'reset', patches: [] })
  }

  /** Not done while content is hidden, or migrations would mistake the document for a new one. */
  #nameIncarnation(): void {
    const { carrier, inbox, plaintext } = this.#bridge
    if (inbox.state === 'ready') plaintext.doc.carrierIncarnation = carrier.doc.incarnation
  }
}
