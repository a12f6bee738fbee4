/** An in-memory WebRTC with the limits of a browser. Pass `network.RTCPeerConnection` to `connectPages`. */
import type { PageConnectionsOptions } from '../../src/webrtc.ts'

const MESSAGE_BYTES_MAX = 262_144
const BUFFER_BYTES_MAX = 16_777_216

export class FakeNetwork {
  readonly RTCPeerConnection: NonNullable<PageConnectionsOptions['RTCPeerConnection']>
  /** Every connection ever made. A link between two pages has two. */
  readonly connections: FakeConnection[] = []
  /** Makes new connections fail, as behind a strict firewall. */
  isBlocked = false
  /** Makes negotiations hang, as when signals are lost. */
  losesCandidates = false
  sentBytes = 0
  bufferedBytesMax = 0
  #held: (() => void)[] | undefined

  constructor() {
    this.RTCPeerConnection = FakeConnection.bind(undefined, this) as never
  }

  get open(): FakeConnection[] {
    return this.connections.filter(({ channel }) => channel.readyState === 'open')
  }

  /** Delays all messages until `release`. */
  hold(): void {
    this.#held ??= []
  }

  release(): void {
    for (const task of this.#held ?? []) setImmediate(task)
    this.#held = undefined
  }

  /** Breaks all open connections. Messages in flight are lost. */
  cut(): void {
    for (const connection of this.open) connection.fail()
  }

  deliver(task: () => void): void {
    if (this.#held) this.#held.push(task)
    else setImmediate(task)
  }
}

class FakeChannel {
  readyState = 'connecting'
  bufferedAmount = 0
  bufferedAmountLowThreshold = 0
  other: FakeChannel | undefined
  onopen?: () => void
  onclose?: () => void
  onmessage?: (event: { data: ArrayBuffer }) => void
  onbufferedamountlow?: () => void
  readonly #network: FakeNetwork

  constructor(network: FakeNetwork) {
    this.#network = network
  }

  send(bytes: Uint8Array): void {
    if (this.readyState !== 'open') throw new Error('the channel is not open')
    if (bytes.length > MESSAGE_BYTES_MAX) throw new TypeError('the message is too large')
    if (this.bufferedAmount + bytes.length > BUFFER_BYTES_MAX) throw new Error('the buffer is full')
    const network = this.#network
    const data = bytes.slice().buffer
    this.bufferedAmount += bytes.length
    network.sentBytes += bytes.length
    network.bufferedBytesMax = Math.max(network.bufferedBytesMax, this.bufferedAmount)
    network.deliver(() => {
      if (this.readyState !== 'open' || this.other?.readyState !== 'open') return
      const wasHigh = this.bufferedAmount > this.bufferedAmountLowThreshold
      this.bufferedAmount -= data.byteLength
      this.other.onmessage?.({ data })
      if (wasHigh && this.bufferedAmount <= this.bufferedAmountLowThreshold) this.onbufferedamountlow?.()
    })
  }

  open(other: FakeChannel): void {
    this.other = other
    this.readyState = 'open'
    this.onopen?.()
  }
}

class FakeConnection {
  readonly sctp = { maxMessageSize: MESSAGE_BYTES_MAX }
  readonly channel: FakeChannel
  readonly configuration: unknown
  connectionState = 'new'
  onicecandidate?: (event: { candidate: object }) => void
  onconnectionstatechange?: () => void
  readonly #network: FakeNetwork
  readonly #sdp: string
  #remote: FakeConnection | undefined
  #hasCandidate = false

  constructor(network: FakeNetwork, configuration: unknown) {
    this.#network = network
    this.configuration = configuration
    this.channel = new FakeChannel(network)
    this.#sdp = String(network.connections.push(this) - 1)
  }

  createDataChannel(): FakeChannel {
    return this.channel
  }

  async createOffer(): Promise<object> {
    return { type: 'offer', sdp: this.#sdp }
  }

  async createAnswer(): Promise<object> {
    return { type: 'answer', sdp: this.#sdp }
  }

  async setLocalDescription(): Promise<void> {
    if (!this.#network.losesCandidates) this.onicecandidate?.({ candidate: { candidate: 'memory' } })
  }

  async setRemoteDescription({ sdp }: { sdp: string }): Promise<void> {
    this.#remote = this.#network.connections[Number(sdp)]
  }

  async addIceCandidate(): Promise<void> {
    const remote = this.#remote
    if (remote === undefined) throw new Error('there is no remote description')
    this.#hasCandidate = true
    if (remote.#hasCandidate) setImmediate(() => this.#connect(remote))
  }

  fail(): void {
    if (this.connectionState === 'closed') return
    this.connectionState = 'failed'
    this.onconnectionstatechange?.()
  }

  close(): void {
    this.connectionState = 'closed'
    this.channel.readyState = 'closed'
    this.#network.deliver(() => this.channel.other?.onclose?.())
  }

  #connect(remote: FakeConnection): void {
    const ends = [this, remote]
    if (this.#network.isBlocked || ends.some(({ connectionState }) => connectionState !== 'new')) {
      for (const end of ends) end.fail()
      return
    }
    this.channel.open(remote.channel)
    remote.channel.open(this.channel)
  }
}
