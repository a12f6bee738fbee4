/**
 * Changes of records that the storage had no room for. They hold in memory meanwhile, since sending a file is what
 * frees its room. If the client ends before they are written, the next one learns the same from the server.
 */
import { type FileKey, type KeptFile, nameOfKey, type UnwrittenRecord } from './storage.ts'

export class UnwrittenRecords {
  readonly #records = new Map<string, UnwrittenRecord>()

  get all(): readonly UnwrittenRecord[] {
    return [...this.#records.values()]
  }

  /** The record that the storage has instead. Its scope differs if the file was moved. */
  storedOf(key: FileKey): KeptFile | undefined {
    return this.#records.get(nameOfKey(key))?.stored
  }

  /** The key that the content of a moved file still has. */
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

  /** Applies the changes to the records of the storage. Drops those whose record has changed there since. */
  applyTo(files: Map<string, KeptFile>): void {
    for (const [name, { file, stored }] of this.#records) {
      if (JSON.stringify(files.get(nameOfKey(stored))) === JSON.stringify(stored)) {
        files.delete(nameOfKey(stored))
        files.set(name, file)
      } else this.#records.delete(name)
    }
  }
}
