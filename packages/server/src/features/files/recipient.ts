/**
 * Records the document incarnation of each unfinished upload. Pieces are valid for only one incarnation, but their
 * names do not include it. The record is written before the first piece and kept until the file is complete.
 */
import { createHash } from 'node:crypto'
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'

const PREFIX = `${ownValuePrefix}file-recipient/`

/** The document incarnation that an upload is for, determined when the request begins. */
export interface Recipient {
  /** Absent if the document does not exist and the request specifies no incarnation. */
  readonly incarnation?: string | undefined
  /** The version of the last deletion of the document, or 0. */
  readonly lastDeletion: number
  /** The hashed subject of the uploader. See `senderOf`. */
  readonly sender?: string | undefined
}

/** Hashes the uploader's subject. It is not stored in plain text, because these records survive a user's erasure. */
export const senderOf = (subject: string | undefined): string | undefined =>
  subject && createHash('sha256').update(subject).digest('base64url')

/**
 * Whether stored pieces may be reused. Pieces uploaded before the document existed are reusable only by the same
 * sender, and only if the document has not been deleted since.
 */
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
