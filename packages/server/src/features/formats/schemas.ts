/** The query parameters of the format endpoints. */
import * as z from 'zod'
import { atVersion } from '../../http/schemas/requests.ts'

export interface FieldQuery {
  readonly field?: string | undefined
  readonly version?: number | undefined
}

export interface GeoJsonQuery extends FieldQuery {
  readonly bbox?: readonly number[] | undefined
  readonly layer?: string | undefined
}

export interface JsonLdQuery extends FieldQuery {
  readonly form: 'expanded' | 'compacted' | 'nested'
}

const field = z.string().optional().meta({ description: 'A root field. Default: the only one in this format.' })

function isBox(box: readonly number[]): boolean {
  return [4, 6].includes(box.length) && box.every(Number.isFinite) && Number(box[1]) <= Number(box[box.length / 2 + 1])
}

export const geoJsonQuery: z.ZodType<GeoJsonQuery> = z.strictObject({
  field,
  version: atVersion,
  layer: z.string().optional().meta({ description: 'Only the features of this layer.' }),
  bbox: z
    .string()
    .transform((text) => text.split(',').map((part) => (part.trim() === '' ? Number.NaN : Number(part))))
    .refine(isBox, 'must be west,south,east,north in degrees')
    .optional()
    .meta({ type: 'string', description: 'Only the features whose bounds touch `west,south,east,north`.' }),
})

export const jsonLdQuery: z.ZodType<JsonLdQuery> = z.strictObject({
  field,
  version: atVersion,
  form: z.enum(['expanded', 'compacted', 'nested']).default('expanded'),
})
