/** Runs the server: gives roles, restores backups and deletes the document. Tells the ledger what that may lose. */
import { migrate } from '@joinery/storage/archive'
import { memoryFiles } from '../../../packages/storage/src/files/memory.ts'
import type { Feature, Features } from '../history.ts'
import type { Edit, Ledger } from '../oracle/ledger.ts'
import { marksIn } from '../oracle/place.ts'
import type { Part } from '../runtime/damageable-store.ts'
import { Disk } from '../runtime/disk.ts'
import { environment, scheduler } from '../runtime/scheduler.ts'
import { DOCUMENT, KEY } from './schema.ts'
import type { Server } from './server.ts'

type Role = 'owner' | 'writer' | 'reader'

const PATH = `docs/${DOCUMENT}`
/** The status of a request that would leave the document without an owner. */
const LAST_OWNER = 409

export class Operator {
  /** Whether the server can lose changes, and with them roles or the whole document. */
  readonly expectsLosses: boolean
  /** Everybody who was ever made an owner. */
  readonly owners = new Set<string>()
  /** The users whose role has been lowered or has ended, until they are admitted again. */
  readonly revoked = new Map<string, 'reader' | undefined>()
  /** Everybody who was ever among them. */
  readonly everRevoked = new Set<string>()
  /** The users who are never admitted again. */
  readonly expelled = new Set<string>()
  hasLostChanges = false
  readonly #server: Server
  readonly #ledger: Ledger
  readonly #features: Features
  #backup: { readonly disk: Disk; readonly edits: readonly Edit[] } | undefined

  constructor(server: Server, ledger: Ledger, features: Features) {
    this.#server = server
    this.#ledger = ledger
    this.#features = features
    this.expectsLosses = features.has('restore') || features.has('damage')
  }

  /** Returns the role that a user should have now. */
  roleOf(user: string): Role | undefined {
    if (this.expelled.has(user)) return undefined
    return this.revoked.has(user) ? this.revoked.get(user) : this.#fullRoleOf(user)
  }

  /** Lets a user write. */
  admit(user: string): Promise<void> {
    this.revoked.delete(user)
    return this.grant(user, this.#fullRoleOf(user))
  }

  /** Lets a new user write, by a rule if the tenant has rules. */
  async enrol(user: string): Promise<void> {
    await (this.#features.has('rules') ? this.setRule(user, 'writer') : this.admit(user))
  }

  /** Changes the role that a user should have, and leaves it to others to bring that about. */
  intendRevocation(user: string, role: 'reader' | undefined): void {
    this.revoked.set(user, role)
    this.everRevoked.add(user)
  }

  async revoke(user: string, role: 'reader' | undefined): Promise<void> {
    if (this.expelled.has(user)) return
    this.intendRevocation(user, role)
    if (this.#features.has('rules')) await this.setRule(user, 'reader')
    if (await this.#setGrant(user, role)) this.#server.auditor.barred.add(user)
  }

  async grant(user: string, role: Role): Promise<void> {
    if (this.expelled.has(user)) return
    this.#server.auditor.barred.delete(user)
    if (role === 'owner') this.owners.add(user)
    // A missing document takes no grants.
    if (!(await this.#setGrant(user, role)) && this.#features.has('rules')) await this.setRule(user, 'writer')
  }

  /** Returns the users to whom the document grants a role. */
  async grantees(): Promise<string[]> {
    const { grants = [] }: { grants?: { who: string }[] } = JSON.parse(
      (await this.#call('GET', `${PATH}/access`)) ?? '{}',
    )
    return grants.map(({ who }) => who.replace('user:', ''))
  }

  async setRule(user: string, role: Role): Promise<void> {
    await this.#server.call('PUT', 'access/rules', { body: { documents: DOCUMENT, who: `user:${user}`, role } })
  }

  /** @param isQueueEmpty whether the back end has sent all its edits. */
  async backUp(isQueueEmpty = true): Promise<void> {
    const { disk } = this.#server
    if (disk.contents.isDamaged(KEY)) return
    const edits = this.#ledger.edits.filter(({ isSaved, author }) => isSaved && (author !== 'back-end' || isQueueEmpty))
    // Damage can lose a removal whatever the backup has.
    if (!this.#features.has('damage')) this.#ledger.removalsAreBackedUp()
    this.#backup = { edits, disk: await copy(disk, new Disk()) }
  }

  async restore(storeId: 'new id' | 'same id'): Promise<string> {
    const [{ disk, edits }, server] = [this.#backup!, this.#server]
    server.crash()
    server.disk = await copy(disk, storeId === 'new id' ? new Disk() : server.disk.replacement())
    // Devices can tell only by the id that they have to upload their files again.
    if (storeId === 'new id') server.files = memoryFiles()
    this.#loseAllBut(edits)
    await server.resume()
    return storeId
  }

  /** Damages one record, unless another still awaits its repair. */
  damage(part: Part, age: number): string | undefined {
    const { contents } = this.#server.disk
    if (contents.isDamaged(KEY) || !contents.damage(KEY, part, age)) return undefined
    this.#loseAllBut([])
    return part
  }

  /** Deletes the document, and creates an empty one with its id. */
  async recreate(users: readonly string[]): Promise<void> {
    const server = this.#server
    const seen = await this.#call('GET', PATH)
    if (seen === undefined || (await this.#call('DELETE', PATH)) === undefined) return
    this.#ledger.deleted(marksIn(seen), [...server.auditor.senders.keys()])
    server.auditor.barred.clear()
    await this.#call('PUT', PATH, { type: 'doc', value: {} })
    for (const user of users) await this.admit(user)
  }

  /** Only owners may bring back the changes of others, or pass a key on. Ben always has to wait for one. */
  #fullRoleOf(user: string): Role {
    const has = (feature: Feature) => this.#features.has(feature)
    const needsOwners = this.expectsLosses || (has('encryption') && (has('turnover') || has('revocation')))
    return user === 'owner' || (needsOwners && user !== 'ben') ? 'owner' : 'writer'
  }

  #loseAllBut(kept: readonly Edit[]): void {
    this.hasLostChanges = true
    this.#ledger.removalsMayBeLost()
    this.#server.auditor.barred.clear()
    for (const edit of this.#ledger.edits) if (!kept.includes(edit)) edit.loseServerCopy()
  }

  async #setGrant(user: string, role: Role | undefined): Promise<boolean> {
    const answer = await this.#call(role ? 'PUT' : 'DELETE', `${PATH}/access/user:${user}`, role && { role })
    return answer !== undefined
  }

  /** Returns undefined if the document is missing or damaged, in a history that allows for that. */
  #call(method: string, path: string, body?: object): Promise<string | undefined> {
    const mayBeMissing = this.#features.has('earlyBackup') || this.#features.has('jointCreation')
    const tolerated = [LAST_OWNER, ...(mayBeMissing ? [404] : []), ...(this.#features.has('damage') ? [503] : [])]
    return this.#server.call(method, path, { body, tolerated })
  }
}

async function copy(source: Disk, target: Disk): Promise<Disk> {
  const [from, to] = [source.contents.store, target.contents.store]
  await scheduler.call(environment, async () => {
    await migrate({ from, to, nowMs: Date.now() })
    for (const { name, value } of await from.values('')) if (!name.startsWith('own/')) await to.setValue(name, value)
  })
  return target
}
