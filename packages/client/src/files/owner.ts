/**
 * Tracks which user owns which files. All clients of an origin share one file database, so each file has a scope that
 * identifies the device, the tenant, the client's storage and the user.
 */

import type { Turn } from '../connection/device-user.ts'
import type { ClientContext } from '../document/context.ts'
import { usableStorage } from '../local/storage-error.ts'
import type { FileLedger } from './ledger.ts'
import { hasCopyOf, wasAddedHere } from './migrations/earlier-files.ts'
import { isFull } from './room.ts'
import { type KeptFile, nameOfKey } from './storage.ts'

export interface OwnFiles {
  readonly scope: string
  readonly files: readonly KeptFile[]
}

/** Ranks duplicate records of a file, from highest to lowest: unsent (newest first), uploaded, downloaded. */
const rankOf = ({ upload, storeId }: KeptFile): number =>
  upload ? (upload.isAgain ? 0 : upload.addedMs) : storeId ? -1 : -2

export class FileOwner {
  readonly #context: ClientContext
  readonly #ledger: FileLedger
  readonly #isShared: boolean
  /** Files that an earlier release stored and that are known to belong to another user, by scope and key. */
  readonly #foreign = new Set<string>()
  #claimed: Promise<unknown> = Promise.resolve()
  /** True while waiting for the server to reveal who added an unsent file. */
  isUndecided = false

  /** @param isShared whether other clients keep their files in the same storage. */
  constructor(context: ClientContext, ledger: FileLedger, isShared: boolean) {
    this.#context = context
    this.#ledger = ledger
    this.#isShared = isShared
  }

  /** Returns the current user's scope. Waits for the client's storage, which records the last user. */
  async scope(): Promise<string> {
    await usableStorage(this.#context)
    return this.#scopeOf(this.#context.person)
  }

  /** Returns a user's files, including any that remain in the scope used before the first sign-in. */
  async filesOf({ person }: Turn): Promise<readonly KeptFile[]> {
    const scopes = [this.#scopeOf(person), this.#scopeOf(undefined)]
    return (await this.#ledger.list()).filter(({ scope }) => scopes.includes(scope))
  }

  /** Returns the other storage scopes from which the current user may read a document's files. */
  async formerScopes(document: string): Promise<readonly string[]> {
    const { nodeId, tenant } = this.#context
    const scopes = this.#ownScopes()
    return (await hasCopyOf(this.#context, document)) ? [...scopes, JSON.stringify([nodeId, tenant])] : scopes
  }

  /** Moves files that the current user added under other scopes into their own scope. Returns the user's files. */
  claim(): Promise<OwnFiles> {
    const done = this.#claimed.then(() => this.#claim())
    this.#claimed = done.catch(() => {
      // Ignore the error here: `done` is returned to the caller.
    })
    return done
  }

  async #claim(): Promise<OwnFiles> {
    await usableStorage(this.#context)
    const scope = this.#scopeOf(this.#context.person)
    let isUndecided = false
    for (const file of await this.#ledger.list()) {
      const isOwn = file.scope !== scope && (await this.#wasAdded(file, scope))
      isUndecided ||= isOwn === undefined
      if (scope !== this.#scopeOf(this.#context.person)) return this.#claim()
      if (isOwn) await this.#move(file, scope)
    }
    this.isUndecided = isUndecided
    return { scope, files: (await this.#ledger.list()).filter((file) => file.scope === scope) }
  }

  async #move(file: KeptFile, scope: string): Promise<void> {
    const moved = { ...file, scope }
    const merge = (kept = moved): KeptFile => (rankOf(kept) < rankOf(file) ? moved : kept)
    try {
      await this.#ledger.put(moved, merge, await this.#ledger.content(file))
    } catch (error) {
      if (isFull(error) && (await this.#ledger.moveLater(file, scope))) return
      throw error
    }
    // Keep the old record if the file was added again meanwhile. The next claim moves it.
    await this.#ledger.remove(file, (kept) => rankOf(kept) <= rankOf(file))
  }

  /** Returns whether this user added a file that is in another scope, or undefined if not yet known. */
  async #wasAdded(file: KeptFile, scope: string): Promise<boolean | undefined> {
    const { nodeId, tenant, person, session } = this.#context
    // Downloaded files are never moved.
    if (file.upload === undefined && file.storeId === undefined) return false
    if (this.#ownScopes().includes(file.scope)) return true
    // Without storage, the user is unknown until the server identifies them.
    const isOfThisClient = file.scope.startsWith(this.#scopeOf('').replace(/""]$/, ''))
    if (isOfThisClient && file.upload !== undefined && person === undefined && !session.online) return undefined
    const name = scope + nameOfKey(file)
    if (!this.#isShared || file.scope !== JSON.stringify([nodeId, tenant]) || this.#foreign.has(name)) return false
    const isOwn = await wasAddedHere(this.#context, file)
    if (isOwn === false) this.#foreign.add(name)
    return isOwn
  }

  /**
   * Returns other scopes that certainly belong to this user: from before the server named them, and from earlier
   * releases.
   */
  #ownScopes(): string[] {
    const { nodeId, tenant, scope, person, storageName } = this.#context
    const scopes = [JSON.stringify([nodeId, `${tenant}\n${person}`])]
    if (person !== undefined) scopes.push(this.#scopeOf(undefined))
    // A page without a storage kept its files here, and now has the default storage.
    if (storageName === tenant) scopes.push(JSON.stringify([nodeId, tenant, null, person ?? null]))
    if (scope === tenant && !this.#isShared) scopes.push(JSON.stringify([nodeId, tenant]))
    return scopes
  }

  #scopeOf(person: string | undefined): string {
    const { nodeId, tenant, scope, storageName = null } = this.#context
    return JSON.stringify([nodeId, tenant, storageName, person ?? (scope === tenant ? null : scope)])
  }
}
