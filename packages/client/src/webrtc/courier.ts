/** Signs this device's changes to one document, and delivers those of other pages to the server. */
import { type ChangeRecord, decodeUtf8, encodeUtf8 } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import {
  type DeliveryMessage,
  type DeliveryOutcome,
  type DeliveryRequest,
  type DocumentSession,
  deliveryChannel,
  type ExtensionFrame,
  frameOverheadBytes,
  type SigningKey,
  signatureBytes,
} from '@joinery/sync/internal'
import { hmac } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import type { Courier, ProvisionalDocument } from '../provisional/types.ts'
import type { SignatureList } from './messages.ts'
import { Signatures, type Signed } from './signatures.ts'

/** A server that has WebRTC turned off never answers. */
const ANSWER_MS_MAX = 10_000
/** Room for a request's members other than its ticket and changes. */
const ENVELOPE_BYTES = 80

export class SigningCourier implements Courier {
  readonly #document: ProvisionalDocument
  readonly #signatures: Signatures
  readonly #unanswered = new Map<number, (outcome: DeliveryOutcome) => void>()
  #subscription: { readonly session: DocumentSession; readonly handle: number; isServed: boolean } | undefined
  #key: SigningKey | undefined
  #lastId = 0
  #owesRevocation = false

  constructor(document: ProvisionalDocument) {
    this.#document = document
    this.#signatures = new Signatures(document.options)
  }

  sign(changes: readonly ChangeRecord[]): SignatureList | undefined {
    if (this.#key === undefined) return undefined
    const key = fromBase64(this.#key.key)
    const signatures = changes.map(({ bytes }) => hmac(sha256, key, bytes).subarray(0, signatureBytes).toBase64())
    return { kind: 'signatures', ticket: this.#key.ticket, signatures }
  }

  keep(change: ChangeRecord, signed: Signed): void {
    this.#signatures.add(change, signed)
  }

  async deliver(changes: readonly ChangeRecord[]): Promise<DeliveryOutcome> {
    const first = changes[0] as ChangeRecord
    this.#signatures.save()
    if (this.#signatures.get(first) === undefined) await this.#signatures.load()
    const { ticket = '' } = this.#signatures.get(first) ?? {}
    let room = (this.#subscription?.session.frameBytesMax ?? 0) - frameOverheadBytes - ENVELOPE_BYTES - ticket.length
    const batch: [string, string][] = []
    for (const change of changes) {
      const signed = this.#signatures.get(change)
      if (signed?.ticket !== ticket || change.bytes.length > room) break
      const entry: [string, string] = [change.bytes.toBase64(), signed.signature]
      room -= JSON.stringify(entry).length + 1
      if (room >= 0) batch.push(entry)
    }
    return batch.length === 0 ? 'undeliverable' : this.#ask({ kind: 'deliver', ticket, changes: batch })
  }

  /** Keeps others from delivering the changes that this device has signed so far. */
  async #revoke(): Promise<void> {
    this.#owesRevocation = (await this.#ask({ kind: 'revoke' })) === 'later'
  }

  onSynced(session: DocumentSession, handle: number): void {
    if (this.#subscription) return
    this.#subscription = { session, handle, isServed: false }
    void (this.#owesRevocation ? this.#revoke() : this.#ask({ kind: 'key' }))
  }

  onSuspended(): void {
    this.#subscription = undefined
    for (const settle of this.#unanswered.values()) settle('later')
    this.onProgress()
  }

  onFrame({ channel, payload }: ExtensionFrame): void {
    if (channel !== deliveryChannel || this.#subscription === undefined) return
    const message = JSON.parse(decodeUtf8(payload)) as DeliveryMessage
    this.#subscription.isServed = true
    if (message.kind === 'key') this.#key = message
    else if (message.kind === 'answer') this.#unanswered.get(message.id)?.(message.outcome)
  }

  onProgress(): void {
    if (!this.#document.hasProvisional) this.#signatures.clear()
    else if (this.#subscription === undefined) this.#signatures.save()
  }

  onResumed(): void {
    void this.#signatures.load()
  }

  onWithdrawn(): void {
    void this.#revoke()
  }

  close(): void {
    this.onSuspended()
  }

  async #ask(request: DeliveryRequest): Promise<DeliveryOutcome> {
    const subscription = this.#subscription
    if (subscription === undefined) return 'later'
    const { session, handle } = subscription
    const id = ++this.#lastId
    const payload = encodeUtf8(JSON.stringify({ id, ...request }))
    return new Promise((resolve) => {
      const settle = (outcome: DeliveryOutcome): void => {
        cancel()
        this.#unanswered.delete(id)
        resolve(outcome)
      }
      const cancel = session.after(ANSWER_MS_MAX, () => settle(subscription.isServed ? 'later' : 'undeliverable'))
      this.#unanswered.set(id, settle)
      session.send({ kind: 'request-extension', handle, channel: deliveryChannel, payload })
    })
  }
}
