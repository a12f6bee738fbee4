/** The secret from which a device derives its keys. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../../document/context.ts'
import { toText } from '../crypto/base64url.ts'
import { KEY_BYTES, label } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import type { EncryptionOptions } from '../types.ts'
import { transact } from './key-database.ts'
import { keyNameOf } from './migrations/key-name.ts'
import type { Vault } from './vault.ts'

export interface DeviceKey {
  readonly secret: Uint8Array
  /** Records that the person depends on the key, and stores it again if it was lost. */
  retain(vault: Vault): Promise<void>
  /** Erases the key, unless somebody else depends on it. */
  release(vault: Vault): Promise<void>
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
  return { secret, retain: async () => {}, release: async () => {} }
}

/**
 * All people of one storage share a non-extractable key, which has the storage's name. `[name, tenant, who]` marks each
 * one who depends on it, and `[name]` a key whose users have been marked since its creation.
 */
async function browserKey(context: ClientContext, who: string): Promise<DeviceKey> {
  const name = await keyNameOf(context)
  const user = [name, context.tenant, who]
  const key = await loadOrCreate(name)
  const secret = await secretOf(key)
  async function isReplaced(): Promise<boolean> {
    const stored = await transact<CryptoKey | undefined>((keys) => keys.get(name))
    return stored !== undefined && toText(await secretOf(stored)) !== toText(secret)
  }
  /** Earlier releases mark no users, so only the storage shows theirs. */
  async function isShared(vault: Vault): Promise<boolean> {
    const users = await transact((keys) => keys.getAllKeys(IDBKeyRange.bound([name, ''], [name, []])))
    return users.some((other) => indexedDB.cmp(other, user) !== 0) || vault.hasNeighbours()
  }
  return {
    secret,
    async retain(vault) {
      if ((await isReplaced()) && (await isShared(vault))) {
        return context.onStorageError(new Error('another page has replaced the device key'))
      }
      await transact((keys) => keys.put(key, name) && keys.put(true, user))
    },
    async release(vault) {
      if (await isReplaced()) return
      await transact((keys) => keys.delete(user))
      const areUsersKnown = (await context.storage()) ?? (await transact((keys) => keys.get([name])))
      if (areUsersKnown && !(await isShared(vault))) await transact((keys) => keys.delete(name) && keys.delete([name]))
    },
  }
}

/** One transaction both reads and creates, so all tabs get the same key. */
async function loadOrCreate(name: string): Promise<CryptoKey> {
  const subtle = crypto.subtle ?? fail('ENCRYPTION_UNSUPPORTED', 'encryption needs HTTPS or localhost')
  const fresh = await subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
  const first = await transact<CryptoKey | undefined>((keys) => {
    const reading = keys.get(name)
    reading.onsuccess = () => reading.result ?? (keys.add(fresh, name) && keys.put(true, [name]))
    return reading
  })
  return first ?? fresh
}

async function secretOf(key: CryptoKey): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign('HMAC', key, label('device key') as BufferSource))
}
