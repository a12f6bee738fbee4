/** Uploads one file in parts, resuming from the bytes that the server already has. */
import { ClientError } from '@joinery/http-client/common'
import { type Received, sendPart } from '@joinery/http-client/file-requests'
import type { FileLedger } from './ledger.ts'
import type { Origin } from './origin.ts'
import type { FileOwner } from './owner.ts'
import type { KeptFile } from './storage.ts'
import { refusalOf, type Transfer } from './transfer.ts'

export interface Sending {
  readonly ledger: FileLedger
  readonly transfer: Transfer
  readonly owner: FileOwner
  readonly origin: Origin | undefined
  readonly onProgress: (bytes: number) => void
}

/** Maximum number of restarts after the server has discarded a partial upload. */
const DAMAGED_MAX = 3

/** Errors after which the server has discarded the partial upload: wrong content, or too many parts. */
const DISCARDED: ReadonlySet<string | undefined> = new Set(['FILE_DIFFERS', 'LIMIT_EXCEEDED'])

/** Uploads a file. Returns undefined if the file is dequeued, or if its local content is missing or damaged. */
export async function sendFile(kept: KeptFile, sending: Sending): Promise<Received | undefined> {
  const { ledger, transfer, onProgress } = sending
  const send = partSender(kept, sending)
  let state = await send()
  if (state.complete) return state
  const content = await ledger.content(kept)
  if (content === undefined) return undefined
  for (let damaged = 0; !state.complete;) {
    if (transfer.isClosed) throw new ClientError('CLIENT_CLOSED', 'the file store was closed')
    if ((await ledger.get(kept))?.upload === undefined) return undefined
    const from = state.received
    onProgress(from)
    try {
      state = await send({ from, content: content.slice(from, from + transfer.partBytes) })
    } catch (error) {
      const code = refusalOf(error)?.problem?.code
      // Ask the server where to resume if it discarded the upload, or if another device is uploading the same file.
      damaged += Number(DISCARDED.has(code))
      if ((!DISCARDED.has(code) && code !== 'UPLOAD_ELSEWHERE') || damaged > DAMAGED_MAX) throw error
      state = await send()
    }
  }
  return state
}

type Part = { readonly from: number; readonly content: Blob }

function partSender(kept: KeptFile, { ledger, transfer, owner, origin }: Sending): (part?: Part) => Promise<Received> {
  const file = { document: kept.document, hash: kept.hash, size: kept.file.size }
  let bound = origin
  const request = (part?: Part): Promise<Received> =>
    transfer.request(part?.content.size ?? 0, async (options) => {
      if ((await owner.scope()) !== kept.scope) throw new ClientError('CLIENT_OFFLINE', 'another user is signed in')
      // Look up the incarnation again: the document may have synced since this attempt began.
      const incarnation = bound === undefined ? (await ledger.get(kept))?.incarnation : undefined
      if (incarnation !== undefined) bound = { incarnation, seen: {} }
      // Send `seen` so that the server refuses the upload if the document was deleted since the last check.
      const required = kept.upload?.needsDocument && { seen: {} }
      return sendPart({ ...file, ...required, ...bound, by: transfer.subject }, part, options)
    })
  return async (part) => {
    const state = await request(part)
    if (bound === undefined && state.incarnation !== undefined) {
      // Bind the file to this incarnation, so that it is never uploaded to a re-created document with the same id.
      bound = { incarnation: state.incarnation, seen: {} }
      await ledger.update(kept, (now) => (now.incarnation === undefined ? { ...now, ...bound } : undefined))
    }
    return state
  }
}
