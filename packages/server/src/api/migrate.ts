/**
 * Applies the migrations that clients submit, and the edits that they have converted. A document accepts only the first
 * migration of each name, and the first seed.
 */
import { type Change, CoreError, encodeBundle, isMigration, isSeed, openChange } from '@joinery/core'
import { storedMigration } from '@joinery/core/internal/migration-change'
import { SessionRefusal, type Submission } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import { type RefusalCode, refusalOf } from '../refusals.ts'
import type { SessionDocuments } from '../session-documents.ts'
import type { Caller } from '../types.ts'

/**
 * Applies a migration. Returns false if the document already has a migration with this name or was created with it.
 * Throws `BODY_INVALID` if the change is not a migration, `PRECONDITION_FAILED` if its dependencies are missing,
 * `NOT_FOUND` or `PERMISSION_DENIED`.
 */
export async function migrateDocument(
  live: Pick<SessionDocuments, 'open'>,
  caller: Caller,
  id: string,
  change: Uint8Array,
): Promise<boolean> {
  const opened = openMigration(change)
  const { bytes, isSkipped } = isSeed(opened) ? { bytes: change, isSkipped: false } : storedMigration(opened)
  return (await submitChanges(live, caller, id, { payload: encodeBundle([bytes]), isOnlySeed: true })) && !isSkipped
}

/** Returns false if the document has a rival of one of the changes. Throws as `migrateDocument` does. */
export async function submitChanges(
  live: Pick<SessionDocuments, 'open'>,
  caller: Caller,
  id: string,
  changes: Pick<Submission, 'payload' | 'level' | 'isOnlySeed'>,
): Promise<boolean> {
  try {
    const wanted = { id, type: 'doc', actor: '', from: { by: 'nothing' } } as const
    const { document } = await live.open(caller, wanted)
    try {
      if (document.incarnation === '') throw new ServerError('NOT_FOUND', 'the document to migrate does not exist')
      const made = { principal: caller, source: {}, type: 'doc', mayRecover: changes.level !== undefined }
      const { refusal } = await document.submit({ ...made, ...changes })
      if (refusal !== undefined) throw refusal
      return true
    } finally {
      document.release()
    }
  } catch (error) {
    if (!(error instanceof SessionRefusal)) throw error
    if (error.code === 'forked') return false
    const { code, message, retryAfterMs } = error
    const extra = { ...(retryAfterMs > 0 && { retryAfterSeconds: Math.ceil(retryAfterMs / 1000) }) }
    throw refusalOf(codes[code] ?? 'OVERLOADED', message, { cause: error, extra })
  }
}

const codes: Readonly<Partial<Record<string, RefusalCode>>> = {
  permission_denied: 'PERMISSION_DENIED',
  malformed: 'BODY_INVALID',
  schema_mismatch: 'TYPE_MISMATCH',
  payload_too_large: 'LIMIT_EXCEEDED',
  deleted: 'GONE',
  incarnation_mismatch: 'PRECONDITION_FAILED',
  outdated: 'PRECONDITION_FAILED',
  clock_skew: 'PRECONDITION_FAILED',
  missing_dependencies: 'PRECONDITION_FAILED',
  quota_exceeded: 'QUOTA_EXCEEDED',
  rate_limited: 'RATE_LIMITED',
  shutting_down: 'SHUTTING_DOWN',
}

function openMigration(bytes: Uint8Array): Change {
  try {
    const change = openChange(bytes)
    if (isMigration(change) || isSeed(change)) return change
  } catch (cause) {
    if (!(cause instanceof CoreError)) throw cause
  }
  throw new ServerError('BODY_INVALID', '`change` is not a valid migration')
}
