/** Schemas that several servers share. */
import * as z from 'zod'

/**
 * Returns the metadata that names a schema in `/openapi.json`. It avoids zod's `id`, which would list the schema in the
 * global registry, and so in the API description of an application that embeds the server.
 */
export function component(name: string, about: z.GlobalMeta = {}): z.GlobalMeta {
  return { _internal: { refId: name }, ...about }
}

export const health: z.ZodType<unknown> = z.strictObject({ status: z.enum(['ok', 'ready']) }).meta(component('Health'))

export const nodeHealth: z.ZodType<unknown> = z
  .strictObject({ status: z.enum(['ok', 'ready']), sync: z.enum(['catching-up', 'standalone']).optional() })
  .meta(component('Health'))

export const problem: z.ZodType<unknown> = z
  .looseObject({
    type: z.string(),
    title: z.string(),
    status: z.number().int(),
    detail: z.string(),
    code: z.string().meta({ description: 'A stable error code. Each endpoint lists the codes that it can return.' }),
    advice: z.string(),
    requestId: z.string(),
  })
  .meta(component('Problem', { description: 'RFC 9457 problem details; some codes add members.' }))

/** A boolean query parameter. Defaults to false. */
export const flag: z.ZodType<boolean> = z
  .enum(['0', '1', 'false', 'true'])
  .optional()
  .transform((text) => text === '1' || text === 'true')
  .meta({ type: 'boolean' })
