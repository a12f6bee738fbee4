/** Encrypts the saved undo steps of encrypted documents, which contain deleted text. */
import type { Shelf } from '../client/storage-provider.ts'
import { openJson, sealJson } from './crypto/symmetric.ts'
import type { KeyringOptions } from './identity/keyring.ts'

export function encryptedShelf(shelf: Shelf, deviceKey: KeyringOptions['deviceKey']): Shelf {
  return {
    async read(name) {
      const text = await shelf.read(name)
      return text !== undefined ? openJson<string>(await deviceKey(), name, text) : text
    },
    async write(name, text) {
      await shelf.write(name, text !== undefined ? sealJson(await deviceKey(), name, text) : text)
    },
  }
}
