/** Tracks which documents have subscribers on each server, so that updates go only to servers that need them. */
import type { DocumentKey } from '@joinery/sync'
import { nameOf } from '../documents/document-name.ts'
import type { FollowedDocument } from '../documents/peers.ts'
import type { Note } from './message.ts'
import type { PeerNetwork } from './network.ts'

type FollowsNote = Extract<Note, { readonly kind: 'follows' }>

const NOBODY: ReadonlySet<string> = new Set()

export class FollowedDocuments {
  readonly #network: PeerNetwork
  readonly #own = new Map<string, FollowedDocument>()
  readonly #servers = new Map<string, Set<string>>()
  /** Local subscription changes from this event loop turn that have not been sent to the peers yet. */
  readonly #changed: FollowsNote['documents'][number][] = []

  constructor(network: PeerNetwork) {
    this.#network = network
  }

  /** Returns the document if it has subscribers on this server. */
  own(key: DocumentKey): FollowedDocument | undefined {
    return this.#own.get(nameOf(key))
  }

  /** Returns the other servers on which a document has subscribers. */
  serversOf(key: DocumentKey): ReadonlySet<string> {
    return this.#servers.get(nameOf(key)) ?? NOBODY
  }

  /** Marks a document as followed on this server. Returns false if it already was. */
  add(document: FollowedDocument): boolean {
    const name = nameOf(document.key)
    if (this.#own.get(name) === document) return false
    this.#own.set(name, document)
    this.#tell(document.key, true)
    return true
  }

  /** Marks a document as no longer followed on this server. Returns false if it was not followed. */
  remove(document: FollowedDocument): boolean {
    const name = nameOf(document.key)
    if (this.#own.get(name) !== document) return false
    this.#own.delete(name)
    this.#tell(document.key, false)
    return true
  }

  #tell({ tenant, id }: DocumentKey, isFollowed: boolean): void {
    if (this.#changed.length === 0) this.#network.scheduler.soon(() => this.#flush())
    this.#changed.push([tenant, id, isFollowed])
  }

  #flush(): void {
    this.#send(this.#network.connected(), this.#changed.splice(0))
  }

  #send(servers: readonly string[], documents: FollowsNote['documents']): void {
    const { followedPerMessageMax } = this.#network.limits
    for (let at = 0; at < documents.length; at += followedPerMessageMax) {
      this.#network.tell(servers, { kind: 'follows', documents: documents.slice(at, at + followedPerMessageMax) })
    }
  }

  connected(server: string): void {
    this.#send(
      [server],
      [...this.#own.values()].map(({ key: { tenant, id } }) => [tenant, id, true]),
    )
  }

  disconnected(server: string): void {
    for (const [name, servers] of this.#servers) {
      if (servers.delete(server) && servers.size === 0) this.#servers.delete(name)
    }
  }

  /** Applies a peer's `follows` message. Returns its entries for the documents that are also followed locally. */
  told(server: string, { documents }: FollowsNote): readonly (readonly [FollowedDocument, boolean])[] {
    const shared: (readonly [FollowedDocument, boolean])[] = []
    for (const [tenant, id, isFollowed] of documents) {
      const name = nameOf({ tenant, id })
      const servers = this.#servers.get(name) ?? new Set<string>()
      if (isFollowed) servers.add(server)
      else servers.delete(server)
      if (servers.size === 0) this.#servers.delete(name)
      else this.#servers.set(name, servers)
      const own = this.#own.get(name)
      if (own !== undefined) shared.push([own, isFollowed])
    }
    return shared
  }
}
