/** Recognizes encrypted documents by their root fields, and keeps plain content out of them. */
import { type Doc, gCounter, type Struct } from '@joinery/core'
import { fieldsOf } from '@joinery/core/internal'
import { SessionRefusal } from '@joinery/sync'
import { ContentError } from '../../documents/errors.ts'
import type { Incoming } from '../../documents/hooks.ts'

export const KEYS = 'joinery:keys'
export const REVISION = 'joinery:revision'

/** Every encrypted document has one of these fields. */
const MARKERS = ['joinery:envelopes', 'joinery:salts']
const FIELDS = [...MARKERS, KEYS, 'joinery:files', REVISION]
const PATHS = MARKERS.map((name) => [name])

const isReserved = ({ name }: { readonly name: string }): boolean => FIELDS.includes(name)
const hasMarker = (doc: Doc): boolean => PATHS.some((path) => doc.find(path) !== undefined)
const hasOtherFields = (doc: Doc): boolean => fieldsOf(doc.find([]) as Struct).some(([name]) => !isReserved({ name }))

/** A document with other fields is plain, because earlier releases allowed any field name. */
export function isEncrypted(doc: Doc): boolean {
  return hasMarker(doc) && !hasOtherFields(doc)
}

/** Makes lists read an encrypted document again, so that an owner's device notices a change of its grants. */
export function announce(doc: Doc): void {
  if (isEncrypted(doc)) doc.field(REVISION, gCounter()).increment()
}

export function requirePlain(doc: Doc): void {
  if (!isEncrypted(doc)) return
  throw new ContentError('DOCUMENT_ENCRYPTED', 'the server cannot read or write the fields of an encrypted document')
}

/** Throws `schema_mismatch` if a client would mix plain and encrypted content, or bypass the order of the key log. */
export function checkIncoming(doc: Doc, { fields, isRecovery }: Incoming): void {
  if (isEncrypted(doc)) {
    if (!fields.every(isReserved)) refuse('the document is encrypted: open it with encryption enabled')
  } else {
    const startsEncrypting = fields.every(isReserved) && fields.some(({ name }) => MARKERS.includes(name))
    if (!startsEncrypting || hasMarker(doc)) return
    if (hasOtherFields(doc)) refuse('the document is not encrypted: open it without encryption, or use another id')
  }
  if (!isRecovery && fields.some(({ name }) => name === KEYS)) {
    refuse(`"${KEYS}" can be changed only with POST /v1/docs/{docID}/keys`)
  }
}

function refuse(message: string): never {
  throw new SessionRefusal('schema_mismatch', message)
}
