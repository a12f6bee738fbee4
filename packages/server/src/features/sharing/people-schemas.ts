/** Response schemas for the people endpoints. */
import { z } from '@hono/zod-openapi'
import { roles } from '@joinery/sync'
import { ruleShape } from '../../http/schemas/answers.ts'
import { documentType } from '../../http/schemas/operations.ts'

const who = z.string().openapi({ description: '`user:ID`, `node:NAME` or `key:ID`.' })
const time = z.string().openapi({ format: 'date-time' })
const count = z.number().int()
const cursor = z.string().optional().openapi({ description: 'The cursor for the next page; absent on the last page.' })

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
  role: z.enum(roles).openapi({ description: 'The role that the document grants them by name.' }),
  suspendedRole: z.enum(roles).optional().openapi({ description: 'Their role before a restore closed the document.' }),
  invitations: count.openapi({ description: 'The number of open invitations that they created.' }),
  wrote: z.boolean(),
  firstChange: time.optional().openapi({ description: 'The time of their first change that is still in the history.' }),
  lastChange: time.optional(),
})

const identity = z
  .array(z.string())
  .optional()
  .openapi({ description: 'Their public keys for encrypted documents, if any. Only on the first page.' })

export const personAnswer: z.ZodType<unknown> = z
  .strictObject({ who, rules: z.array(ruleShape), keys: z.array(key), identity, documents: z.array(document), cursor })
  .openapi('Person')

export const erasureReceipt: z.ZodType<unknown> = z
  .strictObject({
    who,
    time,
    erased: z.strictObject({
      roles: count,
      invitations: count,
      rules: count,
      keys: count,
      histories: count.openapi({ description: 'The number of document histories compacted to remove their name.' }),
      answers: count.openapi({ description: 'The number of stored responses to their requests.' }),
    }),
    remains: z.array(z.string()).openapi({ description: 'What the server cannot erase.' }),
    damaged: z.array(z.string()).optional().openapi({
      description: 'Damaged documents that this request skipped. Repair them, then repeat the erasure.',
    }),
    audit: z.string().optional().openapi({ description: 'The hash of the line in the audit log, if there is one.' }),
    cursor,
  })
  .openapi('ErasureReceipt')

export const signedOut: z.ZodType<unknown> = z
  .strictObject({
    who,
    token: z.string().optional(),
    time: time.openapi({ description: 'Tokens issued up to this time are revoked.' }),
  })
  .openapi('SignedOut')
