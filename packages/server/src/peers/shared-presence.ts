/**
 * Shares presence between servers. Each server sends the states and one-off events of its own sessions to the peers
 * that follow the same document.
 */
import { type DocumentKey, type Peers as PeersFrame, PresenceBoard } from '@joinery/sync'
import type { SentEvent } from '@joinery/sync/internal'
import { nameOf } from '../documents/document-name.ts'
import type { FollowedDocument } from '../documents/peers.ts'
import type { FollowedDocuments } from './followed-documents.ts'
import type { Note, Presence } from './message.ts'
import type { PeerNetwork } from './network.ts'

type States = PeersFrame['peers']
type PresentNote = Extract<Note, { readonly kind: 'present' }>
type EventNote = Extract<Note, { readonly kind: 'event' }>

const GONE = new Uint8Array(0)

/** A placeholder session id for subscribing to a document's presence. It matches no real session. */
const NO_SESSION = ''

export class SharedPresence {
  readonly #network: PeerNetwork
  readonly #documents: FollowedDocuments
  /** For each document, maps the remote sessions to their servers. */
  readonly #remote = new Map<string, Map<string, string>>()
  readonly #unwatch = new Map<FollowedDocument, () => void>()

  constructor(network: PeerNetwork, documents: FollowedDocuments) {
    this.#network = network
    this.#documents = documents
  }

  follow(document: FollowedDocument): void {
    const { key, presence } = document
    const peers = (states: States): void => this.#send(this.#documents.serversOf(key), key, states)
    const event = ({ payload, ...sender }: SentEvent): void =>
      void this.#network.tell(this.#documents.serversOf(key), { kind: 'event', ...key, ...sender }, payload)
    this.#unwatch.set(document, presence.watch({ session: NO_SESSION, peers, event }))
  }

  leave(document: FollowedDocument): void {
    this.#unwatch.get(document)?.()
    this.#unwatch.delete(document)
    this.#remote.delete(nameOf(document.key))
  }

  /** Sends the current presence states to a server that has started following the document. */
  shared(server: string, { key, presence }: FollowedDocument): void {
    presence.watch({ session: NO_SESSION, peers: (states) => this.#send(new Set([server]), key, states) })()
  }

  #send(servers: ReadonlySet<string>, key: DocumentKey, states: States): void {
    const remote = this.#remote.get(nameOf(key))
    const own = states.filter(({ session }) => !remote?.has(session))
    for (const { session, state } of states) if (state.length === 0) remote?.delete(session)
    if (own.length === 0 || servers.size === 0) return
    const peers = own.map(
      ({ session, node, state }): Presence => [session, node, Buffer.from(state).toString('base64')],
    )
    this.#network.tell(servers, { kind: 'present', ...key, peers })
  }

  told(server: string, { tenant, id, peers }: PresentNote): void {
    const document = this.#documents.own({ tenant, id })
    if (document === undefined) return
    const name = nameOf(document.key)
    const remote = this.#remote.get(name) ?? new Map<string, string>()
    this.#remote.set(name, remote)
    for (const [session, node, state] of peers) {
      if (state !== '') remote.set(session, server)
      document.presence.set(session, node, Buffer.from(state, 'base64'))
    }
  }

  /** Delivers a peer's event to local clients only. The event is dropped if it exceeds the rate limit. */
  event({ tenant, id, session, node, who }: EventNote, payload: Uint8Array): void {
    const board = this.#documents.own({ tenant, id })?.presence
    if (board !== undefined) PresenceBoard.broadcast(board, { session, node, who, payload }, NO_SESSION)
  }

  /** Removes the presence of all sessions on a disconnected server. */
  disconnected(server: string): void {
    for (const document of this.#unwatch.keys()) this.left(server, document)
  }

  /** Removes a peer's sessions from one document. A peer sends no presence updates once it stops following. */
  left(server: string, { key, presence }: FollowedDocument): void {
    for (const [session, at] of this.#remote.get(nameOf(key)) ?? []) {
      if (at === server) presence.set(session, '', GONE)
    }
  }
}
