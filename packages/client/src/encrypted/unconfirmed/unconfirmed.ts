/** Keeps a decrypted document in step with the provisional changes of its carrier. Imports only their types. */
import type { ChangeRecord, FieldSpecs } from '@joinery/core'
import { editIdOf, type LocalChange, unwritten } from '../../local/pending-changes.ts'
import type { ParkedEdit } from '../../local/records.ts'
import type { Content, Loss } from '../../provisional/content.ts'
import type { Repeated } from '../../provisional/repeat.ts'
import { type CarrierFields, ENVELOPES, envelopeIds } from '../content/carrier.ts'
import type { Reading } from '../document/inbox.ts'
import type { EncryptionState } from '../types.ts'
import { addedBy, addsOnlyEdits } from './additions.ts'
import { type ResealParts, reseal } from './reseal.ts'

interface UnconfirmedParts<S extends FieldSpecs> extends ResealParts<S> {
  readonly intake: { take(reading: Reading): void }
  readonly state: EncryptionState
  readonly isClosed: boolean
  until(condition: () => boolean): Promise<void>
  inBackground(task: Promise<unknown>): void
}

export class Unconfirmed<S extends FieldSpecs> implements Content<CarrierFields> {
  readonly #bridge: UnconfirmedParts<S>
  /** Undefined in a follower tab, which cannot tell provisional changes from stored ones. */
  #provisional: { readonly isEmpty: boolean } | undefined
  /** The envelopes that the removal in progress takes out of the carrier. */
  #gone: string[] = []
  #isCarriedOver = false

  constructor(bridge: UnconfirmedParts<S>) {
    this.#bridge = bridge
  }

  /** Whether the carrier is known to have provisional changes. */
  get exists(): boolean {
    return this.#provisional?.isEmpty === false
  }

  get mayExist(): boolean {
    return !this.#provisional?.isEmpty
  }

  lead(provisional: { readonly isEmpty: boolean }): void {
    this.#provisional = provisional
  }

  admits(change: ChangeRecord): boolean {
    return addsOnlyEdits(this.#bridge.carrier.doc, change)
  }

  prepare(remove: () => void): void {
    this.#bridge.inBackground(this.#removeWhenRead(remove))
  }

  repeat(loss: Loss<CarrierFields>): Repeated {
    const envelopes = loss.target?.root[ENVELOPES]
    const gone = addedBy(this.#bridge.carrier.doc, loss.removed).filter((id) => !envelopes?.has(id))
    const repeated = reseal(this.#bridge, loss, gone)
    this.#gone = envelopes ? gone.filter((id) => !envelopes.has(id)) : []
    return repeated
  }

  /** Resolves to true once the server has everything that the document shows now, or to false if that is in doubt. */
  async confirm(): Promise<boolean> {
    const bridge = this.#bridge
    const { carrier, outbox } = bridge
    if (outbox.isHeld || !carrier.isLive) return false
    if (!this.mayExist) return true
    // The server acknowledges an own change only after the provisional ones before it.
    outbox.touch()
    const { doc } = carrier
    const counter = doc.known(doc.actor.id)
    const isStored = () => !carrier.state?.pending.some(({ actor, last }) => actor === doc.actor.id && last === counter)
    await bridge.until(() => isStored() || !carrier.isLive || carrier.refusal !== undefined)
    return isStored() && carrier.doc === doc
  }

  /** Parks the edits, because this tab cannot yet read what the leader has made of the earlier ones. */
  carryOver(inFlight: readonly LocalChange[]): Repeated {
    this.#isCarriedOver = true
    return { changes: [], parked: this.#sealed(inFlight) }
  }

  /** On any other reset, a follower's carrier parks its unwritten changes as they are. Makes those readable. */
  onDropped(changes: readonly LocalChange[]): void {
    const { carrier } = this.#bridge
    const isHandled = this.#isCarriedOver || this.#provisional !== undefined
    this.#isCarriedOver = false
    const edits = isHandled ? [] : this.#sealed(unwritten(changes))
    // Deferred, so that they replace the carrier's entries.
    if (edits.length > 0) this.#bridge.inBackground(Promise.resolve().then(() => carrier.park?.(edits)))
  }

  #sealed(changes: readonly LocalChange[]): ParkedEdit[] {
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

  async #removeWhenRead(remove: () => void): Promise<void> {
    const bridge = this.#bridge
    do await bridge.until(() => this.#isRead)
    while (!this.#isRead && !bridge.isClosed)
    if (bridge.isClosed) return
    bridge.outbox.flush()
    remove()
    // Do not wait for the next pass: an edit made meanwhile would depend on the removed content.
    const envelopes = new Map(this.#gone.splice(0).map((id) => [id, undefined]))
    const { decision } = bridge.inbox
    if (envelopes.size > 0 && decision?.state === 'ready') bridge.intake.take({ decision, envelopes })
  }
}
