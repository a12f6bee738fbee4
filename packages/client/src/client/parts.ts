/** Exposes client internals to optional features, which live outside the client so that they can be tree-shaken. */

import { refuse } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { unproxied } from '@joinery/http-client/internal'
import type { Listed } from '@joinery/sync'
import type { Documents } from '../document/documents.ts'
import type { ClientContext } from './context.ts'
import type { ClientFeature } from './feature.ts'
import type { FileCipher } from './file-cipher.ts'
import type { Listeners } from './listeners.ts'
import type { Client } from './types.ts'

export interface ClientParts {
  readonly context: ClientContext
  /** Emitted when the server lists the documents that the client may open. */
  readonly listed: Listeners<[Listed]>
  readonly documents: Documents
  /** Adds a feature. Returns a function that removes it. */
  readonly attach: (feature: ClientFeature) => () => void
  /** Says that the status may have changed. */
  readonly touch: () => void
  readonly isDurable: () => boolean
  /** The key or token that requests are sent with. */
  readonly key: () => string
  /** Sends an HTTP request with the client's credentials. */
  readonly request: <A>(send: (options: DocumentRequestOptions) => Promise<A>) => Promise<A>
  /** Set by `openEncryption`. Returns undefined for a plain document. */
  cipher?: (document: string) => FileCipher | undefined
}

const parts = new WeakMap<object, ClientParts>()

export function exposeParts(client: Client, its: ClientParts): void {
  parts.set(client, its)
}

/** Returns a client's internals. Throws `CLIENT_ARGUMENT` if it is not from `createClient`. */
export function partsOf(client: Client): ClientParts {
  return parts.get(unproxied(client)) ?? refuse('CLIENT_ARGUMENT', 'expected a client from createClient()')
}
