/**
 * Earlier releases stored the first user's files under a scope that identifies only the device and tenant, shared by
 * all storages. Such a file belongs to the user whose edit first referenced it.
 */

import type { ClientContext } from '../../document/context.ts'
import { historyOf } from '../../history/history.ts'
import { OWN } from '../../local/stored-log.ts'
import type { KeptFile } from '../storage.ts'
import { storedCopy } from '../stored-copy.ts'
import { refusalOf } from '../transfer.ts'

/** Returns whether the current user added this file, or undefined if that cannot be determined offline. */
export async function wasAddedHere(context: ClientContext, file: KeptFile): Promise<boolean | undefined> {
  // If the file is already uploaded, decide from local data: it is not worth a server request.
  if (file.upload === undefined) return isInOwnEdit(context, file)
  if (!context.session.online) return (await isInOwnEdit(context, file)) || undefined
  let author: string | undefined
  try {
    author = await authorOf(context, file)
  } catch (error) {
    // Retry later, unless the server denies this user access to the history.
    if (refusalOf(error) === undefined) return undefined
  }
  if (author !== undefined) return author === context.person
  // API keys do not identify individual users, so assume that a client with an API key added the file.
  return !context.person?.startsWith('user:') || isInOwnEdit(context, file)
}

/** Whether the current user's local storage holds any content for the document. */
export async function hasCopyOf(context: ClientContext, document: string): Promise<boolean> {
  const copy = await storedCopy(context, document)
  return copy !== undefined && (copy.snapshot !== undefined || copy.log.length > 0)
}

/** Returns the user who first referenced the file from this device, according to the server's history. */
async function authorOf(context: ClientContext, { document, hash }: KeptFile): Promise<string | undefined> {
  let author: string | undefined
  let before: number | undefined
  do {
    const page = await historyOf(context, document, { limit: 1_000, ...(before !== undefined && { before }) })
    for (const { who, node, patches } of page.entries) {
      if (node === context.nodeId && JSON.stringify(patches).includes(hash)) author = who
    }
    before = page.next
  } while (before !== undefined)
  return author
}

/** Whether the first stored change that refers to the file was made on this device. */
export async function isInOwnEdit(context: ClientContext, { document, hash }: KeptFile): Promise<boolean> {
  const refers = (bytes: Uint8Array): boolean => new TextDecoder().decode(bytes).includes(hash)
  const first = (await storedCopy(context, document))?.log.find(({ change }) => refers(change))
  if (first !== undefined) return first.attributes === OWN
  return (await context.writeAhead?.leftBehind(context.scope, document))?.some(refers) ?? false
}
