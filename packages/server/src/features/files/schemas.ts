/** The response schema for file uploads. */
import { z } from '@hono/zod-openapi'

export const fileState: z.ZodType<unknown> = z
  .strictObject({
    storeId: z.string(),
    hash: z.string().openapi({ description: 'SHA-256 of the content, hexadecimal.' }),
    size: z.number().int().openapi({ description: 'The total file size in bytes.' }),
    received: z.number().int().openapi({ description: 'The number of bytes received so far, counted from the start.' }),
    complete: z.boolean().openapi({ description: 'Whether the file can be read.' }),
    incarnation: z.string().optional().openapi({ description: 'The incarnation of the document, if it exists.' }),
  })
  .openapi('FileState')
