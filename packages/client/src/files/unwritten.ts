/**
 * File records that could not be updated because the storage is full. The updates apply in memory, so that uploads can
 * finish and make files evictable. If they are lost, the next client gets the upload state from the server.
 */
import { type FileKey, type KeptFile, nameOfKey, type UnwrittenRecord } from './storage.ts'

export class UnwrittenRecords {
  readonly #records = new Map<string, UnwrittenRecord>()

  get all(): readonly UnwrittenRecord[] {
    return [...this.#records.values()]
  }

  /** Returns the outdated record that is still in the storage. Its scope differs if the file was moved. */
  storedOf(key: FileKey): KeptFile | undefined {
    return this.#records.get(nameOfKey(key))?.stored
  }

  /** Returns the old key under which a moved file's content is still stored. */
  formerKey(key: FileKey): FileKey | undefined {
    const stored = this.storedOf(key)
    return stored?.scope === key.scope ? undefined : stored
  }

  set(record: UnwrittenRecord): void {
    this.#records.set(nameOfKey(record.file), record)
  }

  delete(name: string): void {
    this.#records.delete(name)
  }

  /** Overlays the pending updates on `files`. Drops an update if its stored record has changed since. */
  applyTo(files: Map<string, KeptFile>): void {
    for (const [name, { file, stored }] of this.#records) {
      if (JSON.stringify(files.get(nameOfKey(stored))) === JSON.stringify(stored)) {
        files.delete(nameOfKey(stored))
        files.set(name, file)
      } else this.#records.delete(name)
    }
  }
}
