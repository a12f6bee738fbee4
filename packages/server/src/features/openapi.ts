/** Documents the routes of `routes.ts`. A Worker has those routes but no `/openapi.json`, and so omits this module. */
import type { EndpointDocsById } from '../http/endpoint.ts'
import { fileDocs } from './files/openapi.ts'
import { historyDocs } from './history/openapi.ts'
import { quotaDocs } from './quotas/openapi.ts'
import { sharingDocs } from './sharing/openapi.ts'
import { webhookDocs } from './webhooks/openapi.ts'

export const featureDocs: EndpointDocsById = {
  ...fileDocs,
  ...historyDocs,
  ...quotaDocs,
  ...sharingDocs,
  ...webhookDocs,
}
