/**
 * API keys have the form `jk_<id>_<secret>`, where the id locates the record and the secret is 256 random bits. The
 * store holds only a SHA-256 of the key. The secret cannot be guessed, so no slow hash is needed.
 *
 * Revoked and expired keys keep their records. Otherwise removing the last key would turn off authentication.
 */
import { timingSafeEqual } from 'node:crypto'
import type { Store } from '@joinery/sync'
import type { KeyRecord, KeyScope } from './access/key-record.ts'
import { type AuditedCaller, type AuditLog, audited, auditedRevocation } from './audit/audit.ts'
import { unlessDamaged } from './documents/watched-store.ts'
import { sha256 } from './sha256.ts'
import { placeholderKey, settingKinds } from './values/setting-kinds.ts'
import { SharedValues } from './values/shared-values.ts'

/** The tenant, label and restrictions of an API key to create. */
export interface KeyOptions extends KeyScope {
  /** Empty for operator keys. */
  readonly tenant: string
  /** A label that tells operators what the key is for. */
  readonly name: string
  /** Creates an operator key, which opens the console for all tenants but gives no other access to documents. */
  readonly isOperator?: boolean | undefined
}

/** The circumstances in which a key is revoked. */
export interface RevokeOptions {
  /** Also clears the key's name and node, which may identify a person. */
  readonly isErased?: boolean
  /** The caller to record in the audit log. Absent for CLI commands. */
  readonly by?: AuditedCaller
}

interface StoredKey extends KeyRecord {
  /** The key's SHA-256 in hex. `NO_HASH` for a restricted key, so that releases unaware of restrictions reject it. */
  readonly hash: string
  /** The SHA-256 of a restricted key, in hex. */
  readonly limitedHash?: string | undefined
}

/** An API key that was just created. This is the only time that its secret is available. */
export interface NewKey extends KeyRecord {
  /** The key itself, which is not stored. Show it once. */
  readonly key: string
}

/** The result of checking a key. */
export type KeyVerdict =
  /** No keys exist, so none is required. */
  | { readonly verdict: 'open' }
  | { readonly verdict: 'granted'; readonly id: string; readonly scope?: KeyScope }
  /** The key is missing, unknown, revoked or expired. */
  | { readonly verdict: 'unknown' }
  /** The key belongs to another tenant. */
  | { readonly verdict: 'foreign' }

/** Creates, validates and revokes the API keys of a store. */
export interface KeyRing {
  /** Returns true once any key has been created. From then on, every `/v1` request needs one. */
  required(): boolean
  /** Makes keys required for good, by storing a revoked one if there is none. */
  keepRequired(): Promise<void>
  /** Checks whether a presented key gives access to a tenant. */
  check(key: string | undefined, tenant: string): KeyVerdict
  /** Returns whether the key with this id is valid. If `id` is undefined, returns whether keyless access is allowed. */
  admits(id: string | undefined): boolean
  /** Returns whether a key is valid, for any tenant, and not restricted by documents, role or device. */
  isValid(key: string | undefined): boolean
  /**
   * Creates a key. Throws `RangeError` if its expiry is not in the future.
   * @param by the caller to record in the audit log. Absent for CLI commands.
   */
  create(options: KeyOptions, by?: AuditedCaller): Promise<NewKey>
  /** Lists the keys of one tenant, or of all tenants, without their secrets. */
  list(tenant?: string): readonly KeyRecord[]
  /** Revokes a key. Resolves to undefined for an unknown id. Idempotent; `isErased` also clears its name and node. */
  revoke(id: string, options?: RevokeOptions): Promise<KeyRecord | undefined>
  /** Whether other servers may change the keys, so that `refresh` has to be called regularly. */
  readonly isShared: boolean
  /** Loads changes made by other servers. Reads only one small value if nothing has changed. */
  refresh(): Promise<void>
  /** Returns the stored records, with their hashes. @internal */
  records(): readonly string[]
  /** Stores the keys and revocations among the `records` of another ring that this one lacks. @internal */
  adopt(records: readonly string[]): Promise<void>
  /** Calls `onChange` whenever a key changes, until the returned function is called. */
  watch(onChange: () => void): () => void
}

