/** Device keys in a database of their own. Each is derived from a non-extractable Web Crypto key. */
import { storageError } from '../../local/storage-error.ts'
import { label } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'

const DATABASE = 'joinery-device-key'
const STORE = 'keys'

const subtle = (): SubtleCrypto =>
  crypto.subtle ?? fail('ENCRYPTION_UNSUPPORTED', 'encryption needs HTTPS or localhost')

export async function readSeparateKey(name: string): Promise<Uint8Array | undefined> {
  const key = await transact<CryptoKey | undefined>((keys) => keys.get(name))
  return key && secretOf(key)
}

/** Creates a key unless there is one already. One transaction does both, so all tabs get the same key. */
export async function createSeparateKey(name: string): Promise<Uint8Array> {
  const fresh = await subtle().generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
  const first = await transact<CryptoKey | undefined>((keys) => {
    const reading = keys.get(name)
    reading.onsuccess = () => reading.result ?? keys.add(fresh, name)
    return reading
  })
  return secretOf(first ?? fresh)
}

export function deleteSeparateKey(name: string): Promise<undefined> {
  return transact((keys) => keys.delete(name))
}

async function secretOf(key: CryptoKey): Promise<Uint8Array> {
  return new Uint8Array(await subtle().sign('HMAC', key, label('device key') as BufferSource))
}

/** Resolves to the result of the request once its transaction is durable. */
async function transact<T>(start: (keys: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  try {
    const database = await new Promise<IDBDatabase>((resolve, reject) => {
      const opening = indexedDB.open(DATABASE, 1)
      opening.onupgradeneeded = () => opening.result.createObjectStore(STORE)
      opening.onsuccess = () => resolve(opening.result)
      opening.onerror = () => reject(opening.error)
    })
    return await new Promise<T>((resolve, reject) => {
      const transaction = database.transaction(STORE, 'readwrite', { durability: 'strict' })
      const request = start(transaction.objectStore(STORE))
      transaction.oncomplete = () => resolve(request.result)
      transaction.onabort = () => reject(transaction.error)
    }).finally(() => database.close())
  } catch (error) {
    throw storageError(error)
  }
}
