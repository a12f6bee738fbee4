/**
 * The batches of changes that come in on one connection: put together, handed to their documents, and acknowledged. What was
 * stored in one turn is acknowledged by one frame per document. What has arrived and is not stored counts against a budget that
 * all connections share.
 */
import { CoreError, isSnapshot, ShortBundleReader } from '@joinery/core'
import type { Budget } from './budget.ts'
import type { Channel } from './channel.ts'
import { type Packer, unpackedLength } from './compression.ts'
import type { Changes, Frame, Upload } from './frames.ts'
import { isHistory, snapshotOfHistory } from './history-payload.ts'
import { IncomingBatch } from './incoming-batch.ts'
import type { SessionLimits } from './limits.ts'
import type { Scheduler } from './link.ts'
import type { Principal, Verdict } from './ports.ts'
import { SessionRefusal } from './refusal.ts'

/** What batches ask of their session. */
export interface BatchOwner {
  readonly limits: SessionLimits
  readonly scheduler: Scheduler
  /** Bytes that all connections may have brought and not seen stored. */
  readonly pending: Budget
  /** Present where the client may send deflated payloads. */
  readonly packer: Packer | undefined
  /** So many bytes were inflated for the client. */
  inflated(bytes: number): void
  send(frame: Frame): void
  refuse(refused: RefusedBatch, error: unknown): void
  /** Something waits for `flush`. */
  wake(): void
  /** The connection cannot go on. */
  fail(error: unknown): void
}

export interface RefusedBatch {
  /** The document; for batch 0 the number of the request to subscribe. */
  readonly handle: number
  readonly batch: number
  /** Changes of the batch, from its start, that are stored. */
  readonly accepted: number
}

/** The batches of one document on one connection. */
interface Series {
  readonly channel: Channel
  readonly type: string
  /** The last batch that came in. */
  batch: number
  /** Parts of the last batch are passed over: it was refused before it was whole. */
  isPassedOver: boolean
  /** Batches that the client has no answer to, in their order. */
  readonly open: SentBatch[]
  /** When the last refusal was told: how often the client had begun again. */
  refusedAt: number
  /** The last batch that was stored. */
  stored: number
  /** What the client has sent since it began, or began again, as far as short bundles refer to it. */
  restorer: ShortBundleReader
}

/** A batch that the client has no answer to. */
interface SentBatch {
  readonly series: Series
  readonly batch: number
  /** How often the client had begun again when it came. */
  readonly restarts: number
  readonly tellReceived: boolean
  readonly principal: Principal
  /** Gives back what it takes of the budget. */
  readonly release: () => void
  /** What became of it, while batches before it are undecided. */
  verdict: Verdict | undefined
}

/** A batch that comes in parts. */
interface BatchInParts extends SentBatch {
  readonly parts: IncomingBatch
}

type BatchHead = Omit<Changes, 'kind' | 'payload'>

const NOTHING_HELD = (): void => {}

export class Batches {
  readonly #owner: BatchOwner
  readonly #series = new Map<number, Series>()
  readonly #unacked = new Set<Series>()
  #incoming: BatchInParts | undefined

  constructor(owner: BatchOwner) {
    this.#owner = owner
  }

  /** Takes batches of a document from now on. */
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

