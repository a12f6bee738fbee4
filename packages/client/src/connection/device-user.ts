/**
 * Tracks the device's user, whom their token names at once and the server on each connection. Each user has separate
 * documents, actors and unsent edits in the storage.
 */
import type { Store } from '@joinery/sync'
import { userName } from '../local/records.ts'
import { type WriteContext, WriteLoop } from '../local/write-loop.ts'
import { migrateUsers, type UsersFormat1 } from './migrations/users.ts'
import { type Claims, claimsOf } from './token-claims.ts'
import { hasPeople, nameOf, note, noUsers, ownerOf, tokenOf, type Users, type Who, whoIs } from './users.ts'

/** The period from one user's sign-in until another user signs in. */
export interface Turn extends Who {
  isOver?: true
}

export interface DeviceUserOptions extends WriteContext {
  readonly tenant: string
  /** The user, if the application knows it before connecting. */
  readonly subject: string | undefined
  /** Locks the stored user record against other tabs. Resolves to a function that unlocks it. */
  readonly lock: () => Promise<() => void> | undefined
  /** Resolves when nobody can be asked who the user is. */
  readonly unreachable: () => Promise<void>
  /** Called when a different user signs in. */
  readonly onTurn: () => void
}

export class DeviceUser {
  readonly #options: DeviceUserOptions
  #store: Store | undefined
  #users = noUsers()
  /** Those of the latest credential. */
  #claims: Claims = {}
  /** Whether the storage is in use and had no recorded user when it was opened. */
  #isUnclaimed = false
  /** The person whom the server has named last. */
  #named: string | undefined
  readonly #identified = Promise.withResolvers<void>()
  declare turn: Turn
  /** Stores the user record. Without it, the next client would give this user's data to someone else. */
  declare readonly writes: WriteLoop

  constructor(options: DeviceUserOptions) {
    this.#options = options
    this.turn = { person: options.subject }
    note(this.#users, this.turn)
    this.writes = new WriteLoop(options, () => this.#write())
  }

  /** Returns a user's storage scope, used in place of the tenant. Tenant names cannot contain a line break. */
  scopeOf(turn: Turn): string {
    const { tenant } = this.#options
    const name = nameOf(this.#users, turn)
    return name === undefined || name === this.#users.first ? tenant : `${tenant}\n${name}`
  }

  /** Loads the device's users. Waits to learn who the current one is, and assumes the last one if nobody can tell. */
  async resume(store: Store): Promise<void> {
    const { text, users } = await this.#read(store)
    if (hasPeople(users) && this.turn.person === undefined)
      await Promise.race([this.#identified.promise, this.#options.unreachable()])
    this.#store = store
    this.#users = users ?? this.#users
    const { turn } = this
    const { last } = this.#users
    if (turn.person === undefined)
      Object.assign(
        turn,
        turn.token ? ownerOf(this.#users, this.#claims) : whoIs(this.#users, last && (this.#named ?? last)),
      )
    this.#isUnclaimed = nameOf(this.#users, turn) === undefined
    if (this.#isUnclaimed) return
    note(this.#users, turn)
    // Record the user before reading any document: another tab may be about to claim the data for someone else.
    if (JSON.stringify(this.#users) !== text) await this.#tryToWrite()
  }

  /** Takes the credential of a connection that is about to be opened. Returns the user if it may be another one. */
  presents(credential: string): Who | undefined {
    const claims = claimsOf(credential)
    const who = ownerOf(this.#users, claims)
    if (who.token === undefined) return undefined
    this.#claims = claims
    this.#identified.resolve()
    if (this.#isUnclaimed) void this.#claim(who).then(() => this.#enter(ownerOf(this.#users, this.#claims)))
    else if (who.token !== this.turn.token) return this.#enter(who) ? who : undefined
    return undefined
  }

  /**
   * Sets the user whom the server has reported for a credential; `subject` is empty for plain API keys. Returns a
   * promise if the place of their data is not known yet. In that case, call this method again once it resolves.
   */
  is(subject: string, credential: string): Promise<void> | undefined {
    const { turn } = this
    this.#named = subject
    this.#identified.resolve()
    const who = { person: subject, token: tokenOf(claimsOf(credential)) }
    const isSameToken = who.token === turn.token
    if (subject === (turn.person ?? '') && (isSameToken || !(turn.person === undefined ? turn : who).token)) return
    const isNew = this.#isUnclaimed || (who.token !== undefined && !(subject in this.#users.names))
    if (isNew && this.#store) return this.#claim(who).then(() => note(this.#users, who))
    this.#enter(who)
  }

  /** Makes `who` the present user. Returns whether that has begun a turn. */
  #enter(who: Who): boolean {
    const { turn } = this
    note(this.#users, who)
    const name = nameOf(this.#users, turn)
    const isOther = name !== undefined && name !== nameOf(this.#users, who)
    if (isOther) {
      turn.isOver = true
      this.turn = { ...who }
      this.#options.onTurn()
    } else Object.assign(turn, who)
    void this.writes.request()
    return isOther
  }

  /** Records a user under the lock. Open documents belong to the first user, who may be another tab's by now. */
  async #claim(who: Who): Promise<void> {
    await this.#tryToWrite(who)
    if (this.#isUnclaimed) Object.assign(this.turn, whoIs(this.#users, this.#users.first))
    this.#isUnclaimed = false
  }

  #tryToWrite(who?: Who): Promise<void> {
    return this.#write(who).catch(() => {
      // Retry in the background, where failures are reported.
      void this.writes.request()
    })
  }

  async #read(store: Store): Promise<{ readonly text?: string; readonly users?: Users }> {
    const { tenant } = this.#options
    const text = await store.value(userName(tenant))
    if (text === undefined) return {}
    const stored = JSON.parse(text) as Users | UsersFormat1
    return { text, users: stored.format ? stored : await migrateUsers(store, tenant, stored) }
  }

  async #write(who?: Who): Promise<void> {
    const store = this.#store
    if (!store) return
    const unlock = await this.#options.lock()
    try {
      const { users = this.#users } = await this.#read(store)
      // Keep what this client has failed to store so far, unless another tab has decided otherwise.
      const [names, people] = [
        { ...this.#users.names, ...users.names },
        { ...this.#users.people, ...users.people },
      ]
      this.#users = { ...users, names, people }
      note(this.#users, who ?? this.turn)
      await store.setValue(userName(this.#options.tenant), JSON.stringify(this.#users))
    } finally {
      unlock?.()
    }
  }
}
