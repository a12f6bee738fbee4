/**
 * Transfers payloads that are too large for one message. The receiver requests pieces a few at a time and retries lost
 * ones. Either side may drop a transfer; the next anti-entropy round restarts it.
 *
 * Only a few transfers run at once, and an active transfer is kept until it completes. Otherwise, sending the first
 * piece of each transfer could exhaust the shared repair budget, and no transfer would finish.
 */
import { backoffMs } from '../../backoff.ts'
import type { Context } from '../context.ts'
import { keyOfName, nameOfKey } from '../documents/replica.ts'
import { PART_BYTES_MAX } from '../gossip/packets.ts'
import { type Hash64, hash64, hashText, sameHash } from '../hash64.ts'
import type { IncarnationKey, NodeId, PartMessage, WantPartMessage } from '../messages/messages.ts'
import { Timers } from '../timers.ts'
import { Arrival } from './arrival.ts'
import type { RepairBudget } from './budget.ts'

/** Maximum concurrent transfers per peer. */
const LEAVING_MAX = 4
/** A transfer is dropped after this long without a request. Receivers retry at shorter intervals. */
const IDLE_MS = 10_000
/** The retry interval doubles, up to this multiple of its initial value. */
const ASK_GROWTH_MAX = 8
/** How long to ignore pieces of a completed payload, so that late duplicates do not restart the transfer. */
const WHOLE_MS = 3_000

interface Leaving {
  /** Name of the document replica that the payload belongs to. */
  readonly key: string
  readonly transfer: Hash64
  readonly payload: Uint8Array
  /** Offsets of the pieces that each peer was sent. */
  readonly sent: Map<NodeId, Set<number>>
  askedMs: number
  /** Whether any piece was requested. The first is sent without a request. */
  isWanted: boolean
}

/** Whether a peer has been sent some but not all of the pieces. */
function isUnderWay({ payload, sent }: Leaving, to: NodeId): boolean {
  const pieces = sent.get(to)?.size ?? 0
  return pieces > 0 && pieces * PART_BYTES_MAX < payload.length
}

export class Transfers {
  readonly #context: Context
  readonly #budget: RepairBudget
  readonly #leaving = new Map<string, Leaving>()
  #leavingBytes = 0
  readonly #arriving = new Map<string, Arrival>()
  #arrivingBytes = 0
  /** The completion times of recently received payloads, oldest first. */
  readonly #done = new Map<string, number>()
  readonly #again = new Timers<{ readonly arrival: Arrival; readonly turn: number }>()

  constructor(context: Context, budget: RepairBudget) {
    this.#context = context
    this.#budget = budget
  }

