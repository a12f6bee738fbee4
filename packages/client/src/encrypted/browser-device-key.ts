/** Derives a browser's device key from a non-extractable Web Crypto key, which is kept in a database of its own. */
import { storageError } from '../local/storage-error.ts'
import { label } from './crypto/symmetric.ts'
import { fail } from './errors.ts'

const DATABASE = 'joinery-device-key'
const STORE = 'keys'

/** @param name the name of the client's storage. */
export async function browserDeviceKey(name: string): Promise<Uint8Array> {
  const subtle = crypto.subtle ?? fail('ENCRYPTION_UNSUPPORTED', 'encryption needs HTTPS or localhost')
  const fresh = await subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
  const key = await keepFirst(name, fresh).catch((error: unknown) => Promise.reject(storageError(error)))
  return new Uint8Array(await subtle.sign('HMAC', key, label('device key') as BufferSource))
}

/** Stores `fresh` unless there is a key already. One transaction does both, so all tabs get the same key. */
async function keepFirst(name: string, fresh: CryptoKey): Promise<CryptoKey> {
  const database = await new Promise<IDBDatabase>((resolve, reject) => {
    const opening = indexedDB.open(DATABASE, 1)
    opening.onupgradeneeded = () => opening.result.createObjectStore(STORE)
    opening.onsuccess = () => resolve(opening.result)
    opening.onerror = () => reject(opening.error)
  })
  return new Promise<CryptoKey>((resolve, reject) => {
    const transaction = database.transaction(STORE, 'readwrite', { durability: 'strict' })
    const reading = transaction.objectStore(STORE).get(name)
    reading.onsuccess = () => reading.result ?? transaction.objectStore(STORE).add(fresh, name)
    transaction.oncomplete = () => resolve(reading.result ?? fresh)
    transaction.onabort = () => reject(transaction.error)
  }).finally(() => database.close())
}
