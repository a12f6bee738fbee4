/** Schemas for shared request parameters and for operation request bodies. */

import { limits } from '@joinery/core'
import { component, isUsableText } from '@joinery/http'
import * as z from 'zod'
import type { ServerLimits } from '../../limits.ts'
import type { DocumentType, Operation, OpsRequest } from '../../types.ts'
import { operations, pathOperation, type ValueType } from './operations.ts'

export interface OpsBody extends Pick<OpsRequest, 'type' | 'ops' | 'message' | 'branch' | 'hold' | 'madeAtMs'> {
  readonly since?: number | undefined
  readonly storeId?: string | undefined
  readonly incarnation?: string | undefined
}

const BRANCH_LENGTH_MAX = 128

export const message: z.ZodType<string | undefined> = z
  .string()
  .max(limits.noteBytesMax)
  .optional()
  .meta({ description: 'A description of the change, shown in the document history.' })

const versionNumber = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER).optional()
const branchName = z.string().min(1).max(BRANCH_LENGTH_MAX).optional()
const timeMs = z.number().min(1)
const storeId = z.string().optional().meta({ description: 'The `storeId` of the response that `since` comes from.' })
const incarnation = z.string().optional().meta({ description: 'The `incarnation` of the version in `since`.' })

/** The members with which a PUT says when it was made. */
export const queuedPut: Readonly<
  Record<'madeAtMs' | 'since', z.ZodOptional<z.ZodNumber>> &
    Record<'branch' | 'storeId' | 'incarnation', z.ZodOptional<z.ZodString>>
> = {
  madeAtMs: timeMs.optional().meta({
    description: 'When the value was written, in milliseconds since 1970. What others have written since then stays.',
  }),
  since: versionNumber.meta({ description: 'With `madeAtMs`, a version that is replaced whatever the clocks say.' }),
  branch: branchName.meta({ description: "With `madeAtMs`, names a sequence of this node's requests." }),
  storeId,
  incarnation,
}

/** Returns the body schema for operation requests: a union discriminated by `type`. */
export function opsBody({ opsPerRequestMax: opsMax }: ServerLimits): z.ZodType<OpsBody> {
  const base = {
    since: versionNumber.meta({
      description: 'The version that the operations are based on. If 0 or absent, the current version.',
    }),
    branch: branchName.meta({
      description: "Names a sequence of this node's requests. Each builds on `since` and on the earlier ones.",
    }),
    hold: z.boolean().optional().meta({
      description:
        'Keeps `since` from being compacted for 30 days, in place of the version that the branch held before.',
    }),
    madeAtMs: z
      .union([timeMs, z.array(timeMs).max(opsMax)])
      .optional()
      .meta({
        description: 'When all operations were made, or each, in milliseconds since 1970. Default and maximum: now.',
      }),
    storeId,
    incarnation,
    message,
  }
  const bodyOf = (type: DocumentType, op: z.ZodType<Operation>): z.ZodObject =>
    z.strictObject({ type: z.literal(type), ...base, ops: z.array(op).max(opsMax) })
  const bodies = [
    ...(Object.keys(operations) as ValueType[]).map((type) => bodyOf(type, operations[type])),
    bodyOf('doc', pathOperation),
  ]
  const [first, ...rest] = bodies.map((body) => body.meta(component(`Ops_${String(body.shape.type?.def.values[0])}`)))
  return z.discriminatedUnion('type', [first!, ...rest]).meta(component('OpsRequest')) as unknown as z.ZodType<OpsBody>
}

/** Returns a schema for a decimal integer in a query parameter. */
function decimal(max: number): z.ZodType<number> {
  return z
    .string()
    .regex(/^\d{1,16}$/, 'must be a non-negative integer')
    .transform(Number)
    .refine((n) => n <= max, `must be at most ${max}`)
    .meta({ type: 'integer', minimum: 0, maximum: max }) as unknown as z.ZodType<number>
}

export const flag: z.ZodType<boolean> = z.enum(['true', 'false']).transform((text) => text === 'true')

export const noQuery: z.ZodType<object> = z.strictObject({})

export const ids: z.ZodType<boolean | undefined> = flag
  .optional()
  .meta({ type: 'boolean', description: 'Show ids of elements, if the document is an `rga` or a `text`.' })

export const recordIds: z.ZodType<boolean | undefined> = flag
  .optional()
  .meta({ type: 'boolean', description: 'Give each record of a list its id, as the member `$id`.' })

export const bytes: z.ZodType<boolean | undefined> = flag
  .optional()
  .meta({ type: 'boolean', description: 'Add the whole document as bytes, which `Doc.load` reads.' })

export const snapshot: z.ZodType<boolean | undefined> = flag
  .optional()
  .meta({ type: 'boolean', default: true, description: 'Include the resulting value in the response.' })

export const since: z.ZodType<number> = decimal(Number.MAX_SAFE_INTEGER)
  .optional()
  .transform((n) => n ?? 0)
  .meta({ type: 'integer', minimum: 0, default: 0 })

export const before: z.ZodType<number | undefined> = decimal(Number.MAX_SAFE_INTEGER)
  .optional()
  .meta({ type: 'integer', minimum: 0, description: 'Return only changes older than this version.' })

export const withIds: z.ZodType<boolean> = z
  .enum(['true', 'false'])
  .default('false')
  .transform((value) => value === 'true')
  .meta({ type: 'boolean', default: false, description: 'Whether to include the ids of written content.' })

export const atVersion: z.ZodType<number | undefined> = decimal(Number.MAX_SAFE_INTEGER)
  .optional()
  .meta({ type: 'integer', minimum: 1, description: 'Return the document as of this earlier version.' })

export function pageLimit({ pageSizeMax, pageSizeDefault }: ServerLimits): z.ZodType<number> {
  return decimal(pageSizeMax)
    .refine((n) => n > 0, 'must be at least 1')
    .optional()
    .transform((n) => n ?? pageSizeDefault)
    .meta({ type: 'integer', minimum: 1, maximum: pageSizeMax, default: pageSizeDefault })
}

/** Callers may always request a wait this long, even if the server's own maximum is shorter. */
const WAIT_SECONDS_MAX = 50

export function wait({ waitMsMax }: ServerLimits): z.ZodType<number> {
  const maximum = Math.max(WAIT_SECONDS_MAX, Math.floor(waitMsMax / 1000))
  return decimal(maximum)
    .optional()
    .transform((n) => n ?? 0)
    .meta({
      type: 'integer',
      minimum: 0,
      maximum,
      default: 0,
      description: 'Seconds to wait for the first operation, if there is none. An empty response may come earlier.',
    })
}

export function pattern({ documentIdBytesMax }: Pick<ServerLimits, 'documentIdBytesMax'>): z.ZodType<string> {
  return z
    .string()
    .refine((text) => isUsableText(text, documentIdBytesMax), `must be 1 to ${documentIdBytesMax} printable bytes`)
    .meta({ description: 'A document id pattern; `*` matches any text, including slashes.' })
}
