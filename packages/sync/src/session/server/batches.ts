/**
 * Reassembles the change batches of one connection, submits them to their documents and acknowledges them. Batches
 * stored in the same turn share one ack frame per document. Unstored bytes count against a server-wide budget.
 */
import { CoreError, isSnapshot, ShortBundleReader } from '@joinery/core'
import { type Packer, unpackedLength } from '../wire/compression.ts'
import type { Changes, Frame, Upload } from '../wire/frames.ts'
import { isHistory, snapshotOfHistory } from '../wire/history-payload.ts'
import type { SessionLimits } from '../wire/limits.ts'
import type { Scheduler } from '../wire/link.ts'
import { SessionRefusal } from '../wire/refusal.ts'
import type { Budget } from './budget.ts'
import type { Channel } from './channel.ts'
import { IncomingBatch } from './incoming-batch.ts'
import type { Principal, Verdict } from './ports.ts'

/** The session interface that `Batches` depends on. */
export interface BatchOwner {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Budget for bytes received but not yet stored, shared by all connections. */
  readonly pending: Budget
  /** Present if the client may send deflated payloads. */
  readonly packer: Packer
  /** Reports the number of bytes inflated for this client. */
  inflated(bytes: number): void
  send(frame: Frame): void
  refuse(refused: RefusedBatch, error: unknown): void
  /** Schedules a call to `flush`. */
  wake(): void
  /** Closes the connection because of a fatal error. */
  fail(error: unknown): void
}

/** Identifies what a `refused` frame is about. */
export interface RefusedBatch {
  /** The document handle or, if `batch` is 0, the number of the subscribe request. */
  readonly handle: number
  /** The sequence number of the refused batch, or 0 for a refused subscription. */
  readonly batch: number
  /** Number of leading changes in the batch that were stored. */
  readonly accepted: number
}

/** The batches of one document on one connection. */
interface Series {
  readonly channel: Channel
  readonly type: string
  /** Number of the last batch received. */
  batch: number
  /** Whether the remaining parts of the last batch are ignored, because it was refused before it was complete. */
  isPassedOver: boolean
  /** Batches not yet acknowledged or refused, in order. */
  readonly open: SentBatch[]
  /** The value of `channel.restarts` when the last refusal was sent. */
  refusedAt: number
  /** The number of the last batch that was stored. */
  stored: number
  /** Decodes changes that are encoded relative to earlier ones. Reset when the client restarts sending. */
  restorer: ShortBundleReader
}

/** A batch that has not been acknowledged or refused yet. */
interface SentBatch {
  readonly series: Series
  readonly batch: number
  /** The value of `channel.restarts` when the batch arrived. */
  readonly restarts: number
  readonly tellReceived: boolean
  readonly principal: Principal
  /** Releases the batch's share of the budget. */
  readonly release: () => void
  /** The batch's outcome, held back until all earlier batches are decided. */
  verdict: Verdict | undefined
}

/** A batch that is uploaded in several frames. */
interface BatchInParts extends SentBatch {
  readonly parts: IncomingBatch
}

type BatchHead = Omit<Changes, 'kind' | 'payload'>

const NOTHING_HELD = (): void => {}

export class Batches {
  readonly #owner: BatchOwner
  readonly #series = new Map<number, Series>()
  #unacked = new Set<Series>()
  #incoming: BatchInParts | undefined

  constructor(owner: BatchOwner) {
    this.#owner = owner
  }

  /** Starts accepting batches for a document. */
  begin(channel: Channel, type: string): void {
    const restorer = new ShortBundleReader()
    const series = { channel, type, batch: 0, isPassedOver: false, open: [], refusedAt: -1, stored: 0, restorer }
    this.#series.set(channel.handle, series)
  }

  end(handle: number): void {
    const series = this.#series.get(handle)
    if (series === undefined) return
    this.#series.delete(handle)
    this.#unacked.delete(series)
    this.#dropIncoming(series)
  }

  /** Receives a batch, copying its bytes out of the transport's buffer. Throws `SessionRefusal`. */
  changes(frame: Changes, principal: Principal): void {
    const sent = this.#accept(frame, this.#lengthOf(frame.payload), principal)
    if (sent === undefined) return
    const payload = this.#unpacked(sent, frame.payload)
    this.#submitAny(sent, payload === frame.payload ? payload.slice() : payload)
  }

