/**
 * Earlier releases kept the files of the first person of every storage under one scope, which names only the device and
 * the tenant. Such a file belongs to the person whose edit first referred to it.
 */
import type { ClientContext } from '../context.ts'
import { OWN } from '../local/stored-log.ts'
import type { KeptFile } from './storage.ts'
import { storedCopy } from './stored-copy.ts'
import { refusalOf } from './transfer.ts'

/** Whether the person who uses the device added this file. Undefined until the server can be asked. */
export async function wasAddedHere(context: ClientContext, file: KeptFile): Promise<boolean | undefined> {
  // A file that the server has is not worth a request.
  if (file.upload === undefined) return isInOwnEdit(context, file)
  if (!context.session.online) return (await isInOwnEdit(context, file)) || undefined
  let author: string | undefined
  try {
    author = await authorOf(context, file)
  } catch (error) {
    // Asked again later, unless the server keeps the history from this person.
    if (refusalOf(error) === undefined) return undefined
  }
  if (author !== undefined) return author === context.person
  // Keys do not tell people apart.
  return !context.person?.startsWith('user:') || isInOwnEdit(context, file)
}

/** Whether this person's storage has any content of a document. */
export async function hasCopyOf(context: ClientContext, document: string): Promise<boolean> {
  const copy = await storedCopy(context, document)
  return copy !== undefined && (copy.snapshot !== undefined || copy.log.length > 0)
}

/** Who first referred to the file from this device, according to the server. */
async function authorOf(context: ClientContext, { document, hash }: KeptFile): Promise<string | undefined> {
  let author: string | undefined
  let before: number | undefined
  do {
    const page = await context.readHistory(document, { limit: 1_000, ...(before !== undefined && { before }) })
    for (const { who, node, patches } of page.entries) {
      if (node === context.nodeId && JSON.stringify(patches).includes(hash)) author = who
    }
    before = page.next
  } while (before !== undefined)
  return author
}

/** Whether the first stored change that refers to the file was made here. */
export async function isInOwnEdit(context: ClientContext, { document, hash }: KeptFile): Promise<boolean> {
  const refers = (bytes: Uint8Array): boolean => new TextDecoder().decode(bytes).includes(hash)
  const first = (await storedCopy(context, document))?.log.find(({ change }) => refers(change))
  if (first !== undefined) return first.attributes === OWN
  return (await context.writeAhead?.leftBehind(context.scope, document))?.some(refers) ?? false
}
