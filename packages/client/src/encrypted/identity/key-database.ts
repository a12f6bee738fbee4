/** The database of a browser's device keys. It is separate from the client's storage, and so outlives that. */
import { storageError } from '../../local/storage-error.ts'

const DATABASE = 'joinery-device-key'
const STORE = 'keys'

/** Resolves to the result of the request once its transaction is durable. */
export async function transact<T>(start: (keys: IDBObjectStore) => IDBRequest<T>): Promise<T> {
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
