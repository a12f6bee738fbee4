/** Schemas that several servers share. */
import { z } from '@hono/zod-openapi'

export const health: z.ZodType<unknown> = z.strictObject({ status: z.enum(['ok', 'ready']) }).openapi('Health')

export const problem: z.ZodType<unknown> = z
  .looseObject({
    type: z.string(),
    title: z.string(),
    status: z.number().int(),
    detail: z.string(),
    code: z.string().openapi({ description: 'A stable error code, listed in docs/reference/errors.md.' }),
    advice: z.string(),
    requestId: z.string(),
  })
  .openapi('Problem', { description: 'RFC 9457 problem details; some codes add members.' })

/** A boolean query parameter. Defaults to false. */
export const flag: z.ZodType<boolean> = z
  .enum(['0', '1', 'false', 'true'])
  .optional()
  .transform((text) => text === '1' || text === 'true')
  .openapi({ type: 'boolean' })
