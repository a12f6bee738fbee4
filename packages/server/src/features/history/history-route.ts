/** The endpoint for a document's edit history. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { before, pageLimit, withIds } from '../../http/schemas/requests.ts'
import type { DocumentHistory } from './types.ts'

const together = z
  .enum(['true', 'false'])
  .default('false')
  .transform((value) => value === 'true')
  .meta({ description: 'Combines simultaneous edits from several devices into one entry.' })

export function addHistoryRoute(to: Endpoints, history: DocumentHistory): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/docs/{docID}/history',
    operationId: 'readHistory',
    query: z.strictObject({ before, limit: pageLimit(to.options.limits), ids: withIds, together }),
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, query }) => ({ status: 200, body: await history.read(caller, document, query) }),
  })
}
