/** The secret from which a device derives its keys. */
import { refuse } from '@joinery/http-client/common'
import { randomBytes } from '@noble/hashes/utils.js'
import type { ClientContext } from '../../client/context.ts'
import { toBytes, toText } from '../crypto/base64url.ts'
import { KEY_BYTES } from '../crypto/symmetric.ts'
import type { EncryptionOptions } from '../types.ts'
import { createSeparateKey, deleteSeparateKey, readSeparateKey } from './key-database.ts'

export interface DeviceKey {
  readonly secret: Uint8Array
  /** Writes the key to a storage that has replaced a lost one. */
  store(mode: 'replace' | 'if-absent'): Promise<void>
  /** @param isShared whether the storage also serves another person or tenant. */
  erase(isShared: boolean): Promise<void>
}

export type DeviceKeySource = (context: ClientContext, who: string) => Promise<DeviceKey>

export function deviceKeySource(given: EncryptionOptions['deviceKey']): DeviceKeySource {
  if (given !== undefined) return async () => applicationKey(await given)
  if (!('indexedDB' in globalThis)) refuse('CLIENT_ARGUMENT', 'this platform has no IndexedDB: pass `deviceKey`')
  return browserKey
}

/** The application stores and erases such a key itself. */
function applicationKey(secret: Uint8Array): DeviceKey {
  if (!ArrayBuffer.isView(secret) || secret.length !== KEY_BYTES) {
    refuse('CLIENT_ARGUMENT', `\`deviceKey\` must be a Uint8Array of ${KEY_BYTES} bytes`)
  }
  return { secret, store: async () => {}, erase: async () => {} }
}

/**
 * Each person has a key of their own in the browser's storage. The key database has the keys of clients without such a
 * storage, and those of earlier releases, which all people of one storage share.
 */
async function browserKey(context: ClientContext, who: string): Promise<DeviceKey> {
  const { storageName: shared = '', tenant } = context
  const own = JSON.stringify([shared, tenant, who])
  const slot = new Slot(context, `client/device-key/${JSON.stringify([tenant, who])}`)
  const create = async () => ((await slot.isAvailable()) ? randomBytes(KEY_BYTES) : createSeparateKey(own))
  const secret = await slot.update(
    async (stored) => stored ?? (await readSeparateKey(own)) ?? (await readSeparateKey(shared)) ?? create(),
  )
  const isOurs = (other: Uint8Array | undefined) => other !== undefined && toText(other) === toText(secret)
  return {
    secret,
    async store(mode) {
      await slot.update(async (stored) => (mode === 'replace' ? secret : (stored ?? secret)))
    },
    async erase(isShared) {
      // Without a storage, nothing shows who else uses the shared key.
      const names = isShared || !context.hasStorage ? [own] : [own, shared]
      for (const name of names) if (isOurs(await readSeparateKey(name))) await deleteSeparateKey(name)
      await slot.update(async (stored) => (isOurs(stored) ? undefined : stored))
    },
  }
}

/** A value of the browser's storage. Any other storage may be a file, which must not contain its own key. */
class Slot {
  readonly #context: ClientContext
  readonly #name: string

  constructor(context: ClientContext, name: string) {
    this.#context = context
    this.#name = name
  }

  async isAvailable(): Promise<boolean> {
    return this.#context.writeAhead !== undefined && (await this.#context.storage()) !== undefined
  }

  /** Holds a lock, so that all tabs get the same key. */
  async update<T extends Uint8Array | undefined>(next: (stored: Uint8Array | undefined) => Promise<T>): Promise<T> {
    const storage = await this.#context.storage()
    const unlock = await this.#context.tabs?.lock?.(this.#name)
    try {
      const before = await storage?.store.value(this.#name)
      const value = await next(before === undefined ? undefined : toBytes(before))
      const text = value && toText(value)
      if (text !== before && (await this.isAvailable())) await storage?.store.setValue(this.#name, text)
      return value
    } finally {
      unlock?.()
    }
  }
}
