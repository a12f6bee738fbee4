/** The query parameters of the format endpoints. */
import * as z from 'zod'
import { atVersion, flag, message } from '../../http/schemas/requests.ts'

export interface FieldQuery {
  readonly field?: string | undefined
  readonly version?: number | undefined
  readonly editable?: boolean | undefined
}

export interface GeoJsonQuery extends FieldQuery {
  readonly bbox?: readonly number[] | undefined
  readonly layer?: string | undefined
}

export interface JsonLdQuery extends FieldQuery {
  readonly form: 'expanded' | 'compacted' | 'nested'
}

const field = z.string().optional().meta({ description: 'A root field. Default: the only one in this format.' })

const option = (description: string) => flag.optional().meta({ type: 'boolean', description })

const editable = option(
  'Mark the result with its version and keep that version, so that an import merges its edits. The response has the header `X-Version-Kept-Until` or `X-Version-Not-Kept`.',
)

function isBox(box: readonly number[]): boolean {
  return [4, 6].includes(box.length) && box.every(Number.isFinite) && Number(box[1]) <= Number(box[box.length / 2 + 1])
}

export const geoJsonQuery: z.ZodType<GeoJsonQuery> = z.strictObject({
  field,
  version: atVersion,
  editable,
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
  editable,
  form: z.enum(['expanded', 'compacted', 'nested']).default('expanded'),
})

export interface ImportQuery {
  readonly field?: string | undefined
  readonly dryRun?: boolean | undefined
  readonly message?: string | undefined
}

export interface GeoJsonImportQuery extends ImportQuery {
  readonly layer?: string | undefined
  readonly matchBy?: string | undefined
  readonly tolerance?: number | undefined
}

export interface JsonLdImportQuery extends ImportQuery {
  readonly base?: string | undefined
  readonly safe?: boolean | undefined
  readonly replaceSubjects?: boolean | undefined
}

const importing = { field, message, dryRun: option('Report what would change, and write nothing.') }

export const geoJsonImportQuery: z.ZodType<GeoJsonImportQuery> = z.strictObject({
  ...importing,
  layer: z.string().optional().meta({ description: 'Put the features into this layer, and leave the others alone.' }),
  matchBy: z.string().optional().meta({ description: 'Identify features by this property instead of their id.' }),
  tolerance: z
    .string()
    .transform((text) => (text.trim() === '' ? Number.NaN : Number(text)))
    .refine((degrees) => degrees >= 0 && degrees < 1, 'must be from 0 to below 1 degree')
    .optional()
    .meta({ type: 'number', description: 'How far coordinates may differ, in degrees, without counting as an edit.' }),
})

export const jsonLdImportQuery: z.ZodType<JsonLdImportQuery> = z.strictObject({
  ...importing,
  base: z
    .string()
    .refine((text) => URL.canParse(text), 'must be an absolute IRI')
    .optional()
    .meta({ description: 'The IRI that ids are relative to.' }),
  replaceSubjects: option('With `POST`, replace the nodes that the file describes instead of adding to them.'),
  safe: option('With `false`, drop undefined terms instead of refusing the file.'),
})
