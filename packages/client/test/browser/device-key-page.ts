/** A page whose device key is the browser's default, for tests to call. */
import { browserStorage } from '../../src/browser.ts'
import { partsOf } from '../../src/client/parts.ts'
import { createSeparateKey, readSeparateKey } from '../../src/encrypted/identity/key-database.ts'
import { type Encryption, openEncryption } from '../../src/encrypted.ts'
import { type Client, createClient } from '../../src/index.ts'

export interface Visit {
  readonly url: string
  readonly user: string
  readonly lacksStorage?: boolean
  /** Passes the key in the released database as `deviceKey`, which makes the device one of an earlier release. */
  readonly isEarlier?: boolean
}

const STORAGE = 'app'

export class KeyPage {
  readonly client: Client
  readonly keys: Encryption

  constructor({ url, user, lacksStorage, isEarlier }: Visit) {
    const storage = lacksStorage ? {} : { storage: browserStorage({ name: STORAGE }) }
    this.client = createClient({ url, tenant: 'acme', nodeId: 'browser', auth: user, user, ...storage })
    const deviceKey = isEarlier ? { deviceKey: createSeparateKey(STORAGE) } : {}
    this.keys = openEncryption(this.client, { documents: 'private/', ...deviceKey })
  }

  /** Returns the values of the storage that contain keys or are encrypted with one. */
  async stored(): Promise<Record<string, string>> {
    const values = (await (await partsOf(this.client).context.storage())?.store.values('client/')) ?? []
    return Object.fromEntries(values.flatMap(({ name, value }) => (/key|encrypted/.test(name) ? [[name, value]] : [])))
  }

  async hasEarlierKey(): Promise<boolean> {
    return (await readSeparateKey(STORAGE)) !== undefined
  }
}

Object.assign(globalThis, { KeyPage })
