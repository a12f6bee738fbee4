/** The endpoint that reads rich text as Markdown, HTML or ProseMirror JSON. Writes use the operations endpoint. */
import * as z from 'zod'
import { FORMATS } from '../../api/rich-text-formats.ts'
import { entityTag } from '../../entity-tag.ts'
import { atVersion } from '../schemas/requests.ts'
import type { DocumentRoutes } from './document-routes.ts'

const steps = z.array(z.union([z.string(), z.number().int().min(0)])).min(1)

function parsePath(text: string): unknown {
  try {
    return text.startsWith('[') ? JSON.parse(text) : [text]
  } catch {
    // The caller rejects undefined like any other invalid path.
    return undefined
  }
}

const path = z
  .string()
  .transform((text, context) => {
    const { data } = steps.safeParse(parsePath(text))
    if (data === undefined) context.addIssue('must be a field name, or a JSON array of names, indices and ids')
    return data ?? z.NEVER
  })
  .meta({ type: 'string', description: 'The name of a field, or the `path` of an operation as JSON.' })

export function addRichTextRoute(to: DocumentRoutes): void {
  to.add({
    method: 'get',
    path: '/v1/docs/{docID}/richtext',
    operationId: 'readRichText',
    summary: 'Read a rich text field of a document',
    description: 'To write it, send a SetRichTextOperation with the `version` of this response as `since`.',
    query: z.strictObject({ path, format: z.enum(FORMATS).default('markdown'), version: atVersion }),
    answers: { 200: { description: 'The text; empty if the field was never written.', schema: 'richTextValue' } },
    refusals: [
      'DOCUMENT_ENCRYPTED',
      'NOT_FOUND',
      'GONE',
      'VERSION_UNKNOWN',
      'VERSION_GONE',
      'POSITION_INVALID',
      'TYPE_MISMATCH',
    ],
    async handle({ caller, document, query: { version, ...richText } }, service) {
      const found = await service.get(caller, document, { version, richText })
      return { status: 200, body: found, headers: { ETag: entityTag(found) } }
    },
  })
}
