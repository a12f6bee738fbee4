/** Merges the presence from the server with that from direct connections, so that each device appears once. */
import type { ClientFeature } from '../client/parts.ts'
import type { PeerState } from '../presence/presence-state.ts'

export const ABSENT: Uint8Array = new Uint8Array(0)

/** A device's direct state hides its states from the server, which are older and may be of another session. */
export class MergedPresence {
  readonly #fromServer = new Map<string, PeerState>()
  #shown = new Map<string, PeerState>()

  addFromServer(peers: readonly PeerState[]): void {
    for (const peer of peers) {
      if (peer.state.length === 0) this.#fromServer.delete(peer.session)
      else this.#fromServer.set(peer.session, { ...peer, state: peer.state.slice() })
    }
  }

  clearFromServer(): void {
    this.#fromServer.clear()
  }

  /** Returns the states that were added, renewed or removed since the last call. */
  update(direct: readonly PeerState[]): PeerState[] {
    const byNode = new Map(direct.map((peer) => [peer.node, peer]))
    const all = [...[...this.#fromServer.values()].filter(({ node }) => !byNode.has(node)), ...byNode.values()]
    const before = this.#shown
    this.#shown = new Map(all.map((peer) => [peer.session, peer]))
    const gone = [...before.values()].filter(({ session }) => !this.#shown.has(session))
    return [...gone.map(absent), ...all.filter(({ session, state }) => before.get(session)?.state !== state)]
  }
}

/** Makes the documents of a client send presence, and keep direct states, while the server is unreachable. */
export function keepPresence(): ClientFeature {
  let hasTried = false
  return {
    // During the first attempt to connect, it is not yet known to which user the presence belongs.
    keepsPresence({ options, isReady, turn, isClosed }) {
      hasTried ||= options.connection() !== 'connecting'
      return hasTried && isReady && !turn.isOver && !isClosed
    },
  }
}

function absent(peer: PeerState): PeerState {
  return { ...peer, state: ABSENT }
}
