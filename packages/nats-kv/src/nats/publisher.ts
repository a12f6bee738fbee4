/**
 * Publishes messages to streams and awaits their acknowledgements. The NATS client's per-message request (a timer,
 * preallocated errors and a socket write) would dominate CPU time at thousands of writes per second. This class instead
 * batches the messages of each event loop turn and receives all acknowledgements on one subscription.
 */
import { JetStreamApiError } from '@nats-io/jetstream'
import {
  createInbox,
  InvalidArgumentError,
  type Msg,
  type MsgHdrs,
  type NatsConnection,
  PermissionViolationError,
  type Subscription,
} from '@nats-io/transport-node'
import type { Lease } from './lease.ts'
import { listen } from './listen.ts'

const ACK_MS_MAX = 5_000
const LOOK_MS = 1_000
const NO_RESPONDERS = 503
/** Marks the reply subject of messages that have `isCounted` set. */
const COUNTED = 'c'
/** The JetStream error code for a message that is larger than the stream allows. */
export const TOO_LARGE = 10054

/** The acknowledgement of a stored message. */
export interface Stored {
  readonly seq: number
  /** The JetStream domain of the stream, if any. */
  readonly domain?: string
}

interface Waiting {
  readonly subject: string
  readonly sentMs: number
  readonly resolve: (stored: Stored) => void
  readonly reject: (error: Error) => void
}

export interface Outgoing {
  readonly subject: string
  readonly payload: Uint8Array | string | undefined
  readonly headers?: MsgHdrs | undefined
  /** Whether to count the acknowledgements of all streams, including those of other sites. */
  readonly isCounted?: boolean
  /** Whether to send the message even if the agent does not hold the lease. */
  readonly needsNoLease?: boolean
}

export class Publisher {
  readonly #connection: NatsConnection
  readonly #lease: Lease
  readonly #domain: string | undefined
  readonly #inbox = createInbox()
  readonly #waiting = new Map<string, Waiting>()
  readonly #acks: Subscription
  readonly #timer: ReturnType<typeof setInterval>
  #outgoing: { readonly message: Outgoing; readonly reply: string }[] = []
  /** The number of disconnects so far. Messages sent before a disconnect may have been lost. */
  #breaks = 0
  #count = 0
  /** The number of acknowledgements of `isCounted` messages per JetStream domain ('' for no domain). */
  readonly acknowledged: Map<string, number> = new Map()

  /** @param domain this site's domain, used to distinguish local acknowledgements from those of other sites. */
  constructor(connection: NatsConnection, lease: Lease, domain?: string) {
    this.#lease = lease
    this.#domain = domain
    this.#connection = connection
    this.#acks = listen(connection, `${this.#inbox}.*`, (message) => this.#receive(message))
    this.#timer = setInterval(() => this.#expire(), LOOK_MS)
    this.#timer.unref()
    void this.#watch()
  }

  get breaks(): number {
    return this.#breaks
  }

  /** Waits for the local stream's ack. Throws `JetStreamApiError` if rejected, or a plain error if no ack arrives. */
  publish(message: Outgoing): Promise<Stored> {
    this.#count += 1
    const id = `${message.isCounted ? COUNTED : ''}${this.#count}`
    this.#send(message, `${this.#inbox}.${id}`)
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { subject: message.subject, sentMs: performance.now(), resolve, reject })
    })
  }

  /**
   * Publishes a batch to one stream. Only the last message is acknowledged, which suffices because a connection
   * preserves order. Throws the same errors as `publish`, and also if the connection was lost in the meantime.
   */
  async publishAll(messages: readonly Outgoing[]): Promise<void> {
    const last = messages.at(-1)
    if (last === undefined) return
    const breaks = this.#breaks
    for (const message of messages.slice(0, -1)) this.#send(message)
    await this.publish(last)
    if (breaks !== this.#breaks) throw new Error('the connection was lost while publishing; messages may be missing')
  }

  /** @param reply the subject for the acknowledgement; empty if none is wanted */
  #send(message: Outgoing, reply = ''): void {
    if (this.#outgoing.length === 0) setImmediate(() => this.#flush())
    this.#outgoing.push({ message, reply })
  }

  async #watch(): Promise<void> {
    for await (const status of this.#connection.status()) {
      if (status.type === 'disconnect') this.#breaks += 1
      if (status.type === 'error' && status.error instanceof PermissionViolationError) this.#forbid(status.error)
    }
  }

  #forbid(error: PermissionViolationError): void {
    for (const [id, { subject, reject }] of this.#waiting) {
      if (subject !== error.subject) continue
      this.#waiting.delete(id)
      reject(error)
    }
  }

  close(): void {
    clearInterval(this.#timer)
    this.#acks.unsubscribe()
  }

  #flush(): void {
    const outgoing = this.#outgoing
    this.#outgoing = []
    if (this.#connection.isClosed()) return
    const isHeld = this.#lease.state === 'held'
    for (const { message, reply } of outgoing) {
      const { subject, payload, headers, needsNoLease } = message
      if (!isHeld && !needsNoLease) {
        this.#take(reply)?.reject(new Error('the agent cannot confirm that it still owns the bucket'))
        continue
      }
      try {
        this.#connection.publish(subject, payload, headers ? { headers, reply } : { reply })
      } catch (error) {
        this.#take(reply)?.reject(error instanceof InvalidArgumentError ? tooLarge(error) : (error as Error))
      }
    }
  }

  #countAck({ domain = '' }: Stored): void {
    this.acknowledged.set(domain, (this.acknowledged.get(domain) ?? 0) + 1)
  }

  #take(reply: string): Waiting | undefined {
    const id = reply.slice(this.#inbox.length + 1)
    const waiting = this.#waiting.get(id)
    this.#waiting.delete(id)
    return waiting
  }

  #receive(message: Msg): void {
    if (message.headers?.code === NO_RESPONDERS) {
      this.#take(message.subject)?.reject(new Error('no JetStream stream responded to the message'))
      return
    }
    const answer = JSON.parse(message.string())
    if (answer.error === undefined && message.subject.startsWith(COUNTED, this.#inbox.length + 1))
      this.#countAck(answer)
    if (answer.domain !== undefined && answer.domain !== this.#domain) return
    const waiting = this.#take(message.subject)
    if (waiting === undefined) return
    if (answer.error === undefined) waiting.resolve(answer)
    else waiting.reject(new JetStreamApiError(answer.error))
  }

  #expire(): void {
    const before = performance.now() - ACK_MS_MAX
    for (const [id, { sentMs, reject }] of this.#waiting) {
      // Entries are in send order, so the remaining ones have not expired either.
      if (sentMs > before) return
      this.#waiting.delete(id)
      reject(new Error(`no stream responded within ${ACK_MS_MAX} ms`))
    }
  }
}

/** Converts the client's "payload too large" error to the permanent error that a stream would return. */
function tooLarge({ message: description }: InvalidArgumentError): JetStreamApiError {
  return new JetStreamApiError({ code: 400, err_code: TOO_LARGE, description })
}
