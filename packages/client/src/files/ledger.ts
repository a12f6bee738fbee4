/**
 * The device's record of its files, and the only way to their storage. It holds two rules, whatever happens to that:
 * an unsent file leaves the record only by `remove`, and content is returned only if it has the hash of its key.
 */
import { hashOf } from './content.ts'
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

  /** Undefined if the content is missing or damaged. */
  async content(key: FileKey): Promise<Blob | undefined> {
    const content = await this.#storage.content(key)
    try {
      return content !== undefined && (await hashOf(content)) === key.hash ? content : undefined
    } catch (error) {
      // A browser still has the handle of a blob whose file was deleted.
      if ((error as Error).name === 'NotFoundError') return undefined
      throw error
    }
  }

  /** Stores what `next` makes of the present record, unless it returns undefined. */
  put(key: FileKey, next: (kept: KeptFile | undefined) => KeptFile | undefined, content?: Blob): Promise<void> {
    return this.#inTurn(async () => {
      const file = next(this.#files.get(nameOfKey(key)))
      if (file === undefined) return
      await this.#storage.put(file, content)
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
      const name = nameOfKey(key)
      const kept = this.#files.get(name)
      if (kept === undefined || !condition(kept)) return
      await this.#storage.remove(key)
      this.#files.delete(name)
      this.tell({ kind: 'changed', removed: name })
    })
  }

  tell(note: TabNote): void {
    if (!this.#isClosed) this.#storage.tabs?.tell(note)
  }

  close(): void {
    this.#isClosed = true
    this.#storage.close()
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
