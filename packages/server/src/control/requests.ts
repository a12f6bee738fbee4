/** The requests that CLI commands send to a running server over its control socket. */
import type { Scope } from '@joinery/storage/archive'
import type { DamagedRecord } from '@joinery/sync'
import type { ExportedState } from '../features/history/exported-versions.ts'
import type { TenantChange } from '../features/quotas/types.ts'
import type { KeyOptions } from '../keys.ts'

/** The scope of a request: the whole store, one tenant, or one document. */
export interface Part {
  readonly tenant?: string | undefined
  readonly id?: string | undefined
}

export function scopeOf({ tenant, id }: Part): Scope {
  return { ...(tenant !== undefined && { tenant }), ...(id !== undefined && { id }) }
}

/** Requests an archive of all or part of the store. */
export interface ReadRequest extends Part {
  readonly command: 'read'
  readonly content: 'documents' | 'everything'
  /** Whether to include each document's value as JSON as well. */
  readonly values: boolean
  /** Skips damaged records. The archive is followed by `END_OF_ARCHIVE` and a line that lists them (or an error). */
  readonly skipsDamaged?: boolean | undefined
}

/** No archive contains this byte. */
export const END_OF_ARCHIVE = 0

/** Requests a check for damaged records. Each finding is sent as a progress line. */
export interface VerifyRequest extends Part {
  readonly command: 'verify'
  readonly extracts: boolean
  readonly repairs: boolean
}

/** Requests compaction of document histories. */
export interface CompactRequest extends Part {
  readonly command: 'compact'
  readonly keepVersions: number
}

/** Requests that the version of an editable export be kept. */
interface KeepRequest extends ExportedState {
  readonly command: 'versions.keep'
}

/** Requests the location or the owner of the server's file storage. */
export interface FilesRequest {
  readonly command: 'files' | 'files.owner'
}

/** Lists uploaded files, referenced files or document deletions. Each item is sent as a progress line. */
export interface ExpectedFilesRequest extends Part {
  readonly command: 'files.listed' | 'files.expected' | 'files.deletions'
}

export type SettingsRequest =
  | (KeyOptions & { readonly command: 'keys.create' })
  | { readonly command: 'keys.list'; readonly tenant?: string | undefined }
  | { readonly command: 'keys.revoke'; readonly id: string }
  | { readonly command: 'limits.list' }
  | (TenantChange & { readonly command: 'limits.set' })
  | { readonly command: 'limits.show'; readonly tenant: string }

export type ControlRequest =
  | ExpectedFilesRequest
  | { readonly command: 'webhooks.count' | 'webhooks.read' | 'missing-writes' }
  | SettingsRequest
  | { readonly command: 'identity'; readonly tenant: string; readonly who: string }
  | ReadRequest
  | CompactRequest
  | VerifyRequest
  | FilesRequest
  | KeepRequest

/**
 * One JSON line of a response. The result of `read` is followed by the archive bytes, and the result of `compact` is
 * preceded by progress lines.
 */
export type ControlAnswer = { readonly answer: unknown } | { readonly progress: unknown } | { readonly error: Refusal }

interface Refusal {
  readonly name: string
  readonly code: string
  readonly message: string
  /** The store's own files are damaged, not just a record. */
  readonly isStoreDamaged?: boolean
  readonly record?: DamagedRecord
}
