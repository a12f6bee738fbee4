/** One person's keys on this device. It loads or creates their identity, and keeps it up to date. */
import { refuse } from '@joinery/http-client/common'
import { Listeners } from '../../common/listeners.ts'
import type { ClientContext } from '../../document/context.ts'
import type { OpenStorage, TabChannel } from '../../local/storage-provider.ts'
import { KeyCache } from '../crypto/key-cache.ts'
import { KeyPair } from '../crypto/key-pair.ts'
import { derive } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import type { EncryptionLimits } from '../limits.ts'
import { retryConflicts } from '../request-failures.ts'
import type { EncryptionOptions } from '../types.ts'
import { Serial, until } from '../waiting.ts'
import { type Relation, reconcile } from './branches.ts'
import type { DeviceKey, DeviceKeySource } from './device-key.ts'
import { defaultDeviceName } from './device-name.ts'
import { Directory, type Listing } from './directory.ts'
import { holderOf, type Identity, includesKey, readIdentities, supersedes, unlock } from './identity-log.ts'
import { type Author, nextIdentityEntry } from './next-entry.ts'
import { confirmedPins } from './pins.ts'
import type { IdentityStatus } from './types.ts'
import { upkeepEntries } from './upkeep.ts'
import { IDENTITY_RECORD, LOCKED_RECORD, Vault } from './vault.ts'

export interface KeyringOptions extends Pick<EncryptionOptions, 'person' | 'deviceName' | 'acceptFrom' | 'readPlain'> {
  /** The context of one person's turn. */
  readonly context: ClientContext
  readonly deviceKey: DeviceKeySource
  readonly limits: EncryptionLimits
  /** Whether the client is still making its first attempt to connect. */
  readonly isConnecting: () => boolean
}

export interface Device {
  readonly who: string
  readonly name: string
  readonly key: DeviceKey
  readonly pair: KeyPair
  readonly vault: Vault
}

export class Keyring {
  readonly options: KeyringOptions
  readonly directory: Directory
  /** Emitted when the keys, the state or the connection may have changed. */
  readonly changed: Listeners<[]> = new Listeners()
  /** Emitted when the person's keys have changed. */
  readonly updated: Listeners<[]> = new Listeners()
  /** Emitted after each regular check, when documents should check their members. */
  readonly checked: Listeners<[]> = new Listeners()
  /** Undefined until the person is known. */
  device: Device | undefined
  state: IdentityStatus['state'] = 'loading'
  error: Error | undefined
  listing: Listing = { list: [], identities: [] }
  /** All keys that the person has had, the current one last. Replaced when they change. */
  keys: readonly KeyPair[] = []
  /** The server's branch of the current identity, as long as it differs from this device's. */
  rival: Identity | undefined
  isClosed = false
  /** Set once the device has signed out. The keyring is then closed, and a new one takes its place. */
  isErased = false
  /** Whether the device had no keys of the person when the keyring was loaded. */
  isNew = false
  /** Tells the other tabs that the device has signed out. */
  readonly #tabs: TabChannel<undefined> | undefined
  readonly #serial = new Serial()
  /** The state that follows from the keys alone. */
  #keyState: IdentityStatus['state'] = 'locked'
  /** Whether this device has keys that the current identity lacks. */
  #hasOtherKeys = false
  /** The storage that has the device's key and records. */
  #storage: OpenStorage | undefined
  /** Lags behind `listing` after a failed write. */
  #storedList: readonly string[] = []
  #storeFailure: Error | undefined
  #wasOnline = false
  /** Whether a check is waiting for its turn, which makes another one pointless. */
  #isDue = false
  #lastCheck: Promise<void> | undefined
  #retries = 0
  #cancel: (() => void) | undefined

  constructor(options: KeyringOptions) {
    this.options = options
    this.directory = new Directory(options.context)
    this.#tabs = options.context.tabs?.channel?.('sign-out', () => this.check())
    this.check()
  }

  /** The current identity. Throws unless this device belongs to it. */
  get identity(): Identity {
    if (this.state === 'forked') fail('ENCRYPTION_STATE', 'the identity is forked: call resetIdentity()')
    const identity = this.state === 'ready' ? this.listing.identities.at(-1) : undefined
    return identity ?? fail('ENCRYPTION_LOCKED', 'this device has not been approved')
  }

  /** Whether the device has the keys of an earlier identity, and has never belonged to the current one. */
  get isLeftBehind(): boolean {
    const { added = [] } = this.listing.identities.at(-1) ?? {}
    return this.keys.length > 0 && !this.rival && !includesKey(added, this.device?.pair.sign ?? '')
  }

  /** Resolves when the keys are loaded, or are known to be unavailable for now. */
  settled(): Promise<void> {
    return until(this.changed, () => this.state !== 'loading' || this.error !== undefined || this.isClosed)
  }

