/** Keeps a decrypted document in step with the provisional changes of its carrier. Imports only their types. */
import type { ChangeRecord, FieldSpecs } from '@joinery/core'
import { editIdOf, type LocalChange } from '../../local/pending-changes.ts'
import type { StashedEdit } from '../../local/records.ts'
import type { Content, Loss } from '../../provisional/content.ts'
import { type CarrierFields, ENVELOPES, envelopeIds } from '../content/carrier.ts'
import type { Reading } from '../document/inbox.ts'
import type { Refusals } from '../document/refusals.ts'
import type { EncryptionState } from '../types.ts'
import { addedBy, addsDraft, addsOnlyEdits, hasProvisional } from './additions.ts'
import { type StandInParts, sealStandIns } from './stand-ins.ts'

interface UnconfirmedParts<S extends FieldSpecs> extends StandInParts<S> {
  readonly refusals: Refusals<S>
  readonly intake: { take(reading: Reading): void }
  readonly state: EncryptionState
  readonly isClosed: boolean
  until(condition: () => boolean): Promise<void>
  inBackground(task: Promise<unknown>): void
}

export class Unconfirmed<S extends FieldSpecs> implements Content<CarrierFields> {
  readonly #bridge: UnconfirmedParts<S>
  /** The envelopes that the removal in progress takes out of the carrier. */
  #gone: string[] = []

  constructor(bridge: UnconfirmedParts<S>) {
    this.#bridge = bridge
  }

  admits(change: ChangeRecord): boolean {
    return addsOnlyEdits(this.#bridge.carrier.doc, change)
  }

  withholds(change: ChangeRecord): boolean {
    const { carrier, inbox } = this.#bridge
    // A seed may turn out to be a rival, which nobody else must have seen.
    return addsDraft(carrier.doc, change) || addedBy(carrier.doc, [change]).some((id) => inbox.seeded.has(id))
  }

  prepare(remove: () => void, exclusively: (task: () => void) => void): void {
    const bridge = this.#bridge
    const attempt = (): void => {
      if (bridge.isClosed) return
      if (this.#isRead) this.#remove(remove)
      else this.prepare(remove, exclusively)
    }
    bridge.inBackground(bridge.until(() => this.#isRead).then(() => exclusively(attempt)))
  }

  standIn(loss: Loss<CarrierFields>): Uint8Array[] | undefined {
    const lost = loss.changes.filter(({ isLost }) => isLost)
    const gone = addedBy(this.#bridge.carrier.doc, lost).filter((id) => !loss.draft.root[ENVELOPES].has(id))
    const made = sealStandIns(this.#bridge, loss)
    this.#gone = gone
    return made
  }

  /** Resolves to true once the server has everything that the document shows now, or to false if that is in doubt. */
  async confirm(): Promise<boolean> {
    const bridge = this.#bridge
    const { carrier, outbox } = bridge
    if (outbox.isHeld || !carrier.isLive) return false
    if (!hasProvisional(carrier)) return true
    // The server acknowledges an own change only after the provisional ones before it.
    outbox.touch()
    const { doc } = carrier
    const counter = doc.known(doc.actor.id)
    const isStored = () => !carrier.state?.pending.some(({ actor, last }) => actor === doc.actor.id && last === counter)
    await bridge.until(() => isStored() || !carrier.isLive || carrier.refusal !== undefined)
    return isStored() && carrier.doc === doc
  }

  stash(changes: readonly LocalChange[]): StashedEdit[] {
    this.#gone = []
    const { carrier, inbox, refusals } = this.#bridge
    // The last piece of an envelope stands for all of it.
    const byEnvelope = new Map(changes.flatMap((change) => addedBy(carrier.doc, [change]).map((id) => [id, change])))
    const edits = [...byEnvelope].filter(([id]) => inbox.editsIn([id]).length > 0)
    return edits.map(([id, change]) => refusals.sealEnvelopes(editIdOf(change), [id]))
  }

  get #isRead(): boolean {
    const { carrier, inbox, outbox, state } = this.#bridge
    if (inbox.state === 'loading' || state === 'locked' || outbox.isHeld) return false
    const { root } = carrier.doc
    return envelopeIds(root).every((id) => inbox.envelopes.has(id) || !root[ENVELOPES].has(id))
  }

  #remove(remove: () => void): void {
    const bridge = this.#bridge
    bridge.outbox.flush()
    this.#gone = []
    const { pending } = bridge.carrier
    remove()
    bridge.outbox.noteInserted(Math.max(0, bridge.carrier.pending - pending))
    // Do not wait for the next pass: an edit made meanwhile would depend on the removed content.
    const envelopes = new Map(this.#gone.splice(0).map((id) => [id, undefined]))
    const { decision } = bridge.inbox
    if (envelopes.size > 0 && decision?.state === 'ready') bridge.intake.take({ decision, envelopes })
  }
}
