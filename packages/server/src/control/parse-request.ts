import * as z from 'zod'
import { changeRequest, isPart, part, tenant } from './change-request.ts'
import type { ControlRequest } from './requests.ts'

const schema: z.ZodType<ControlRequest> = z.union([
  changeRequest,
  z.strictObject({ command: z.literal(['files', 'files.owner']) }),
  z.strictObject({ command: z.literal(['webhooks.count', 'webhooks.read', 'missing-writes']) }),
  z.strictObject({ command: z.literal(['files.listed', 'files.expected', 'files.deletions']), ...part }).refine(isPart),
  z.strictObject({ command: z.literal('identity'), tenant, who: z.string() }),
  z
    .strictObject({
      command: z.literal('read'),
      content: z.enum(['documents', 'everything']),
      values: z.boolean(),
      skipsDamaged: z.boolean().optional(),
      ...part,
    })
    .refine(isPart),
  z.strictObject({ command: z.literal('verify'), extracts: z.boolean(), repairs: z.boolean(), ...part }).refine(isPart),
  z.strictObject({
    command: z.literal('versions.keep'),
    tenant,
    id: z.string(),
    incarnation: z.string(),
    version: z.int().min(1),
  }),
])

/** Validates a control request. Throws if it is malformed. */
export function parseRequest(json: unknown): ControlRequest {
  return schema.parse(json)
}
