/**
 * Tracks the change batches in flight to the server. The caller owns the list of pending changes, which are sent in
 * order. Changes still unacknowledged when a connection ends are resent on the next one.
 */
import { type ActorId, type ChangeRecord, encodeBundle, type ShortBundleWriter } from '@joinery/core'

/** A local change that is waiting to be sent or acknowledged. */
export interface Outgoing {
  /** The encoded change. */
  readonly bytes: Uint8Array
  /** The author: this replica's current actor, or an earlier one that still has unsent changes. */
  readonly actor: ActorId
  /** The last counter that the change uses. */
  readonly last: number
}

/** A change that the server has not stored yet. The caller removes it from its list once it is acknowledged. */
export interface PendingChange extends Outgoing {
  /** `made`: not stored locally yet, so it must not be sent. `written`: ready to send. `sent`: in flight. */
  state: 'made' | 'written' | 'sent'
  /** The decoded form of `bytes`, if available. Avoids parsing the change again when it is sent. */
  readonly record?: ChangeRecord
}

export interface Batch {
  readonly number: number
  readonly payload: Uint8Array
  /** Whether this is the first batch after a refusal. */
  readonly restart: boolean
}

interface SentBatch {
  readonly number: number
  readonly changes: readonly PendingChange[]
  readonly sentMs: number
}

/** A snapshot that restores data the server has lost. */
interface Recovery {
  readonly snapshot: Uint8Array
  /** Number of the batch that carries the snapshot; 0 until it is sent. */
  batch: number
}

/** Maximum unacknowledged batches. Further changes accumulate for the next batch. */
const BATCHES_AHEAD_MAX = 4

/** If an ack takes longer than `times` × the best latency + `ms`, only one (larger) batch is sent at a time. */
const LATE = { times: 2, ms: 30 }

export class SendWindow {
  /** Acknowledged changes that the server has lost. They are no longer in the caller's pending list. */
  #lost: readonly PendingChange[]
  #batches: SentBatch[] = []
  #number = 0
  #restart = false
  /** The shortest time that an acknowledgement took over this connection. */
  #bestMs = Infinity
  #isLate = false
  #recovery: Recovery | undefined

  /** Creates the window for one connection. `lost` changes are sent before the caller's pending ones. */
  constructor(lost: readonly PendingChange[] = []) {
    this.#lost = lost
  }

  get lostCount(): number {
    return this.#lost.length
  }

  /** Queues a recovery snapshot ahead of all changes, since they may depend on it. */
  recover(snapshot: Uint8Array): void {
    this.#recovery = { snapshot, batch: 0 }
  }

  /** Whether a recovery snapshot is queued or unacknowledged. */
  get isRecovering(): boolean {
    return this.#recovery !== undefined
  }

  /** Whether a recovery snapshot is waiting to be sent. */
  get hasRecovery(): boolean {
    return this.#recovery?.batch === 0
  }

  /** Drops the recovery snapshot if it was in this batch, and returns whether it was. */
  giveUpRecovery(batch: number): boolean {
    if (this.#recovery?.batch !== batch) return false
    this.#recovery = undefined
    return true
  }

  /** Returns the next batch to send, or undefined if there is nothing to send or too many are in flight. */
  next(
    pending: readonly PendingChange[],
    bytesMax: number,
    nowMs: number,
    shortener?: ShortBundleWriter,
  ): Batch | undefined {
    if (this.#batches.length >= (this.#isLate ? 1 : BATCHES_AHEAD_MAX)) return undefined
    if (this.#recovery?.batch === 0) {
      this.#recovery.batch = this.#number + 1
      return this.#send([], this.#recovery.snapshot, nowMs)
    }
    const changes = nextChanges(this.#lost, bytesMax) ?? nextChanges(pending, bytesMax)
    if (changes === undefined) return undefined
    for (const change of changes) change.state = 'sent'
    const short = shortener?.write(changes.map(({ record, bytes }) => record ?? bytes))
    return this.#send(changes, short?.bytes ?? encodeBundle(changes.map(({ bytes }) => bytes)), nowMs)
  }

  #send(changes: readonly PendingChange[], payload: Uint8Array, sentMs: number): Batch {
    this.#number += 1
    this.#batches.push({ number: this.#number, changes, sentMs })
    const restart = this.#restart
    this.#restart = false
    return { number: this.#number, payload, restart }
  }

  /** Handles a cumulative acknowledgement up to a batch. Returns the changes that it covers. */
  acknowledged(number: number, nowMs: number): readonly PendingChange[] {
    const sentMs = this.#batches.find((batch) => batch.number === number)?.sentMs ?? Infinity
    // Skip the latency sample if the clock was set back.
    if (sentMs <= nowMs) {
      this.#bestMs = Math.min(this.#bestMs, nowMs - sentMs)
      this.#isLate = nowMs - sentMs > LATE.times * this.#bestMs + LATE.ms
    }
    return this.#storedThrough(number)
  }

  #storedThrough(number: number, accepted = 0): readonly PendingChange[] {
    const stored = this.#batches.flatMap((batch) => {
      if (batch.number <= number) return batch.changes
      return batch.number === number + 1 ? batch.changes.slice(0, accepted) : []
    })
    this.#batches = this.#batches.filter((batch) => batch.number > number)
    const { batch = 0 } = this.#recovery ?? {}
    if (batch > 0 && batch <= number) this.#recovery = undefined
    if (this.#lost.length > 0) this.#lost = this.#lost.filter((change) => !stored.includes(change))
    return stored
  }

  /** Handles a refusal: returns the stored changes, and requeues the rest of the batch and all later ones. */
  refused(number: number, accepted: number): readonly PendingChange[] {
    const stored = this.#storedThrough(number - 1, accepted)
    if (this.#recovery !== undefined) this.#recovery.batch = 0
    for (const { changes } of this.#batches) for (const change of changes) change.state = 'written'
    this.#batches = []
    this.#restart = true
    return stored
  }
}

/** Returns the next sendable changes, up to `bytesMax` but at least one, or undefined if there are none. */
function nextChanges(pending: readonly PendingChange[], bytesMax: number): readonly PendingChange[] | undefined {
  const from = pending.findIndex(({ state }) => state !== 'sent')
  let [to, size] = [from, 0]
  // Stop at the first change not yet stored locally, because later ones may depend on it.
  while (pending[to]?.state === 'written') {
    size += (pending[to] as PendingChange).bytes.length + 5
    if (to > from && size > bytesMax) break
    to += 1
  }
  return to > from ? pending.slice(from, to) : undefined
}
