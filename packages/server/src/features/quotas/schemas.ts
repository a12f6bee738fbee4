/** The request schema for a tenant's limits. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { LimitChange } from './types.ts'

const limit = z.union([z.int().min(0), z.null(), z.literal('default')]).optional()

export const limitSettings: z.ZodType<LimitChange> = z
  .strictObject({ documents: limit, bytes: limit, connections: limit, operationsPerSecond: limit })
  .meta(
    component('LimitSettings', {
      description: 'A number, `null` for no limit, or `default` for the default limit of all tenants.',
      example: { documents: 1000, operationsPerSecond: null },
    }),
  )
