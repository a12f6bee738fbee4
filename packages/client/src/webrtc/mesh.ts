/** All other pages that a tab knows, and the limit on its connections. */
import type { Host } from '@joinery/http-client/common'
import type { ListedPage } from '@joinery/sync/internal'
import type { WebRtcLimits } from './limits.ts'
import { Peer, type PeerOwner } from './peer.ts'
import type { ConnectedPage } from './types.ts'

interface MeshOptions extends Pick<PeerOwner, 'host' | 'limits' | 'createConnection'> {
  readonly connectNow: () => void
  readonly onStatus: () => void
}

export class Mesh implements PeerOwner {
  readonly host: Host
  readonly limits: WebRtcLimits
  readonly createConnection: PeerOwner['createConnection']
  pages: readonly ConnectedPage[] = []
  lastError: Error | undefined
  readonly #options: MeshOptions
  /** By the ids of both pages, because this page gets another id when another user signs in. */
  readonly #peers = new Map<string, Peer>()
  readonly #announced = new WeakSet<object>()
  #promptedMs = -Infinity

  constructor(options: MeshOptions) {
    this.#options = options
    this.host = options.host
    this.limits = options.limits
    this.createConnection = options.createConnection
  }

  get hasRoom(): boolean {
    return [...this.#peers.values()].filter(({ link }) => link).length < this.limits.connectionsMax
  }

  peer(self: string, listed: ListedPage): Peer {
    const key = `${self} ${listed.page}`
    const peer = this.#peers.get(key) ?? new Peer(self, listed, this)
    this.#peers.set(key, peer)
    return peer
  }

  /** Tells the other pages that the server is reachable, once per connection to it. */
  announce(connection: object): void {
    if (this.#announced.has(connection)) return
    this.#announced.add(connection)
    for (const { link } of this.#peers.values()) link?.send('', { kind: 'online' })
  }

  onOnline(): void {
    const nowMs = this.host.nowMs()
    if (Math.abs(nowMs - this.#promptedMs) < this.limits.retryMsMin) return
    this.#promptedMs = nowMs
    this.#options.connectNow()
  }

  onLink(isOpen: boolean): void {
    const pages = [...this.#peers.values()].filter(({ link }) => link?.isOpen).map(({ description }) => description)
    if (pages.length !== this.pages.length) this.pages = pages
    if (isOpen) this.lastError = undefined
    // Deferred, so that a link that is being replaced keeps its place.
    else queueMicrotask(() => this.#connectAll())
    this.#options.onStatus()
  }

  onError(error: unknown): void {
    this.lastError = error instanceof Error ? error : new Error(String(error))
    this.#options.onStatus()
  }

  onUnused(peer: Peer): void {
    for (const [key, each] of this.#peers) if (each === peer) this.#peers.delete(key)
    peer.close()
  }

  disconnectAll(): void {
    for (const peer of this.#peers.values()) peer.close()
    this.#peers.clear()
  }

  #connectAll(): void {
    for (const peer of this.#peers.values()) peer.connect()
  }
}
