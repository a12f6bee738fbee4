/** The schema of the requests that a Durable Object accepts too. */
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { limitSettings } from '../features/quotas/schemas.ts'
import type { CompactRequest, Part, SettingsRequest } from './requests.ts'

/** The maximum number of document patterns in the scope of a key. */
const KEY_PATTERNS_MAX = 100

export const part: Record<keyof Part, z.ZodOptional<z.ZodString>> = {
  tenant: z.string().optional(),
  id: z.string().optional(),
}
export const isPart = ({ tenant, id }: Part): boolean => id === undefined || tenant !== undefined

export const tenant: z.ZodString = z.string().min(1).max(128)

export const changeRequest: z.ZodType<SettingsRequest | CompactRequest> = z.union([
  z.strictObject({ command: z.literal('limits.list') }),
  z.strictObject({
    command: z.literal('limits.set'),
    tenant: tenant.optional(),
    settings: limitSettings,
  }),
  z.strictObject({ command: z.literal('limits.show'), tenant }),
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
  z.strictObject({ command: z.literal('compact'), keepVersions: z.int().min(0), ...part }).refine(isPart),
])
