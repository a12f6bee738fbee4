/**
 * The records of an access log. Each has the whole new state of one setting, or of the sharing of one incarnation of a
 * document, so only the last record of each matters, and applying it twice does no harm.
 */
import type { DocumentHead } from '@joinery/sync'
import { type DocumentAttributes, documentAttributes } from '../documents/attributes.ts'

export type Sharing = Pick<DocumentAttributes, 'access' | 'invitations' | 'suspended'>

export interface DocumentRecord extends Pick<DocumentHead, 'key' | 'incarnation' | 'deleted'> {
  readonly type: DocumentAttributes['type']
  readonly sharing: Sharing
  /** Set if the record only reserves the id of a new document for its creator. It takes no access away. */
  readonly isReservation?: true
}

/** A tenant's rules, an API key or a sign-out. It has no value if it was removed. */
export interface SettingRecord {
  readonly name: string
  readonly value?: string | undefined
}

export type AccessRecord = DocumentRecord | SettingRecord

export const isReservation = (record: AccessRecord): boolean => 'isReservation' in record

export function sharingOf(head: Pick<DocumentHead, 'attributes'>): Sharing {
  const { access, invitations, suspended } = documentAttributes(head)
  return { access, invitations, suspended }
}

export const isSameSharing = (one: Sharing, other: Sharing): boolean => JSON.stringify(one) === JSON.stringify(other)

export function recordOf(head: Pick<DocumentHead, 'key' | 'incarnation' | 'deleted' | 'attributes'>): DocumentRecord {
  const { key, incarnation, deleted } = head
  return { key, incarnation, deleted, type: documentAttributes(head).type, sharing: sharingOf(head) }
}

/** Records with the same subject replace each other. */
export function subjectOf(record: AccessRecord): string {
  return JSON.stringify('name' in record ? record.name : [record.key.tenant, record.key.id, record.incarnation])
}
