/**
 * The device's record of its files, and the only way to their storage. It holds two rules, whatever happens to that:
 * an unsent file leaves the record only by `remove`, and content is returned only if it has the hash of its key.
 */
import { ClientError } from '@joinery/http-client/common'
import { hashOf } from './content.ts'
import { isFull, spareFiles } from './room.ts'
import { type FileKey, type FileStorage, type KeptFile, nameOfKey, type TabNote } from './storage.ts'

export class FileLedger {
  readonly #storage: FileStorage
  #files = new Map<string, KeptFile>()
  /** Whether the storage has to be listed: at first, and after another tab has written to it. */
  #isStale = true
  #last: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(storage: FileStorage) {
    this.#storage = storage
    storage.tabs?.listen((note) => this.#hear(note))
  }

  list(): Promise<readonly KeptFile[]> {
    return this.#inTurn(() => [...this.#files.values()])
  }

  get(key: FileKey): Promise<KeptFile | undefined> {
    return this.#inTurn(() => this.#files.get(nameOfKey(key)))
  }

  /** Also finds what another tab has written and not announced yet. */
  refresh(): void {
    this.#isStale ||= this.#storage.tabs !== undefined
  }

  /** A copy of the content, since a blob of IndexedDB can end with its record. Undefined if it is missing or damaged. */
  async content(key: FileKey): Promise<Blob | undefined> {
    const content = await this.#storage.content(key)
    try {
      const bytes = await content?.arrayBuffer()
      return bytes !== undefined && (await hashOf(bytes)) === key.hash ? new Blob([bytes]) : undefined
    } catch (error) {
      // A browser still has the handle of a blob whose file was deleted.
      if ((error as Error).name === 'NotFoundError') return undefined
      throw error
    }
  }

  /** Stores what `next` makes of the present record, unless it returns undefined. Makes room if there is none. */
  put(key: FileKey, next: (kept: KeptFile | undefined) => KeptFile | undefined, content?: Blob): Promise<void> {
    return this.#inTurn(async () => {
      const file = next(this.#files.get(nameOfKey(key)))
      if (file === undefined) return
      await this.#write(file, content)
      this.#files.set(nameOfKey(key), file)
      this.tell({ kind: 'changed' })
    })
  }

  /** The same for a file that is still kept. */
  update(key: FileKey, next: (kept: KeptFile) => KeptFile | undefined): Promise<void> {
    return this.put(key, (kept) => kept && next(kept))
  }

  remove(key: FileKey, condition: (kept: KeptFile) => boolean = () => true): Promise<void> {
    return this.#inTurn(async () => {
      const kept = this.#files.get(nameOfKey(key))
      if (kept !== undefined && condition(kept)) await this.#remove(key)
    })
  }

  tell(note: TabNote): void {
    if (!this.#isClosed) this.#storage.tabs?.tell(note)
  }

  close(): void {
    this.#isClosed = true
    this.#storage.close()
  }

  /** Each failure for lack of room evicts twice as many files as the last, so that large content is written a few times only. */
  async #write(file: KeptFile, content: Blob | undefined): Promise<void> {
    for (let count = 1; ; count *= 2) {
      try {
        return await this.#storage.put(file, content)
      } catch (cause) {
        if (!isFull(cause)) throw cause
        if (await this.#evict(count, file)) continue
        throw new ClientError('CLIENT_STORAGE_FULL', 'there is no room for the file on this device', { cause })
      }
    }
  }

  /** Removes up to `count` files in favour of this one. Returns whether there were any. */
  async #evict(count: number, file: KeptFile): Promise<boolean> {
    this.refresh()
    await this.#load()
    // After a restore, the other files of the same store are about to be queued too.
    const isNeeded = (each: KeptFile): boolean =>
      nameOfKey(each) === nameOfKey(file) || (file.upload?.isAgain === true && each.storeId === file.storeId)
    const spare = spareFiles([...this.#files.values()]).filter((each) => !isNeeded(each))
    for (const each of spare.slice(0, count)) await this.#remove(each)
    return spare.length > 0
  }

  async #remove(key: FileKey): Promise<void> {
    await this.#storage.remove(key)
    this.#files.delete(nameOfKey(key))
    this.tell({ kind: 'changed', removed: nameOfKey(key) })
  }

  #hear(note: TabNote): void {
    if (note.kind !== 'changed') return
    this.#last = this.#last.then(() => {
      if (note.removed !== undefined) this.#files.delete(note.removed)
      this.#isStale = true
    })
  }

  #inTurn<A>(task: () => A | Promise<A>): Promise<A> {
    const done = this.#last.then(() => this.#load()).then(task)
    this.#last = done.catch(() => {
      // The caller gets the error from `done`.
    })
    return done
  }

  async #load(): Promise<void> {
    if (!this.#isStale) return
    const files = new Map((await this.#storage.list()).map((file) => [nameOfKey(file), file]))
    // The storage may have been cleared. The attempt to send such a file reports that its content is gone.
    for (const [name, file] of this.#files) if (file.upload !== undefined && !files.has(name)) files.set(name, file)
    this.#files = files
    this.#isStale = false
  }
}
