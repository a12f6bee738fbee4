/** One end of a link: delivers frames whole, once and in order, or ends. */
import { MqttError } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { kinds, type LinkMessage } from './wire.ts'

type Body = Omit<LinkMessage, 'link' | 'session'>

interface ChannelOptions {
  readonly partBytes: number
  readonly send: (message: Body) => void
  readonly onFrame: (frame: Uint8Array) => void
  readonly onDrain?: () => void
  readonly onEnd: (error?: Error) => void
}

const ACK_DELAY_MS = 20

export class Channel {
  /** The bytes that wait for room in the window. */
  queuedBytes = 0
  readonly #options: ChannelOptions
  readonly #queue: Uint8Array[] = []
  #sent = 0
  #acknowledged = 0
  #received = 0
  #parts: Uint8Array[] = []
  #partsBytes = 0
  #ackTimer: ReturnType<typeof setTimeout> | undefined
  #timeout: ReturnType<typeof setTimeout> | undefined
  #state: 'open' | 'closing' | 'ended' = 'open'

  constructor(options: ChannelOptions) {
    this.#options = options
  }

  send(frame: Uint8Array): void {
    if (this.#state !== 'open') return
    this.#queue.push(new Uint8Array(frame))
    this.queuedBytes += frame.length
    this.#pump()
  }

  receive({ kind, number, data }: Required<Body>): void {
    if (this.#state === 'ended') return
    if (kind === kinds.close) this.end()
    else if (kind === kinds.ack) this.#onAck(number)
    else if ((kind === kinds.part || kind === kinds.last) && number > this.#received) this.#onData(kind, number, data)
  }

  /** Ends the link after the queued frames, of which the last may explain why. */
  close(): void {
    if (this.#state !== 'open') return
    this.#state = 'closing'
    this.#pump()
  }

  /** Ends the link immediately. */
  end(reason?: string): void {
    if (this.#state === 'ended') return
    this.#state = 'ended'
    clearTimeout(this.#ackTimer)
    clearTimeout(this.#timeout)
    this.#options.send({ kind: kinds.close, number: 0 })
    this.#options.onEnd(reason === undefined ? undefined : new MqttError('MQTT_LINK', reason))
  }

  #pump(): void {
    const { partBytes, send, onDrain } = this.#options
    while (this.#queue[0] && this.#sent - this.#acknowledged < mqttLimits.windowMessagesMax) {
      const frame = this.#queue[0]
      const data = frame.subarray(0, partBytes)
      const isLast = data.length === frame.length
      if (isLast) this.#queue.shift()
      else this.#queue[0] = frame.subarray(partBytes)
      this.queuedBytes -= data.length
      send({ kind: isLast ? kinds.last : kinds.part, number: ++this.#sent, data })
    }
    if (this.#sent > this.#acknowledged)
      this.#timeout ??= setTimeout(() => this.end('a message was not acknowledged'), mqttLimits.linkTimeoutMs)
    if (this.#queue.length > 0) return
    if (this.#state === 'closing') this.end()
    else onDrain?.()
  }

  #onAck(number: number): void {
    if (number <= this.#acknowledged || number > this.#sent) return
    this.#acknowledged = number
    clearTimeout(this.#timeout)
    this.#timeout = undefined
    this.#pump()
  }

  #onData(kind: number, number: number, data: Uint8Array): void {
    this.#partsBytes += data.length
    if (number !== ++this.#received) this.end('a message was lost')
    else if (this.#partsBytes > mqttLimits.linkBytesMax) this.end('a frame is too large')
    else if (kind === kinds.part && data.length !== this.#options.partBytes) this.end('a part has the wrong size')
    if (this.#state === 'ended') return
    this.#parts.push(new Uint8Array(data))
    if (number % (mqttLimits.windowMessagesMax / 2) === 0) this.#acknowledge()
    else this.#ackTimer ??= setTimeout(() => this.#acknowledge(), ACK_DELAY_MS)
    if (kind !== kinds.last) return
    const frame = new Uint8Array(Buffer.concat(this.#parts))
    this.#parts = []
    this.#partsBytes = 0
    this.#options.onFrame(frame)
  }

  #acknowledge(): void {
    clearTimeout(this.#ackTimer)
    this.#ackTimer = undefined
    this.#options.send({ kind: kinds.ack, number: this.#received })
  }
}
