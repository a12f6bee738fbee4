/**
 * Uploads unsent files in the background, one at a time, in the order they were added. A file whose upload fails is
 * postponed, so that it does not block the others.
 */
import { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import { Watched } from '../common/listeners.ts'
import type { Turn } from '../connection/device-user.ts'
import { storageError } from '../local/storage-error.ts'
import { outboxOf } from '../outbox/outbox.ts'
import { Attempt, type Pending, type Wait } from './attempt.ts'
import { Holds } from './holds.ts'
import type { FileLedger } from './ledger.ts'
import { openDocument } from './origin.ts'
import type { FileOwner, OwnFiles } from './owner.ts'
import { requeuePermitted } from './roles.ts'
import { entriesOf, entriesToDiscard, isAddedAgain, isRefused, withoutUpload } from './selection.ts'
import { sendAgain } from './send-again.ts'
import { type FileTabs, type KeptFile, nameOfKey, type PendingUpload, type TabNote } from './storage.ts'
import type { Transfer } from './transfer.ts'
import { trimFiles } from './trim.ts'
import { turnOverError } from './turn.ts'
import type { DocumentOfFile, Upload, Uploads } from './types.ts'
import { bindFiles, watchDocuments } from './watch-documents.ts'

export interface UploadQueueOptions {
  readonly parts: ClientParts
  readonly ledger: FileLedger
  readonly tabs: FileTabs | undefined
  readonly transfer: Transfer
  /** Identifies the current user. Other users' files wait until those users sign in again. */
  readonly owner: FileOwner
  readonly keptBytesMax: number
}

/** The failure count passed to the backoff when the storage is unreadable. Gives a delay of a few seconds. */
const FAILURES = 4

/** After these errors, `retry` attaches the file to whichever document now has the id, even a re-created one. */
const OF_ORIGIN: ReadonlySet<string | undefined> = new Set([
  'GONE',
  'NOT_FOUND',
  'INCARNATION_MISMATCH',
  'DOCUMENT_BEHIND',
])

/** Errors that would probably affect the next file too, so the whole queue backs off. */
const OF_SERVER: ReadonlySet<string | undefined> = new Set([
  'UNAUTHENTICATED',
  'RATE_LIMITED',
  'OVERLOADED',
  'STORE_UNAVAILABLE',
  'SHUTTING_DOWN',
])

export class UploadQueue implements Uploads {
  readonly #options: UploadQueueOptions
  readonly #watched: Watched<{ readonly list: readonly Upload[] }>
  readonly #sent = new Map<string, number>()
  /** Why the last attempt to send a file failed. */
  readonly #errors = new Map<string, ClientError>()
  readonly #holds: Holds
  readonly #unwatch: readonly (() => void)[]
  readonly #waiters = new Set<() => void>()
  #pending: readonly Pending[] = []
  #list: readonly Upload[] = []
  #isSending = false
  #isUnreadable = false
  /** The user scope and server store id for which `bindFiles` last ran on all files. */
  #boundFor: string | undefined
  /** The upload lock that this tab holds or is waiting for. */
  #turn: { readonly scope: string; isMine: boolean; release: () => void } | undefined

  constructor(options: UploadQueueOptions) {
    const { tabs, transfer, parts } = options
    this.#options = options
    this.#watched = new Watched(() => ({ list: this.#list }))
    this.#holds = new Holds(transfer, () => void this.#send())
    this.#unwatch = [
      watchDocuments(parts, ({ id }) => void this.#follow(id)),
      outboxOf(parts).settled.add((id) => void this.#follow(id)),
    ]
    tabs?.listen((note) => this.#hear(note))
  }

  get list(): readonly Upload[] {
    return this.#watched.value.list
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  /** Reloads the queue after the stored files have changed, in this tab or another. */
  async changed(): Promise<void> {
    const { transfer } = this.#options
    const kept = await this.#read()
    if (transfer.isClosed) return
    // If the storage is unreadable, retry after a delay.
    if (kept === undefined) return transfer.rest(FAILURES).then(() => this.changed())
    this.#pending = kept.files.filter(isPending).sort((a, b) => a.upload.addedMs - b.upload.addedMs)
    const names = new Set(this.#pending.map(nameOfKey))
    for (const known of [this.#sent, this.#errors]) {
      for (const name of known.keys()) if (!names.has(name)) known.delete(name)
    }
    this.#holds.keepOnly(names)
    this.#show()
    this.#queueUp(kept.scope)
    void this.#send()
  }

  /** Returns the current user's files, or undefined if the storage fails. */
  async #read(): Promise<OwnFiles | undefined> {
    const { parts, ledger, owner, transfer } = this.#options
    const { session, onStorageError } = parts.context
    try {
      const { scope, files } = await owner.claim()
      const storeId = session.welcome?.storeId
      const boundFor = JSON.stringify([scope, storeId])
      if (this.#boundFor !== boundFor) await bindFiles(this.#options, files)
      this.#boundFor = boundFor
      await sendAgain(ledger, await this.#filesOf(scope), storeId)
      const kept = { scope, files: await this.#filesOf(scope) }
      if (this.#isUnreadable) onStorageError(undefined)
      this.#isUnreadable = false
      return kept
    } catch (error) {
      this.#isUnreadable = true
      if (!transfer.isClosed) onStorageError(error)
      return undefined
    }
  }

  async #filesOf(scope: string, document?: string): Promise<readonly KeptFile[]> {
    const all = await this.#options.ledger.list()
    return all.filter((each) => each.scope === scope && each.document === (document ?? each.document))
  }

  /** Re-evaluates a document's files after its sync state or permissions have changed. */
  async #follow(id: string): Promise<void> {
    const { owner, parts, transfer } = this.#options
    try {
      const files = await this.#filesOf(await owner.scope(), id)
      if (files.length === 0) return
      await bindFiles(this.#options, files)
      await this.changed()
      // If an upload in flight is refused after this call, `#try` sees the new release count and rechecks permissions.
      this.#holds.release(id)
      await requeuePermitted(this.#options, await this.#filesOf(await owner.scope(), id))
    } catch (error) {
      if (transfer.isClosed) return
      this.#isUnreadable = true
      this.#boundFor = undefined
      parts.context.onStorageError(error)
    }
    await this.changed()
  }

  /** Requests the upload lock for a scope, so that only one tab uploads a user's files. */
  #queueUp(scope: string): void {
    const { tabs } = this.#options
    if (this.#turn?.scope === scope) return
    this.#turn?.release()
    const turn = { scope, isMine: tabs === undefined, release: () => {} }
    this.#turn = turn
    void tabs?.turn(scope).then((release) => {
      if (this.#turn !== turn) return release()
      turn.release = release
      turn.isMine = true
      this.#options.ledger.refresh()
      return this.changed()
    })
  }

  /** Yields the upload lock to other tabs, whose connection or credentials may work. */
  #passTurn(): void {
    if (this.#options.tabs === undefined) return
    this.#turn?.release()
    this.#turn = undefined
  }

  async retry(hash?: string, document?: DocumentOfFile): Promise<void> {
    for (const each of entriesOf(this.#pending, hash, document).filter(isRefused)) {
      const isMoved = OF_ORIGIN.has(refusedError(each.upload).problem?.code)
      const upload = {
        addedMs: each.upload.addedMs,
        movedFrom: isMoved ? (each.incarnation ?? each.upload.movedFrom) : each.upload.movedFrom,
        needsDocument: isMoved || each.upload.needsDocument,
      }
      const retried = { upload, ...(isMoved && { incarnation: undefined, storeId: undefined, seen: {} }) }
      await this.#options.ledger.update(each, (kept) => (isRefused(kept) ? { ...kept, ...retried } : undefined))
    }
    await this.changed()
    this.#holds.release()
  }

  async discard(hash?: string, document?: DocumentOfFile): Promise<void> {
    for (const each of entriesToDiscard(this.#pending, hash, document)) {
      // Do not discard a refused file that has since been added again or retried, possibly in another tab.
      const isMeant = (kept: KeptFile): boolean => isRefused(kept) || !isRefused(each)
      const { ledger } = this.#options
      if (isAddedAgain(each)) await ledger.update(each, (kept) => (isMeant(kept) ? withoutUpload(kept) : undefined))
      else await ledger.remove(each, isMeant)
    }
    await this.changed()
  }

  /** Resolves when all currently queued files are uploaded. `turn` is the caller's sign-in period. */
  async saved(turn: Turn): Promise<void> {
    this.#options.ledger.refresh()
    await this.changed()
    this.#holds.release()
    // Identify files without their scope, which changes when the first user signs in.
    const nameOf = ({ document, hash }: KeptFile): string => hash + document
    const mine = new Set(this.#pending.map(nameOf))
    for (;;) {
      // The queue holds only the current user's files, so check the previous user's separately.
      if (turn.isOver && (await this.#options.owner.filesOf(turn)).some(isPending)) throw turnOverError()
      const left = this.#pending.filter((each) => mine.has(nameOf(each)) && !this.#waitsForOthers(each))
      if (left.length === 0) return
      const refused = left.find(({ upload }) => upload.refusal !== undefined)
      if (refused !== undefined) throw refusedError(refused.upload)
      if (this.#options.transfer.isClosed) throw new ClientError('CLIENT_CLOSED', 'the file store was closed')
      await new Promise<void>((resolve) => this.#waiters.add(resolve))
    }
  }

  /** Returns whether a re-upload is blocked until someone opens its document or grants a role. */
  #waitsForOthers(file: Pending): boolean {
    if (!file.upload.isAgain) return false
    // Only the uploading tab knows why the file is waiting.
    if (this.#turn?.isMine === false) return !this.#errors.has(nameOfKey(file))
    const hold = this.#holds.of(file)
    if (hold?.reason === undefined || hold.isDue) return false
    const open = openDocument(this.#options.parts, file.document)
    return hold.reason.problem?.code !== 'DOCUMENT_BEHIND' || open?.access.role !== 'owner'
  }

  close(): void {
    for (const stop of this.#unwatch) stop()
    this.#watched.clear()
    this.#wake()
  }

  #hear(note: TabNote): void {
    if (note.kind === 'changed') {
      void this.changed()
      return
    }
    this.#sent.set(note.key, note.bytes)
    this.#errors.delete(note.key)
    this.#show()
  }

  #show(): void {
    this.#list = this.#pending.map((each): Upload => {
      const { document, file, upload } = each
      const key = nameOfKey(each)
      const state = upload.refusal ? 'refused' : this.#sent.has(key) && !this.#errors.has(key) ? 'sending' : 'waiting'
      const error = upload.refusal ? refusedError(upload) : (this.#errors.get(key) ?? this.#holds.of(each)?.reason)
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
    if (this.#isSending) return
    this.#isSending = true
    try {
      for (let failures = 0; !transfer.isClosed && this.#turn?.isMine;) {
        const next = this.#holds.next(this.#pending.filter((each) => !isRefused(each)))
        if (next === undefined) return
        failures = (await this.#try(next)) ? 0 : failures + 1
        if (failures > 0) await transfer.rest(failures)
      }
    } finally {
      this.#isSending = false
    }
  }

  /** Attempts one upload. Returns whether the queue can continue without a delay. */
  async #try(next: Pending): Promise<boolean> {
    const { ledger, transfer, keptBytesMax } = this.#options
    const { releases } = this.#holds
    const sentBytes = (): number => this.#sent.get(nameOfKey(next)) ?? 0
    const sentBefore = sentBytes()
    try {
      const wait = await this.#attempt(next)
      if (wait === undefined) this.#holds.delete(next)
      else this.#holds.set(next, wait, releases)
      if (releases !== this.#holds.releases) {
        const kept = await ledger.get(next)
        await requeuePermitted(this.#options, kept ? [kept] : [])
      }
      await trimFiles(ledger, keptBytesMax)
    } catch (error) {
      const failure = storageError(error)
      const { isOnline } = transfer
      this.#errors.set(nameOfKey(next), failure)
      // Reset the backoff if this attempt made progress.
      if (sentBytes() > sentBefore) this.#holds.delete(next)
      if (isOnline) this.#holds.set(next, undefined, releases)
      this.#passTurn()
      // Reload the queue, since the user may have changed.
      await this.changed()
      return isOnline && !OF_SERVER.has(failure.problem?.code)
    }
    this.#errors.delete(nameOfKey(next))
    this.#sent.delete(nameOfKey(next))
    await this.changed()
    return true
  }

  /** Runs one attempt. Releases the upload lock if this tab is signed out, since `auth` may never return. */
  async #attempt(next: Pending): Promise<Wait | undefined> {
    const onProgress = (bytes: number): void => this.#progress(next, bytes)
    let isReleased = false
    const unwatch = this.#options.transfer.whileSignedOut(() => {
      isReleased = true
      this.#turn?.release()
    })
    try {
      return await new Attempt(next, { ...this.#options, onProgress }).run()
    } finally {
      unwatch()
      if (isReleased) this.#passTurn()
    }
  }

  #progress(next: Pending, bytes: number): void {
    const key = nameOfKey(next)
    this.#sent.set(key, bytes)
    this.#errors.delete(key)
    this.#options.ledger.tell({ kind: 'sent', key, bytes })
    this.#show()
  }
}

/** Returns whether a file is queued. Ignores re-uploads that earlier releases queued without an incarnation. */
function isPending(file: KeptFile): file is Pending {
  return file.upload !== undefined && !(file.upload.isAgain && file.incarnation === undefined)
}

function refusedError({ refusal }: PendingUpload): ClientError {
  const { message = '', problem } = refusal ?? {}
  return new ClientError('CLIENT_REFUSED', message, { ...(problem !== undefined && { problem: problem as never }) })
}