  /** Called when the connection may have changed. */
  touch(): void {
    const { online } = this.options.context.session
    if (online && !this.#wasOnline) this.check()
    this.#wasOnline = online
    this.changed.emit()
  }

  /** Checks the identity in the background, now and then regularly. */
  check(): void {
    this.#retries = 0
    if (!this.#isDue) this.#lastCheck = this.#check()
  }

  /** Resolves when the check that is running, if any, has ended. Each new connection starts one. */
  async lastCheck(): Promise<void> {
    await this.#lastCheck
  }

  /** Checks the identity now, if there is a connection. A failure is reported in `error`. */
  async catchUp(): Promise<void> {
    if (!this.options.context.session.online) return
    this.check()
    await this.#lastCheck
  }

  /** Reads the identity from the server and brings it up to date, then appends the item that `create` returns. */
  update(create?: (device: Device) => Promise<string | undefined>): Promise<void> {
    const attempt = async (): Promise<void> => {
      const device = await this.#connect()
      const listing = await this.#keepUp(device, await this.#sync(device))
      if (create === undefined) return
      this.#requireOpen()
      const item = await create(device)
      if (item !== undefined) await this.#append(device, listing, [item])
    }
    return this.#serial.run(() => retryConflicts(attempt))
  }

  async reset(): Promise<void> {
    await this.update((device) => this.#firstEntry(device))
    this.check()
  }

  /** Removes the device's key and records, and closes the keyring. */
  erase(): Promise<void> {
    return this.#serial.run(async () => this.device && this.#erase(this.device))
  }

  /** Returns what it takes to sign an entry. */
  authorOf(signer: KeyPair, keys: readonly KeyPair[] = this.keys): Author {
    const pins = confirmedPins({ listing: this.listing, keys })
    return { signer, keys, pins, nowMs: Math.round(this.options.context.clock.nowMs()) }
  }

  /** Returns the first entry of a new identity, which inherits the keys that this device has. */
  async #firstEntry({ who, name, pair }: Device): Promise<string> {
    return nextIdentityEntry(who, undefined, { add: await holderOf(pair, 'device', name, '') }, this.authorOf(pair))
  }

  close(): void {
    this.isClosed = true
    this.#tabs?.close()
    this.#cancel?.()
    this.changed.emit()
  }

  async #check(): Promise<void> {
    const { limits } = this.options
    const parked = this.#parked
    this.#isDue = true
    try {
      await this.#serial.run(async () => {
        this.#isDue = false
      })
      await this.update()
      this.error = this.#storeFailure
      this.directory.expire()
      this.checked.emit()
    } catch (error) {
      this.error = error as Error
    }
    this.changed.emit()
    // The interval grows slowly, because somebody may be typing the approval code on another device.
    const retryMs = Math.min(limits.identityRetryMs * 1.02 ** this.#retries++, limits.identityCheckMs)
    const waitMs = this.error || this.state === 'locked' ? retryMs : limits.identityCheckMs
    this.#checkAfter(waitMs, this.error ? undefined : parked)
  }

