/**
 * A live subscription may lag, so this asks the server for the end of the document's log and compares the replica's
 * position with it. A position does not advance over the replica's own changes. If it is behind, the version vector of
 * the server's snapshot decides. Subscribing again would also do, but others would see the user leave and return.
 */
import { openSnapshot } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { refuse } from '@joinery/http-client/common'
import { refusedError } from '../common/refused-error.ts'
import { contentCipherOf, type StoredForm } from '../document/context.ts'
import type { Document } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { LiveDoc } from '../document/types.ts'
import { type Head, readHead, readSnapshot } from '../requests/stored-document.ts'
import { withCredentials } from '../requests/with-credentials.ts'
import { DocumentWatch } from './watch.ts'

type Stored = StoredForm['replica']

/** Options of `upToDate`. */
export interface UpToDateOptions {
  /** Ends the wait, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Resolves when a document has every change that the server had at the time of the call. Waits while the client is
 * offline, and does not wait for local edits to be saved.
 *
 * Rejects with `CLIENT_REFUSED` if the server refuses the document, `CLIENT_CLOSED` if it is closed, `CLIENT_OFFLINE`
 * if an HTTP request fails although the client is connected, and `CLIENT_ARGUMENT` if it is encrypted. Rejects with
 * `CLIENT_UNAUTHENTICATED` if the server refuses the key and `auth` is not a function.
 */
export async function upToDate(doc: Pick<LiveDoc, 'id' | 'status'>, { signal }: UpToDateOptions = {}): Promise<void> {
  const document = partsOfDocument(doc)
  if (contentCipherOf(document.context, document.id)) {
    refuse('CLIENT_ARGUMENT', `"${document.id}" is encrypted, so it cannot be compared with the server's copy`)
  }
  await catchUp(document, signal)
}

/** Like `upToDate`, but also for an encrypted document, whose stored form it compares. */
export async function catchUp(document: Document, signal: AbortSignal | undefined): Promise<void> {
  const watch = new DocumentWatch(document, signal)
  try {
    do await watch.until(() => document.replica.isLive)
    while (!(await compare(document, watch)))
    await watch.race(storedFormOf(document).read())
    // `loaded` also covers migrations.
    await watch.race(document.loaded)
  } finally {
    watch.stop()
  }
}

export function storedFormOf({ context, id, replica }: Document): StoredForm {
  return contentCipherOf(context, id)?.stored() ?? { isOpaque: false, replica, read: async () => {} }
}

/** Returns false if the subscription ended first: the next one may be to a restored server, or for another user. */
async function compare(document: Document, watch: DocumentWatch): Promise<boolean> {
  const { id, context, replica } = document
  const stored = (): Stored => storedFormOf(document).replica
  // A new document may be stored between the server's answer and its arrival.
  const wasStored = stored().incarnation !== undefined
  const head = await watch.race(withCredentials(context, (options) => readHead(id, options)))
  if (head !== undefined && hasReached(stored(), head)) return true
  const snapshot = head && (await watch.race(withCredentials(context, (options) => readSnapshot(id, options))))
  if (snapshot === undefined) {
    if (!wasStored) return true
    throw refusedError({ code: 'deleted', message: 'the server no longer has the document' })
  }
  const { incarnation, version } = openSnapshot(fromBase64(snapshot))
  const hasAll = (): boolean => {
    const { doc } = stored()
    return doc.incarnation === incarnation && [...version.entries()].every(([actor, last]) => doc.known(actor) >= last)
  }
  await watch.until(() => hasAll() || document.replica !== replica || !replica.isLive)
  return hasAll()
}

function hasReached(replica: Stored, { storeId, incarnation, version }: Head): boolean {
  const position = replica.state?.remote?.position
  return position?.storeId === storeId && position.incarnation === incarnation && position.version >= version
}
