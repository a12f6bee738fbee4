/** Encrypts the saved undo steps of encrypted documents, which contain deleted text. */
import type { Shelf } from '../local/storage-provider.ts'
import { openJson, sealJson } from './crypto/symmetric.ts'
import type { Keyring } from './identity/keyring.ts'
import { until } from './waiting.ts'

export function encryptedShelf(shelf: Shelf, keyring: Keyring): Shelf {
  async function deviceKey(): Promise<Uint8Array | undefined> {
    await until(keyring.changed, () => !!(keyring.device ?? keyring.error) || keyring.isClosed)
    // A device without keys may have signed out, and must then store nothing that it can read.
    return keyring.keys.length > 0 ? keyring.device?.key.secret : undefined
  }
  return {
    async read(name) {
      const text = await shelf.read(name)
      const secret = text === undefined ? undefined : await deviceKey()
      return secret && text !== undefined ? openJson<string>(secret, name, text) : undefined
    },
    async write(name, text) {
      const secret = text === undefined ? undefined : await deviceKey()
      await shelf.write(name, secret && sealJson(secret, name, text))
    },
  }
}