  /** Takes a batch whose bytes belong to the transport. Throws `SessionRefusal`. */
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
    // It became more than was announced.
    sent.release()
    const release = this.#owner.pending.take(sent.principal.tenant, bundle.length)
    if (release === undefined) this.#refuse(sent)
    else this.#submit({ ...sent, release }, bundle)
  }

  /** How long a payload is, or will be. Throws `SessionRefusal`. */
  #lengthOf(payload: Uint8Array): number {
    if (this.#owner.packer === undefined) return payload.length
    const length = unpackedLength(payload)
    const { batchBytesMax } = this.#owner.limits
    if (length <= batchBytesMax) return length
    throw new SessionRefusal('payload_too_large', `at most ${batchBytesMax} bytes, not ${length}`)
  }

  /** The payload as it was; where it cannot be read nothing is held for it any more. Throws `SessionRefusal`. */
  #unpacked({ release }: SentBatch, payload: Uint8Array): Uint8Array {
    const { packer, limits } = this.#owner
    try {
      const bytes = packer?.unpack(payload, limits.batchBytesMax) ?? payload
      if (bytes !== payload) this.#owner.inflated(bytes.length)
      return bytes
    } catch (error) {
      release()
      throw error
    }
  }

  /** Takes a part of a batch. Throws `SessionRefusal`. */
  uploadPart(frame: Upload, principal: Principal): void {
    const series = this.#series.get(frame.handle)
    if (series === undefined || (series.isPassedOver && series.batch === frame.batch)) return
    this.#incoming ??= this.#beginParts(series, frame, principal)
    const incoming = this.#incoming
    if (incoming === undefined) return
    if (incoming.series !== series || incoming.batch !== frame.batch) {
      throw new SessionRefusal('malformed', 'one batch comes in parts at a time')
    }
    incoming.parts.add(frame)
    if (!incoming.parts.isWhole) return
    this.#incoming = undefined
    incoming.parts.stop()
    this.#submitWhole(incoming)
  }

  /** What came in parts may become more than was announced. */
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

  /** Begins a batch; undefined for one that is passed over, or refused because too much is under way. */
  #accept(head: BatchHead, bytes: number, principal: Principal): SentBatch | undefined {
    const series = this.#series.get(head.handle)
    if (series === undefined) return undefined
    const { channel } = series
    const { batch } = head
    if (batch !== series.batch + 1 || this.#incoming?.series === series) {
      throw new SessionRefusal('malformed', 'batches count from 1 without gap, and come one after the other')
    }
    series.batch = batch
    series.isPassedOver = false
    if (head.restart) {
      channel.broken = false
      channel.restarts += 1
      // The client has voided these batches: they neither delay later ones nor take memory.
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
    return new SessionRefusal('payload_too_large', `at most ${this.#owner.limits.batchBytesMax} bytes, not ${bytes}`)
  }

  /** Refuses what would be too large when it is inflated. Throws `SessionRefusal` where it cannot be read. */
  #isTooLarge(sent: SentBatch, bytes: Uint8Array): boolean {
    const length = this.#owner.packer === undefined ? bytes.length : unpackedLength(bytes)
    if (length <= this.#owner.limits.batchBytesMax) return false
    this.#refuse(sent, this.#tooLarge(length))
    return true
  }

  /** Refuses a batch, by default because there is no room for it now. */
  #refuse(sent: SentBatch, because?: SessionRefusal): void {
    const { retryAfterMs } = this.#owner.limits
    const refusal = because ?? new SessionRefusal('rate_limited', 'too many bytes wait to be stored', { retryAfterMs })
    sent.series.open.push(sent)
    this.#decide(sent, { accepted: 0, version: 0, refusal })
  }

  #submit(sent: SentBatch, received: Uint8Array): void {
    const { series, batch, tellReceived, principal, release } = sent
    const { channel, type } = series
    const { handle } = channel
    const payload = channel.mayRecover && isHistory(received) ? snapshotOfHistory(received) : received
    if (payload instanceof SessionRefusal) {
      // Replaying is expensive, so there is one attempt.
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
   * Notes the verdict on a batch. The client gets verdicts in the order of its batches: for it a refusal means that all batches before are
   * stored.
   */
  #decide(sent: SentBatch, verdict: Verdict): void {
    const { series, restarts } = sent
    sent.verdict = verdict
    if (verdict.refusal !== undefined && series.channel.restarts === restarts) {
      // What comes behind it is void.
      series.channel.broken = true
      this.#dropIncoming(series)
    }
    for (const { open } = series; open[0]?.verdict !== undefined; open.shift()) this.#settle(open[0], open[0].verdict)
  }

  #settle({ series, batch, restarts }: SentBatch, { accepted, refusal }: Verdict): void {
    const { handle } = series.channel
    if (this.#series.get(handle) !== series) return
    // The client has voided what was under way behind a refusal, and may have begun again since.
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

  /** Tells the client what is stored. */
  flush(): void {
    for (const { channel, stored } of this.#unacked) {
      // Not the batch's own place in the log: going on from there, the client would miss what others stored before it.
      this.#owner.send({
        kind: 'ack',
        handle: channel.handle,
        batch: stored,
        level: 'stored',
        version: channel.reached,
      })
    }
    this.#unacked.clear()
  }
}

/** The payload without references to earlier ones; where it cannot be read nothing is held for it any more. Throws `SessionRefusal`. */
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
