/** The endpoint for a document's edit history. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { before, pageLimit, withIds } from '../../http/schemas/requests.ts'
import { historyAnswer, together } from './schemas.ts'
import type { DocumentHistory } from './types.ts'

export function addHistoryRoute(to: Endpoints, history: DocumentHistory): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/docs/{docID}/history',
    operationId: 'readHistory',
    summary: 'Read the change history of a document',
    description:
      'Newest first. Changes that a device made within a minute form one entry, unless they have a message. Compacted history is not included.',
    query: z.strictObject({ before, limit: pageLimit(to.options.limits), ids: withIds, together }),
    answers: { 200: { description: 'One page.', schema: historyAnswer } },
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, query }) => ({ status: 200, body: await history.read(caller, document, query) }),
  })
}
