/**
 * Who uses the device, as the server says with each connection. Each person has copies, actors and unsent edits of
 * their own in the storage. The first person has what was there before anybody was known.
 */
import type { Store } from '@joinery/sync'
import { userName } from '../local/records.ts'

interface Users {
  readonly first: string
  readonly last: string
  /** Present once a second person has used the storage. */
  readonly isShared?: boolean
}

/** The time from one person's sign-in to the next one's. */
export interface Turn {
  /** Undefined until the application, the storage or the server has named anybody. */
  person: string | undefined
  isOver?: true
}

export interface DeviceUserOptions {
  readonly tenant: string
  /** Who uses the device, if the application knows before the server does. */
  readonly subject: string | undefined
  /** Repeats a write until it succeeds, and reports its failures. Rejects once the client is closed. */
  readonly persist: (write: () => Promise<void>) => Promise<void>
  /** Keeps other tabs from the record until the returned function is called. */
  readonly lock: () => Promise<() => void> | undefined
  /** Another turn has begun. */
  readonly onTurn: () => void
}

export class DeviceUser {
  readonly #options: DeviceUserOptions
  #store: Store | undefined
  #first: string | undefined
  /** Whether a second person has used the storage. */
  isShared = false
  turn: Turn

  constructor(options: DeviceUserOptions) {
    this.#options = options
    this.#first = options.subject
    this.turn = { person: options.subject }
  }

  /** Names what the storage has for a person, in place of the tenant. No tenant has a line break in its name. */
  scopeOf({ person }: Turn): string {
    const { tenant } = this.#options
    return person === this.#first ? tenant : `${tenant}\n${person}`
  }

  /** Reads who used the device first and, unless the person is known already, who used it last. */
  async resume(store: Store): Promise<void> {
    this.#store = store
    const stored = await this.#read()
    this.turn.person ??= stored?.last
    if (this.turn.person === stored?.last) return
    // Before any document is read: another tab may be about to give the first scope to somebody else.
    await this.#write().catch(() => {
      // Repeated in the background, which reports the failure.
      this.#keep()
    })
  }

  /** The server says who it is. Ordinary keys do not say who uses them. */
  is(subject: string): void {
    const { turn } = this
    if (subject === (turn.person ?? '')) return
    this.#first ??= subject
    if (turn.person === undefined) turn.person = subject
    else this.#begin(subject)
    this.#keep()
  }

  #begin(person: string | undefined): void {
    this.isShared = true
    this.turn.isOver = true
    this.turn = { person }
    this.#options.onTurn()
  }

  /** Without the record, the next client would give this person's documents and unsent edits to somebody else. */
  #keep(): void {
    this.#options
      .persist(() => this.#write(true))
      .catch(() => {
        // The client was closed, and with it the storage.
      })
  }

  /** @param isInUse whether documents may have been read from the storage. */
  async #read(isInUse = false): Promise<Users | undefined> {
    const text = await this.#store?.value(userName(this.#options.tenant))
    if (text === undefined) return undefined
    const stored = JSON.parse(text) as Users
    const { turn } = this
    const { person } = turn
    const isTaken = isInUse && person === this.#first && person !== stored.first
    this.#first = stored.first
    this.isShared ||= stored.isShared === true || stored.first !== stored.last
    if (isTaken) {
      // Somebody else was the first, in another tab. The documents that are open here are theirs.
      turn.person = stored.first
      this.#begin(person)
    }
    return stored
  }

  async #write(isInUse = false): Promise<void> {
    const store = this.#store
    if (store === undefined) return
    const unlock = await this.#options.lock()
    try {
      await this.#read(isInUse)
      const [first, last] = [this.#first, this.turn.person]
      this.isShared ||= first !== last
      const users = { first, last, ...(this.isShared && { isShared: true }) }
      await store.setValue(userName(this.#options.tenant), JSON.stringify(users))
    } finally {
      unlock?.()
    }
  }
}
