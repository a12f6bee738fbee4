/** Gives optional features access to the internals of clients and documents, so that they can be tree-shaken. */

import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { unproxied } from '@joinery/http-client/internal'
import type { Listed } from '@joinery/sync'
import type { EventFrame } from '@joinery/sync/internal'
import type { Documents } from '../document/documents.ts'
import type { ClientContext, ReplicaOptions } from './context.ts'
import type { Listeners } from './listeners.ts'
import type { DocReplica } from './storage-provider.ts'
import type { Client } from './types.ts'

export interface ClientParts {
  readonly context: ClientContext
  /** Emitted when the server lists the documents that the client may open. */
  readonly listed: Listeners<[Listed]>
  readonly documents: Documents
  /** The key or token that requests are sent with. */
  readonly key: () => string
  /** Sends an HTTP request with the client's credentials. */
  readonly request: <A>(send: (options: DocumentRequestOptions) => Promise<A>) => Promise<A>
}

const parts = new WeakMap<object, ClientParts>()

export function exposeParts(client: Client, its: ClientParts): void {
  parts.set(client, its)
}

/** Returns a client's internals. Throws `CLIENT_ARGUMENT` if it is not from `createClient`. */
export function partsOf(client: Client): ClientParts {
  return parts.get(unproxied(client)) ?? refuse('CLIENT_ARGUMENT', 'expected a client from createClient()')
}

export interface DocumentParts extends Pick<ReplicaOptions<FieldSpecs>, 'schema' | 'types' | 'context'> {
  readonly replica: Pick<DocReplica<FieldSpecs>, 'isLive' | 'broadcast' | 'state'>
  isClosed?: true
  /** Set by `documentEvents`. Called without a frame when the document is closed. */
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
