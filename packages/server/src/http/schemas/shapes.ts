/** Parts that the response schemas of several features share. */
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { documentType } from './operations.ts'

export const version: z.ZodNumber = z
  .number()
  .int()
  .min(0)
  .meta({ description: 'Incremented for each stored change to the document.' })

export const incarnation: z.ZodString = z
  .string()
  .meta({ description: 'Identifies one document lifetime, from creation to deletion.' })

export const storeId: z.ZodString = z
  .string()
  .meta({ description: 'The store that all versions and positions refer to.' })

const state = { id: z.string(), type: documentType, version, incarnation, storeId }

export const stateShape: z.ZodObject = z.strictObject(state)

export const ruleShape: z.ZodType<unknown> = z.strictObject({
  documents: z.string(),
  who: z.string(),
  role: z.enum(roles),
  fields: z.record(z.string(), z.enum(roles)).optional(),
})
