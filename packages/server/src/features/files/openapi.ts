/** What `/openapi.json` says about the endpoints for files. */
import { component } from '@joinery/http'
import * as z from 'zod'
import type { EndpointDocsById } from '../../http/endpoint.ts'

const fileState = z
  .strictObject({
    storeId: z.string(),
    hash: z.string().meta({ description: 'SHA-256 of the content, hexadecimal.' }),
    size: z.number().int().meta({ description: 'The total file size in bytes.' }),
    received: z.number().int().meta({ description: 'The number of bytes received so far, counted from the start.' }),
    complete: z.boolean().meta({ description: 'Whether the file can be read.' }),
    incarnation: z.string().optional().meta({ description: 'The incarnation of the document, if it exists.' }),
  })
  .meta(component('FileState'))

export const fileDocs: EndpointDocsById = {
  putFile: {
    summary: 'Add a file to a document',
    description:
      'Uploads the whole file, or a part with `Content-Range: bytes 0-999/5000`. If the connection drops, the bytes received so far are kept: resume at the offset in `received`. To query that offset, send `Content-Range: bytes */5000` without a body.',
    answers: { 200: { description: 'The upload progress.', schema: fileState } },
  },
  getFile: {
    summary: 'Download a file attached to a document',
    description:
      'Requires read access to the document. Use `Range` to request a part. Browsers display images inline; other files are served as downloads and are never executed.',
    answers: {
      200: { description: 'The file.', schema: z.string().meta({ format: 'binary' }) },
      206: { description: 'The requested range.', schema: z.string().meta({ format: 'binary' }) },
    },
  },
}
