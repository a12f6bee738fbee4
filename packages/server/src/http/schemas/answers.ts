/** Response schemas. The tests validate the service's actual responses against them. */

import { component } from '@joinery/http'
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { jsonValue } from './operations.ts'
import { incarnation, ruleShape, stateShape, storeId, version } from './shapes.ts'

const operation = z.looseObject({}).meta(component('Operation', { description: 'An operation, as it was sent.' }))
const ids = z
  .array(z.string())
  .optional()
  .meta({ description: 'Ids of the elements, in order; with `?ids=true` only.' })
const idRuns = z
  .array(z.tuple([z.string(), z.number().int()]))
  .optional()
  .meta({
    description:
      'Element ids as runs, with `Accept: application/json;ids=runs`: a first id and a count of consecutive counters.',
  })
const changes = z
  .strictObject({
    from: version,
    steps: z.array(
      z.strictObject({
        op: z.enum(['add', 'replace', 'remove', 'splice']),
        path: z.string(),
        value: jsonValue.optional(),
        index: z.number().int().optional(),
        count: z.number().int().optional(),
        idRuns,
      }),
    ),
  })
  .optional()
  .meta({
    description:
      'Replaces the snapshot with `Accept: application/json;changes=VERSION`, if nobody else has written since that version: JSON Patch, plus `splice` for ranges of text and lists.',
  })

const bytes = z
  .string()
  .optional()
  .meta({ format: 'byte', description: 'The whole document for `Doc.load`, base64; with `?bytes=true` only.' })

export const documentState: z.ZodType<unknown> = stateShape.meta(component('DocumentState'))

const since = z.number().int().optional().meta({
  description: 'The earlier version to which a write was applied because of its `madeAtMs`.',
})

export const documentValue: z.ZodType<unknown> = stateShape
  .extend({ value: jsonValue, since, ids, idRuns, bytes })
  .meta(component('DocumentValue'))

export const richTextValue: z.ZodType<unknown> = stateShape
  .extend({
    value: z
      .union([z.string(), z.looseObject({})])
      .meta({ description: 'A string of Markdown or HTML, or a ProseMirror node of type `doc`.' }),
  })
  .meta(component('RichTextValue'))

const grant = {
  who: z.string().meta({ description: '`user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody.' }),
  role: z.enum(roles),
}

export const grantAnswer: z.ZodType<unknown> = stateShape.extend(grant).meta(component('Grant'))

const grants = z.array(z.strictObject(grant))
const suspended = grants.meta({
  description: 'For a document closed after a restore, the roles that are suspended until an owner grants them again.',
})

export const closedList: z.ZodType<unknown> = z
  .strictObject({
    documents: z.array(z.strictObject({ id: z.string(), grants, suspended })),
    cursor: z.string().optional(),
  })
  .meta(component('ClosedList'))

export const grantsAnswer: z.ZodType<unknown> = stateShape
  .extend({ grants, suspended: suspended.optional() })
  .meta(component('GrantList'))

const invitation = z
  .strictObject({
    id: z.string(),
    role: z.enum(roles),
    uses: z.number().int().meta({ description: 'How many more times the invitation can be accepted.' }),
    expiresAt: z.string().meta({ format: 'date-time' }),
    by: z.string().optional().meta({ description: 'The creator; absent for a key that acts for the tenant.' }),
  })
  .meta(component('Invitation'))

export const invitationList: z.ZodType<unknown> = stateShape
  .extend({ invitations: z.array(invitation) })
  .meta(component('InvitationList'))

export const newInvitation: z.ZodType<unknown> = stateShape
  .extend({ invitation, token: z.string().meta({ description: 'The token for accepting it. Shown only once.' }) })
  .meta(component('NewInvitation'))

export const ruleList: z.ZodType<unknown> = z.strictObject({ rules: z.array(ruleShape) }).meta(component('RuleList'))

export const explanation: z.ZodType<unknown> = z
  .strictObject({
    allowed: z.boolean(),
    storeId,
    role: z.enum(roles).meta({ description: 'The role in this document.' }),
    reason: z.string(),
    source: z.strictObject({
      by: z.enum(['default', 'tenant', 'credential', 'grant', 'rule', 'nobody', 'scope']),
      who: z.string().optional(),
      rule: ruleShape.optional(),
    }),
  })
  .meta(component('Explanation'))

export const documentList: z.ZodType<unknown> = z
  .strictObject({
    documents: z.array(stateShape),
    cursor: z.string().optional().meta({ description: 'The cursor for the next page; absent on the last page.' }),
  })
  .meta(component('DocumentList'))

const plain = z.union([z.string(), z.number(), z.boolean()])

export const fieldList: z.ZodType<unknown> = z
  .strictObject({
    items: z.array(
      z.strictObject({ id: z.string(), fields: z.record(z.string(), z.union([...plain.options, z.array(plain)])) }),
    ),
    cursor: z.string().optional().meta({ description: 'The cursor for the next page; absent on the last page.' }),
  })
  .meta(component('FieldList'))

const logged = {
  version,
  node: z.string().meta({ description: 'The X-Node-ID of the sender.' }),
  time: z.string().meta({ description: 'When the operation was stored (RFC 3339).', format: 'date-time' }),
  op: operation,
}

export const opsAnswer: z.ZodType<unknown> = stateShape
  .extend({
    snapshot: jsonValue.optional(),
    since,
    ids,
    idRuns,
    changes,
    createdIds: z
      .array(z.string())
      .optional()
      .meta({ description: 'Ids of the records and nodes created by `create` operations, in order.' }),
    ops: z.array(z.strictObject(logged)).meta({ description: 'What other nodes did after `since`, oldest first.' }),
    truncated: z
      .boolean()
      .meta({ description: 'Whether `ops` is incomplete. If so, fetch the rest with GET, or use the snapshot.' }),
  })
  .meta(component('OpsAnswer'))

export const logAnswer: z.ZodType<unknown> = stateShape
  .extend({
    ops: z.array(z.strictObject(logged)),
    next: z.number().int().optional().meta({ description: 'The `since` value for the next page, if any.' }),
  })
  .meta(component('LogAnswer'))

export const tenantLogAnswer: z.ZodType<unknown> = z
  .strictObject({
    storeId,
    ops: z.array(
      z.strictObject({
        position: z.number().int().meta({ description: 'The position in the tenant log, in order of arrival.' }),
        id: z.string(),
        incarnation,
        ...logged,
      }),
    ),
    next: z.number().int().optional().meta({ description: 'The `since` value for the next page, if any.' }),
  })
  .meta(component('TenantLogAnswer'))
