/** The pages of one document, on this server and on others. */
import type { DocumentKey } from '@joinery/sync'
import type { LeaveReason, ListedPage, SignallingMessage } from '@joinery/sync/internal'

export interface Member {
  readonly listed: ListedPage
  /** The server of the page, unless it is this one. */
  readonly server?: string
  /** Present for the pages of this server. */
  readonly send?: (message: SignallingMessage) => void
}

export class Room {
  readonly key: DocumentKey
  /** By session, oldest first. A page has two until the server notices that its earlier connection is dead. */
  readonly #members = new Map<string, Member>()

  constructor(key: DocumentKey) {
    this.key = key
  }

  /** Returns the members on another server, or by default on this one. */
  on(server?: string): Member[] {
    return [...this.#members.values()].filter((member) => member.server === server)
  }

  sessionsOf(page: string): Member[] {
    return [...this.#members.values()].filter(({ listed }) => listed.page === page)
  }

  /** Adds a member, or updates its access. */
  set(member: Member): void {
    const { session, page } = member.listed
    const others = this.#members.has(session) ? [] : [...this.#members.values()]
    this.#members.set(session, member)
    this.#announce(page, 'gone')
    for (const { listed } of others) {
      if (listed.page !== page && this.#members.has(listed.session)) member.send?.({ kind: 'page', ...listed })
    }
  }

  remove(session: string, reason: LeaveReason): void {
    const member = this.#members.get(session)
    this.#members.delete(session)
    if (member) this.#announce(member.listed.page, reason)
  }

  /** Tells the others of a page's latest session, or that it has left. */
  #announce(page: string, reason: LeaveReason): void {
    const latest = this.sessionsOf(page).at(-1)
    const message: SignallingMessage = latest ? { kind: 'page', ...latest.listed } : { kind: 'left', page, reason }
    for (const { listed, send } of this.#members.values()) if (listed.page !== page) send?.(message)
  }
}
