/** Coordinates documents between servers: routes each document's writes to one "home" server and relays its changes. */

import { isSnapshot } from '@joinery/core'
import type { DocumentHead, DocumentKey, LogEntry, Submission, Verdict } from '@joinery/sync'
import type { AccessLease } from '../access/lease.ts'
import type { Writes } from '../api/writer.ts'
import type { ServiceContext } from '../documents/context.ts'
import { labelOf, nameOf } from '../documents/document-name.ts'
import { reach, type StoredNews, takeNews } from '../documents/other-servers.ts'
import type { FollowedDocument, Peers, Submit } from '../documents/peers.ts'
import type { DocumentRegistry } from '../documents/registry.ts'
import { TooLong } from './calls.ts'
import { EditRoute } from './edit-route.ts'
import { FollowedDocuments } from './followed-documents.ts'
import { carryOut, type ForwardedWritesOptions, forwarded } from './forwarded-writes.ts'
import { Guest, GuestChanges, verdictOf } from './guest-changes.ts'
import { homeOf } from './home.ts'
import { LateNews } from './late-news.ts'
import type { Call, ChangesAnswer, Note, SentEntry } from './message.ts'
import type { PeerEvents, PeerNetwork } from './network.ts'
import { RefCounted } from './ref-counted.ts'
import { SharedPresence } from './shared-presence.ts'

export interface DocumentPeersOptions extends Pick<ServiceContext, 'store' | 'observer' | 'hooks' | 'onWarning'> {
  readonly network: PeerNetwork
  readonly lease?: Pick<AccessLease, 'isValid'> | undefined
  /** Getters for components that are created after this object, but before the first message arrives. */
  readonly registry: () => DocumentRegistry
  readonly writes: () => Parameters<typeof carryOut>[0]
  readonly isDraining: () => boolean
  readonly newKey: () => string
}

export class DocumentPeers implements Peers, PeerEvents {
  readonly #options: DocumentPeersOptions
  readonly #followed: FollowedDocuments
  readonly #presence: SharedPresence
  readonly #guests: GuestChanges
  readonly #late: LateNews
  readonly #storing = new WeakMap<FollowedDocument, Submit>()
  readonly #underWay = new Set<Promise<Verdict>>()
  /** Numeric ids for the sessions whose changes are being forwarded to other servers. */
  readonly #sources: RefCounted<object, number>
  readonly #numbered = new Map<number, object>()
  #lastSource = 0