/** Options of `openKeyRing`. */
export interface KeyRingOptions {
  /** The store that holds the key records. */
  readonly store: Pick<Store, 'value' | 'values' | 'setValue' | 'watch'>
  /** Returns cryptographically secure random bytes. */
  readonly random: (bytes: number) => Uint8Array
  /** Returns the wall clock time in milliseconds. */
  readonly now: () => number
  /** The audit log. An entry is written before each key is created or revoked. */
  readonly audit?: AuditLog | undefined
}

/** The longest time that a timer can wait. */
const TIMER_MS_MAX = 2 ** 31 - 1
const ID_BYTES = 8
const SECRET_BYTES = 32
const shape = /^jk_([0-9a-f]{16})_[A-Za-z0-9_-]{43}$/
/** A dummy hash to compare unknown keys against, so that a miss takes as long as a hit. */
const NO_HASH = '0'.repeat(64)

class Ring implements KeyRing {
  readonly #options: KeyRingOptions
  readonly #watchers = new Set<() => void>()
  readonly #values: SharedValues
  #keys: ReadonlyMap<string, StoredKey> = new Map()
  #expiry: NodeJS.Timeout | undefined

  constructor(options: KeyRingOptions) {
    this.#options = options
    this.#values = new SharedValues({ ...options, kind: settingKinds.keys })
    this.#values.watchAll(() => {
      const keys = [...this.#values.all.values()].map((text) => JSON.parse(text) as StoredKey)
      this.#keys = new Map(keys.map((key) => [key.id, key]))
      this.#keysChanged()
    })
  }

  /** Sets a timer that notifies watchers when the next key expires. */
  #awaitExpiry(): void {
    clearTimeout(this.#expiry)
    const nowMs = this.#options.now()
    const nextMs = Math.min(...[...this.#keys.values()].map(expiryMs).filter((ms) => ms > nowMs))
    if (nextMs === Number.POSITIVE_INFINITY || this.#watchers.size === 0) return
    this.#expiry = setTimeout(() => this.#keysChanged(), Math.min(nextMs - nowMs, TIMER_MS_MAX)).unref()
  }

  #isLive(key: StoredKey): boolean {
    return key.revokedAt === undefined && this.#options.now() < expiryMs(key)
  }

  required(): boolean {
    return this.#keys.size > 0
  }

  async keepRequired(): Promise<void> {
    if (this.required()) return
    const [id, key] = placeholderKey('keeps credentials required', this.#options.now())
    await this.#values.edit((set) => set(id, key))
  }

  check(presented: string | undefined, tenant: string): KeyVerdict {
    if (!this.required()) return { verdict: 'open' }
    const known = this.#find(presented)
    if (known === undefined) return { verdict: 'unknown' }
    return known.tenant === tenant ? { verdict: 'granted', id: known.id, scope: known } : { verdict: 'foreign' }
  }

  admits(id: string | undefined): boolean {
    if (id === undefined) return !this.required()
    const known = this.#keys.get(id)
    return known !== undefined && this.#isLive(known)
  }

  isValid(presented: string | undefined): boolean {
    const known = this.#find(presented)
    return known !== undefined && (known.node ?? known.role ?? known.documents) === undefined
  }

  #find(presented: string | undefined): StoredKey | undefined {
    const id = presented === undefined ? undefined : shape.exec(presented)?.[1]
    const known = id === undefined ? undefined : this.#keys.get(id)
    const [hash, expected] = [sha256('hex', presented ?? ''), known?.limitedHash ?? known?.hash ?? NO_HASH]
    const same = timingSafeEqual(Buffer.from(hash, 'hex'), Buffer.from(expected, 'hex'))
    return same && known !== undefined && this.#isLive(known) ? known : undefined
  }

  async create(
    { tenant, name, role, documents, node, expiresAt, isOperator }: KeyOptions,
    by?: AuditedCaller,
  ): Promise<NewKey> {
    const { random, now } = this.#options
    // Operator keys use the empty tenant, which no client can claim, so older releases give them no access.
    if ((isOperator === true) !== (tenant === ''))
      throw new RangeError('a key must belong to either a tenant or an operator')
    if (expiresAt !== undefined && !(Date.parse(expiresAt) > now())) {
      throw new RangeError(`the expiry of a key must be a valid time in the future, got ${JSON.stringify(expiresAt)}`)
    }
    const id = Buffer.from(random(ID_BYTES)).toString('hex')
    const key = `jk_${id}_${Buffer.from(random(SECRET_BYTES)).toString('base64url')}`
    const createdAt = new Date(now()).toISOString()
    const isLimited = (role ?? documents ?? node ?? expiresAt) !== undefined
    const stored: StoredKey = {
      ...{ id, tenant, name, createdAt, role, documents, node, expiresAt, isOperator },
      ...(isLimited ? { hash: NO_HASH, limitedHash: sha256('hex', key) } : { hash: sha256('hex', key) }),
    }
    await this.#change('key created', stored, by)
    return { ...recordOf(stored), key }
  }

  list(tenant?: string): readonly KeyRecord[] {
    return [...this.#keys.values()]
      .filter((key) => tenant === undefined || key.tenant === tenant)
      .map(recordOf)
      .sort((a, b) => (a.createdAt < b.createdAt ? -1 : 1))
  }

  async revoke(id: string, { isErased = false, by }: RevokeOptions = {}): Promise<KeyRecord | undefined> {
    // Reread the key, as another server may have just created or erased it. Use the cache if the record is damaged.
    const text = await unlessDamaged(this.#values.stored(id))
    const key = text === undefined ? this.#keys.get(id) : (JSON.parse(text) as StoredKey)
    if (key === undefined) return undefined
    const { revokedAt = new Date(this.#options.now()).toISOString() } = key
    const revoked = { ...key, revokedAt, ...(isErased && { name: '', node: undefined }) }
    // Rewrite an already revoked key, because the earlier attempt may have failed before notifying other servers.
    await this.#change('key revoked', revoked, by)
    return recordOf(revoked)
  }

  #change(event: 'key created' | 'key revoked', stored: StoredKey, by: AuditedCaller | undefined): Promise<void> {
    const { tenant, ...key } = recordOf(stored)
    const entry = { event, tenant, key, ...(by && { by }) }
    const run = event === 'key revoked' ? auditedRevocation : audited
    return run(this.#options.audit, entry, () => this.#values.edit((set) => set(stored.id, JSON.stringify(stored))))
  }

  records(): readonly string[] {
    return [...this.#values.all.values()]
  }

  async adopt(records: readonly string[]): Promise<void> {
    const isNews = ({ id, revokedAt }: StoredKey): boolean =>
      !this.#keys.has(id) || (revokedAt !== undefined && this.#keys.get(id)?.revokedAt === undefined)
    const news = records.map((text) => JSON.parse(text) as StoredKey).filter(isNews)
    if (news.length === 0) return
    const revoked = new Set(news.filter(({ revokedAt }) => revokedAt !== undefined).map(({ id }) => id))
    await this.#values.edit(async (set) => {
      for (const key of news.filter(isNews))
        if (key.revokedAt !== undefined || !revoked.has(key.id)) await set(key.id, JSON.stringify(key))
    })
  }

  get isShared(): boolean {
    return this.#options.store.watch !== undefined
  }

  refresh(): Promise<void> {
    return this.#values.refresh()
  }

  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange)
    if (this.#watchers.size === 1) this.#awaitExpiry()
    return () => {
      this.#watchers.delete(onChange)
      if (this.#watchers.size === 0) clearTimeout(this.#expiry)
    }
  }

  #keysChanged(): void {
    this.#awaitExpiry()
    for (const onChange of this.#watchers) onChange()
  }
}

/** Loads the API keys from a store. */
export async function openKeyRing(options: KeyRingOptions): Promise<KeyRing> {
  const ring = new Ring(options)
  await ring.refresh()
  return ring
}

/** Returns a key's expiry time, or infinity if it has none. An unparsable time counts as expired. */
function expiryMs({ expiresAt }: KeyScope): number {
  return expiresAt === undefined ? Number.POSITIVE_INFINITY : Date.parse(expiresAt) || 0
}

function recordOf({ hash: _hash, limitedHash: _limitedHash, ...record }: StoredKey): KeyRecord {
  return record
}
