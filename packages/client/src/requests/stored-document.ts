/** Asks the server what it has of a document. */

import { ClientError } from '@joinery/http-client/common'
import type { DocumentRequestOptions } from '@joinery/http-client/document-requests'
import { send } from '@joinery/http-client/internal/send'
import { documentPath } from './document-path.ts'

/** The end of a document's log on the server. */
export interface Head {
  readonly storeId: string
  readonly incarnation: string
  readonly version: number
}

/** Returns undefined if the document does not exist. */
export function readHead(id: string, options: DocumentRequestOptions): Promise<Head | undefined> {
  // The list of grants is the smallest response that has the version and is open to all readers.
  return read<Head>(`${documentPath(id)}/access`, options)
}

/** Returns the document's snapshot in base64, or undefined if the document does not exist. */
export async function readSnapshot(id: string, options: DocumentRequestOptions): Promise<string | undefined> {
  return (await read<{ readonly bytes: string }>(`${documentPath(id)}?bytes=true`, options))?.bytes
}

async function read<Answer>(path: string, options: DocumentRequestOptions): Promise<Answer | undefined> {
  try {
    return (await send({ method: 'GET', path }, options)) as Answer
  } catch (error) {
    if (error instanceof ClientError && ['NOT_FOUND', 'GONE'].includes(`${error.problem?.code}`)) return undefined
    throw error
  }
}
