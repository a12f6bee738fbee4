/** Exposes document internals to optional features, which live in separate modules so that they can be tree-shaken. */

import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { unproxied } from '@joinery/http-client/internal'
import type { EventFrame } from '@joinery/sync/internal'
import type { ReplicaOptions } from '../client/context.ts'
import type { DocReplica } from '../client/storage-provider.ts'

export interface DocumentParts extends Pick<ReplicaOptions<FieldSpecs>, 'schema' | 'types' | 'context'> {
  readonly replica: Pick<DocReplica<FieldSpecs>, 'isLive' | 'refusal' | 'broadcast' | 'state'>
  isClosed?: true
  /** The event handler set by `documentEvents`. Called without a frame when the document closes. */
  onEvent?: (frame?: EventFrame) => void
}

const documents = new WeakMap<object, DocumentParts>()

export function exposeDocument(document: object, its: DocumentParts): void {
  documents.set(document, its)
}

/** Returns a document's internals. Throws `CLIENT_ARGUMENT` if it is not from `client.open`. */
export function partsOfDocument(document: object): DocumentParts {
  return documents.get(unproxied(document)) ?? refuse('CLIENT_ARGUMENT', 'expected a document from client.open()')
}