  /** Identifies the period for which the connection has been parked, if it is. */
  get #parked(): object | undefined {
    const { isParked, welcome } = this.options.context.session
    return isParked ? welcome : undefined
  }

  /** One check per parked period is enough, because a change of an identity wakes the connection. */
  #checkAfter(waitMs: number, parked: object | undefined): void {
    this.#cancel?.()
    if (this.isClosed) return
    this.#cancel = this.options.context.host.setTimer(waitMs, () => {
      if (parked && parked === this.#parked) this.#checkAfter(waitMs, parked)
      else this.#lastCheck = this.#check()
    })
  }

  /** Appends the entries that the identity needs without anybody asking. */
  async #keepUp(device: Device, there: Listing): Promise<Listing> {
    for (let listing = there; ;) {
      const [ours, theirs] = [this.listing.identities.at(-1), listing.identities.at(-1)]
      if (this.state !== 'ready' || !ours || !theirs) return listing
      const { pair: signer } = device
      const held = { signer, keys: this.keys, hasOtherKeys: this.#hasOtherKeys }
      const items = await upkeepEntries({ ours, theirs, ...held, authorOf: (keys) => this.authorOf(signer, keys) })
      if (items.length === 0) return listing
      listing = await this.#append(device, listing, items)
      if (listing.identities.at(-1)?.head === theirs.head) fail('ENCRYPTION_STATE', 'the server has dropped an entry')
    }
  }

  async #append(device: Device, after: Listing, items: readonly string[]): Promise<Listing> {
    const listing = await this.directory.append(device.who, after, items)
    await this.#take(device, listing)
    return listing
  }

  #requireOpen(): void {
    if (this.isClosed) refuse('CLIENT_CLOSED', 'the client was closed, or its user has changed or signed out')
  }

  /** Loads the stored keys as soon as the person is known, and then requires a connection. */
  async #connect(): Promise<Device> {
    const { context, isConnecting } = this.options
    await this.#load()
    await this.#restore()
    if (this.#storeFailure && this.device) await this.#store(this.device)
    await until(this.changed, () => !isConnecting() || this.isClosed)
    this.#requireOpen()
    if (!context.session.online) refuse('CLIENT_OFFLINE', 'managing keys needs a connection')
    await this.#load()
    return this.device ?? refuse('CLIENT_ARGUMENT', 'the credential names no user: pass `person` to openEncryption()')
  }

  async #load(): Promise<void> {
    const { context, person, deviceKey, deviceName: name = defaultDeviceName(context.nodeId) } = this.options
    // Opening the storage identifies the device's last user.
    const storage = await context.storage()
    const who = person ?? context.person
    if (this.device !== undefined || !who) return
    const key = await deviceKey(context, who)
    const pair = new KeyPair(derive(key.secret, 'device', context.tenant, who), new KeyCache(() => device.vault))
    const device: Device = { who, name, key, pair, vault: new Vault(context, pair) }
    const list =
      (await device.vault.read<string[]>(IDENTITY_RECORD)) ?? (await device.vault.read<string[]>(LOCKED_RECORD))
    if (list !== undefined) await this.#adopt(device, { list, identities: await readIdentities(who, list) })
    this.device = device
    this.isNew = this.keys.length === 0
    this.#storedList = list ?? []
    this.#storage = storage
  }

  /** Stores the device's key and records again if the storage has been replaced, for example after an eviction. */
  async #restore(): Promise<void> {
    const storage = await this.options.context.storage()
    if (storage === this.#storage || this.device === undefined || this.isErased) return
    if (this.keys.length > 0) await this.device.key.retain(this.device.vault)
    await this.device.vault.restore()
    this.#storage = storage
  }

  /** Reads the server's list, adding what it has lost in a restore, or the person's first identity. */
  async #sync(device: Device): Promise<Listing> {
    const { directory } = this
    let listing = await directory.read(device.who)
    const there = new Set(listing.list)
    for (const item of this.listing.list) {
      if (!there.has(item)) listing = await directory.append(device.who, listing, [item])
    }
    if (listing.identities.length === 0) {
      listing = await directory.append(device.who, listing, [await this.#firstEntry(device)])
    }
    await this.#take(device, listing)
    return listing
  }

  async #take(device: Device, there: Listing): Promise<void> {
    const { listing, relation } = await reconcile(this.listing, there, { who: device.who, sign: device.pair.sign })
    this.rival = relation === 'same' ? undefined : there.identities.at(-1)
    await this.#adopt(device, listing, relation)
    const hasLeft = listing.identities.some(({ departed }) => departed.includes(device.pair.sign))
    // The list has keys that are wrapped for this device, so one that has left must not store it.
    if (this.keys.length > 0 || !hasLeft) return this.#store(device)
    this.#storeFailure = undefined
    if (device.vault.knows(IDENTITY_RECORD)) await this.#erase(device)
  }

  /**
   * A failure does not fail the change, which the server has: its caller may hold the only copy of a recovery code. The
   * write is repeated soon, even offline, because stored documents may already need the new key.
   */
  async #store({ vault }: Device): Promise<void> {
    const { list } = this.listing
    try {
      const name = this.keys.length > 0 || vault.knows(IDENTITY_RECORD) ? IDENTITY_RECORD : LOCKED_RECORD
      if (list.some((item, i) => item !== this.#storedList[i])) await vault.write(name, list)
      this.#storedList = list
      this.#storeFailure = undefined
    } catch (error) {
      this.error = this.#storeFailure = error as Error
      this.#checkAfter(this.options.limits.identityRetryMs, undefined)
      this.changed.emit()
    }
  }

  /** Removes the key first: the records are then unreadable, even if the rest fails. */
  async #erase({ key, vault }: Device): Promise<void> {
    if (this.isErased) return
    await key.release(vault)
    await vault.erase()
    this.isErased = true
    this.#tabs?.post(undefined)
    this.close()
  }

  async #adopt(device: Device, listing: Listing, relation: Relation = 'same'): Promise<void> {
    const headsOf = ({ identities }: Listing): string => identities.map(({ head, departed }) => head + departed).join()
    const isUpdated = headsOf(listing) !== headsOf(this.listing)
    if (isUpdated) {
      const unlocked = await Promise.all(
        listing.identities.map(async (identity) => ({ identity, keys: await unlock(identity, device.pair) })),
      )
      const superseded = unlocked.filter((each) => unlocked.some((other) => supersedes(other, each)))
      const keys = [...new Set([...superseded, ...unlocked])].flatMap((each) => each.keys)
      if (this.keys.length === 0 && keys.length > 0) await device.key.retain(device.vault)
      const current = unlocked.at(-1)
      this.keys = keys.filter((key, i) => keys.findLastIndex(({ sign }) => sign === key.sign) === i)
      this.#hasOtherKeys = this.keys.length > (current?.keys.length ?? 0)
      this.#keyState = !current?.keys.length ? 'locked' : superseded.includes(current) ? 'forked' : 'ready'
    }
    this.device = device
    this.listing = listing
    this.state = relation === 'forked' ? 'forked' : relation === 'outdated' ? 'locked' : this.#keyState
    if (isUpdated) this.updated.emit()
    this.changed.emit()
  }
}
