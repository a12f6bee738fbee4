/** Response schemas for the people endpoints. */
import { component } from '@joinery/http'
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { documentType } from '../../http/schemas/operations.ts'
import { ruleShape } from '../../http/schemas/shapes.ts'

const who = z.string().meta({ description: '`user:ID`, `node:NAME` or `key:ID`.' })
const time = z.string().meta({ format: 'date-time' })
const count = z.number().int()
const cursor = z.string().optional().meta({ description: 'The cursor for the next page; absent on the last page.' })

const key = z.strictObject({
  id: z.string(),
  name: z.string(),
  createdAt: time,
  revokedAt: time.optional(),
  role: z.enum(roles).optional(),
  documents: z.array(z.string()).optional(),
  node: z.string().optional(),
  expiresAt: time.optional(),
})

const document = z.strictObject({
  id: z.string(),
  type: documentType,
  role: z.enum(roles).meta({ description: 'The role that the document grants them by name.' }),
  suspendedRole: z.enum(roles).optional().meta({ description: 'Their role before a restore closed the document.' }),
  invitations: count.meta({ description: 'The number of open invitations that they created.' }),
  wrote: z.boolean(),
  firstChange: time.optional().meta({ description: 'The time of their first change that is still in the history.' }),
  lastChange: time.optional(),
})

const identity = z
  .array(z.string())
  .optional()
  .meta({ description: 'Their public keys for encrypted documents, if any. Only on the first page.' })

const oversized = z
  .array(z.string())
  .optional()
  .meta({ description: 'Documents that this request skipped because they are too large for a server on Cloudflare.' })

export const personAnswer: z.ZodType<unknown> = z
  .strictObject({
    who,
    rules: z.array(ruleShape),
    keys: z.array(key),
    identity,
    documents: z.array(document),
    oversized,
    cursor,
  })
  .meta(component('Person'))

export const erasureReceipt: z.ZodType<unknown> = z
  .strictObject({
    who,
    time,
    erased: z.strictObject({
      roles: count,
      invitations: count,
      rules: count,
      keys: count,
      histories: count.meta({ description: 'The number of document histories in which their name was replaced.' }),
      answers: count.meta({ description: 'The number of stored responses to their requests.' }),
    }),
    remains: z.array(z.string()).meta({ description: 'What the server cannot erase.' }),
    damaged: z.array(z.string()).optional().meta({
      description: 'Damaged documents that this request skipped. Repair them, then repeat the erasure.',
    }),
    oversized,
    audit: z.string().optional().meta({ description: 'The hash of the line in the audit log, if there is one.' }),
    cursor,
  })
  .meta(component('ErasureReceipt'))

export const signedOut: z.ZodType<unknown> = z
  .strictObject({
    who,
    token: z.string().optional(),
    time: time.meta({ description: 'Tokens issued up to this time are revoked.' }),
  })
  .meta(component('SignedOut'))
