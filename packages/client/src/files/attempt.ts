/** A single upload attempt. Its outcome is saved in the file's local record. */
import { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import { missingDocument, readRefusal } from './missing-document.ts'
import { isInCopy, type Origin, originOf, presentOrigin } from './origin.ts'
import { type Sending, sendFile } from './send-file.ts'
import { type KeptFile, nameOfKey, type PendingUpload } from './storage.ts'
import { refusalOf } from './transfer.ts'

export interface Pending extends KeptFile {
  readonly upload: PendingUpload
}

/** Why an upload is delayed. Files that wait for the same condition share a `cause` key. */
export interface Wait {
  readonly reason: ClientError
  readonly cause: string
}

export interface AttemptParts extends Omit<Sending, 'origin'> {
  readonly parts: ClientParts
}

const LOST = 'the file content is no longer on this device: add it again or discard it'

export class Attempt {
  readonly #file: Pending
  readonly #with: AttemptParts
  #origin: Origin | undefined

  constructor(file: Pending, parts: AttemptParts) {
    this.#file = file
    this.#with = parts
  }

  /** Uploads the file and records success or refusal, or returns why it must wait. Rejects on other errors. */
  async run(): Promise<Wait | undefined> {
    const { parts, transfer } = this.#with
    transfer.requireOnline()
    const present = await presentOrigin(parts, this.#file.document)
    this.#origin = originOf(this.#file, present, parts.context.nodeId)
    try {
      return await this.#send()
    } catch (error) {
      const refusal = refusalOf(error)
      if (refusal === undefined || transfer.isClosed) throw error
      return this.#file.upload.isAgain ? this.#refusedAgain(refusal) : this.#refused(refusal)
    }
  }

  async #send(): Promise<Wait | undefined> {
    const { parts, transfer, ledger } = this.#with
    const [file, origin] = [this.#file, this.#origin]
    // Skip the check if `origin` is set: the server then rejects the upload if the document is missing.
    const missing = async (): Promise<Wait | undefined> => {
      const reason = origin === undefined ? await missingDocument(parts, transfer, file) : undefined
      return reason && { reason, cause: file.document }
    }
    // Never upload before the document exists: whoever created it first would get the file.
    const before = await missing()
    if (before) return before
    const send = () => sendFile(file, { ...this.#with, origin })
    const state = await send()
    if (state === undefined && !file.upload.isAgain) throw new ClientError('CLIENT_REFUSED', LOST)
    // The local content is gone. This is a re-upload, so only a cached copy was lost: drop the record.
    if (state === undefined) return void (await ledger.remove(file, (kept) => this.#isCurrent(kept)))
    if (state.incarnation === undefined && origin === undefined) {
      const after = await missing()
      if (after) return after
      // Send again, since the document may have reached the server during the upload.
      await send()
    }
    return this.#settle({ storeId: state.storeId })
  }

  async #refused(refusal: ClientError): Promise<Wait | undefined> {
    const lacked = refusal.problem?.code === 'DOCUMENT_BEHIND' ? this.#origin : undefined
    if (lacked && (await isInCopy(this.#with.parts, this.#file.document, lacked))) return this.#wait(refusal)
    const { message, problem } = refusal
    return this.#settle({ upload: { ...this.#file.upload, refusal: { message, problem } } })
  }

  /** Handles a refused re-upload, which is retried automatically until it succeeds or the document is gone. */
  async #refusedAgain(refusal: ClientError): Promise<Wait | undefined> {
    const { parts, transfer } = this.#with
    const code = refusal.problem?.code
    const storeId = parts.context.session.welcome?.storeId
    const hasEnded = code === 'GONE' || code === 'INCARNATION_MISMATCH'
    const isOver = hasEnded || (await readRefusal(transfer, this.#file)) === undefined
    return isOver && storeId !== undefined ? this.#settle({ storeId }) : this.#wait(refusal)
  }

  #wait(reason: ClientError): Wait {
    const file = this.#file
    const isAboutDocument = reason.problem?.code === 'DOCUMENT_BEHIND'
    return { reason, cause: isAboutDocument ? JSON.stringify([file.document, this.#origin]) : nameOfKey(file) }
  }

  /** Returns false if the record no longer describes this upload, as when the file was added again. */
  #isCurrent({ upload }: KeptFile): boolean {
    return upload?.addedMs === this.#file.upload.addedMs && upload.isAgain === this.#file.upload.isAgain
  }

  async #settle(outcome: Pick<KeptFile, 'storeId' | 'upload'>): Promise<undefined> {
    await this.#with.ledger.update(this.#file, (kept) => {
      const { upload: _, ...others } = kept
      return this.#isCurrent(kept) ? { ...others, ...this.#origin, ...outcome } : undefined
    })
  }
}
