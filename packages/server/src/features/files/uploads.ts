/**
 * Resumable uploads. Each piece is stored as soon as it is full or the connection breaks, so an upload can resume where
 * it stopped, even on another server. A file becomes visible once all bytes have arrived and match its hash. The file's
 * lock is held for every change, but not while waiting for the client.
 */
import type { DocumentKey, Store } from '@joinery/sync'
import { ServerError } from '../../errors.ts'
import { boundTo, type DocumentState, isBoundElsewhere, keepingBindings } from './bindings.ts'
import { cutIntoPieces } from './cut-into-pieces.ts'
import { hasEnded, readState, readTombstone } from './deletions.ts'
import { FileError } from './errors.ts'
import { examine } from './examine.ts'
import { hasHadFile, listFile } from './expected-files.ts'
import type { FileLocks, Renew } from './file-locks.ts'
import type { FileLimits } from './limits.ts'
import { isOnlyUser } from './marks.ts'
import { requireIncarnation } from './origin.ts'
import { type Part, withoutKnown } from './overlap.ts'
import { filesOwner, markFiles, standingOf } from './ownership.ts'
import { endOf, folderOfFile, nameOfPiece, type Piece } from './pieces.ts'
import { forgetRecipient, mayContinue, noteRecipient, type Recipient, readRecipient } from './recipient.ts'
import { type FileRecord, piecesOf, RECORD, readRecord, writeRecord } from './record.ts'
import { type RemovalContext, type RemovalReason, removeListed } from './removal.ts'
import { copyPieces, stagingFolder } from './staging.ts'
import { arrived, beyond, type StoredFile, storedFile } from './stored-files.ts'
import type { FileUpload } from './types.ts'
import type { Reservation } from './usage.ts'

export interface UploadContext extends RemovalContext {
  readonly store: Store
  readonly locks: FileLocks
  readonly fileLimits: FileLimits
  readonly nowMs: () => number
  /** Resolves when the files of the tenant's deleted documents have been removed. */
  readonly makeRoom: (tenant: string) => Promise<void>
}

export interface Progress {
  readonly received: number
  readonly complete: boolean
}

type Content = Pick<FileRecord, 'size' | 'pieces' | 'imageType'>

export interface PermittedUpload extends Omit<FileUpload, 'incarnation'> {
  readonly recipient: Recipient
  /** Throws if the sender may no longer add the file. */
  readonly requirePermission: () => Promise<unknown>
}

/** The number of extra pieces allowed per file, since each broken connection leaves a short piece. */
const BREAKS_MAX = 2_000

/** Handles one request that uploads part of a file or queries the upload's progress. */
export class Upload {
  readonly #context: UploadContext
  readonly #key: DocumentKey
  readonly #file: PermittedUpload
  readonly #folder: string
  /** The folder that pieces are written to: the file's own folder or its staging folder. */
  #target: string
  #staging: string | undefined
  /** The contents of the target folder at the last `#review`, if the file was incomplete. */
  #listed: StoredFile | undefined
  /** Whether the target folder has pieces that were uploaded for a different `Recipient`. */
  #hasForeignPieces = false

  constructor(context: UploadContext, key: DocumentKey, file: PermittedUpload) {
    this.#context = context
    this.#key = key
    this.#file = file
    this.#folder = folderOfFile(key, file.hash)
    this.#target = this.#folder
  }

  /**
   * Stores the uploaded part and returns the progress. Throws `UPLOAD_ELSEWHERE`, `FILE_DIFFERS`, `FILES_FULL`,
   * `LIMIT_EXCEEDED`, `BODY_INVALID`, `OVERLOADED`, `GONE`, `INCARNATION_MISMATCH`, or errors from `requirePermission`.
   */
  async receive(): Promise<Progress> {
    const { from, content } = this.#file
    await this.#context.files.prepare?.()
    const before = await this.#reviewEarlier()
    if (before.complete) return before
    this.#requireAllowedSize()
    if (from === undefined) return before
    const { received } = before
    if (from > received) throw elsewhere(received, `this part starts at offset ${from}`)
    const chunks = content[Symbol.asyncIterator]()
    try {
      return await this.#store({ from, content: { [Symbol.asyncIterator]: () => chunks } }, received)
    } finally {
      // Close the body, which an error may have left partly read.
      await chunks.return?.()
    }
  }

