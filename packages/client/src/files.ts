/**
 * File and image attachments for documents.
 *
 *     const files = openFiles(client)
 *     const photo = await files.add(doc, blob, { name: 'plan.png' })
 *     doc.change((root) => root.cover.set(photo))
 *     image.src = await files.url(doc, root.cover.value)
 */

import { ClientError, refuse } from '@joinery/http-client/common'
import { facadeOf, unproxied } from '@joinery/http-client/internal'
import { browserFileStorage } from './browser/file-storage.ts'
import { type ClientParts, partsOf } from './client/parts.ts'
import type { Client } from './client/types.ts'
import { untilSent } from './common/until-sent.ts'
import type { ClientContext } from './document/context.ts'
import { fileCaches } from './files/cache.ts'
import { cipherOf } from './files/cipher.ts'
import { filesInClientStorage } from './files/client-storage.ts'
import { blobOf, checkFile, harmlessType } from './files/content.ts'
import { Downloads } from './files/downloads.ts'
import { giveWayToDocuments } from './files/give-way.ts'
import { hashOf } from './files/hash.ts'
import { FileLedger } from './files/ledger.ts'
import { defaultFileLimits, type FileLimits } from './files/limits.ts'
import { presentOrigin } from './files/origin.ts'
import { FileOwner } from './files/owner.ts'
import { idOf } from './files/selection.ts'
import { sendAgainIfGone } from './files/send-again.ts'
import type { FileValue } from './files/storage.ts'
import { type FileKey, type FileStorage, memoryFileStorage, nameOfKey } from './files/storage.ts'
import { Transfer } from './files/transfer.ts'
import { trimFiles } from './files/trim.ts'
import { readInOneTurn, turnOfEdits, turnOverError } from './files/turn.ts'
import type {
  DocumentOfFile,
  FileContent,
  FileDetails,
  Files,
  FilesOptions,
  ReadOptions,
  Uploads,
} from './files/types.ts'
import { UploadQueue } from './files/uploads.ts'
import { storageError } from './local/storage-error.ts'

export type { FileValue } from './files/storage.ts'
export type { FileDetails, Files, FilesOptions, ReadOptions, Upload, Uploads } from './files/types.ts'
export { defaultFileLimits, type FileLimits, type FileStorage }

const opened = new WeakMap<Client, ClientFiles>()

/**
 * Returns a client's file API and starts pending uploads. Later calls return the same object until it is closed. Only
 * the first call's `options` apply. Throws `CLIENT_ARGUMENT`.
 */
export function openFiles(client: Client, options: FilesOptions = {}): Files {
  const own = unproxied(client)
  const before = opened.get(own)
  if (before !== undefined && !before.isClosed) {
    if (options.storage !== undefined && options.storage !== before.storage) {
      console.warn('Joinery: `storage` is ignored because the file store is already open')
    }
    return before.facade
  }
  const files = new ClientFiles(own, options)
  opened.set(own, files)
  return files.facade
}

function defaultFileStorage(context: ClientContext): FileStorage {
  if (!context.hasStorage) return memoryFileStorage()
  return 'indexedDB' in globalThis ? browserFileStorage() : filesInClientStorage(context)
}

/** Granularity of a file's last-used time. */
const USED_MS = 3_600_000

class ClientFiles implements Files {
  /** The public object given to the application. */
  readonly facade: Files
  readonly uploads: Uploads
  readonly storage: FileStorage
  readonly #uploads: UploadQueue
  readonly #parts: ClientParts
  readonly #limits: FileLimits
  readonly #ledger: FileLedger
  readonly #owner: FileOwner
  readonly #transfer: Transfer
  readonly #downloads: Downloads
  readonly #stops: readonly (() => void)[]
  readonly #adding = new Set<Promise<FileValue>>()
  readonly #urls = new Map<string, string>()
  /** Each file's last-used time, as most recently written to the storage. */
  readonly #used = new Map<string, number>()

