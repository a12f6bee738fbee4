/** Sends one document's changes in batches over the current connection, starting with any the server has lost. */

import type { ShortBundleWriter } from '@joinery/core'
import type { Refused } from '../wire/frames.ts'
import { frameOverheadBytes } from '../wire/limits.ts'
import type { DocumentSession } from './remote-types.ts'
import { type Outgoing, type PendingChange, SendWindow } from './send-window.ts'
import type { ShortBundles } from './short-bundles.ts'

export interface SenderOptions {
  /** Changes that the server has not stored, oldest first. */
  readonly pending: () => readonly PendingChange[]
  /** Returns whether pending changes may be sent. A recovery snapshot is sent regardless. */
  readonly maySend: () => boolean
  readonly short: ShortBundles | undefined
}

export class Sender {
  readonly #options: SenderOptions
  /** Batches in flight on the current connection. */
  window: SendWindow = new SendWindow()
  /** Delta-encodes bundles against the changes already sent on the current connection. */
  #shortener: ShortBundleWriter | undefined
  #session: DocumentSession | undefined
  #handle = 0
  #isScheduled = false
  #isHolding = false
  /** Number of the batch being uploaded in parts; 0 if there is none. */
  #uploading = 0

  constructor(options: SenderOptions) {
    this.#options = options
  }

  /** Attaches the sender to a new subscription. */
  begin(session: DocumentSession, handle: number): void {
    this.#session = session
    this.#handle = handle
    this.#shortener = undefined
  }

  /** Detaches the sender when the connection is lost. */
  suspend(): void {
    this.#session = undefined
    this.#isHolding = false
    this.#uploading = 0
  }

  /** Schedules a flush at the end of this event loop turn. */
  schedule(): void {
    if (this.#isScheduled || this.#session === undefined) return
    this.#isScheduled = true
    this.#session.soon(() => {
      this.#isScheduled = false
      this.flush()
    })
  }

  flush(): void {
    const session = this.#session
    if (session === undefined || this.#isHolding) return
    const { pending, maySend, short } = this.#options
    const bytesMax = session.frameBytesMax - frameOverheadBytes
    while (this.#uploading === 0 && (maySend() || this.window.hasRecovery)) {
      if (short) this.#shortener ??= new short.Writer()
      const batch = this.window.next(pending(), bytesMax, session.nowMs(), this.#shortener)
      if (batch === undefined) return
      const { number, restart } = batch
      const payload = session.packer?.pack(batch.payload) ?? batch.payload
      const head = { handle: this.#handle, batch: number, tellReceived: false, restart }
      if (payload.length <= bytesMax) session.send({ kind: 'changes', ...head, payload })
      else {
        // Hold later batches until this upload is acknowledged. New changes accumulate meanwhile.
        this.#uploading = number
        session.upload(head, payload)
      }
    }
  }

  /** Handles an acknowledgement, and returns the changes that it covers. */
  acknowledged(batch: number): readonly Outgoing[] {
    if (batch >= this.#uploading) this.#uploading = 0
    return this.window.acknowledged(batch, this.#session?.nowMs() ?? 0)
  }

  /** Handles a refusal. Returns the changes stored before it, and whether the recovery snapshot was refused. */
  refused({ batch, accepted, retryAfterMs }: Refused): {
    readonly stored: readonly Outgoing[]
    readonly isRecovery: boolean
  } {
    this.#uploading = 0
    // The server ignores the batches after the refused one, so delta-encoded bundles must not refer to them.
    this.#shortener = undefined
    const isRecovery = retryAfterMs === 0 && this.window.giveUpRecovery(batch)
    return { stored: this.window.refused(batch, accepted), isRecovery }
  }

  /** Pauses sending for `ms`. After a lasting refusal, a parked connection sends again only when it wakes. */
  hold(ms: number, isLasting?: boolean): void {
    this.#isHolding = true
    this.#session?.after(ms, () => {
      this.#isHolding = false
      if (!(isLasting && this.#session?.isParked)) this.flush()
    })
  }
}