  async #store(sentPart: Part, received: number): Promise<Progress> {
    const { files, store, fileLimits } = this.#context
    const { size } = this.#file
    if (this.#hasForeignPieces) await this.#discardForeign()
    const rest = await withoutKnown(sentPart, arrived(this.#listed, size), (piece) => this.#read(piece))
    // Discard pieces from earlier uploads that sent different bytes or declared a larger size.
    if (rest.from < received) await this.#discardBeyond(rest.from)
    else if (beyond(this.#listed, size).length > 0) await this.#discardBeyond(size)
    const room = await this.#reserve(size - rest.from)
    let sent = rest.from
    try {
      await markFiles(files, store)
      const part = { from: rest.from, size, pieceBytesMax: fileLimits.filePieceBytesMax }
      await cutIntoPieces(rest.content, part, async (piece, bytes) => {
        await this.#write(piece, bytes, room)
        sent += piece.length
      })
      const progress = await this.#review()
      if (progress.received < sent) throw elsewhere(progress.received, 'earlier parts were removed during the upload')
      return progress
    } finally {
      room.release()
    }
  }

  /** Returns the progress of earlier uploads. If their bytes fail the hash check, restarts from offset 0. */
  async #reviewEarlier(): Promise<Progress> {
    try {
      return await this.#review()
    } catch (error) {
      if (!(error instanceof FileError) || error.code !== 'FILE_DIFFERS') throw error
      return { received: 0, complete: false }
    }
  }

  #requireAllowedSize(): void {
    const { fileBytesMax } = this.#context.fileLimits
    if (this.#file.size <= fileBytesMax) return
    throw new ServerError(
      'LIMIT_EXCEEDED',
      `expected a file of at most ${fileBytesMax} bytes, got ${this.#file.size}`,
      {
        extra: { fileBytesMax },
      },
    )
  }

  async #reserve(bytes: number): Promise<Reservation> {
    const { usage, fileLimits, makeRoom } = this.#context
    const reserve = (): Promise<Reservation> => usage.reserve(this.#target, bytes, fileLimits.filesTenantBytesMax)
    try {
      return await reserve()
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      await makeRoom(this.#key.tenant)
      return await reserve()
    }
  }

  async #read(piece: Piece): Promise<Uint8Array> {
    const bytes = await this.#context.files.read(this.#target + nameOfPiece(piece))
    if (bytes === undefined) throw elsewhere(0, 'the uploaded parts were removed, so start again')
    return bytes
  }

  /** Removes the pieces that end after a position, unless another device has completed the file. */
  #discardBeyond(position: number): Promise<void> {
    const { files, locks } = this.#context
    return locks.run(this.#folder, async (renew) => {
      const listed = await storedFile(files, this.#target)
      if (listed !== undefined && listed.record === undefined) await this.#trim(listed, position, renew)
    })
  }

  #discardForeign(): Promise<void> {
    const { files, locks } = this.#context
    return locks.run(this.#folder, async (renew) => {
      const listed = await storedFile(files, this.#target)
      if (listed?.record === undefined && !(await this.#mayUseTarget())) await this.#discard(listed, renew)
    })
  }

  /** Whether stored pieces may be reused: they were sent to this incarnation, or the document once had the file. */
  async #mayUseTarget(): Promise<boolean> {
    const { files, store } = this.#context
    const { recipient } = this.#file
    const noted = await readRecipient(store, this.#target)
    if (mayContinue(recipient, noted)) return true
    // Earlier releases record no recipient. Accept their pieces if the document id cannot have been reused.
    const isUnnoted = noted === undefined && recipient.lastDeletion === 0
    if (isUnnoted && (await isOnlyUser(files, store.identity.storeId))) return true
    return await hasHadFile(store, this.#folder, await readState(store, this.#key))
  }

  /** Claims the target folder for this upload's `Recipient`. Returns false if it holds pieces for a different one. */
  async #claimTarget(): Promise<boolean> {
    const { files, store } = this.#context
    const { recipient } = this.#file
    const noted = await readRecipient(store, this.#target)
    if (mayContinue(recipient, noted) && noted?.incarnation === recipient.incarnation) return true
    if ((await storedFile(files, this.#target)) !== undefined && !(await this.#mayUseTarget())) return false
    await noteRecipient(store, this.#target, recipient)
    return true
  }

  /** Lists the target folder. Returns undefined if its pieces were uploaded for a different `Recipient`. */
  async #listTarget(): Promise<StoredFile | undefined> {
    const listed = await storedFile(this.#context.files, this.#target)
    this.#hasForeignPieces = listed !== undefined && !(await this.#mayUseTarget())
    return this.#hasForeignPieces ? undefined : listed
  }

  /** Reads the document's current state. Throws if it was deleted or replaced during the upload. */
  async #presentState(): Promise<DocumentState> {
    const { store } = this.#context
    const { incarnation, lastDeletion } = this.#file.recipient
    const head = await store.head(this.#key)
    const tombstone = await readTombstone(store, this.#key)
    requireIncarnation(incarnation, head)
    if (incarnation !== undefined || (tombstone?.version ?? 0) === lastDeletion) return { head, tombstone }
    throw new ServerError('GONE', `the document "${this.#key.id}" was deleted during the upload`)
  }

  async #trim(listed: StoredFile, position: number, renew: Renew): Promise<void> {
    const pieces = beyond(listed, position)
    if (pieces.length > 0) await this.#remove({ ...listed, record: undefined, pieces }, renew, 'invalid')
  }

  /** Writes a piece, unless another device has completed the file: verified pieces are never replaced. */
  #write(piece: Piece, bytes: Uint8Array, room: Reservation): Promise<void> {
    const { files, locks } = this.#context
    return locks.run(this.#folder, async (renew) => {
      if ((await files.read(this.#target + RECORD)) !== undefined) return
      await renew()
      if (!(await this.#claimTarget())) return
      await files.write(this.#target + nameOfPiece(piece), bytes)
      room.written(piece.length)
    })
  }

  /** Returns the upload's progress, and completes the file if all bytes have arrived. */
  #review(): Promise<Progress> {
    const { files, store, locks } = this.#context
    return locks.run(this.#folder, async (renew) => {
      this.#staging ??= await stagingFolder(store, this.#key, this.#file.hash)
      const state = await this.#presentState()
      this.#target = this.#staging
      const staged = await this.#listTarget()
      if (arrived(staged, Number.POSITIVE_INFINITY).length > 0) return await this.#assemble(staged, renew)
      const record = await readRecord(files, this.#folder)
      const isValid = typeof record === 'object'
      // Require a full upload, so that knowing a hash gives no access to a deleted or lost document's file.
      const needsContent = isValid && (hasEnded(record, state) || isBoundElsewhere(record, state))
      if (needsContent) return await this.#assemble(staged, renew)
      if (isValid && (await this.#isIntact(record, renew))) {
        await this.#record(record, renew)
        await this.#discard(staged, renew, 'leftover')
        return { received: this.#file.size, complete: true }
      }
      const standing = await standingOf(files, await filesOwner(store))
      if (standing !== 'owned' && standing !== 'empty') return await this.#assemble(staged, renew)
      this.#target = this.#folder
      if (record !== undefined) {
        // Remove the damaged file. If only its record is invalid, keep the pieces, which may be intact.
        const stored = await storedFile(files, this.#folder)
        if (stored !== undefined) await this.#remove(isValid ? stored : { ...stored, pieces: [] }, renew, 'invalid')
      }
      return await this.#assemble(await this.#listTarget(), renew)
    })
  }

  /** Verifies and completes the file if the target folder has all of its pieces. */
  async #assemble(listed: StoredFile | undefined, renew: Renew): Promise<Progress> {
    const { files, fileLimits } = this.#context
    const { size, hash } = this.#file
    const pieces = arrived(listed, size)
    const received = endOf(pieces)
    if (received < size) {
      this.#listed = listed
      if (pieces.length <= size / fileLimits.filePieceBytesMax + BREAKS_MAX) return { received, complete: false }
      await this.#discard(listed, renew)
      throw new ServerError('LIMIT_EXCEEDED', 'the file was sent in too many parts: upload it again in larger parts')
    }
    const found = await examine(files, this.#target, pieces, renew)
    if (found?.hash !== hash) {
      await this.#discard(listed, renew)
      // A sweep may remove old staged pieces at any time, because it locks the staging folder, not the file's.
      if (found === undefined) throw elsewhere(0, 'the uploaded parts were removed, so start again')
      throw new FileError('FILE_DIFFERS', `the ${size} bytes received do not match the expected SHA-256 hash`)
    }
    const content = { size, pieces: pieces.map(({ length }) => length), imageType: found.imageType }
    const isStaged = this.#target !== this.#folder
    await this.#record(isStaged ? await this.#install(content, renew) : content, renew)
    if (isStaged) await this.#discard(listed, renew, 'leftover')
    else if (listed !== undefined) await this.#trim(listed, size, renew)
    return { received, complete: true }
  }

  /** Copies the staged pieces to the file's folder, unless an intact copy exists there. Returns the file's layout. */
  async #install(staged: Content, renew: Renew): Promise<Content> {
    const record = await readRecord(this.#context.files, this.#folder)
    if (typeof record === 'object' && (await this.#isIntact(record, renew))) return record
    const isCopied = await copyPieces(this.#context, piecesOf(staged), { from: this.#target, to: this.#folder, renew })
    if (!isCopied) throw elsewhere(0, 'the uploaded parts were removed, so start again')
    return staged
  }

  async #isIntact(record: FileRecord, renew: Renew): Promise<boolean> {
    return (await examine(this.#context.files, this.#folder, piecesOf(record), renew))?.hash === this.#file.hash
  }

  /** Writes the file's record. Re-adding a file resets its retention period, as a new reference is expected. */
  async #record({ size, pieces, imageType }: Content, renew: Renew): Promise<void> {
    const { files, store, nowMs } = this.#context
    const { tenant, id: document } = this.#key
    await markFiles(files, store)
    const present = boundTo(await this.#presentState(), nowMs())
    // Prefer the incarnation that the upload was meant for, even if the store has lost it in a restore.
    const bound = { ...present, incarnation: this.#file.recipient.incarnation ?? present.incarnation }
    const record = { tenant, document, size, pieces, imageType, ...bound, unusedSinceMs: nowMs() }
    const previous = await readRecord(files, this.#folder)
    await this.#file.requirePermission()
    await renew()
    await writeRecord(files, this.#folder, typeof previous === 'object' ? keepingBindings(record, previous) : record)
    await listFile(store, { tenant, document, hash: this.#file.hash }, bound)
    await forgetRecipient(store, this.#folder)
  }

  async #discard(listed: StoredFile | undefined, renew: Renew, reason: RemovalReason = 'invalid'): Promise<void> {
    if (listed === undefined) return
    await this.#remove(listed, renew, reason)
    await forgetRecipient(this.#context.store, listed.folder)
  }

  async #remove(listed: StoredFile, renew: Renew, reason: RemovalReason): Promise<void> {
    await removeListed(this.#context, { ...listed, hash: this.#file.hash }, { reason, key: this.#key, renew })
  }
}

function elsewhere(received: number, why: string): FileError {
  return new FileError('UPLOAD_ELSEWHERE', `expected upload offset ${received}: ${why}`, { extra: { received } })
}
