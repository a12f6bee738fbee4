/** One `RTCPeerConnection` with its data channel, from negotiation until it closes. It is never reopened. */
import type { Host } from '@joinery/http-client/common'
import { type Message, MessageCodec } from './messages.ts'
import { PieceReceiver, PieceSender, RESUME_BYTES } from './pieces.ts'

export type Signal =
  | { readonly type: 'offer' | 'answer'; readonly sdp: string }
  | { readonly type: 'candidate'; readonly candidate: RTCIceCandidateInit }
  | { readonly type: 'busy' }

interface LinkOptions {
  readonly host: Host
  readonly connectMsMax: number
  readonly signal: (signal: Signal) => void
  readonly onOpen: () => void
  /** Called when `isCongested` or `isStalled` may have changed. */
  readonly onFlow: () => void
  readonly onMessage: (document: string, message: Message) => void
  readonly onError: (error: unknown) => void
  readonly onClose: () => void
}

export class Link {
  hasOpened = false
  readonly #options: LinkOptions
  readonly #connection: RTCPeerConnection
  readonly #channel: RTCDataChannel
  readonly #codec = new MessageCodec()
  readonly #receiver = new PieceReceiver()
  readonly #cancelTimeout: () => void
  #sender: PieceSender | undefined
  /** Runs the steps of the negotiation in order, so that no candidate overtakes its description. */
  #steps: Promise<unknown> = Promise.resolve()
  #rounds = 0
  #isClosed = false

  constructor(connection: RTCPeerConnection, options: LinkOptions) {
    this.#options = options
    this.#connection = connection
    const channel = connection.createDataChannel('joinery', { negotiated: true, id: 0 })
    this.#channel = channel
    channel.binaryType = 'arraybuffer'
    channel.bufferedAmountLowThreshold = RESUME_BYTES
    channel.onopen = () => this.#guarded(() => this.#open())
    channel.onclose = () => this.close()
    channel.onmessage = ({ data }) => this.#guarded(() => this.#receive(data))
    channel.onbufferedamountlow = () => {
      this.#guarded(() => this.#sender?.resume())
      options.onFlow()
    }
    connection.onicecandidate = ({ candidate }) => {
      if (candidate?.candidate) this.#step(() => options.signal({ type: 'candidate', candidate }))
    }
    connection.onconnectionstatechange = () => {
      if (connection.connectionState === 'failed') this.#fail(new Error('the connection to a page failed'))
      else options.onFlow()
    }
    const timeOut = (): void => this.#fail(new Error('a page could not be reached in time'))
    this.#cancelTimeout = options.host.setTimer(options.connectMsMax, timeOut)
  }

  get isOpen(): boolean {
    return this.#sender !== undefined
  }

  get isCongested(): boolean {
    return this.#sender?.isCongested ?? true
  }

  /** Whether the other page has stopped responding. The connection may still recover. */
  get isStalled(): boolean {
    return this.#connection.connectionState === 'disconnected'
  }

  nextRound(): number {
    this.#rounds += 1
    return this.#rounds
  }

  offer(): void {
    this.#step(() => this.#describe('offer'))
  }

  take(signal: Signal): void {
    const connection = this.#connection
    if (signal.type === 'busy') this.close()
    else if (signal.type === 'candidate') {
      // Another candidate may work if this one does not.
      this.#step(() => connection.addIceCandidate(signal.candidate).catch(this.#options.onError))
    } else if (signal.type === 'offer' || signal.type === 'answer') {
      this.#step(() => connection.setRemoteDescription({ type: signal.type, sdp: signal.sdp }))
      if (signal.type === 'offer') this.#step(() => this.#describe('answer'))
    }
  }

  send(document: string, message: Message): void {
    this.#guarded(() => this.#sender?.send(this.#codec.encode(document, message)))
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#sender = undefined
    this.#cancelTimeout()
    this.#connection.close()
    this.#options.onClose()
  }

  async #describe(type: 'offer' | 'answer'): Promise<void> {
    const connection = this.#connection
    const description = await (type === 'offer' ? connection.createOffer() : connection.createAnswer())
    await connection.setLocalDescription(description)
    if (!this.#isClosed) this.#options.signal({ type, sdp: description.sdp ?? '' })
  }

  #open(): void {
    if (this.hasOpened) return
    this.hasOpened = true
    this.#cancelTimeout()
    this.#sender = new PieceSender(this.#channel, this.#connection.sctp?.maxMessageSize)
    this.#options.onOpen()
  }

  #receive(data: ArrayBuffer | string): void {
    const bytes = this.#receiver.add(data)
    const decoded = bytes && this.#codec.decode(bytes)
    if (decoded) this.#options.onMessage(...decoded)
  }

  #step(run: () => unknown): void {
    this.#steps = this.#steps.then(() => this.#isClosed || run()).catch((error: unknown) => this.#fail(error))
  }

  /** After a failure the two codecs may disagree, so both pages begin again with a new connection. */
  #guarded(run: () => void): void {
    try {
      if (!this.#isClosed) run()
    } catch (error) {
      this.#fail(error)
    }
  }

  #fail(error: unknown): void {
    if (!this.#isClosed) this.#options.onError(error)
    this.close()
  }
}
