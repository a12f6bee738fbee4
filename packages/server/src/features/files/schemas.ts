/** The response schema for file uploads. */
import { component } from '@joinery/http'
import * as z from 'zod'

export const fileState: z.ZodType<unknown> = z
  .strictObject({
    storeId: z.string(),
    hash: z.string().meta({ description: 'SHA-256 of the content, hexadecimal.' }),
    size: z.number().int().meta({ description: 'The total file size in bytes.' }),
    received: z.number().int().meta({ description: 'The number of bytes received so far, counted from the start.' }),
    complete: z.boolean().meta({ description: 'Whether the file can be read.' }),
    incarnation: z.string().optional().meta({ description: 'The incarnation of the document, if it exists.' }),
  })
  .meta(component('FileState'))
