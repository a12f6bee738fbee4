/** Sends files in the background, one after the other, in the order in which they were added. What the server has of a file is asked first, and not sent again. */
import { ClientError } from '@joinery/http-client/common'
import type { Received } from '@joinery/http-client/file-requests'
import { Watched } from '../listeners.ts'
import { storageError } from '../local/storage-error.ts'
import type { FileOwner, OwnFiles } from './owner.ts'
import { sendAgain } from './send-again.ts'
import { type FileStorage, type KeptFile, nameOfKey, type PendingUpload, type TabNote } from './storage.ts'
import { refusalOf, type Transfer } from './transfer.ts'
import type { Upload, Uploads } from './types.ts'

interface Pending extends KeptFile {
  readonly upload: PendingUpload
}

/** A file that was sent and waits for its document. */
interface Held {
  readonly reason: ClientError
  readonly attempts: number
  isDue: boolean
}

export interface UploadQueueOptions {
  readonly storage: FileStorage
  readonly transfer: Transfer
  /** Names the person who uses the device now. Files of others wait until they are back. */
  readonly owner: FileOwner
  /** The store of the server; undefined before the first connection. */
  readonly storeId: () => string | undefined
  /** Returns why a file has to wait for its document, if it has to. Throws `CLIENT_REFUSED` if that will not arrive. */
  readonly missingDocument: (file: KeptFile) => Promise<ClientError | undefined>
  /** Called when the storage cannot be read, and with undefined when it can again. */
  readonly onStorageError: (error: unknown) => void
}

/** Of a storage that cannot be read: it is tried again after a few seconds. */
const FAILURES = 4

/** Times that a file is sent from its beginning because other bytes have arrived. */
const DAMAGED_MAX = 3

const LOST = 'the content of the file is no longer on this device: add it again, or discard it'

export class UploadQueue implements Uploads {
  readonly #options: UploadQueueOptions
  readonly #watched: Watched<{ readonly list: readonly Upload[] }>
  readonly #sent = new Map<string, number>()
  readonly #held = new Map<string, Held>()
  readonly #waiters = new Set<() => void>()
  #pending: readonly Pending[] = []
  #list: readonly Upload[] = []
  #error: ClientError | undefined
  /** The file that is being sent. */
  #current: string | undefined
  #isSending = false
  #isUnreadable = false
  /** Whose files this tab sends, or waits to send. */
  #turn: { readonly scope: string; isMine: boolean; release: () => void } | undefined

