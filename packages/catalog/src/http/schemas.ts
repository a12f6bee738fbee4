/** The schemas that several endpoints share. */
import { z } from '@hono/zod-openapi'
import { pageLimit } from '@joinery/http'
import { type Kind, kinds } from '../model/kinds.ts'

export const type: z.ZodType<Kind> = z.enum(kinds)
export const shownMetadata: z.ZodType<unknown> = z.record(z.string(), z.unknown())
export const tag: z.ZodType<string> = z.string().openapi({ description: '`actor:counter`' })
export const micros: z.ZodType<number> = z.number().int().openapi({ description: 'Microseconds since 1970.' })
export const clock: z.ZodType<unknown> = z
  .record(z.string(), z.number().int())
  .openapi({ description: 'The latest change from each author.' })

const write = { value: z.unknown(), timestamp: micros, time: z.string(), node: z.string(), tag }
export const explainedFields: z.ZodType<unknown> = z.record(
  z.string(),
  z.strictObject({
    ...write,
    overrode: z.array(z.strictObject({ ...write, because: z.enum(['older', 'node', 'epoch']) })),
  }),
)

export interface PageQuery {
  readonly limit: number
  readonly cursor?: string | undefined
}

export function pageQuery(max: number, usual: number): z.ZodType<PageQuery> {
  return z.strictObject({ limit: pageLimit(max, usual), cursor: z.string().optional() })
}
