/** Keeps a room for each document with pages on this server, and shares members and signals with other servers. */
import type { DocumentKey } from '@joinery/sync'
import type { LeaveReason, ListedPage } from '@joinery/sync/internal'
import { nameOf } from '../../documents/document-name.ts'
import type { PeerNetwork } from '../../peers/network.ts'
import { signallingLimits } from './limits.ts'
import { type Member, Room } from './room.ts'

interface Signal {
  readonly kind: 'signal'
  readonly from: string
  readonly to: string
  readonly data: string
}

type RoomNote =
  /** Asks for the receiver's pages. */
  | { readonly kind: 'list' }
  | { readonly kind: 'page'; readonly listed: ListedPage }
  | { readonly kind: 'left'; readonly session: string; readonly reason: LeaveReason }
  | Signal

const FEATURE = 'signalling'

export class Rooms {
  readonly #rooms = new Map<string, Room>()
  readonly #network: PeerNetwork | undefined

  constructor(network: PeerNetwork | undefined) {
    this.#network = network
    network?.watch({
      connected: (server) => this.#connected(server),
      disconnected: (server) => this.#disconnected(server),
      told: (server, note) => {
        if (note.kind !== 'feature' || note.feature !== FEATURE || !network.isConnected(server)) return
        const room = this.#rooms.get(nameOf(note))
        if (room) this.#receive(server, room, note.content as RoomNote)
      },
    })
  }

  isFull(key: DocumentKey): boolean {
    return (this.#rooms.get(nameOf(key))?.on().length ?? 0) >= signallingLimits.pagesMax
  }

  /** Lists a page of this server, or updates its access. */
  set(key: DocumentKey, member: Member): void {
    const known = this.#rooms.get(nameOf(key))
    const room = known ?? new Room(key)
    this.#rooms.set(nameOf(key), room)
    if (known === undefined) this.#tell(room, { kind: 'list' })
    this.#tell(room, { kind: 'page', listed: member.listed })
    room.set(member)
  }

  remove(key: DocumentKey, session: string, reason: LeaveReason): void {
    const room = this.#rooms.get(nameOf(key))
    if (room === undefined) return
    this.#tell(room, { kind: 'left', session, reason })
    room.remove(session, reason)
    if (room.on().length === 0) this.#rooms.delete(nameOf(key))
  }

  /** Passes a signal to a page in the same document. Drops it if that page has left. */
  signal(key: DocumentKey, signal: Signal): void {
    const room = this.#rooms.get(nameOf(key))
    if (room === undefined) return
    deliver(room, signal)
    const servers = new Set(room.sessionsOf(signal.to).flatMap(({ server }) => server ?? []))
    if (servers.size > 0) this.#tell(room, signal, servers)
  }

  #receive(server: string, room: Room, note: RoomNote): void {
    if (note.kind === 'list') this.#tellPages(server, room)
    else if (note.kind === 'page') room.set({ listed: note.listed, server })
    else if (note.kind === 'left') room.remove(note.session, note.reason)
    else if (note.kind === 'signal') deliver(room, note)
  }

  #connected(server: string): void {
    for (const room of this.#rooms.values()) {
      this.#tell(room, { kind: 'list' }, [server])
      this.#tellPages(server, room)
    }
  }

  #disconnected(server: string): void {
    for (const room of this.#rooms.values())
      for (const { listed } of room.on(server)) room.remove(listed.session, 'gone')
  }

  #tellPages(server: string, room: Room): void {
    for (const { listed } of room.on()) this.#tell(room, { kind: 'page', listed }, [server])
  }

  #tell({ key }: Room, content: RoomNote, servers?: Iterable<string>): void {
    this.#network?.tell(servers ?? this.#network.connected(), { kind: 'feature', feature: FEATURE, ...key, content })
  }
}

function deliver(room: Room, { from, to, data }: Signal): void {
  for (const { send } of room.sessionsOf(to)) send?.({ kind: 'signal', from, data })
}
