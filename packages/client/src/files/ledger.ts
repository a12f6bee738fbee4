/**
 * The index of a device's files, and the only access path to their storage. Two invariants hold even if the storage
 * fails: only `remove` drops an unsent file, and content is returned only if it matches the hash in its key.
 */
import { ClientError } from '@joinery/http-client/common'
import { hashOf } from './hash.ts'
import { bytesOf, fits, hasRoomFor, isFull, spareFiles } from './room.ts'
import {
  type FileKey,
  type FileStorage,
  type KeptFile,
  nameOfKey,
  type TabNote,
  type UnwrittenRecord,
} from './storage.ts'
import { UnwrittenRecords } from './unwritten.ts'

export class FileLedger {
  readonly #storage: FileStorage
  readonly #rest: (failures: number) => Promise<void>
  readonly #unwritten = new UnwrittenRecords()
  #files = new Map<string, KeptFile>()
  /** Whether the index must be reloaded: initially, and after another tab has written to the storage. */
  #isStale = true
  #last: Promise<unknown> = Promise.resolve()
  #isCatchingUp = false
  #isClosed = false

  /** @param rest the backoff before retrying records that could not be written for lack of space. */
  constructor(storage: FileStorage, rest: (failures: number) => Promise<void>) {
    this.#rest = rest
    this.#storage = storage
    storage.tabs?.listen((note) => this.#hear(note))
  }

  list(): Promise<readonly KeptFile[]> {
    return this.#inTurn(() => [...this.#files.values()])
  }

  get(key: FileKey): Promise<KeptFile | undefined> {
    return this.#inTurn(() => this.#files.get(nameOfKey(key)))
  }

  /** Forces a reload on the next access, to pick up writes that other tabs have not announced yet. */
  refresh(): void {
    this.#isStale ||= this.#storage.tabs !== undefined
  }

  /** Returns the content, or undefined if missing or damaged. Copies it: deletion can invalidate IndexedDB blobs. */
  async content(key: FileKey): Promise<Blob | undefined> {
    const content = await this.#storage.content(this.#unwritten.formerKey(key) ?? key)
    try {
      const bytes = await content?.arrayBuffer()
      return bytes !== undefined && (await hashOf(bytes)) === key.hash ? new Blob([bytes]) : undefined
    } catch (error) {
      // The blob handle exists, but its backing file was deleted or changed.
      if (['NotFoundError', 'NotReadableError'].includes((error as Error).name)) return undefined
      throw error
    }
  }

  /** Stores the record that `next` returns, if any. Evicts cached files if the storage is full. */
  put(key: FileKey, next: (kept: KeptFile | undefined) => KeptFile | undefined, content?: Blob): Promise<void> {
    return this.#inTurn(async () => {
      const file = next(this.#files.get(nameOfKey(key)))
      if (file !== undefined) await this.#writeEvicting(file, content ?? (await this.#contentToMove(key)))
    })
  }

  /** Updates an existing record. If the storage is full, the change is kept in memory and written later. */
  update(key: FileKey, next: (kept: KeptFile) => KeptFile | undefined): Promise<void> {
    return this.#inTurn(async () => {
      const kept = this.#files.get(nameOfKey(key))
      const file = kept && next(kept)
      if (kept === undefined || file === undefined) return
      const content = await this.#contentToMove(key)
      // Evict other files to make room only if this file has not been uploaded yet.
      const isUnsent = file.upload !== undefined && !file.upload.isAgain
      if (await fits(isUnsent ? this.#writeEvicting(file, content) : this.#write(file, content))) return
      this.#postpone({ file, stored: this.#unwritten.storedOf(key) ?? kept })
    })
  }