  constructor(client: Client, { storage, limits }: FilesOptions) {
    this.#parts = partsOf(client)
    const { context } = this.#parts
    this.#limits = { ...defaultFileLimits, ...limits }
    const chosen = storage ?? defaultFileStorage(context)
    this.storage = chosen
    chosen.openedBy?.(context)
    this.#transfer = new Transfer(client, this.#parts, this.#limits)
    this.#ledger = new FileLedger(chosen, (failures) => this.#transfer.rest(failures))
    this.#owner = new FileOwner(context, this.#ledger, storage === undefined)
    this.#downloads = new Downloads(
      this.#transfer,
      async (key) => this.#kept({ ...key, scope: await this.#owner.scope() }),
      this.#limits.downloadsMax,
    )
    chosen.tabs?.listen((note) => {
      if (note.kind === 'changed' && note.written !== undefined) void this.#downloads.noteStored(note.written)
    })
    const cache = {
      parts: this.#parts,
      ledger: this.#ledger,
      tabs: chosen.tabs,
      transfer: this.#transfer,
      owner: this.#owner,
      keptBytesMax: this.#limits.keptBytesMax,
      downloads: this.#downloads,
    }
    fileCaches.set(this.#parts, cache)
    this.#uploads = new UploadQueue(cache)
    this.uploads = facadeOf(this.#uploads, ['list', 'subscribe', 'retry', 'discard'])
    this.facade = facadeOf(this as ClientFiles, ['add', 'read', 'url', 'uploads', 'saved', 'close'])
    let known: unknown
    const watch = (): void => {
      const next = JSON.stringify([context.person, context.scope, context.session.welcome?.storeId])
      if (next === known) return
      known = next
      void this.#refresh()
    }
    this.#stops = [
      // Refresh the upload queue when another user signs in or the server is restored from a backup.
      client.onStatus(watch),
      giveWayToDocuments(client, this.#ledger, this.#uploads),
      this.#uploads.subscribe(this.#parts.touch),
      this.#parts.attach({
        status: () => this.#count(),
        onForget: (id, forgotten) => this.#forget(id, forgotten),
        sendUnstored: () => (storage || this.#parts.isDurable() ? undefined : this.#sendUnstored()),
        close: () => this.close(),
      }),
    ]
    watch()
  }

