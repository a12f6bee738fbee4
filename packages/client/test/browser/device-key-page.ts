/** A page whose device key is the browser's default, for tests to call. */
import { browserStorage } from '../../src/browser.ts'
import { partsOf } from '../../src/client/parts.ts'
import { label } from '../../src/encrypted/crypto/symmetric.ts'
import { transact } from '../../src/encrypted/identity/key-database.ts'
import { type Encryption, openEncryption } from '../../src/encrypted.ts'
import { type Client, createClient } from '../../src/index.ts'

export interface Visit {
  readonly url: string
  readonly user: string
  readonly lacksStorage?: boolean
  readonly hasDefaultStorage?: boolean
  /** Finds or creates the key as an earlier release does, and passes it as `deviceKey`. */
  readonly isEarlier?: boolean
}

const STORAGE = 'app'

const storedKey = (name: string) => transact<CryptoKey | undefined>((keys) => keys.get(name))

async function earlierSecret(name: string): Promise<Uint8Array> {
  const key =
    (await storedKey(name)) ?? (await crypto.subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign']))
  await transact((keys) => keys.put(key, name))
  return secretOf(key)
}

async function secretOf(key: CryptoKey): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign('HMAC', key, label('device key') as BufferSource))
}

export class KeyPage {
  readonly client: Client
  readonly keys: Encryption
  readonly #name: string

  constructor({ url, user, lacksStorage, hasDefaultStorage, isEarlier }: Visit) {
    this.#name = lacksStorage ? '' : STORAGE
    const storage = lacksStorage ? { storage: 'memory' as const } : { storage: browserStorage({ name: STORAGE }) }
    this.client = createClient({
      url,
      tenant: 'acme',
      nodeId: 'browser',
      auth: user,
      user,
      ...(!hasDefaultStorage && storage),
    })
    const deviceKey = isEarlier ? { deviceKey: earlierSecret(this.#name) } : {}
    this.keys = openEncryption(this.client, { documents: 'private/', ...deviceKey })
  }

  /** Returns the values of the storage that contain keys or are encrypted with one. */
  async stored(): Promise<Record<string, string>> {
    const values = (await (await partsOf(this.client).context.storage())?.store.values('client/')) ?? []
    return Object.fromEntries(values.flatMap(({ name, value }) => (/key|encrypted/.test(name) ? [[name, value]] : [])))
  }

  async key(): Promise<{ secret: string; isExtractable: boolean } | undefined> {
    const key = await storedKey(this.#name)
    return key && { secret: (await secretOf(key)).join(), isExtractable: key.extractable }
  }

  async deleteStorage(): Promise<void> {
    await this.client.close()
    const names = (await indexedDB.databases()).flatMap(({ name }) => (name?.includes(STORAGE) ? name : []))
    if (names.length === 0) throw new Error('the storage has no database')
    for (const name of names) {
      await new Promise((onsuccess, onerror) => Object.assign(indexedDB.deleteDatabase(name), { onsuccess, onerror }))
    }
  }
}

Object.assign(globalThis, { KeyPage })