  /** Moves a file to `scope` in memory only, for use when storage is full. Returns false if `scope` already has it. */
  moveLater(key: FileKey, scope: string): Promise<boolean> {
    return this.#inTurn(() => {
      const kept = this.#files.get(nameOfKey(key))
      if (kept === undefined) return true
      const file = { ...kept, scope }
      if (this.#files.has(nameOfKey(file))) return false
      const stored = this.#unwritten.storedOf(key) ?? kept
      this.#forget(key)
      this.#postpone({ file, stored })
      return true
    })
  }

  /** Evicts files until `bytes` bytes are free. Returns false if no evictable files remain. */
  makeRoom(bytes: number): Promise<boolean> {
    this.refresh()
    return this.#inTurn(async () => {
      const spare = spareFiles([...this.#files.values()])
      if (spare.length === 0) return false
      const content = new Blob([new Uint8Array(bytes)])
      const isFree = (): Promise<boolean> => hasRoomFor(this.#storage, content)
      return (await isFree()) || this.#evictUntil(spare, isFree)
    })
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

  async #write(file: KeptFile, content: Blob | undefined): Promise<void> {
    const name = nameOfKey(file)
    const former = this.#unwritten.formerKey(file)
    await this.#storage.put(file, content)
    if (former !== undefined) await this.#remove(former)
    this.#unwritten.delete(name)
    this.#files.set(name, file)
    this.tell({ kind: 'changed', written: name })
  }

  async #writeEvicting(file: KeptFile, content: Blob | undefined): Promise<void> {
    try {
      await this.#write(file, content)
    } catch (cause) {
      if (!isFull(cause)) throw cause
      if (await this.#writeInPlaceOfOthers(file, content)) return
      throw new ClientError('CLIENT_STORAGE_FULL', 'not enough space for the file on this device', { cause })
    }
  }

  /** Evicts files and retries the write, unless the content could never fit. Returns whether it was written. */
  async #writeInPlaceOfOthers(file: KeptFile, content: Blob | undefined): Promise<boolean> {
    this.refresh()
    await this.#load()
    const isInPlace = this.#files.has(nameOfKey(file)) && this.#unwritten.formerKey(file) === undefined
    const needed = content && isInPlace && (await this.content(file)) ? undefined : content
    const write = (): Promise<boolean> => fits(this.#write(file, needed))
    if (needed !== content && (await write())) return true
    // Only an unsent file may displace a pinned one.
    const spare = spareFiles([...this.#files.values()]).filter(
      (each) => nameOfKey(each) !== nameOfKey(file) && (file.upload || !each.isPinned),
    )
    if (spare.length === 0) return false
    const excess = needed?.slice(bytesOf(spare))
    if (excess?.size && !(await hasRoomFor(this.#storage, excess))) return false
    return this.#evictUntil(spare, write)
  }

  /** Evicts files until `attempt` succeeds. Doubles the count each time, to limit rewrites of large content. */
  async #evictUntil(spare: KeptFile[], attempt: () => Promise<boolean>): Promise<boolean> {
    for (let count = 1; spare.length > 0; count *= 2) {
      // Reload the index: another tab may have queued one of these files for upload during the last attempt.
      this.refresh()
      await this.#load()
      for (const each of spare.splice(0, count)) {
        if (this.#files.get(nameOfKey(each))?.upload === undefined) await this.#remove(each)
      }
      if (await attempt()) return true
    }
    return false
  }

  async #remove(key: FileKey): Promise<void> {
    await this.#storage.remove(this.#unwritten.formerKey(key) ?? key)
    this.#forget(key)
  }

  #forget(key: FileKey): void {
    this.#files.delete(nameOfKey(key))
    this.#unwritten.delete(nameOfKey(key))
    this.tell({ kind: 'changed', removed: nameOfKey(key) })
  }

  async #contentToMove(key: FileKey): Promise<Blob | undefined> {
    return this.#unwritten.formerKey(key) && this.content(key)
  }

  #postpone(unwritten: UnwrittenRecord): void {
    this.#files.set(nameOfKey(unwritten.file), unwritten.file)
    this.#unwritten.set(unwritten)
    this.tell({ kind: 'changed', unwritten })
    void this.#catchUp()
  }

  async #catchUp(): Promise<void> {
    if (this.#isCatchingUp) return
    this.#isCatchingUp = true
    for (let failures = 1; this.#unwritten.all.length > 0; failures += 1) {
      await this.#rest(failures)
      if (this.#isClosed) return
      this.refresh()
      await this.#inTurn(() => this.#writePostponed()).catch(() => {
        // Ignore write errors: the records stay in memory, and the next iteration retries.
      })
    }
    this.#isCatchingUp = false
  }

  async #writePostponed(): Promise<void> {
    for (const unwritten of this.#unwritten.all) {
      // Skip moved files: copying them on every retry is too costly. The next update or restart copies them.
      const isMoved = this.#unwritten.formerKey(unwritten.file) !== undefined
      if (!isMoved && (await fits(this.#write(unwritten.file, undefined)))) continue
      // Announce the unwritten record again, so that newly opened tabs learn about it.
      this.tell({ kind: 'changed', unwritten })
    }
  }

  #hear(note: TabNote): void {
    if (note.kind !== 'changed') return
    const { removed, written, unwritten } = note
    this.#last = this.#last.then(() => {
      if (removed !== undefined) this.#files.delete(removed)
      for (const name of [removed, written]) if (name !== undefined) this.#unwritten.delete(name)
      if (unwritten !== undefined) {
        this.#unwritten.set(unwritten)
        void this.#catchUp()
      }
      this.#isStale = true
    })
  }

  #inTurn<A>(task: () => A | Promise<A>): Promise<A> {
    const done = this.#last.then(() => this.#load()).then(task)
    this.#last = done.catch(() => {
      // Ignore the error here: `done` is returned to the caller.
    })
    return done
  }

  async #load(): Promise<void> {
    if (!this.#isStale) return
    const files = new Map((await this.#storage.list()).map((file) => [nameOfKey(file), file]))
    // Keep unsent files even if the storage was cleared, so that their upload reports the lost content.
    const vanished = [...this.#files].filter(([name, { upload }]) => upload !== undefined && !files.has(name))
    this.#unwritten.applyTo(files)
    for (const [name, file] of vanished) if (!files.has(name)) files.set(name, file)
    this.#files = files
    this.#isStale = false
  }
}
