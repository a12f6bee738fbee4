/**
 * Calls procedures of other nodes over a transport that loses, repeats and reorders messages. The caller drives the
 * exchange: it sends the argument and requests the result piece by piece, and repeats its last request until answered.
 * A full piece is sent again only once it is known to be lost: on a slow link, duplicates would cause more timeouts.
 */
import { Writer } from '@joinery/core'
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'
import { ownerMsMax, silenceMsMax } from './limits.ts'
import type { Delays } from './tasks.ts'
import { decode, encode, PIECE_BYTES, type Procedure, REQUEST, type Response, request } from './wire.ts'

/** Time alone does not show that a peer is silent, because this node may have been stalled. */
const UNANSWERED_MIN = 4

interface Call {
  readonly id: number
  readonly to: NodeId
  readonly procedure: number
  readonly argument: Uint8Array
  readonly result: Writer
  readonly finish: (result?: Uint8Array, isDeclined?: boolean) => void
  /** The number of bytes of the argument that the callee has confirmed. */
  sent: number
  turn: number
  heardMs: number
  /** The number of requests that have timed out since the last response. */
  unanswered: number
  progressMs: number
  cancelRetry?: () => void
}

export class Caller {
  /** The nodes that let a call time out, and have sent nothing since. */
  readonly silent: Set<NodeId> = new Set()
  readonly #context: Context
  readonly #delays: Delays
  readonly #calls = new Map<number, Call>()
  #lastId: number | undefined

  constructor(context: Context, delays: Delays) {
    this.#context = context
    this.#delays = delays
  }

  /**
   * Calls `then` once: with the result, or with undefined if the callee declined or did not respond.
   * Returns a function that gives up the call.
   */
  call<A, R>(
    to: NodeId,
    procedure: Procedure<A, R>,
    argument: A,
    then: (result: R | undefined, isDeclined: boolean) => void,
  ): () => void {
    const { nowMs, options } = this.#context
    // Start at random, so that a late response from before a restart matches no call.
    const id = (this.#lastId ?? 2 ** 14 * options.random(2 ** 28)) + 1
    this.#lastId = id
    const call: Call = {
      id,
      to,
      procedure: procedure.code,
      argument: encode(procedure.argument, argument),
      result: new Writer(64),
      sent: 0,
      turn: 0,
      unanswered: 0,
      heardMs: nowMs,
      progressMs: nowMs,
      finish: (bytes, isDeclined = false) => {
        // Decode first. If that throws, the call stays open and times out.
        const result = bytes && decode(procedure.result, bytes)
        call.cancelRetry?.()
        this.#calls.delete(id)
        then(result, isDeclined)
      },
    }
    this.#calls.set(id, call)
    this.#send(call)
    return () => this.#calls.get(id)?.finish()
  }

  /** Notes any message from a peer. A peer that sends large ones is not silent: its responses queue behind them. */
  heard(from: NodeId, bytes: number): void {
    if (bytes < PIECE_BYTES / 4) return
    for (const call of this.#calls.values()) if (call.to === from) call.heardMs = this.#context.nowMs
  }

  receive(from: NodeId, { call: id, turn, state, total, offset, bytes }: Response): void {
    const call = this.#calls.get(id)
    if (call?.to !== from) return
    call.heardMs = this.#context.nowMs
    call.unanswered = 0
    if (state === 'declined') call.finish(undefined, true)
    else if (state === 'lost') {
      if (turn === call.turn) this.#send(call)
    } else if (state === 'pending') {
      if (offset > call.sent && offset < call.argument.length) this.#advance(call, offset)
    } else if (offset === call.result.length && bytes.length === Math.min(PIECE_BYTES, total - offset)) {
      call.result.append(bytes)
      if (call.result.length === total) call.finish(call.result.bytes.subarray(0, total))
      else this.#advance(call, call.argument.length)
    }
  }

  #advance(call: Call, sent: number): void {
    call.sent = sent
    call.progressMs = this.#context.nowMs
    this.#send(call)
  }

  #send(call: Call): void {
    call.turn += 1
    this.#request(call, PIECE_BYTES)
  }

  #request(call: Call, bytesMax: number): void {
    const { id, turn, to, procedure, argument, sent: offset, result } = call
    const piece = {
      call: id,
      turn,
      total: argument.length,
      offset,
      bytes: argument.subarray(offset, offset + bytesMax),
    }
    const bytes = encode(request, { procedure, received: result.length, ...piece }, REQUEST)
    this.#context.emit({ type: 'send', to, bytes, cause: 'control' })
    call.cancelRetry?.()
    call.cancelRetry = this.#delays.after(this.#context.jitter(this.#context.limits.pushRetryMs), () =>
      this.#retry(call),
    )
  }

  #retry(call: Call): void {
    const { nowMs } = this.#context
    call.unanswered += 1
    const isSilent = call.unanswered >= UNANSWERED_MIN && nowMs >= call.heardMs + silenceMsMax
    if (isSilent) this.silent.add(call.to)
    if (isSilent || nowMs >= call.progressMs + ownerMsMax) call.finish()
    else this.#request(call, call.argument.length > PIECE_BYTES ? 0 : PIECE_BYTES)
  }
}
