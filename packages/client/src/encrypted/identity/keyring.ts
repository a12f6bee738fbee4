/** One person's keys on this device. It loads or creates their identity, and keeps it up to date. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../../client/context.ts'
import { Listeners } from '../../client/listeners.ts'
import { KeyPair } from '../crypto/key-pair.ts'
import { derive, KEY_BYTES } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import type { EncryptionLimits } from '../limits.ts'
import { retryConflicts } from '../request-failures.ts'
import type { EncryptionOptions } from '../types.ts'
import { Serial, until } from '../waiting.ts'
import { Directory, type Listing } from './directory.ts'
import { holderOf, type Identity, nextIdentityEntry, readIdentities, supersedes, unlock } from './identity-log.ts'
import { confirmedPins } from './pins.ts'
import type { IdentityStatus } from './types.ts'
import { Vault } from './vault.ts'

export interface KeyringOptions extends Pick<EncryptionOptions, 'person' | 'deviceName' | 'acceptFrom'> {
  /** The context of one person's turn. */
  readonly context: ClientContext
  readonly deviceKey: () => Uint8Array | Promise<Uint8Array>
  readonly limits: EncryptionLimits
  /** Whether the client is still making its first attempt to connect. */
  readonly isConnecting: () => boolean
}

export interface Device {
  readonly who: string
  readonly name: string
  readonly pair: KeyPair
  readonly vault: Vault
}

