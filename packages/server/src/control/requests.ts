/** What a command may ask of a running server over its control socket. */
import { roles } from '@joinery/sync'
import { z } from 'zod'
import { limitSettings } from '../http/schemas/quotas.ts'
import type { KeyOptions } from '../keys.ts'
import type { TenantChange } from '../quotas.ts'

export type KeysRequest =
  | (KeyOptions & { readonly command: 'keys.create' })
  | { readonly command: 'keys.list'; readonly tenant?: string | undefined }
  | { readonly command: 'keys.revoke'; readonly id: string }

/** All of the store, one tenant, or one document of it. */
interface Part {
  readonly tenant?: string | undefined
  readonly id?: string | undefined
}

/** An archive of the store, or of a part of it. */
export interface ReadRequest extends Part {
  readonly command: 'read'
  readonly content: 'documents' | 'everything'
  /** The value of each document as JSON too. */
  readonly values: boolean
  /** Leaves out what is damaged. `END_OF_ARCHIVE` follows the archive, then a line that lists it, or an error. */
  readonly skipsDamaged?: boolean | undefined
}

/** No archive contains this byte. */
export const END_OF_ARCHIVE = 0

/** To look for damage. Each finding is a line of progress. */
export interface VerifyRequest extends Part {
  readonly command: 'verify'
  readonly extracts: boolean
  readonly repairs: boolean
}

/** To fold histories. */
export interface CompactRequest extends Part {
  readonly command: 'compact'
  readonly keepVersions: number
}

export type LimitsRequest =
  | { readonly command: 'limits.list' }
  | (TenantChange & { readonly command: 'limits.set' })
  | { readonly command: 'limits.show'; readonly tenant: string }

/** Where the server keeps files, and what its store knows about them. */
export interface FilesRequest {
  readonly command: 'files' | 'files.owner'
}

/** The uploaded files, those that documents refer to, or the deletions that end files. Each is a line of progress. */
export interface ExpectedFilesRequest extends Part {
  readonly command: 'files.listed' | 'files.expected' | 'files.deletions'
}

export type ControlRequest =
  | ExpectedFilesRequest
  | { readonly command: 'webhooks.count' | 'missing-writes' }
  | KeysRequest
  | LimitsRequest
  | ReadRequest
  | CompactRequest
  | VerifyRequest
  | FilesRequest

/** Patterns of documents that a key can be limited to. */
const KEY_PATTERNS_MAX = 100

const part = { tenant: z.string().optional(), id: z.string().optional() }
const isPart = ({ tenant, id }: Part) => id === undefined || tenant !== undefined

const tenant = z.string().min(1).max(128)

const schema: z.ZodType<ControlRequest> = z.union([
  z.strictObject({ command: z.literal(['files', 'files.owner']) }),
  z.strictObject({ command: z.literal(['limits.list', 'webhooks.count', 'missing-writes']) }),
  z.strictObject({
    command: z.literal('limits.set'),
    tenant: tenant.optional(),
    settings: limitSettings,
  }),
  z.strictObject({ command: z.literal('files.deletions'), ...part }).refine(isPart),
  z.strictObject({ command: z.literal('files.listed'), ...part }).refine(isPart),
  z.strictObject({ command: z.literal('files.expected'), ...part }).refine(isPart),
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
  z.strictObject({ command: z.literal('compact'), keepVersions: z.int().min(0), ...part }).refine(isPart),
])

/** Throws when it is no request. */
export function parseRequest(json: unknown): ControlRequest {
  return schema.parse(json)
}

/**
 * What is answered: a line of JSON. After the answer to `read` come the bytes of the archive, before that to `compact` lines of
 * progress.
 */
export type ControlAnswer = { readonly answer: unknown } | { readonly progress: unknown } | { readonly error: Refusal }

interface Refusal {
  readonly name: string
  readonly code: string
  readonly message: string
  /** The store's own files are damaged, not just a record. */
  readonly isStoreDamaged?: boolean
}