  constructor(options: UploadQueueOptions) {
    const { tabs } = options.storage
    this.#options = options
    this.#watched = new Watched(() => ({ list: this.#list }))
    tabs?.listen((note) => this.#hear(note))
  }

  get list(): readonly Upload[] {
    return this.#watched.value.list
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  /** What is kept has changed, here or in another tab. */
  async changed(): Promise<void> {
    const { transfer } = this.#options
    const kept = await this.#read()
    if (transfer.isClosed) return
    // A storage that cannot be read now may be readable later.
    if (kept === undefined) return transfer.rest(FAILURES).then(() => this.changed())
    this.#pending = kept.files
      .filter((each): each is Pending => each.upload !== undefined)
      .sort((a, b) => a.upload.addedMs - b.upload.addedMs)
    const names = new Set(this.#pending.map(nameOfKey))
    for (const name of this.#sent.keys()) if (!names.has(name)) this.#sent.delete(name)
    for (const name of this.#held.keys()) if (!names.has(name)) this.#held.delete(name)
    this.#show()
    this.#queueUp(kept.scope)
    void this.#send()
  }

  /** Undefined while the storage fails. */
  async #read(): Promise<OwnFiles | undefined> {
    const { storage, owner, storeId, transfer, onStorageError } = this.#options
    try {
      const { scope, files } = await owner.claim()
      const kept = { scope, files: await sendAgain(storage, files, storeId()) }
      if (this.#isUnreadable) onStorageError(undefined)
      this.#isUnreadable = false
      return kept
    } catch (error) {
      this.#isUnreadable = true
      if (!transfer.isClosed) onStorageError(error)
      return undefined
    }
  }

  /** One tab sends the files of a person. */
  #queueUp(scope: string): void {
    const { tabs } = this.#options.storage
    if (this.#turn?.scope === scope) return
    this.#turn?.release()
    const turn = { scope, isMine: tabs === undefined, release: () => {} }
    this.#turn = turn
    void tabs?.turn(scope).then((release) => {
      if (this.#turn !== turn) return release()
      turn.release = release
      turn.isMine = true
      return this.changed()
    })
  }

  async retry(hash?: string): Promise<void> {
    for (const each of this.#refused(hash)) {
      const code = refusedError(each.upload).problem?.code
      // As with refused edits, the application has decided that the file belongs in the present document.
      const incarnation = code === 'GONE' || code === 'INCARNATION_MISMATCH' ? undefined : each.incarnation
      await this.#options.storage.put({ ...each, incarnation, upload: { addedMs: each.upload.addedMs } })
    }
    await this.#tellAll()
  }

  async discard(hash?: string): Promise<void> {
    const all = hash === undefined ? this.#refused() : this.#pending.filter((each) => each.hash === hash)
    for (const each of all) await this.#options.storage.remove(each)
    await this.#tellAll()
  }

  #refused(hash?: string): readonly Pending[] {
    return this.#pending.filter((each) => each.upload.refusal && (hash ?? each.hash) === each.hash)
  }

  /** Resolves when nothing waits that waits now. */
  async saved(): Promise<void> {
    await this.changed()
    // The scope of a file changes when the first person signs in.
    const nameOf = (file: KeptFile): string => nameOfKey({ ...file, scope: '' })
    const mine = new Set(this.#pending.map(nameOf))
    for (;;) {
      const left = this.#pending.filter((each) => mine.has(nameOf(each)))
      if (left.length === 0) return
      const refused = left.find(({ upload }) => upload.refusal !== undefined)
      if (refused !== undefined) throw refusedError(refused.upload)
      if (this.#options.transfer.isClosed) throw new ClientError('CLIENT_CLOSED', 'the files were closed')
      await new Promise<void>((resolve) => this.#waiters.add(resolve))
    }
  }

  close(): void {
    this.#watched.clear()
    this.#wake()
  }

  async #tellAll(): Promise<void> {
    this.#options.storage.tabs?.tell({ kind: 'changed' })
    await this.changed()
  }

  #hear(note: TabNote): void {
    if (note.kind === 'changed') {
      void this.changed()
      return
    }
    this.#sent.set(note.key, note.bytes)
    this.#show()
  }

  #show(): void {
    this.#list = this.#pending.map((each): Upload => {
      const { document, file, upload } = each
      const key = nameOfKey(each)
      const state = upload.refusal ? 'refused' : this.#sent.has(key) ? 'sending' : 'waiting'
      const failure = this.#current === key ? this.#error : undefined
      const error = upload.refusal ? refusedError(upload) : (failure ?? this.#held.get(key)?.reason)
      return { document, file, sent: this.#sent.get(key) ?? 0, state, error }
    })
    this.#watched.touch()
    this.#wake()
  }

  #wake(): void {
    for (const wake of [...this.#waiters]) wake()
    this.#waiters.clear()
  }

  async #send(): Promise<void> {
    const { transfer } = this.#options
    if (this.#isSending || this.#turn?.isMine !== true) return
    this.#isSending = true
    try {
      for (let failures = 0; !transfer.isClosed; ) {
        const sendable = this.#pending.filter(({ upload }) => upload.refusal === undefined)
        const next =
          sendable.find((each) => !this.#held.has(nameOfKey(each))) ??
          sendable.find((each) => this.#held.get(nameOfKey(each))?.isDue)
        if (next === undefined) return
        this.#current = nameOfKey(next)
        failures = (await this.#try(next)) ? 0 : failures + 1
        if (failures > 0) await transfer.rest(failures)
      }
    } finally {
      this.#isSending = false
    }
  }

  /** Returns whether the file need not be tried again. */
  async #try(next: Pending): Promise<boolean> {
    try {
      await this.#upload(next)
    } catch (error) {
      this.#error = storageError(error)
      // Another person has files of their own.
      await this.changed()
      return false
    }
    this.#error = undefined
    this.#sent.delete(nameOfKey(next))
    await this.#tellAll()
    return true
  }

  /** Sends a file, and stores that the server has it or has refused it, or holds it. Rejects otherwise. */
  async #upload(next: Pending): Promise<void> {
    const { storage, transfer } = this.#options
    const { upload, ...kept } = next
    const isKept = (files: readonly KeptFile[]): boolean => files.some((each) => nameOfKey(each) === nameOfKey(next))
    const content = await storage.content(next)
    // Nobody waits for a file that is sent again, or that another tab has discarded.
    if (content === undefined && (upload.isAgain || !isKept(await storage.list()))) return storage.remove(next)
    try {
      if (content === undefined) throw new ClientError('CLIENT_REFUSED', LOST)
      // Asking about the document costs the server less than confirming the file again.
      if (this.#held.has(nameOfKey(next)) && (await this.#hold(next))) return
      const { storeId } = await this.#sendAll(next, content)
      if (!upload.isAgain && (await this.#hold(next))) return
      // It may have been discarded meanwhile.
      if (isKept(this.#pending)) await storage.put({ ...kept, storeId })
    } catch (error) {
      const refusal = refusalOf(error)
      if (refusal === undefined || transfer.isClosed) throw error
      this.#held.delete(nameOfKey(next))
      const { message, problem } = refusal
      const { storeId: _, ...others } = kept
      // Nobody has asked for a file to be sent again, so nobody is told that it is refused.
      await storage.put(upload.isAgain ? others : { ...next, upload: { ...upload, refusal: { message, problem } } })
    }
  }

  /** Sets a file aside for a while if its document is missing, so that other files go on. Returns whether it did. */
  async #hold(next: Pending): Promise<boolean> {
    const key = nameOfKey(next)
    const reason = await this.#options.missingDocument(next)
    if (reason === undefined) {
      this.#held.delete(key)
      return false
    }
    const held = { reason, attempts: (this.#held.get(key)?.attempts ?? 0) + 1, isDue: false }
    this.#held.set(key, held)
    void this.#options.transfer.rest(held.attempts).then(() => {
      held.isDue = true
      return this.#send()
    })
    return true
  }

  async #sendAll(next: Pending, content: Blob): Promise<Received> {
    const { transfer, owner } = this.#options
    const file = { document: next.document, hash: next.hash, size: content.size }
    let hasConditions = true
    const send = (part?: { readonly from: number; readonly content: Blob }): Promise<Received> =>
      transfer.request(part?.content.size ?? 0, async ({ sendPart }, options) => {
        if ((await owner.scope()) !== next.scope) throw new ClientError('CLIENT_OFFLINE', 'somebody else is signed in')
        const conditions = hasConditions && { incarnation: next.incarnation, by: transfer.subject }
        return sendPart({ ...file, ...conditions }, part, options).catch((error: unknown) => {
          if (!conditions || refusalOf(error)?.problem?.code !== 'BODY_INVALID') throw error
          // Servers of earlier releases do not know the parameters.
          hasConditions = false
          return sendPart(file, part, options)
        })
      })
    let damaged = 0
    let state = await send()
    while (!state.complete) {
      if (transfer.isClosed) throw new ClientError('CLIENT_CLOSED', 'the files were closed')
      this.#progress(next, state.received)
      const from = state.received
      const part = content.slice(from, from + transfer.partBytes)
      try {
        state = await send({ from, content: part })
      } catch (error) {
        const code = refusalOf(error)?.problem?.code
        // Another device sends the same file, or has sent something else.
        damaged += Number(code === 'FILE_DIFFERS')
        if ((code !== 'FILE_DIFFERS' && code !== 'UPLOAD_ELSEWHERE') || damaged > DAMAGED_MAX) throw error
        state = await send()
      }
    }
    return state
  }

  #progress(next: Pending, bytes: number): void {
    const key = nameOfKey(next)
    this.#sent.set(key, bytes)
    this.#error = undefined
    this.#options.storage.tabs?.tell({ kind: 'sent', key, bytes })
    this.#show()
  }
}

function refusedError({ refusal }: PendingUpload): ClientError {
  const { message = '', problem } = refusal ?? {}
  return new ClientError('CLIENT_REFUSED', message, { ...(problem !== undefined && { problem: problem as never }) })
}