const RECORD = 'identity'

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
  isClosed = false
  readonly #serial = new Serial()
  /** The state that follows from the keys alone. */
  #keyState: IdentityStatus['state'] = 'locked'
  /** Whether this device has keys that the current identity lacks. */
  #hasOtherKeys = false
  #wasOnline = false
  /** Whether a check is waiting for its turn, which makes another one pointless. */
  #isDue = false
  #lastCheck: Promise<void> | undefined
  #retries = 0
  #cancel: (() => void) | undefined

  constructor(options: KeyringOptions) {
    this.options = options
    this.directory = new Directory(options.context)
    this.check()
  }

  /** The current identity. Throws unless this device belongs to it. */
  get identity(): Identity {
    if (this.state === 'forked') fail('ENCRYPTION_STATE', 'the identity is forked: call resetIdentity()')
    const identity = this.state === 'ready' ? this.listing.identities.at(-1) : undefined
    return identity ?? fail('ENCRYPTION_LOCKED', 'this device has not been approved')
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

  /** Checks the identity now, if there is a connection. A failure is reported in `error`. */
  async catchUp(): Promise<void> {
    if (!this.options.context.session.online) return
    this.check()
    await this.#lastCheck
  }

  /** Reads the identity from the server, then appends the item that `create` returns, if any. */
  update(create?: (device: Device) => Promise<string | undefined>): Promise<void> {
    const attempt = async (): Promise<void> => {
      const device = await this.#connect()
      const listing = await this.#sync(device)
      const item = await create?.(device)
      if (item !== undefined) await this.#take(device, await this.directory.append(device.who, listing, [item]))
    }
    return this.#serial.run(() => retryConflicts(attempt))
  }

  reset(): Promise<void> {
    return this.update((device) => this.#firstEntry(device))
  }

  /** Returns the first entry of a new identity, which inherits the keys that this device has. */
  async #firstEntry({ who, name, pair }: Device): Promise<string> {
    const add = await holderOf(pair, 'device', name, '')
    return nextIdentityEntry(who, undefined, { add }, { signer: pair, keys: this.keys, pins: confirmedPins(this) })
  }

  close(): void {
    this.isClosed = true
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
      await this.update((device) => this.#passOnKeys(device))
      this.error = undefined
      this.directory.expire()
      this.checked.emit()
    } catch (error) {
      this.error = error as Error
    }
    this.changed.emit()
    this.#cancel?.()
    if (this.isClosed) return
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
    this.#cancel = this.options.context.host.setTimer(waitMs, () => {
      if (parked && parked === this.#parked) this.#checkAfter(waitMs, parked)
      else this.#lastCheck = this.#check()
    })
  }

  /** Passes an earlier identity's keys to the current one, by replacing this device and thus the person's key. */
  async #passOnKeys({ who, name, pair }: Device): Promise<string | undefined> {
    if (this.state !== 'ready' || !this.#hasOtherKeys) return undefined
    const add = await holderOf(pair, 'device', name, this.identity.root)
    const author = { signer: pair, keys: this.keys, pins: confirmedPins(this) }
    return nextIdentityEntry(who, this.identity, { add, remove: pair.sign }, author)
  }

  /** Loads the stored keys as soon as the person is known, and then requires a connection. */
  async #connect(): Promise<Device> {
    const { context, isConnecting } = this.options
    await this.#load()
    await until(this.changed, () => !isConnecting() || this.isClosed)
    if (this.isClosed) refuse('CLIENT_CLOSED', 'the client was closed, or another user has signed in')
    if (!context.session.online) refuse('CLIENT_OFFLINE', 'managing keys needs a connection')
    await this.#load()
    return this.device ?? refuse('CLIENT_ARGUMENT', 'the credential names no user: pass `person` to openEncryption()')
  }

  async #load(): Promise<void> {
    const { context, person, deviceKey, deviceName: name = context.nodeId } = this.options
    // Opening the storage identifies the device's last user.
    const [secret] = await Promise.all([deviceKey(), context.storage()])
    const who = person ?? context.person
    if (this.device !== undefined || !who) return
    if (!ArrayBuffer.isView(secret) || secret.length !== KEY_BYTES) {
      refuse('CLIENT_ARGUMENT', `\`deviceKey\` must be a Uint8Array of ${KEY_BYTES} bytes`)
    }
    const pair = new KeyPair(derive(secret, 'device', context.tenant, who))
    const device = { who, name, pair, vault: new Vault(context, pair) }
    const list = await device.vault.read<string[]>(RECORD)
    if (list !== undefined) await this.#adopt(device, { list, identities: await readIdentities(who, list) }, false)
    this.device = device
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

  /** Adds the server's items behind the known ones, so that it cannot undo an entry that this device has seen. */
  async #take(device: Device, there: Listing): Promise<void> {
    const list = [...new Set([...this.listing.list, ...there.list])]
    const isNew = list.length > this.listing.list.length
    const isSame = list.every((item, i) => item === there.list[i])
    const identities = isSame ? there.identities : await readIdentities(device.who, list)
    const { root, head } = there.identities.at(-1) ?? {}
    const ordered = identities.toSorted((a, b) => Number(a.root === root) - Number(b.root === root))
    await this.#adopt(device, { list, identities: ordered }, ordered.at(-1)?.head !== head)
    if (isNew) await device.vault.write(RECORD, list)
  }

  async #adopt(device: Device, listing: Listing, isForked: boolean): Promise<void> {
    const headsOf = ({ identities }: Listing): string => identities.map(({ head }) => head).join()
    const isUpdated = headsOf(listing) !== headsOf(this.listing)
    if (isUpdated) {
      const unlocked = await Promise.all(
        listing.identities.map(async (identity) => ({ identity, keys: await unlock(identity, device.pair) })),
      )
      const superseded = unlocked.filter((each) => unlocked.some((other) => supersedes(other, each)))
      const keys = [...new Set([...superseded, ...unlocked])].flatMap((each) => each.keys)
      const current = unlocked.at(-1)
      this.keys = keys.filter((key, i) => keys.findLastIndex(({ sign }) => sign === key.sign) === i)
      this.#hasOtherKeys = this.keys.length > (current?.keys.length ?? 0)
      this.#keyState = !current?.keys.length ? 'locked' : superseded.includes(current) ? 'forked' : 'ready'
    }
    this.device = device
    this.listing = listing
    this.state = isForked ? 'forked' : this.#keyState
    if (isUpdated) this.updated.emit()
    this.changed.emit()
  }
}
