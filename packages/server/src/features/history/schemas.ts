/** Schemas for a document's history. */
import { component } from '@joinery/http'
import * as z from 'zod'
import { jsonValue } from '../../http/schemas/operations.ts'
import { stateShape } from '../../http/schemas/shapes.ts'

const time = z.string().meta({ format: 'date-time' })

const patch = z.strictObject({
  type: z.enum(['set', 'unset', 'add', 'remove', 'insert', 'delete']),
  path: z.array(z.union([z.string(), z.number().int()])),
  value: jsonValue.optional(),
  elem: jsonValue.optional(),
  index: z.number().int().optional(),
  count: z.number().int().optional(),
})

const idRange = z.strictObject({ actor: z.string(), first: z.number().int(), last: z.number().int() })

const entry = z.strictObject({
  version: z.number().int().meta({ description: 'The document version after this entry.' }),
  changes: z.number().int().meta({ description: 'The number of changes combined in this entry.' }),
  who: z.string().optional().meta({ description: 'The server-verified author: `user:ID` or `node:NAME`.' }),
  node: z.string(),
  authors: z
    .array(z.strictObject({ who: z.string().optional(), node: z.string() }))
    .optional()
    .meta({ description: 'With `together=true`: all authors, if there were several.' }),
  madeAt: time.meta({ description: 'When the change was made, according to the device clock.' }),
  time: time.meta({ description: 'When the change was stored.' }),
  message: z.string().optional(),
  patches: z.array(patch),
  ids: z.array(idRange).optional().meta({ description: 'With `ids=true`: the ids of the written content.' }),
})

export const together: z.ZodType<boolean> = z
  .enum(['true', 'false'])
  .default('false')
  .transform((value) => value === 'true')
  .meta({ description: 'Combines simultaneous edits from several devices into one entry.' })

export const historyAnswer: z.ZodType<unknown> = stateShape
  .extend({
    entries: z.array(entry).meta({ description: 'The entries, newest first.' }),
    next: z.number().int().optional().meta({ description: 'The `before` value for the next page, if any.' }),
  })
  .meta(component('History'))
