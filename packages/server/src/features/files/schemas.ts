/** The response schema for file uploads. */
import { z } from '@hono/zod-openapi'

export const fileState: z.ZodType<unknown> = z
  .strictObject({
    storeId: z.string(),
    hash: z.string().openapi({ description: 'SHA-256 of the content, hexadecimal.' }),
    size: z.number().int().openapi({ description: 'Bytes of the whole file.' }),
    received: z.number().int().openapi({ description: 'So many bytes from the beginning have arrived.' }),
    complete: z.boolean().openapi({ description: 'Whether the file can be read.' }),
    incarnation: z.string().optional().openapi({ description: 'Of the document, if it exists.' }),
  })
  .openapi('FileState')
