/**
 * Opens and upgrades the database. Its version is the format number. Each format change needs an entry here.
 *
 * 1. Initial format. Names in keys were bytes.
 * 2. Names in keys are strings, because WebKit misorders bytes in array keys on disk, so range queries missed records.
 * 3. Records have a checksum. The database stays at version 2, so that format 2 tabs can still use it (`records.ts`).
 * 4. Snapshots may be compressed (`common/compression.ts`). Opt-in, because it locks out earlier releases.
 * 5. A separate database without an owner, for clients (`pages/`).
 */
import { StoreError } from '@joinery/sync/internal/store'
import { storeFailure } from './failure.ts'
import { compressedFormat, format } from './format.ts'
import { layOut, storeNames } from './layout.ts'
import { migrateFrom1 } from './migrate-from-1.ts'
import { afterRunning, timeoutError } from './timeout.ts'
import { abort } from './transaction-end.ts'

/** Returns the version to which the database is upgraded when opened. */
export function versionFor({ compress }: { readonly compress?: boolean }): number {
  return compress && 'CompressionStream' in globalThis ? compressedFormat : format
}

export interface DatabaseOptions {
  readonly indexedDB: IDBFactory
  readonly name: string
  /** How long to wait for the browser to respond, or for another page to stop blocking an upgrade. */
  readonly answerMsMax: number
  readonly version: number
}

/** Opens the database, atomically creating its object stores or upgrading its format if needed. */
export function openDatabase(options: DatabaseOptions): Promise<IDBDatabase> {
  return openVersion(options).catch((error: Error | null) => {
    if (error?.name !== 'VersionError') throw error
    // Retry with the higher version, because another page may have upgraded the database to enable compression.
    return openVersion({ ...options, version: compressedFormat })
  })
}

function openVersion({ indexedDB, name, answerMsMax, version }: DatabaseOptions): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    let refused: StoreError | undefined
    const refuse = (error: StoreError) => {
      refused ??= error
      reject(refused)
    }
    let late = timeoutError(answerMsMax)
    const stop = afterRunning(answerMsMax, () => refuse(late))
    const request = indexedDB.open(name, version)
    request.onupgradeneeded = ({ oldVersion }) => {
      // Cancel the timeout, because the duration of a migration depends on the amount of data.
      stop()
      const transaction = request.transaction!
      if (refused) transaction.abort()
      else if (oldVersion === 0) layOut(request.result, storeNames)
      else if (oldVersion === 1 && isOurs(request.result)) {
        migrateFrom1(transaction).catch((error: unknown) => {
          // Report the underlying error, which is more informative than the resulting `AbortError`.
          refuse(storeFailure(transaction.error ?? error, 'cannot upgrade the database format'))
          abort(transaction)
        })
      } else if (oldVersion !== format || version !== compressedFormat || !isOurs(request.result)) {
        refuse(new StoreError('STORE_FORMAT', `the database has format ${oldVersion}, expected format ${format}`))
        transaction.abort()
      }
    }
    request.onblocked = () => {
      late = new StoreError('STORE_LOCKED', 'another page has an older version of the database open')
    }
    request.onerror = () => {
      stop()
      reject(refused ?? request.error)
    }
    request.onsuccess = () => {
      stop()
      const database = request.result
      if (!isOurs(database)) {
        refuse(new StoreError('STORE_FORMAT', 'the database is damaged or not a Joinery store'))
      }
      if (refused) database.close()
      else resolve(database)
    }
  })
}

function isOurs(database: IDBDatabase): boolean {
  return `${[...database.objectStoreNames]}` === `${storeNames.toSorted()}`
}