  #count(): { uploads: number; refused: number } {
    const { list } = this.#uploads
    const refused = list.filter(({ state }) => state === 'refused').length
    return { uploads: list.length - refused, refused }
  }

  /** Returns undefined if nothing is left to send. */
  #sendUnstored(): Promise<void> | undefined {
    const { context, connections, changed } = this.#parts
    const { uploads } = this
    if (uploads.list.length === 0) return undefined
    return untilSent(context, {
      what: 'files',
      left: () => uploads.list.reduce((sum, { file, sent }) => sum + 1 + file.size - sent, 0),
      isStuck: () => connections.first.connection.state === 'offline' || this.#count().uploads === 0,
      cause: () => uploads.list.find(({ error }) => error)?.error ?? connections.first.connection.error,
      listen: (listener) => changed.add(listener),
    })
  }

  get isClosed(): boolean {
    return this.#transfer.isClosed
  }

  async add(document: DocumentOfFile, content: FileContent, details: FileDetails = {}): Promise<FileValue> {
    const adding = this.#add(document, content, details)
    this.#adding.add(adding)
    return adding.finally(() => this.#adding.delete(adding))
  }

  async #add(document: DocumentOfFile, content: FileContent, details: FileDetails): Promise<FileValue> {
    this.#requireOpen()
    const blob = blobOf(content)
    const { fileBytesMax } = this.#limits
    if (blob.size > fileBytesMax) {
      refuse('CLIENT_ARGUMENT', `a file must be at most ${fileBytesMax} bytes, got ${blob.size}`)
    }
    const { name = '' } = blob as Partial<File>
    const turn = turnOfEdits(this.#parts, idOf(document))
    const scope = await this.#owner.scope()
    const origin = await presentOrigin(this.#parts, idOf(document))
    const sealed = await cipherOf(this.#parts, idOf(document))?.seal(blob, fileBytesMax)
    // A blob may be backed by a disk file that can change or vanish, so store the very bytes that are hashed.
    const bytes = sealed?.bytes ?? (await blob.arrayBuffer())
    const hash = await hashOf(bytes)
    if (turn.isOver) throw turnOverError()
    const file = { hash, size: blob.size, type: blob.type || 'application/octet-stream', name, ...details }
    const key = { scope, document: idOf(document), hash }
    const addedMs = this.#parts.context.host.nowMs()
    try {
      await this.#ledger.put(
        key,
        (kept) => {
          const storeId = kept?.incarnation === origin?.incarnation ? kept?.storeId : undefined
          return {
            ...key,
            file: sealed?.stored(hash) ?? file,
            seen: {},
            ...origin,
            ...(storeId && { storeId }),
            isPinned: kept?.isPinned,
            usedMs: addedMs,
            upload: { addedMs },
          }
        },
        new Blob([bytes]),
      )
    } catch (error) {
      throw storageError(error)
    }
    await this.#downloads.noteStored(nameOfKey(key))
    await this.#uploads.changed()
    // Fail after a user switch. Otherwise the caller would write the file reference into the new user's copy.
    if (turn.isOver) throw turnOverError()
    return sealed?.value(hash, file) ?? file
  }

  read(document: DocumentOfFile, value: FileValue, options?: ReadOptions): Promise<Blob> {
    return readInOneTurn(this.#parts.context, () => this.#read(document, value, options))
  }

  async #read(document: DocumentOfFile, value: FileValue, options: ReadOptions = {}): Promise<Blob> {
    this.#requireOpen()
    const file = checkFile(value)
    const key = { scope: await this.#owner.scope(), document: idOf(document), hash: file.hash }
    const read = async (stored: FileValue, reading: ReadOptions): Promise<Blob> =>
      (await this.#kept(key)) ?? (await this.#keptBefore(key)) ?? this.#download(key, stored, reading)
    const cipher = cipherOf(this.#parts, key.document)
    if (!cipher && /^joinery-file/.test(`${value.encryption}`))
      refuse('CLIENT_ARGUMENT', 'the file is from an encrypted document')
    const content = await (cipher?.open(value, options, read) ?? read(file, options))
    return content.slice(0, content.size, harmlessType(file))
  }

  async url(document: DocumentOfFile, value: FileValue, options?: ReadOptions): Promise<string> {
    const { name, content } = await readInOneTurn(this.#parts.context, async () => {
      const name = JSON.stringify([await this.#owner.scope(), idOf(document), value?.hash, value?.type])
      return { name, content: this.#urls.has(name) ? undefined : await this.#read(document, value, options) }
    })
    const url = this.#urls.get(name) ?? URL.createObjectURL(content as Blob)
    this.#urls.set(name, url)
    return url
  }

  async saved(): Promise<void> {
    const { turn } = this.#parts.context
    // biome-ignore lint/plugin: errors are reported to the caller of `add`
    await Promise.allSettled(this.#adding)
    await this.#refresh()
    if (this.#owner.isUndecided) this.#requireOpen()
    return this.#uploads.saved(turn)
  }

  /** Removes a document's cached files once it has been forgotten. Files queued for upload are kept. */
  async #forget(document: string, forgotten: Promise<void>): Promise<void> {
    const [scope] = await Promise.all([this.#owner.scope(), forgotten])
    if (this.isClosed) return
    try {
      const scopes = [scope, ...(await this.#owner.formerScopes(document))]
      this.#ledger.refresh()
      for (const file of await this.#ledger.list()) {
        if (file.document !== document || !scopes.includes(file.scope)) continue
        await this.#ledger.remove(file, ({ upload }) => upload === undefined)
      }
    } catch (error) {
      throw storageError(error)
    }
  }

  async close(): Promise<void> {
    for (const stop of this.#stops) stop()
    this.#transfer.close()
    this.#uploads.close()
    for (const url of this.#urls.values()) URL.revokeObjectURL(url)
    this.#urls.clear()
    this.#ledger.close()
  }

  #requireOpen(): void {
    if (this.isClosed || this.#parts.closed) throw new ClientError('CLIENT_CLOSED', 'the file store was closed')
  }

  /** Refreshes the upload queue, retrying until the owner of every unsent file is known. */
  async #refresh(): Promise<void> {
    for (let attempts = 1; !this.isClosed; attempts += 1) {
      await this.#uploads.changed()
      if (!this.#owner.isUndecided) return
      await this.#transfer.rest(attempts)
    }
  }

  /** Returns the local copy of a file, or undefined if it is missing or unreadable. */
  async #kept(key: FileKey): Promise<Blob | undefined> {
    const content = await this.#ledger.content(key).catch(() => {
      // The file is downloaded instead.
      return undefined
    })
    if (content !== undefined) this.#note(key)
    return content
  }

  async #keptBefore(key: FileKey): Promise<Blob | undefined> {
    // Check the current scope again at the end, since the file may have just moved there.
    for (const scope of [...(await this.#owner.formerScopes(key.document)), key.scope]) {
      const content = await this.#kept({ ...key, scope })
      if (content !== undefined) return content
    }
    return undefined
  }

  /** Updates a file's last-used time and checks that the server still has it, at most once per hour. */
  #note(key: FileKey): void {
    const usedMs = this.#parts.context.host.nowMs()
    const before = this.#used.get(nameOfKey(key))
    if (before !== undefined && usedMs - before < USED_MS) return
    this.#used.set(nameOfKey(key), usedMs)
    const touch = async (): Promise<void> => {
      await this.#ledger.update(key, (kept) => (kept.upload === undefined ? { ...kept, usedMs } : undefined))
      const kept = await this.#ledger.get(key)
      if (kept && (await sendAgainIfGone(this.#ledger, this.#transfer, kept))) await this.#uploads.changed()
    }
    touch().catch(() => {
      // Ignore the error, since the read itself succeeded. The next read retries the update.
      this.#used.delete(nameOfKey(key))
    })
  }

  async #download(key: FileKey, file: FileValue, options: ReadOptions): Promise<Blob> {
    const content = await this.#downloads.read(key, file, options)
    const usedMs = this.#parts.context.host.nowMs()
    const keep = async (): Promise<void> => {
      // Do not cache after a user switch: the download may have used the new user's permissions.
      if ((await this.#owner.scope()) !== key.scope) return
      if (file.size > this.#limits.keptBytesMax && (await this.#ledger.get(key)) === undefined) return
      // Keep any existing record: the download may be replacing the damaged content of a locally added file.
      await this.#ledger.put(key, (kept) => ({ ...key, file, ...kept, usedMs }), content)
      await trimFiles(this.#ledger, this.#limits.keptBytesMax)
    }
    await keep().catch(() => {
      // Caching is best effort: the file can be downloaded again.
    })
    return content
  }
}