  get dueMs(): number {
    let due = this.#again.dueMs
    for (const { askedMs } of this.#leaving.values()) due = Math.min(due, askedMs + IDLE_MS + 1)
    return due
  }

  get bytes(): number {
    return this.#leavingBytes + this.#arrivingBytes
  }

  /** Returns the documents of the payloads that peers may still request. */
  documents(): string[] {
    return Array.from(this.#leaving.values(), ({ key }) => keyOfName(key).document)
  }

  /** Whether another payload of about this size may be sent to a peer. If not, the peer will request it again. */
  hasRoom(to: NodeId, bytes: number): boolean {
    const isFull = (): boolean =>
      this.#leaving.size > 0 && this.#leavingBytes + bytes > this.#context.limits.transfersBytesMax
    let leaving = 0
    for (const [name, each] of this.#leaving) {
      const isIdle = each.askedMs + IDLE_MS < this.#context.nowMs
      const isSent = ![...each.sent.keys()].some((peer) => isUnderWay(each, peer))
      // A fully sent transfer is kept only for retransmissions, so it can be evicted.
      if (isIdle || (isSent && isFull())) this.#forget(name, each)
      else if (isUnderWay(each, to)) leaving += 1
    }
    return leaving < LEAVING_MAX && !isFull()
  }

  /**
   * Returns whether a document is already being sent to a peer, so that no new snapshot is needed. Resends the first
   * piece if the peer has requested nothing, since that piece may have been lost.
   */
  isLeaving(to: NodeId, key: IncarnationKey): boolean {
    const { nowMs, limits: own } = this.#context
    for (const leaving of this.#leaving.values()) {
      if (leaving.key !== nameOfKey(key) || !isUnderWay(leaving, to) || leaving.askedMs + IDLE_MS < nowMs) continue
      if (!leaving.isWanted && leaving.askedMs + own.askAgainMs < nowMs) this.#send(to, key, leaving, 0)
      return true
    }
    return false
  }

  /** Starts a transfer by sending the first piece, if there is capacity. The peer requests the rest. */
  begin(to: NodeId, key: IncarnationKey, payload: Uint8Array): void {
    const transfer = hash64(this.#context.hashKey, payload)
    const name = hashText(transfer)
    const known = this.#leaving.get(name)
    if (known === undefined && !this.hasRoom(to, payload.length)) return
    const leaving = known ?? { key: nameOfKey(key), transfer, payload, sent: new Map(), askedMs: 0, isWanted: false }
    if (!this.#send(to, key, leaving, 0) || known !== undefined) return
    this.#leaving.set(name, leaving)
    this.#leavingBytes += payload.length
  }

  #forget(name: string, { payload }: Leaving): void {
    this.#leaving.delete(name)
    this.#leavingBytes -= payload.length
  }

  wanted(from: NodeId, { life: key, transfer, offset }: WantPartMessage): void {
    const leaving = this.#leaving.get(hashText(transfer))
    if (leaving === undefined || offset >= leaving.payload.length) return
    leaving.askedMs = this.#context.nowMs
    leaving.isWanted = true
    this.#send(from, key, leaving, offset)
  }

  /** Sends one piece if the budget allows. Returns whether it was sent. */
  #send(to: NodeId, key: IncarnationKey, leaving: Leaving, offset: number): boolean {
    const { payload, transfer } = leaving
    const bytes = payload.subarray(offset, offset + PART_BYTES_MAX)
    if (!this.#budget.take(to, bytes.length)) return false
    const part: PartMessage = { kind: 'part', life: key, ended: false, transfer, total: payload.length, offset, bytes }
    this.#context.send(to, part, 'repair')
    leaving.askedMs = this.#context.nowMs
    const sent = leaving.sent.get(to) ?? new Set()
    leaving.sent.set(to, sent.add(offset))
    return true
  }

  /** Adds a received piece. Returns the payload once it is complete. */
  take(from: NodeId, part: PartMessage): Uint8Array | undefined {
    const name = hashText(part.transfer)
    const arrival = this.#arriving.get(name) ?? this.#begin(name, from, part)
    // Accept pieces only from the original sender: another peer could corrupt the transfer.
    if (arrival?.from !== from || !arrival.take(part, this.#context.nowMs)) return undefined
    this.#arrivingBytes += part.bytes.length
    if (arrival.isWhole) return this.#whole(name, arrival)
    this.#makeRoom()
    if (this.#arriving.get(name) === arrival) this.#ask(arrival, arrival.next(this.#context.nowMs))
    return undefined
  }

  /** Drops incoming transfers, fewest bytes received first, until within the memory limit. They restart later. */
  #makeRoom(): void {
    const { transfersBytesMax, lifeBytesMax } = this.#context.limits
    while (this.#arrivingBytes > transfersBytesMax + lifeBytesMax) {
      const [least] = [...this.#arriving].sort(([, a], [, b]) => a.length - b.length)
      if (least === undefined) return
      this.#end(...least)
    }
  }

  #whole(name: string, arrival: Arrival): Uint8Array | undefined {
    this.#end(name, arrival)
    const payload = arrival.join()
    if (!sameHash(hash64(this.#context.hashKey, payload), arrival.transfer)) return undefined
    this.#done.set(name, this.#context.nowMs)
    return payload
  }

  #wasWhole(name: string): boolean {
    for (const [old, atMs] of this.#done) {
      if (atMs + WHOLE_MS > this.#context.nowMs) break
      this.#done.delete(old)
    }
    return this.#done.has(name)
  }

  #begin(name: string, from: NodeId, part: PartMessage): Arrival | undefined {
    const { offset, total, bytes } = part
    const isFirst = offset === 0 && total > 0 && bytes.length === Math.min(total, PART_BYTES_MAX)
    if (!isFirst || total > this.#context.limits.lifeBytesMax || this.#wasWhole(name)) return undefined
    let others = 0
    for (const arrival of this.#arriving.values()) if (arrival.from === from) others += 1
    if (others >= LEAVING_MAX) return undefined
    const arrival = new Arrival(from, part)
    this.#arriving.set(name, arrival)
    return arrival
  }

  #end(name: string, arrival: Arrival): void {
    this.#arriving.delete(name)
    this.#arrivingBytes -= arrival.length
  }

  #ask(arrival: Arrival, offsets: readonly number[]): void {
    const { from, key, transfer, tries, turn, roundTripMs } = arrival
    for (const offset of offsets) {
      this.#context.send(from, { kind: 'want-part', life: key, transfer, offset }, 'repair')
    }
    const minMs = Math.max(this.#context.limits.askAgainMs, 2 * roundTripMs)
    const patienceMs = backoffMs(tries, { minMs, maxMs: minMs * ASK_GROWTH_MAX })
    this.#again.add(this.#context.nowMs + patienceMs, { arrival, turn })
  }

  wake(): void {
    const { nowMs, limits } = this.#context
    for (const [name, each] of this.#leaving) if (each.askedMs + IDLE_MS < nowMs) this.#forget(name, each)
    for (let next = this.#again.take(nowMs); next !== undefined; next = this.#again.take(nowMs)) {
      const { arrival, turn } = next
      const name = hashText(arrival.transfer)
      if (arrival.turn !== turn || this.#arriving.get(name) !== arrival) continue
      const missing = arrival.again()
      if (arrival.tries > limits.pushTriesMax) this.#end(name, arrival)
      else this.#ask(arrival, missing)
    }
  }
}
