/** One attempt to send a file, and what its outcome makes of the file's record. */
import { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../parts.ts'
import { missingDocument, readRefusal } from './missing-document.ts'
import { isInCopy, type Origin, originOf, presentOrigin } from './origin.ts'
import { type Sending, sendFile } from './send-file.ts'
import { type KeptFile, nameOfKey, type PendingUpload } from './storage.ts'
import { refusalOf } from './transfer.ts'

export interface Pending extends KeptFile {
  readonly upload: PendingUpload
}

/** Why a file has to wait, and a name that it shares with the files that wait for the same. */
export interface Wait {
  readonly reason: ClientError
  readonly cause: string
}

export interface AttemptParts extends Omit<Sending, 'origin'> {
  readonly parts: ClientParts
}

const LOST = 'the content of the file is no longer on this device: add it again, or discard it'

export class Attempt {
  readonly #file: Pending
  readonly #with: AttemptParts
  #origin: Origin | undefined

  constructor(file: Pending, parts: AttemptParts) {
    this.#file = file
    this.#with = parts
  }

  /** Records that the server has the file or has refused it, or returns why it has to wait. Rejects otherwise. */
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
    // With an origin, the server accepts the file only if it has the document.
    const missing = async (): Promise<Wait | undefined> => {
      const reason = origin === undefined ? await missingDocument(parts, transfer, file) : undefined
      return reason && { reason, cause: file.document }
    }
    // Whoever creates the document first would get a file that is sent ahead of it.
    const before = await missing()
    if (before) return before
    const send = () => sendFile(file, { ...this.#with, origin })
    const state = await send()
    if (state === undefined && !file.upload.isAgain) throw new ClientError('CLIENT_REFUSED', LOST)
    // The server has had the file, so this was only a cached copy.
    if (state === undefined) return void (await ledger.remove(file, (kept) => this.#isCurrent(kept)))
    if (state.incarnation === undefined && origin === undefined) {
      const after = await missing()
      if (after) return after
      // The document may have arrived meanwhile.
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

  /** Nobody decides about a file that is sent again, so it waits until the server takes it or its document has ended. */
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

  /** The file may have been added again meanwhile. */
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
