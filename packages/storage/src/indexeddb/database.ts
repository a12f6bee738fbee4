/**
 * The database. Its version is the number of the format; a change is a new number, with its reason here.
 *
 * 1. The first. Names in keys were bytes.
 * 2. Names in keys are text: WebKit misorders bytes inside array keys on disk, so ranges of keys missed what was in them.
 * 3. Records have a checksum. The database keeps version 2, so that tabs of format 2 go on using it (`records.ts`).
 * 4. Snapshots may be compressed (`common/compression.ts`). Only on request, because it locks out earlier releases.
 */
import { StoreError } from '@joinery/sync/internal/store'
import { storeFailure } from './failure.ts'
import { format } from './format.ts'
import { layOut, storeNames } from './layout.ts'
import { migrateFrom1 } from './migrate-from-1.ts'
import { afterRunning, timeoutError } from './timeout.ts'
import { abort } from './transaction-end.ts'

export const compressedFormat = 4

/** The version to which opening raises a database. */
export function versionFor({ compress }: { readonly compress?: boolean }): number {
  return compress && 'CompressionStream' in globalThis ? compressedFormat : format
}

export interface DatabaseOptions {
  readonly indexedDB: IDBFactory
  readonly name: string
  /** How long the browser may say nothing, or another page keep an older format open. */
  readonly answerMsMax: number
  readonly version: number
}

/** Opens the database. A new one is laid out, one of an older format is brought to this one: wholly, or not at all. */
export function openDatabase(options: DatabaseOptions): Promise<IDBDatabase> {
  return openVersion(options).catch((error: Error | null) => {
    if (error?.name !== 'VersionError') throw error
    // Another page may have enabled compression.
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
      // How long a migration takes depends on what is there.
      stop()
      const transaction = request.transaction!
      if (refused) transaction.abort()
      else if (oldVersion === 0) layOut(request.result, storeNames)
      else if (oldVersion === 1 && isOurs(request.result)) {
        migrateFrom1(transaction).catch((error: unknown) => {
          // An abort says less than what led to it.
          refuse(storeFailure(transaction.error ?? error, 'the database could not be brought to the present format'))
          abort(transaction)
        })
      } else if (oldVersion !== format || version !== compressedFormat || !isOurs(request.result)) {
        refuse(
          new StoreError('STORE_FORMAT', `the database has format ${oldVersion}, this version reads format ${format}`),
        )
        transaction.abort()
      }
    }
    request.onblocked = () => {
      late = new StoreError('STORE_LOCKED', 'another page keeps an older version of the database open')
    }
    request.onerror = () => {
      stop()
      reject(refused ?? request.error)
    }
    request.onsuccess = () => {
      stop()
      const database = request.result
      if (!isOurs(database)) {
        refuse(new StoreError('STORE_FORMAT', 'the database is no store, or has lost a part of itself'))
      }
      if (refused) database.close()
      else resolve(database)
    }
  })
}

function isOurs(database: IDBDatabase): boolean {
  return `${[...database.objectStoreNames]}` === `${storeNames.toSorted()}`
}