  constructor(options: DocumentPeersOptions) {
    const { network, registry } = options
    this.#options = options
    this.#followed = new FollowedDocuments(network)
    this.#presence = new SharedPresence(network, this.#followed)
    this.#guests = new GuestChanges({
      registry,
      storing: (document) => this.#storing.get(document) as Submit,
      soon: (task) => network.scheduler.soon(task),
    })
    const { scheduler, limits } = network
    const reach = (key: DocumentKey, version: number): void => void this.#reach(key, version)
    this.#late = new LateNews({ scheduler, newsMsMax: limits.newsMsMax, reach })
    this.#sources = new RefCounted((source) => {
      this.#lastSource += 1
      this.#numbered.set(this.#lastSource, source)
      return this.#lastSource
    })
    network.serve(this)
  }

  /**
   * Returns the server that should store a write, or undefined for this server. If the document has subscribers, only
   * their servers are candidates, so a document used through a single server is also written there.
   */
  #homeOf(key: DocumentKey): string | undefined {
    const { network, isDraining } = this.#options
    if (isDraining()) return undefined
    const following = [...this.#followed.serversOf(key)].filter((server) => network.answers(server))
    const isOwn = this.#followed.own(key) !== undefined
    if (isOwn && following.length === 0) return undefined
    const others = following.length > 0 ? following : network.connected().filter((server) => network.answers(server))
    const home = homeOf(nameOf(key), isOwn || following.length === 0 ? [...others, network.self] : others)
    return home === network.self ? undefined : home
  }

  routed(document: FollowedDocument, store: Submit): Submit {
    this.#storing.set(document, store)
    const { key } = document
    const { messageBytesMax } = this.#options.network.limits
    const { registry } = this.#options
    const route = new EditRoute({
      store,
      // Store recovered data locally, because this server coordinates the recovery and may have to suspend grants.
      homeFor: ({ payload }) =>
        payload.length > messageBytesMax / 2 || isSnapshot(payload) || document.isLost ? undefined : this.#homeOf(key),
      forward: (server, submission) => this.#forward(server, key, submission),
      // Evict the document: only the server that writes it needs it in memory.
      onMoved: () => void registry().locked(key, async () => registry().drop(key)),
    })
    return async (submission) => {
      document.retain()
      const verdict = route.submit(submission)
      this.#underWay.add(verdict)
      try {
        return await verdict
      } finally {
        this.#underWay.delete(verdict)
        document.release()
      }
    }
  }

  async #forward(server: string, key: DocumentKey, { principal, type, payload, source }: Submission): Promise<Verdict> {
    const number = this.#sources.take(source)
    try {
      const call: Call = { kind: 'changes', ...key, type, principal, source: number }
      return verdictOf((await this.#ask(server, call, payload)) as ChangesAnswer)
    } finally {
      if (this.#sources.release(source)) this.#numbered.delete(number)
    }
  }

  async #ask(server: string, call: Call, body?: Uint8Array): Promise<unknown> {
    const { network, observer, onWarning } = this.#options
    const door = call.kind === 'changes' ? 'session' : 'http'
    try {
      const answer = await network.ask(server, call, body)
      observer?.forwarded?.(door, true)
      return answer
    } catch (error) {
      if (!(error instanceof TooLong)) {
        observer?.forwarded?.(door, false)
        onWarning?.(`the home of a document did not store a write, so this server does (home: ${server})`, error)
      }
      throw error
    }
  }

  /** Wraps the write methods so that each write is forwarded to the server responsible for the document. */
  forwarding(writer: Writes): Writes {
    const options = this.#forwardingOptions()
    return {
      put: forwarded('put', (...asked) => writer.put(...asked), options),
      ops: forwarded('ops', (...asked) => writer.ops(...asked), options),
      remove: forwarded('remove', (...asked) => writer.remove(...asked), options),
    }
  }

  #forwardingOptions(): ForwardedWritesOptions {
    return {
      newKey: this.#options.newKey,
      homeOf: (tenant, id) => this.#homeOf({ tenant, id }),
      ask: (server, call) => this.#ask(server, call),
      reach: (key, version) => this.#reach(key, version),
    }
  }

  /** Brings the local document up to `version`, so that clients of this server can read their own writes. */
  async #reach(key: DocumentKey, version: number): Promise<void> {
    const { store, registry, hooks, onWarning } = this.#options
    await reach(key, version, { store, registry: registry(), hooks }).catch((error: unknown) => {
      registry().drop(key)
      onWarning?.(`${labelOf(key)} could not be brought up to date`, error)
    })
  }

  /** Resolves when all pending submissions have settled. */
  async settled(): Promise<void> {
    // biome-ignore lint/plugin: the server that forwarded a write gets its result.
    await Promise.allSettled([...this.#underWay])
  }

  followed(document: FollowedDocument): void {
    if (this.#followed.add(document)) this.#presence.follow(document)
  }

  idle(document: FollowedDocument): void {
    if (this.#followed.remove(document)) this.#presence.leave(document)
  }

  stored(head: DocumentHead, entries: readonly LogEntry[], sources: readonly object[] | undefined): void {
    const servers = this.#followed.serversOf(head.key)
    if (servers.size === 0) return
    const sent = entries.map(({ version, position, attributes, change }, i): SentEntry => {
      const source = sources?.[i]
      return { version, position, attributes, bytes: change.length, ...(source instanceof Guest && source) }
    })
    const bytes = Buffer.concat(entries.map(({ change }) => change))
    const { network } = this.#options
    // If the changes exceed the message limit, send only the head; the peers then read them from the store.
    if (!network.tell(servers, { kind: 'stored', head, entries: sent }, bytes)) {
      network.tell(servers, { kind: 'stored', head, entries: [] })
    }
  }

  expects(key: DocumentKey, version: number, seat: string | undefined): boolean {
    if (seat === undefined || !this.#options.network.isConnectedAt(seat) || this.#followed.own(key) === undefined)
      return false
    this.#late.expect(key, version)
    return true
  }

  connected(server: string): void {
    // Tell the peer to discard what it knows about this server, in case it missed a brief disconnection.
    this.#options.network.tell([server], { kind: 'begin' })
    this.#followed.connected(server)
  }

  disconnected(server: string): void {
    this.#followed.disconnected(server)
    this.#presence.disconnected(server)
    // The peer's last changes may not have arrived, so read them from the store.
    this.#late.readNow()
  }

  asked(server: string, call: Call, body: Uint8Array): Promise<unknown> {
    return call.kind === 'changes'
      ? this.#guests.store(server, call, body.slice())
      : carryOut(this.#options.writes(), call)
  }

  told(server: string, note: Note, body: Uint8Array): void {
    switch (note.kind) {
      case 'begin':
        this.disconnected(server)
        this.#followed.connected(server)
        break
      case 'follows':
        for (const [document, isFollowed] of this.#followed.told(server, note)) {
          if (isFollowed) this.#presence.shared(server, document)
          else this.#presence.left(server, document)
        }
        this.#tellHeads(server, note)
        break
      case 'present':
        this.#presence.told(server, note)
        break
      case 'event':
        this.#presence.event(note, body)
        break
      case 'stored':
        this.#take(note, body)
        break
      case 'feature':
        // The feature has its own listener.
        break
    }
  }

  /** Sends a peer the heads of documents it has just subscribed to, so that it can detect changes it has missed. */
  #tellHeads(server: string, { documents }: Extract<Note, { readonly kind: 'follows' }>): void {
    const { network, registry } = this.#options
    for (const [tenant, id, isFollowed] of documents) {
      const head = isFollowed ? registry().peek({ tenant, id })?.head : undefined
      if (head !== undefined) network.tell([server], { kind: 'stored', head, entries: [] })
    }
  }

  #take({ head, entries }: Extract<Note, { readonly kind: 'stored' }>, body: Uint8Array): void {
    const { store, registry, network, onWarning, hooks } = this.#options
    let at = 0
    const stored = entries.map(({ version, position, attributes, bytes }): LogEntry => {
      at += bytes
      const change = body.slice(at - bytes, at)
      return { key: head.key, incarnation: head.incarnation, version, position, attributes, change }
    })
    // Look up the sessions now, because their ids are released when the peer's response arrives.
    const sources = entries.map(({ source }) =>
      source?.[0] === network.self ? this.#numbered.get(source[1]) : undefined,
    )
    const news: StoredNews = { head, entries: stored, sources }
    const into = { store, registry: registry(), hooks }
    // If the lease on cached permissions has expired, read the changes from the store, which renews the lease.
    const taken = this.#options.lease?.isValid === false ? reach(head.key, head.version, into) : takeNews(news, into)
    taken.catch((error: unknown) => onWarning?.(`a peer update to ${labelOf(head.key)} could not be applied`, error))
  }

  counted(running: number, unreachable: number): void {
    this.#options.observer?.servers?.(running, unreachable)
  }

  warning(message: string, cause: unknown): void {
    this.#options.onWarning?.(message, cause)
  }
}
