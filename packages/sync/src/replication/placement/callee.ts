/** Serves the calls of `Caller`. A repeated request can run a procedure again, unless that has `runsOnce`. */
import { Writer } from '@joinery/core'
import type { Context } from '../context.ts'
import type { NodeId } from '../messages/messages.ts'
import { keptResultsMax, ownerMsMax, servedCallsMax, silenceMsMax } from './limits.ts'
import type { Delays } from './tasks.ts'
import { decode, encode, PIECE_BYTES, type Procedure, RESPONSE, type Request, type Response, response } from './wire.ts'

/** Completes a call. Without a result, declines it. */
export type Respond<R> = (result?: R) => void
type Handler<A, R> = (from: NodeId, argument: A, respond: Respond<R>) => void

interface Served {
  readonly name: string
  readonly from: NodeId
  readonly call: number
  readonly total: number
  readonly argument: Writer
  readonly runsOnce: boolean
  /** The latest turn of the caller. */
  turn: number
  result?: Uint8Array
  cancelExpiry?: () => void
}

/** Payloads up to this size are served even while large ones use up the memory for transfers. */
const SMALL_BYTES = 8_192
const EMPTY = { total: 0, offset: 0, bytes: new Uint8Array(0) }

export class Callee {
  readonly #context: Context
  readonly #delays: Delays
  readonly #handlers = new Map<number, Handler<Uint8Array, Uint8Array>>()
  readonly #served = new Map<string, Served>()
  /** The total size of the arguments and results in `#served`. */
  #bytes = 0
  readonly #runOnce = new Set<number>()
  /** The number of calls in `#served` that are finished, and are kept only so that they do not run again. */
  #kept = 0

  constructor(context: Context, delays: Delays) {
    this.#context = context
    this.#delays = delays
  }

  serve<A, R>({ code, argument, result, runsOnce }: Procedure<A, R>, handler: Handler<A, R>): void {
    if (runsOnce) this.#runOnce.add(code)
    this.#handlers.set(code, (from, bytes, respond) => {
      handler(from, decode(argument, bytes), (value) =>
        respond(value === undefined ? undefined : encode(result, value)),
      )
    })
  }

  receive(from: NodeId, request: Request): void {
    const { call, turn, procedure, offset, bytes, received } = request
    const handler = this.#handlers.get(procedure)
    const served = handler && this.#find(from, request)
    if (handler === undefined || served === undefined) {
      this.#send(from, { ...EMPTY, call, turn, state: 'declined' })
      return
    }
    const { argument, total, result } = served
    const isLast = result !== undefined && !served.runsOnce && received + PIECE_BYTES >= result.length
    served.cancelExpiry?.()
    served.cancelExpiry = this.#delays.after(isLast ? silenceMsMax : ownerMsMax, () => this.#forget(served))
    const isNext =
      offset === argument.length && offset < total && bytes.length === Math.min(PIECE_BYTES, total - offset)
    const isRepeated = turn <= served.turn
    served.turn = Math.max(served.turn, turn)
    if (isNext) argument.append(bytes)
    if (isNext && argument.length === total)
      handler(from, argument.bytes.subarray(0, total), (value) => this.#complete(served, value))
    else this.#answer(served, request, isRepeated)
  }

  /** If an earlier response arrives after all, the caller has moved on to another turn and ignores `lost`. */
  #answer(served: Served, { call, turn, offset, received }: Request, isRepeated: boolean): void {
    const { from, argument, total, result } = served
    const isLost = result ? isRepeated && result.length > PIECE_BYTES : offset === argument.length && offset < total
    if (result !== undefined && !isLost) this.#sendResult(served, result, received)
    else this.#send(from, { ...EMPTY, call, turn, state: isLost ? 'lost' : 'pending', offset: argument.length })
  }

  /** Returns the state of a call, creating it for the first piece if there is room. */
  #find(from: NodeId, { call, procedure, total, offset }: Request): Served | undefined {
    const name = `${call} ${from}`
    const known = this.#served.get(name)
    const runsOnce = this.#runOnce.has(procedure)
    const isFull = this.#served.size - this.#kept >= servedCallsMax || (runsOnce && this.#kept >= keptResultsMax)
    if (known !== undefined || offset > 0 || isFull || !this.#hasRoom(total)) return known
    const served = { name, from, call, turn: 0, total, runsOnce, argument: new Writer(64) }
    this.#served.set(name, served)
    this.#bytes += total
    return served
  }

  #hasRoom(bytes: number): boolean {
    const { transfersBytesMax, lifeBytesMax } = this.#context.limits
    return bytes <= SMALL_BYTES || (this.#bytes < transfersBytesMax && bytes <= lifeBytesMax)
  }

  #complete(served: Served, result: Uint8Array | undefined): void {
    if (this.#served.get(served.name) !== served) return
    // To the caller of a procedure that runs once, a refusal means that it has not run.
    if (result === undefined || (!served.runsOnce && !this.#hasRoom(result.length))) {
      this.#forget(served)
      this.#send(served.from, { ...EMPTY, call: served.call, turn: served.turn, state: 'declined' })
      return
    }
    served.result = result
    this.#bytes += result.length
    this.#sendResult(served, result, 0)
    if (served.runsOnce) this.#kept += 1
    // A call of one piece each way simply runs again if its response is lost.
    else if (Math.max(served.total, result.length) <= PIECE_BYTES) this.#forget(served)
  }

  #sendResult({ from, call, turn }: Served, result: Uint8Array, offset: number): void {
    const bytes = result.subarray(offset, offset + PIECE_BYTES)
    this.#send(from, { call, turn, state: 'result', total: result.length, offset, bytes })
  }

  #forget({ name, total, result, runsOnce, cancelExpiry }: Served): void {
    cancelExpiry?.()
    if (runsOnce && result !== undefined) this.#kept -= 1
    this.#served.delete(name)
    this.#bytes -= total + (result?.length ?? 0)
  }

  #send(to: NodeId, message: Response): void {
    this.#context.emit({ type: 'send', to, bytes: encode(response, message, RESPONSE), cause: 'control' })
  }
}
