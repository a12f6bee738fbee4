/** Stores a client's files in a separate IndexedDB database that all tabs share. */
import { openExisting } from '@joinery/storage/internal/indexeddb-existing'
import { isFull } from '../files/room.ts'
import {
  type FileStorage,
  type FileTabs,
  isOfStorage,
  type KeptFile,
  memoryFileStorage,
  nameOfKey,
} from '../files/storage.ts'
import { tabsOf } from './file-tabs.ts'
import { ReadBlobs } from './read-blobs.ts'

const DATABASE = 'joinery-files'
const RECORDS = 'records'
const CONTENTS = 'contents'

/** Opens the file storage. Falls back to memory if IndexedDB is unavailable, as in frames with an opaque origin. */
export function browserFileStorage(): FileStorage {
  // When the user clears site data, the browser closes the database and refuses to reopen it until the clearing
  // is done. Reopen it on demand instead of falling back to memory, which other tabs cannot see.
  const forget = (): void => {
    opening = undefined
  }
  const reopen = (): Promise<FileStorage> =>
    openDatabase(forget).then(storageIn, (error: unknown) => {
      forget()
      throw error
    })
  let isShared = true
  const first = openDatabase(forget).then(storageIn, (error: unknown) => {
    console.warn(`cannot open database ${DATABASE}: unsent files will be lost when this page closes`, error)
    isShared = false
    return memoryFileStorage()
  })
  let opening: Promise<FileStorage> | undefined = first
  const opened = (): Promise<FileStorage> => {
    opening ??= reopen()
    return opening
  }
  const tabs = tabsOf(DATABASE)
  // A tab that keeps its files in memory uploads them itself, without taking the lock that other tabs need.
  const turn: FileTabs['turn'] = (scope) => first.then(() => (tabs && isShared ? tabs.turn(scope) : () => {}))
  return {
    list: async () => (await opened()).list(),
    content: async (key) => (await opened()).content(key),
    put: async (file, content) => (await opened()).put(file, content),
    remove: async (key) => (await opened()).remove(key),
    ...(tabs && { tabs: { ...tabs, turn } }),
    close() {
      tabs?.close()
      opening
        ?.then((storage) => storage.close())
        .catch(() => {
          // Ignore open errors: the call that needed the database has already reported them.
        })
    },
  }
}

/** Removes the files of the clients that have used a storage. */
export async function eraseFiles(storageName: string): Promise<void> {
  const database = await openExisting(indexedDB, DATABASE)
  if (!database) return
  const [files, tabs] = [storageIn(database), tabsOf(DATABASE)]
  try {
    for (const file of await files.list()) {
      if (!isOfStorage(file, storageName)) continue
      await files.remove(file)
      // Clients of other storages keep the record of an unsent file that vanishes unannounced.
      tabs?.tell({ kind: 'changed', removed: nameOfKey(file) })
    }
  } finally {
    tabs?.close()
    files.close()
  }
}

function openDatabase(onClose: () => void): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(DATABASE, 1)
    request.onupgradeneeded = () => {
      request.result.createObjectStore(RECORDS)
      request.result.createObjectStore(CONTENTS)
    }
    request.onsuccess = () => {
      request.result.onclose = onClose
      resolve(request.result)
    }
    request.onerror = () => reject(request.error)
  })
}

function storageIn(database: IDBDatabase): FileStorage {
  const blobs = new ReadBlobs()
  const read = <A>(store: string, ask: (store: IDBObjectStore) => IDBRequest<A>): Promise<A> =>
    new Promise((resolve, reject) => {
      const request = ask(database.transaction(store).objectStore(store))
      request.onsuccess = () => resolve(request.result)
      request.onerror = () => reject(request.error)
    })
  const write = (change: (records: IDBObjectStore, contents: IDBObjectStore) => void): Promise<void> =>
    new Promise((resolve, reject) => {
      const transaction = database.transaction([RECORDS, CONTENTS], 'readwrite', { durability: 'strict' })
      transaction.oncomplete = () => resolve()
      transaction.onabort = () => reject(transaction.error)
      change(transaction.objectStore(RECORDS), transaction.objectStore(CONTENTS))
    })
  return {
    list: () => read<KeptFile[]>(RECORDS, (store) => store.getAll()),
    content: async (key) => blobs.note(await read<Blob | undefined>(CONTENTS, (store) => store.get(nameOfKey(key)))),
    put: (file, content) =>
      write((records, contents) => {
        records.put(file, nameOfKey(file))
        if (content !== undefined) contents.put(content, nameOfKey(file))
      }).catch(async (error: unknown) => {
        // Release the blob handles. Otherwise, evicting files would not free any quota.
        if (isFull(error)) await blobs.release()
        throw error
      }),
    remove: (key) =>
      write((records, contents) => {
        records.delete(nameOfKey(key))
        contents.delete(nameOfKey(key))
      }),
    close: () => database.close(),
  }
}
