/** The schemas that several endpoints share. */
import { z } from '@hono/zod-openapi'
import type { JsonValue } from '@joinery/core'
import { incompleteField } from '@joinery/http'
import type { NodeFields, TagChanges, VmFields } from '../model/types.ts'

export const json: z.ZodType<JsonValue> = z.unknown() as never
const time = z.string().openapi({ format: 'date-time' })
const usage = z.strictObject({ cpu: z.number(), memory: z.number(), disk: z.number() }).openapi('Usage', {
  description: 'Fractions from 0 to 1.',
})
const text = z.string().optional()
const count = z.number().min(0).optional()
const tags = z.array(z.string()).optional()
const vmFields = { status: text, cpuCores: count, memoryMb: count, diskGb: count, ipAddress: text, tags }
const nodeFields = { region: text, status: text, endpoint: text }
const metadata = z.record(z.string(), json)

export const vm: z.ZodType<unknown> = z
  .strictObject({
    id: z.string(),
    ...vmFields,
    nodeId: text,
    region: text,
    createdAt: time.optional(),
    updatedAt: time.optional(),
    metadata,
  })
  .openapi('Vm')

export const node: z.ZodType<unknown> = z
  .strictObject({
    id: z.string(),
    ...nodeFields,
    alive: z.boolean(),
    lastHeartbeat: time.optional(),
    usage: usage.optional(),
    digest: z.string().optional().openapi({
      description: 'Nodes with equal digests had the same data at their last heartbeats, apart from sharded machines.',
    }),
    vmCount: z.number().int(),
    ...incompleteField,
  })
  .openapi('Node')

export const write: z.ZodType<unknown> = z.strictObject({ value: json, time, by: z.string() }).openapi('Write')

export const conflict: z.ZodType<unknown> = z
  .strictObject({
    kind: z.enum(['vm', 'assignment', 'node', 'resource']),
    id: z.string(),
    field: z.string(),
    won: write,
    lost: z.array(write),
    because: z.enum(['later', 'larger name']),
  })
  .openapi('Conflict')

export const resource: z.ZodType<unknown> = z
  .strictObject({ id: z.string(), fields: z.record(z.string(), json) })
  .openapi('Resource')

export const credits: z.ZodType<unknown> = z
  .strictObject({
    resource: z.string(),
    available: z.number().int().openapi({ description: 'Credits in the whole cluster, as known to this node.' }),
    held: z.number().int().openapi({ description: 'Credits that this node can take without asking others.' }),
  })
  .openapi('Credits')

export const creditList: z.ZodType<unknown> = z.strictObject({ credits: z.array(credits) }).openapi('CreditList')
export const done: z.ZodType<unknown> = z.strictObject({}).openapi('Done')

/** Validates an object without copying it, because the copy from `z.record` drops a `__proto__` member. */
export const namedValues: z.ZodType<Record<string, JsonValue>> = z
  .unknown()
  .refine((value) => metadata.safeParse(value).success, 'must be an object')
  .openapi({ type: 'object', additionalProperties: {} }) as never

export const writtenFields: z.ZodRawShape = Object.fromEntries(
  Object.entries({ ...vmFields, metadata: namedValues }).map(([name, schema]) => [name, schema.nullish()]),
)

export const vmBody: z.ZodType<VmFields> = z.strictObject(writtenFields).openapi('VmFields', {
  description: 'Omitted fields keep their values. null removes a field, all tags, or an entry of the metadata.',
  example: { status: 'running', cpuCores: 4, memoryMb: 8192, metadata: { owner: 'billing' } },
}) as never

export const tagsBody: z.ZodType<TagChanges> = z.strictObject({ add: tags, remove: tags }).openapi('TagChanges')

export const nodeBody: z.ZodType<NodeFields> = z.strictObject(nodeFields).openapi('NodeFields') as never
