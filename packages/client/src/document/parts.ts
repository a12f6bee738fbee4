/** Gives features the implementation behind a document handle. */
import { refuse } from '@joinery/http-client/common'
import { unproxied } from '@joinery/http-client/internal'
import { type Document, handles } from './documents.ts'

/** Throws `CLIENT_ARGUMENT` if the document is not from `client.open`. */
export function partsOfDocument(document: object): Document {
  return handles.get(unproxied(document)) ?? refuse('CLIENT_ARGUMENT', 'expected a document from client.open()')
}
