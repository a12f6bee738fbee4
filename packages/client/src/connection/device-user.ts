/**
 * Who uses the device, as the server says with each connection. Each person has copies, actors and unsent edits of their own in the storage: nothing is ever
 * sent in the name of somebody else. The first person has what was there before anybody was known.
 */
import type { Store } from '@joinery/sync'
import { userName } from '../local/records.ts'

interface Users {
  readonly first: string
  readonly last: string
  /** Present once a second person has used the storage. */
  readonly isShared?: boolean
}

/** Repeats a write until it succeeds, and reports its failures. Rejects once the client is closed. */
type Persist = (write: () => Promise<void>) => Promise<void>

export class DeviceUser {
  readonly #tenant: string
  readonly #persist: Persist
  #store: Store | undefined
  #users: Users | undefined

  /** @param subject who uses the device, if the application knows before the server does. */
  constructor(tenant: string, subject: string | undefined, persist: Persist) {
    if (subject !== undefined) this.#users = { first: subject, last: subject }
    this.#persist = persist
    this.#tenant = tenant
  }

  get person(): string | undefined {
    return this.#users?.last
  }

  get isShared(): boolean {
    const { first, last, isShared = false } = this.#users ?? {}
    return isShared || first !== last
  }

  /** Names what the storage has for this person, in place of the tenant. No tenant has a line break in its name. */
  get scope(): string {
    const { first, last } = this.#users ?? {}
    return first === last ? this.#tenant : `${this.#tenant}\n${last}`
  }

  /** Reads who used the device last, unless the server was faster: then only who was the first. */
  async resume(store: Store): Promise<void> {
    this.#store = store
    const text = await store.value(userName(this.#tenant))
    const stored = text === undefined ? undefined : (JSON.parse(text) as Users)
    const last = this.#users?.last
    if (stored !== undefined) this.#users = stored
    if (last !== undefined && last !== stored?.last) this.#keep(last)
  }

  /** The server says who it is. Answers whether somebody else used the device before. */
  is(subject: string): boolean {
    const { scope } = this
    // Ordinary keys do not say who uses them.
    if (subject === (this.#users?.last ?? '')) return false
    this.#keep(subject)
    return this.scope !== scope
  }

  /** Without this record, the next client would give the documents and unsent edits of this person to somebody else. */
  #keep(last: string): void {
    const first = this.#users?.first ?? last
    this.#users = { first, last, ...((this.isShared || first !== last) && { isShared: true }) }
    this.#persist(async () => this.#store?.setValue(userName(this.#tenant), JSON.stringify(this.#users))).catch(() => {
      // The client was closed, and with it the storage.
    })
  }
}