  #submitAny(sent: SentBatch, payload: Uint8Array): void {
    const bundle = restored(sent, payload)
    if (bundle === payload) {
      this.#submit(sent, payload)
      return
    }
    // The expanded bundle exceeds the budget reserved for it, so replace the reservation.
    sent.release()
    const release = this.#owner.pending.take(sent.principal.tenant, bundle.length)
    if (release === undefined) this.#refuse(sent)
    else this.#submit({ ...sent, release }, bundle)
  }

  /** Returns the size of a payload after inflating. Throws `SessionRefusal`. */
  #lengthOf(payload: Uint8Array): number {
    const length = unpackedLength(payload)
    const { batchBytesMax } = this.#owner.limits
    if (length <= batchBytesMax) return length
    throw new SessionRefusal('payload_too_large', `a batch must be at most ${batchBytesMax} bytes, got ${length}`)
  }

  /** Inflates a payload. If it is invalid, releases its budget and throws `SessionRefusal`. */
  #unpacked({ release }: SentBatch, payload: Uint8Array): Uint8Array {
    const { packer, limits } = this.#owner
    try {
      const bytes = packer.unpack(payload, limits.batchBytesMax)
      if (bytes !== payload) this.#owner.inflated(bytes.length)
      return bytes
    } catch (error) {
      release()
      throw error
    }
  }

  /** Receives one part of a batch. Throws `SessionRefusal`. */
  uploadPart(frame: Upload, principal: Principal): void {
    const series = this.#series.get(frame.handle)
    if (series === undefined || (series.isPassedOver && series.batch === frame.batch)) return
    this.#incoming ??= this.#beginParts(series, frame, principal)
    const incoming = this.#incoming
    if (incoming === undefined) return
    if (incoming.series !== series || incoming.batch !== frame.batch) {
      throw new SessionRefusal('malformed', 'multipart batches must not overlap')
    }
    incoming.parts.add(frame)
    if (!incoming.parts.isWhole) return
    this.#incoming = undefined
    incoming.parts.stop()
    this.#submitWhole(incoming)
  }

  /** Submits a reassembled batch. Reserves budget again, as the inflated batch may exceed its announced size. */
  #submitWhole(sent: BatchInParts): void {
    const { bytes } = sent.parts
    sent.release()
    if (this.#isTooLarge(sent, bytes)) return
    const release = this.#owner.pending.take(sent.principal.tenant, Math.max(bytes.length, this.#lengthOf(bytes)))
    if (release === undefined) this.#refuse(sent)
    else this.#submitAny({ ...sent, release }, this.#unpacked({ ...sent, release }, bytes))
  }

  #beginParts(series: Series, frame: Upload, principal: Principal): BatchInParts | undefined {
    const { limits, scheduler } = this.#owner
    const isTooLarge = frame.total > limits.batchBytesMax
    const sent = this.#accept(frame, isTooLarge ? 0 : frame.total, principal)
    if (sent !== undefined && isTooLarge) this.#refuse(sent, this.#tooLarge(frame.total))
    if (isTooLarge) series.isPassedOver = true
    if (isTooLarge) return undefined
    if (sent === undefined) {
      series.isPassedOver = true
      return undefined
    }
    const onLate = (error: SessionRefusal): void => this.#owner.fail(error)
    return { ...sent, parts: new IncomingBatch(frame, { limits, scheduler, onLate }) }
  }

  #dropIncoming(series: Series): void {
    if (this.#incoming?.series !== series) return
    this.#incoming.parts.stop()
    this.#incoming.release()
    this.#incoming = undefined
    series.isPassedOver = true
  }

  /** Registers a new batch. Returns undefined if it is ignored, or refused because the budget is exhausted. */
  #accept(head: BatchHead, bytes: number, principal: Principal): SentBatch | undefined {
    const series = this.#series.get(head.handle)
    if (series === undefined) return undefined
    const { channel } = series
    const { batch } = head
    if (batch !== series.batch + 1 || this.#incoming?.series === series) {
      throw new SessionRefusal('malformed', 'batches must be numbered consecutively from 1 and must not overlap')
    }
    series.batch = batch
    series.isPassedOver = false
    if (head.restart) {
      channel.broken = false
      channel.restarts += 1
      // The client has abandoned the open batches. Drop them so that they do not delay later ones or use memory.
      series.open.length = 0
      series.restorer = new ShortBundleReader()
    }
    if (channel.broken) return undefined
    const release = this.#owner.pending.take(principal.tenant, bytes)
    const { restarts } = channel
    const { tellReceived } = head
    const sent = {
      series,
      batch,
      restarts,
      tellReceived,
      principal,
      release: release ?? NOTHING_HELD,
      verdict: undefined,
    }
    if (release !== undefined) return sent
    this.#refuse(sent)
    return undefined
  }

  #tooLarge(bytes: number): SessionRefusal {
    return new SessionRefusal('payload_too_large', `batch size ${bytes} exceeds ${this.#owner.limits.batchBytesMax}`)
  }

  /** Refuses a batch and returns true if its inflated size is too large. Throws `SessionRefusal` if malformed. */
  #isTooLarge(sent: SentBatch, bytes: Uint8Array): boolean {
    const length = unpackedLength(bytes)
    if (length <= this.#owner.limits.batchBytesMax) return false
    this.#refuse(sent, this.#tooLarge(length))
    return true
  }

  /** Refuses a batch. The default reason is an exhausted budget. */
  #refuse(sent: SentBatch, because?: SessionRefusal): void {
    const { retryAfterMs } = this.#owner.limits
    const refusal = because ?? new SessionRefusal('rate_limited', 'too many bytes are pending', { retryAfterMs })
    sent.series.open.push(sent)
    this.#decide(sent, { accepted: 0, version: 0, refusal })
  }

  #submit(sent: SentBatch, received: Uint8Array): void {
    const { series, batch, tellReceived, principal, release } = sent
    const { channel, type } = series
    const { handle } = channel
    const payload = channel.mayRecover && isHistory(received) ? snapshotOfHistory(received) : received
    if (payload instanceof SessionRefusal) {
      // Replaying a history is expensive, so the client gets only one attempt.
      channel.mayRecover = false
      release()
      this.#refuse(sent, payload)
      return
    }
    series.open.push(sent)
    if (tellReceived) this.#owner.send({ kind: 'ack', handle, batch, level: 'received', version: 0 })
    channel.document.submit({ principal, mayRecover: channel.mayRecover, source: channel, type, payload }).then(
      (verdict) => {
        release()
        if (verdict.refusal === undefined && isSnapshot(payload)) channel.mayRecover = false
        this.#decide(sent, verdict)
      },
      (error: unknown) => {
        release()
        this.#owner.fail(error)
      },
    )
  }

  /**
   * Records the verdict on a batch. Verdicts are sent in batch order, because the client takes a refusal to mean that
   * all earlier batches are stored.
   */
  #decide(sent: SentBatch, verdict: Verdict): void {
    const { series, restarts } = sent
    sent.verdict = verdict
    if (verdict.refusal !== undefined && series.channel.restarts === restarts) {
      // Ignore all later batches until the client restarts.
      series.channel.broken = true
      this.#dropIncoming(series)
    }
    for (const { open } = series; open[0]?.verdict !== undefined; open.shift()) this.#settle(open[0], open[0].verdict)
  }

  #settle({ series, batch, restarts }: SentBatch, { accepted, refusal }: Verdict): void {
    const { handle } = series.channel
    if (this.#series.get(handle) !== series) return
    // Send no verdict for a batch that the client has abandoned because of a refusal or a restart.
    if (series.refusedAt === restarts || series.channel.restarts !== restarts) return
    if (refusal === undefined) {
      series.stored = batch
      this.#unacked.add(series)
      this.#owner.wake()
      return
    }
    series.refusedAt = restarts
    this.flush()
    this.#owner.refuse({ handle, batch, accepted }, refusal)
  }

  /** Sends the pending acknowledgements. */
  flush(): void {
    if (this.#unacked.size === 0) return
    for (const { channel, stored } of this.#unacked) {
      // Send `channel.reached`: resuming from the batch's own version could skip other clients' earlier changes.
      this.#owner.send({
        kind: 'ack',
        handle: channel.handle,
        batch: stored,
        level: 'stored',
        version: channel.reached,
      })
    }
    this.#unacked = new Set()
  }
}

/** Expands a delta-encoded bundle. If it is invalid, releases its budget and throws `SessionRefusal`. */
function restored({ series, release }: SentBatch, payload: Uint8Array): Uint8Array {
  try {
    const bundle = series.restorer.read(payload)
    return bundle === payload ? payload : bundle.slice()
  } catch (error) {
    release()
    if (!(error instanceof CoreError)) throw error
    throw new SessionRefusal('malformed', error.message, { cause: error })
  }
}
