/**
 * Tracks the device's user, as reported by the server on each connection. Each user has separate documents, actors and
 * unsent edits in the storage. Data stored before any user was known belongs to the first user.
 */
import type { Store } from '@joinery/sync'
import { userName } from '../local/records.ts'
import { type WriteContext, WriteLoop } from '../local/write-loop.ts'

interface Users {
  readonly first: string
  readonly last: string
}

/** The period from one user's sign-in until another user signs in. */
export interface Turn {
  /** The signed-in user. Undefined until identified by the application, the storage or the server. */
  person: string | undefined
  isOver?: true
}

export interface DeviceUserOptions extends WriteContext {
  readonly tenant: string
  /** The user, if the application knows it before connecting. */
  readonly subject: string | undefined
  /** Locks the stored user record against other tabs. Resolves to a function that unlocks it. */
  readonly lock: () => Promise<() => void> | undefined
  /** Called when a different user signs in. */
  readonly onTurn: () => void
}

export class DeviceUser {
  readonly #options: DeviceUserOptions
  #store: Store | undefined
  #first: string | undefined
  /** Whether the storage is in use and had no recorded user when it was opened. */
  #isUnclaimed = false
  turn: Turn
  /** Stores the user record. Without it, the next client would give this user's data to someone else. */
  readonly writes: WriteLoop

  constructor(options: DeviceUserOptions) {
    this.#options = options
    this.#first = options.subject
    this.turn = { person: options.subject }
    this.writes = new WriteLoop(options, () => this.#write())
  }

  /** Returns a user's storage scope, used in place of the tenant. Tenant names cannot contain a line break. */
  scopeOf({ person }: Turn): string {
    const { tenant } = this.#options
    return person === undefined || person === this.#first ? tenant : `${tenant}\n${person}`
  }

  /** Loads the device's first and last user. If the current user is unknown, assumes that it is the last user. */
  async resume(store: Store): Promise<void> {
    this.#store = store
    const stored = await this.#read(store)
    this.turn.person ??= stored?.last
    this.#isUnclaimed = this.turn.person === undefined
    if (this.turn.person === stored?.last) return
    // Record the user before reading any document: another tab may be about to claim the data for someone else.
    await this.#tryToWrite()
  }

  /**
   * Sets the user reported by the server; `subject` is empty for plain API keys. Returns a promise if the owner of the
   * open documents is not known yet. In that case, call this method again once it resolves.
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
    void this.writes.request()
  }

  /** Assigns the open documents to the first user, who may have signed in through another tab meanwhile. */
  async #claim(subject: string): Promise<void> {
    await this.#tryToWrite(subject)
    this.#isUnclaimed = false
    this.turn.person ??= this.#first
  }

  #tryToWrite(person?: string): Promise<void> {
    return this.#write(person).catch(() => {
      // Retry in the background, where failures are reported.
      void this.writes.request()
    })
  }

  /** Reads the stored record of the device's first and last user. */
  async #read(store: Pick<Store, 'value'>): Promise<Users | undefined> {
    const text = await store.value(userName(this.#options.tenant))
    if (text === undefined) return undefined
    const stored = JSON.parse(text) as Users
    this.#first = stored.first
    return stored
  }

  async #write(person?: string): Promise<void> {
    const store = this.#store
    if (!store) return
    const unlock = await this.#options.lock()
    try {
      await this.#read(store)
      const last = person ?? this.turn.person
      this.#first ??= last
      await store.setValue(userName(this.#options.tenant), JSON.stringify({ first: this.#first, last }))
    } finally {
      unlock?.()
    }
  }
}
