import { roles } from '@joinery/sync'
import * as z from 'zod'
import { limitSettings } from '../features/quotas/schemas.ts'
import type { ControlRequest, Part } from './requests.ts'

/** The maximum number of document patterns in the scope of a key. */
const KEY_PATTERNS_MAX = 100

const part = { tenant: z.string().optional(), id: z.string().optional() }
const isPart = ({ tenant, id }: Part) => id === undefined || tenant !== undefined

const tenant = z.string().min(1).max(128)

const schema: z.ZodType<ControlRequest> = z.union([
  z.strictObject({ command: z.literal(['files', 'files.owner']) }),
  z.strictObject({ command: z.literal(['limits.list', 'webhooks.count', 'webhooks.read', 'missing-writes']) }),
  z.strictObject({
    command: z.literal('limits.set'),
    tenant: tenant.optional(),
    settings: limitSettings,
  }),
  z.strictObject({ command: z.literal(['files.listed', 'files.expected', 'files.deletions']), ...part }).refine(isPart),
  z.strictObject({ command: z.literal('limits.show'), tenant }),
  z.strictObject({ command: z.literal('identity'), tenant, who: z.string() }),
  z.strictObject({
    command: z.literal('keys.create'),
    tenant: z.string().max(128),
    name: z.string().max(256),
    role: z.enum(roles).optional(),
    documents: z.array(z.string().min(1).max(256)).min(1).max(KEY_PATTERNS_MAX).optional(),
    node: z.string().min(1).max(128).optional(),
    expiresAt: z.iso.datetime().optional(),
    isOperator: z.boolean().optional(),
  }),
  z.strictObject({ command: z.literal('keys.list'), tenant: z.string().optional() }),
  z.strictObject({ command: z.literal('keys.revoke'), id: z.string() }),
  z
    .strictObject({
      command: z.literal('read'),
      content: z.enum(['documents', 'everything']),
      values: z.boolean(),
      skipsDamaged: z.boolean().optional(),
      formatMax: z.int().min(1).optional(),
      ...part,
    })
    .refine(isPart),
  z.strictObject({ command: z.literal('verify'), extracts: z.boolean(), repairs: z.boolean(), ...part }).refine(isPart),
  z.strictObject({ command: z.literal('compact'), keepVersions: z.int().min(0), ...part }).refine(isPart),
])

/** Validates a control request. Throws if it is malformed. */
export function parseRequest(json: unknown): ControlRequest {
  return schema.parse(json)
}
