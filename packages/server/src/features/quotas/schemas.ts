/** Schemas for a tenant's limits and usage. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { LimitChange } from './types.ts'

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

const limit = z.union([z.int().min(0), z.null(), z.literal('default')]).optional()

export const limitSettings: z.ZodType<LimitChange> = z
  .strictObject({ documents: limit, bytes: limit, connections: limit, operationsPerSecond: limit })
  .meta(
    component('LimitSettings', {
      description: 'A number, `null` for no limit, or `default` for the default limit of all tenants.',
      example: { documents: 1000, operationsPerSecond: null },
    }),
  )
