/**
 * Who uses the device, as the server says with each connection. Each person has copies, actors and unsent edits of
 * their own in the storage. The first person has what was there before anybody was known.
 */
import type { Store } from '@joinery/sync'
import { userName } from '../local/records.ts'

interface Users {
  readonly first: string
  readonly last: string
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
  /** Whether the storage is in use, and had no record of anybody when it was opened. */
  #isUnclaimed = false
  turn: Turn

  constructor(options: DeviceUserOptions) {
    this.#options = options
    this.#first = options.subject
    this.turn = { person: options.subject }
  }

  /** Names what the storage has for a person, in place of the tenant. No tenant has a line break in its name. */
  scopeOf({ person }: Turn): string {
    const { tenant } = this.#options
    return person === undefined || person === this.#first ? tenant : `${tenant}\n${person}`
  }

  /** Reads who used the device first and, unless the person is known already, who used it last. */
  async resume(store: Store): Promise<void> {
    this.#store = store
    const stored = await this.read(store)
    this.turn.person ??= stored?.last
    this.#isUnclaimed = this.turn.person === undefined
    if (this.turn.person === stored?.last) return
    // Before any document is read: another tab may be about to give the first scope to somebody else.
    await this.#write().catch(() => {
      // Repeated in the background, which reports the failure.
      this.#keep()
    })
  }

  /**
   * The server says who it is. Ordinary keys do not say who uses them.
   * Returns a promise if it is not known yet whose the open documents are. Call it again when that has resolved.
   */
  is(subject: string): Promise<void> | undefined {
    const { turn } = this
    if (subject === (turn.person ?? '')) return
    if (this.#isUnclaimed) return this.#claim(subject)
    this.#first ??= subject
    if (turn.person === undefined) turn.person = subject
    else {
      turn.isOver = true
      this.turn = { person: subject }
      this.#options.onTurn()
    }
    this.#keep()
  }

  /** The open documents are the first person's, who may have signed in in another tab meanwhile. */
  async #claim(subject: string): Promise<void> {
    await this.#write(subject).catch(() => {
      // Repeated in the background, which reports the failure.
      this.#keep()
    })
    this.#isUnclaimed = false
    this.turn.person ??= this.#first
  }

  /** Without the record, the next client would give this person's documents and unsent edits to somebody else. */
  #keep(): void {
    this.#options
      .persist(() => this.#write())
      .catch(() => {
        // The client was closed, and with it the storage.
      })
  }

  /** Reads the record, which says whose the first scope is. */
  async read(store: Pick<Store, 'value'>): Promise<Users | undefined> {
    const text = await store.value(userName(this.#options.tenant))
    if (text === undefined) return undefined
    const stored = JSON.parse(text) as Users
    this.#first = stored.first
    return stored
  }

  async #write(person?: string): Promise<void> {
    const store = this.#store
    if (store === undefined) return
    const unlock = await this.#options.lock()
    try {
      await this.read(store)
      const last = person ?? this.turn.person
      this.#first ??= last
      await store.setValue(userName(this.#options.tenant), JSON.stringify({ first: this.#first, last }))
    } finally {
      unlock?.()
    }
  }
}
