/** What `/openapi.json` says about the endpoints for a tenant's limits. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { EndpointDocsById } from '../../http/endpoint.ts'

const amounts = (description: string): z.ZodObject =>
  z
    .strictObject({
      documents: z.number().int().optional(),
      bytes: z.number().int().optional().meta({ description: 'The stored size of documents and their history.' }),
      connections: z.number().int().optional().meta({ description: 'Live connections.' }),
      operationsPerSecond: z.number().int().optional(),
    })
    .meta({ description })

export const quotaAnswer: z.ZodType<unknown> = z
  .strictObject({
    tenant: z.string(),
    limits: amounts('The limits. Omitted resources are unlimited.'),
    used: amounts('The current usage. Omitted resources are not measured.'),
  })
  .meta(component('TenantLimits'))

export const quotaDocs: EndpointDocsById = {
  getLimits: {
    summary: 'Show the limits and usage of the tenant',
    description: 'For owners of all documents.',
    answers: { 200: { description: 'The limits and current usage.', schema: quotaAnswer } },
  },
  putLimits: {
    summary: 'Set the limits of a tenant',
    description:
      'For operators, with the tenant in `X-Tenant-ID`. Omitted limits are unchanged. Takes effect immediately on all servers that share the store.',
    answers: { 200: { description: 'The limits and current usage.', schema: quotaAnswer } },
  },
}
