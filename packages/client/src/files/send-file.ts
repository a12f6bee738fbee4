/** Sends one file in parts. What the server has of it is asked first, and not sent again. */
import { ClientError } from '@joinery/http-client/common'
import type { Received } from '@joinery/http-client/file-requests'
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

/** Times that a file is sent from its beginning because other bytes have arrived. */
const DAMAGED_MAX = 3

/** Refusals of a part after which the server has discarded what had arrived: other bytes, or too many pieces. */
const DISCARDED: ReadonlySet<string | undefined> = new Set(['FILE_DIFFERS', 'LIMIT_EXCEEDED'])

/** Returns undefined if the server lacks the file, and its content is missing or damaged here or it has left the queue. */
export async function sendFile(kept: KeptFile, sending: Sending): Promise<Received | undefined> {
  const { ledger, transfer, onProgress } = sending
  const send = partSender(kept, sending)
  let state = await send()
  if (state.complete) return state
  const content = await ledger.content(kept)
  if (content === undefined) return undefined
  for (let damaged = 0; !state.complete; ) {
    if (transfer.isClosed) throw new ClientError('CLIENT_CLOSED', 'the files were closed')
    if ((await ledger.get(kept))?.upload === undefined) return undefined
    const from = state.received
    onProgress(from)
    try {
      state = await send({ from, content: content.slice(from, from + transfer.partBytes) })
    } catch (error) {
      const code = refusalOf(error)?.problem?.code
      // Another device sends the same file, or has sent something else.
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
  let hasConditions = true
  let bound = origin
  const request = (part?: Part): Promise<Received> =>
    transfer.request(part?.content.size ?? 0, async ({ sendPart }, options) => {
      if ((await owner.scope()) !== kept.scope) throw new ClientError('CLIENT_OFFLINE', 'somebody else is signed in')
      // The device may have synced the document since this attempt began.
      const incarnation = bound === undefined ? (await ledger.get(kept))?.incarnation : undefined
      if (incarnation !== undefined) bound = { incarnation, seen: {} }
      // With `seen`, the server requires a document, which may have been deleted since it was asked.
      const required = kept.upload?.needsDocument && { seen: {} }
      const conditions = hasConditions && { ...required, ...bound, by: transfer.subject }
      return sendPart({ ...file, ...conditions }, part, options).catch((error: unknown) => {
        if (!conditions || refusalOf(error)?.problem?.code !== 'BODY_INVALID') throw error
        // Servers of earlier releases do not know the parameters.
        hasConditions = false
        return sendPart(file, part, options)
      })
    })
  return async (part) => {
    const state = await request(part)
    if (bound === undefined && state.incarnation !== undefined) {
      // The first incarnation that accepts the file is the only one that gets it.
      bound = { incarnation: state.incarnation, seen: {} }
      await ledger.update(kept, (now) => (now.incarnation === undefined ? { ...now, ...bound } : undefined))
    }
    return state
  }
}
