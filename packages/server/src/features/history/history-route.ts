/** The endpoint for a document's edit history. */
import { z } from '@hono/zod-openapi'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { before, pageLimit, withIds } from '../../http/schemas/requests.ts'
import { historyAnswer, together } from './schemas.ts'
import type { DocumentHistory } from './types.ts'

export function addHistoryRoute(to: Endpoints, history: DocumentHistory): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/docs/{docID}/history',
    operationId: 'readHistory',
    summary: 'Read who changed a document, when, and what',
    description:
      'The newest first. What a device changed within a minute is one entry, unless it has a message. Compacted history is missing.',
    query: z.strictObject({ before, limit: pageLimit(to.options.limits), ids: withIds, together }),
    answers: { 200: { description: 'One page.', schema: historyAnswer } },
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, query }) => ({ status: 200, body: await history.read(caller, document, query) }),
  })
}
