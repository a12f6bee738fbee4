/** Merges the presence from the server with that from direct connections, so that each device appears once. */
import type { FieldSpecs } from '@joinery/core'
import type { ClientContext, ReplicaOptions } from '../client/context.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { PeerState } from '../document/presence.ts'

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
export function keepPresence(context: ClientContext): void {
  const { replica } = context
  let hasTried = false
  Object.assign(context, {
    // During the first attempt to connect, it is not yet known to which user the presence belongs.
    keepsPresence: ({ facade, isReady, turn }, connection) => {
      hasTried ||= connection !== 'connecting'
      return hasTried && isReady && !turn.isOver && !partsOfDocument(facade).isClosed
    },
    replica: <S extends FieldSpecs>(options: ReplicaOptions<S>) =>
      replica({ ...options, onPeers: replacingStale(options.onPeers) }),
  } satisfies Partial<ClientContext>)
}

type OnPeers = (peers: readonly PeerState[]) => void

/** A leading tab that is closed leaves its direct states in the other tabs. A device's next session replaces them. */
function replacingStale(onPeers: OnPeers): OnPeers {
  const direct = new Map<string, PeerState>()
  return (peers) => {
    const stale: PeerState[] = []
    for (const peer of peers) {
      const before = direct.get(peer.node)
      const isPresent = peer.state.length > 0
      if (before && isPresent && before.session !== peer.session) stale.push(absent(before))
      if (isPresent && peer.isDirect) direct.set(peer.node, peer)
      else if (isPresent || before?.session === peer.session) direct.delete(peer.node)
    }
    onPeers([...stale, ...peers])
  }
}

function absent(peer: PeerState): PeerState {
  return { ...peer, state: ABSENT }
}
