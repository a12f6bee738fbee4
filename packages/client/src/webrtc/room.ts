/** The other pages of one document, as the server lists them on the signalling channel. */
import { type Dot, decodeUtf8, encodeUtf8, replicaOf, type VersionVector } from '@joinery/core'
import {
  type DocumentSession,
  type ExtensionFrame,
  type IceServer,
  type LeaveReason,
  type ListedPage,
  type SignallingMessage,
  type SignallingRequest,
  signallingChannel,
} from '@joinery/sync/internal'
import type { PeerState } from '../presence/presence-state.ts'
import type { DocumentSource, ProvisionalDocument } from '../provisional/types.ts'
import type { SigningCourier } from './courier.ts'
import { Device } from './device.ts'
import { countersOf } from './inbox.ts'
import type { WebRtcLimits } from './limits.ts'
import { Member, type MemberOwner } from './member.ts'
import type { Mesh } from './mesh.ts'
import type { Route } from './peer.ts'
import { MergedPresence } from './presence.ts'

interface RoomOptions {
  readonly mesh: Mesh
  readonly courier: SigningCourier
  /** The server derives this page's id from it. */
  readonly secret: string
  readonly onClose: () => void
}

export class Room implements DocumentSource, MemberOwner {
  readonly document: ProvisionalDocument
  readonly courier: SigningCourier
  readonly limits: WebRtcLimits
  readonly #options: RoomOptions
  readonly #members = new Map<string, Member>()
  readonly #presence = new MergedPresence()
  readonly #device: Device
  /** The session of the latest subscription, until its connection is lost. */
  #session: DocumentSession | undefined
  /** Set while the subscription lasts, if the server has extension channels. */
  #handle: number | undefined
  #hasJoined = false
  #self = ''
  #iceServers: IceServer[] = []
  #isScheduled = false
  #isClosed = false

  constructor(document: ProvisionalDocument, options: RoomOptions) {
    this.document = document
    this.courier = options.courier
    this.limits = options.mesh.limits
    this.#options = options
    this.#device = new Device(document.options, () => this.schedule())
  }

  onSynced(session: DocumentSession, handle: number): void {
    const { mesh } = this.#options
    if (this.#isClosed || this.#handle !== undefined || session.welcome === undefined) return
    this.#session = session
    this.#handle = handle
    for (const member of this.#members.values()) member.pause()
    this.#join()
    mesh.announce(session.welcome)
  }

  onSuspended(): void {
    this.#handle = undefined
    this.#hasJoined = false
    this.#presence.clearFromServer()
    for (const member of this.#members.values()) member.unconfirm()
    this.schedule()
  }

  onFrame({ channel, payload }: ExtensionFrame): void {
    if (channel !== signallingChannel || this.#isClosed) return
    this.#receive(JSON.parse(decodeUtf8(payload)))
    this.schedule()
  }

  onProgress(): void {
    this.schedule()
  }

  onWithdrawn(from: readonly Dot[]): void {
    for (const member of this.#members.values()) member.withdraw(from)
  }

  onPresent(state: Uint8Array): void {
    this.#device.present(state)
  }

  mergePeers(peers: readonly PeerState[]): readonly PeerState[] {
    this.#presence.addFromServer(peers)
    return this.#presenceUpdates()
  }

  routeTo(to: string): Route {
    return { iceServers: this.#iceServers, send: (data) => this.#request({ kind: 'signal', to, data }) }
  }

  wasChangedOutside(since: VersionVector): boolean {
    const pages = new Set(Array.from(this.#members.values(), ({ listed }) => listed.node))
    pages.add(this.document.options.context.nodeId)
    return [...this.document.version().entries()].some(
      ([actor, last]) => last > since.get(actor) && !pages.has(replicaOf(actor)),
    )
  }

  schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    queueMicrotask(() => {
      this.#isScheduled = false
      this.#advance()
    })
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#request({ kind: 'leave' })
    this.#removeAll()
    this.schedule()
    this.#device.close()
    this.#options.onClose()
  }

  #join(): void {
    if (this.#hasJoined || this.#isClosed || this.#handle === undefined || !this.#device.connects) return
    this.#hasJoined = true
    this.#request({ kind: 'join', secret: this.#options.secret })
  }

  #receive(message: SignallingMessage): void {
    switch (message.kind) {
      case 'ice':
        this.#iceServers = message.servers
        break
      case 'joined':
        if (message.page !== this.#self) this.#removeAll()
        this.#self = message.page
        break
      case 'page':
        if (message.node !== this.document.options.context.nodeId) this.#list(message)
        break
      case 'left':
        this.#left(message.page, message.reason)
        break
      case 'signal':
        this.#members.get(message.from)?.peer.onSignal(message.data)
        break
      case 'refused':
        this.#options.mesh.onError(new Error(message.message))
        break
    }
  }

  #list(listed: ListedPage): void {
    const member =
      this.#members.get(listed.page) ?? new Member(listed, this.#options.mesh.peer(this.#self, listed), this)
    this.#members.set(listed.page, member)
    member.confirm(listed)
  }

  #left(page: string, reason: LeaveReason): void {
    const member = this.#members.get(page)
    if (member === undefined) return
    if (reason === 'gone') member.pause()
    else this.#remove(member)
    if (reason !== 'revoked') return
    this.document.withdraw(countersOf(member.listed.node, this.document).map(([actor]) => ({ actor, counter: 1 })))
  }

  #advance(): void {
    this.#join()
    if (this.#session && this.#session.welcome === undefined) {
      this.#session = undefined
      for (const member of this.#members.values()) member.onOffline()
    }
    const role = this.document.access?.role
    for (const member of this.#members.values()) {
      if (member.isOver || role === 'none') this.#remove(member)
      else member.advance(role === 'reader' ? undefined : this.#device.presence)
    }
    const updates = this.#presenceUpdates()
    if (updates.length > 0) this.document.options.onPeers(updates)
  }

  #presenceUpdates(): readonly PeerState[] {
    const direct = [...this.#members.values()].flatMap(({ presence }) => presence ?? [])
    return this.#presence.update(this.#device.share(direct))
  }

  #remove(member: Member): void {
    this.#members.delete(member.listed.page)
    member.close()
  }

  #removeAll(): void {
    for (const member of this.#members.values()) this.#remove(member)
  }

  #request(request: SignallingRequest): void {
    if (this.#handle === undefined || !this.#hasJoined) return
    const payload = encodeUtf8(JSON.stringify(request))
    this.#session?.send({ kind: 'request-extension', handle: this.#handle, channel: signallingChannel, payload })
  }
}
