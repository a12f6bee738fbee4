/** Presence and one-off events of a document. A server that parks forgets both, so the client carries them over. */
import type { Peers } from '../wire/frames.ts'
import type { DocumentSession, FollowedEvents } from './remote-types.ts'

/** After waking, a peer that has not sent its presence again within this time has left. */
const RETURN_MS = 5_000
const GONE = new Uint8Array(0)

export class Signals {
  readonly #events: FollowedEvents
  readonly #peers = new Map<string, Peers['peers'][number]>()
  /** Payloads of the events that the server has not responded to, by id. */
  readonly unanswered: Map<string, Uint8Array> = new Map()
  #own: Uint8Array = GONE
  #session: DocumentSession | undefined
  /** 0 while resubscribing. */
  #handle = 0
  #cancelSweep: (() => void) | undefined

  constructor(events: FollowedEvents) {
    this.#events = events
  }

  begin(session: DocumentSession, handle: number): void {
    this.#session = session
    this.#handle = handle
    if (this.#own.length > 0) this.present(this.#own)
    for (const [id, payload] of this.unanswered) this.broadcast(id, payload)
    const before = [...this.#peers.values()]
    if (before.length === 0) return
    this.#cancelSweep = session.after(RETURN_MS, () => {
      const silent = before.filter((peer) => this.#peers.get(peer.session) === peer)
      this.heard(silent.map((peer) => ({ ...peer, state: GONE })))
    })
  }

  suspend(isWaking: boolean | undefined): void {
    this.#handle = 0
    this.#cancelSweep?.()
    if (isWaking) this.renew()
    else {
      this.#session = undefined
      this.#own = GONE
      this.#peers.clear()
      this.unanswered.clear()
    }
  }

  present(state: Uint8Array): void {
    const session = this.#session
    if (!session || (session.isParked && state.join() === this.#own.join())) return
    this.#own = state
    if (this.#handle) session.send({ kind: 'presence', handle: this.#handle, state })
  }

  broadcast(id: string, payload: Uint8Array): void {
    this.unanswered.set(id, payload)
    if (this.#handle) this.#session?.send({ kind: 'broadcast', handle: this.#handle, id, payload })
  }

  heard(peers: Peers['peers']): void {
    for (const peer of peers) {
      if (peer.state.length === 0) this.#peers.delete(peer.session)
      else this.#peers.set(peer.session, peer)
    }
    if (peers.length > 0) this.#events.onPeers?.(peers)
  }

  /** Reports all peers again, so that they do not expire. */
  renew(): void {
    this.heard([...this.#peers.values()])
  }
}
