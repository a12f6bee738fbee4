/** Request schemas for a tenant's access rules. */
import { component, isUsableText } from '@joinery/http'
import { type Role, roles } from '@joinery/sync'
import * as z from 'zod'
import { pattern } from '../../http/schemas/requests.ts'
import type { ServerLimits } from '../../limits.ts'
import type { TenantRule } from '../../permissions/tenant-rules.ts'

const WHO_UNITS_MAX = 261
const FIELDS_MAX = 100
const FIELD_BYTES_MAX = 128

export const who: z.ZodType<string> = z
  .string()
  .min(1)
  .max(WHO_UNITS_MAX)
  .meta({ description: '`user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant.' })

const role: z.ZodType<Role> = z.enum(roles)

const fieldName = z.string().refine((text) => isUsableText(text, FIELD_BYTES_MAX), 'must be a valid field name')

const fields = z
  .record(fieldName, role)
  .refine((all) => Object.keys(all).length <= FIELDS_MAX, `must have at most ${FIELDS_MAX} fields`)
  .meta({ description: 'The role required to change each root field, if other than `writer`.' })

export function rule(limits: Pick<ServerLimits, 'documentIdBytesMax'>): z.ZodType<TenantRule> {
  return z.strictObject({ documents: pattern(limits), who, role, fields: fields.optional() }).meta(
    component('TenantRule', {
      example: { documents: 'plans/*', who: 'group:design', role: 'writer', fields: { settings: 'owner' } },
    }),
  )
}
