/**
 * The pieces of an unfinished upload count only for the incarnation that they were sent to. Their names do not tell
 * which one that is, so the store has a note for each folder, from before its first piece until the file is complete.
 */
import { createHash } from 'node:crypto'
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../damage/watched-store.ts'

const PREFIX = `${ownValuePrefix}file-recipient/`

/** Fixed when a request begins, however long its bytes take. */
export interface Recipient {
  /** Absent if there is no document, and the request names none. */
  readonly incarnation?: string | undefined
  /** The version of the last deletion of the document, or 0. */
  readonly lastDeletion: number
  /** See `senderOf`. */
  readonly sender?: string | undefined
}

/** A hash, because erasing a person does not search these notes. */
export const senderOf = (subject: string | undefined): string | undefined =>
  subject && createHash('sha256').update(subject).digest('base64url')

/** Pieces that were sent before the document existed are their sender's, until a document with that id is deleted. */
export function mayContinue(recipient: Recipient, noted: Recipient | undefined): boolean {
  if (noted === undefined) return false
  if (noted.incarnation !== undefined) return noted.incarnation === recipient.incarnation
  return noted.sender === recipient.sender && noted.lastDeletion === recipient.lastDeletion
}

export async function readRecipient(store: Store, folder: string): Promise<Recipient | undefined> {
  const text = await unlessDamaged(store.value(PREFIX + folder))
  return text === undefined ? undefined : JSON.parse(text)
}

export function noteRecipient(store: Store, folder: string, recipient: Recipient): Promise<void> {
  return store.setValue(PREFIX + folder, JSON.stringify(recipient))
}

export function forgetRecipient(store: Store, folder: string): Promise<void> {
  return store.setValue(PREFIX + folder, undefined)
}
