/** Audit events for permission changes. Access is granted only after its audit entry is durable. */
import type { Role } from '@joinery/sync'
import type { KeyRecord } from '../access/key-record.ts'
import { ServerError } from '../errors.ts'
import type { Grants, Invitation } from '../permissions/grant.ts'
import type { TenantRule } from '../permissions/tenant-rules.ts'
import type { Caller } from '../types.ts'

/** An action that affects who may access documents. `event` names the action. */
export type PermissionEvent =
  | { readonly event: 'grant'; readonly document: string; readonly who: string; readonly role: Role }
  | {
      readonly event: 'invitation'
      readonly document: string
      readonly invitation: Pick<Invitation, 'id' | 'role' | 'uses' | 'expiresAt'>
    }
  | { readonly event: 'invitation removed'; readonly document: string; readonly invitation: Pick<Invitation, 'id'> }
  /** A device re-uploaded a document whose roles may have been lost. The document now has only these grants. */
  | { readonly event: 'document closed'; readonly document: string; readonly grants: Grants }
  | { readonly event: 'rule'; readonly rule: TenantRule }
  | { readonly event: 'rule removed'; readonly rule: Pick<TenantRule, 'documents' | 'who'> }
  | { readonly event: 'key created' | 'key revoked'; readonly key: Omit<KeyRecord, 'tenant'> }
  /** Only the origin of the webhook's URL is recorded, because its path and query often contain a secret. */
  | {
      readonly event: 'webhook added' | 'webhook removed'
      readonly webhook: { readonly id: string; readonly origin: string; readonly documents?: string | undefined }
    }
  | { readonly event: 'signed out'; readonly who: string; readonly token?: string }
  | { readonly event: 'erasure begun'; readonly who: string }
  | {
      readonly event: 'person erased'
      readonly who: string
      readonly erased: Erased
      readonly damaged?: readonly string[]
    }
  /** A previously logged action failed. `line` is the hash of its entry. */
  | { readonly event: 'failed'; readonly action: string; readonly line?: string }
  /** `count` revocations took effect while the audit log was unwritable, and appear only in the server log. */
  | { readonly event: 'lines lost'; readonly count: number }

/** The user, key or device that performed an action. Absent for commands run on the server's machine. */
export type AuditedCaller = Pick<Caller, 'node' | 'subject' | 'key'>

/** An entry of the audit log: an action, its tenant, and who performed it. */
export type AuditEntry = PermissionEvent & {
  readonly tenant: string
  readonly by?: AuditedCaller
  /** The time of the action (RFC 3339). Set only if the entry was written late. */
  readonly occurredAt?: string
}

/** A durable record of changes to keys and permissions. */
export interface AuditLog {
  /** Resolves when the entry is durable. The result is the entry's hash, if the log computes hashes. */
  record(entry: AuditEntry): Promise<string | undefined>
  /** The error that currently prevents recording entries. While this is set, the server reports as not ready. */
  readonly failure?: Error | undefined
  /** Queues an entry that `record` rejected, to write it later. The server adds this method to the given log. */
  defer?(entry: AuditEntry, cause: unknown): void
}

export function callerOfEntry({ node, subject, key }: Caller): AuditedCaller {
  return { node, ...(subject !== undefined && { subject }), ...(key !== undefined && { key }) }
}

export function entryBy(caller: Caller, event: PermissionEvent): AuditEntry {
  return { ...event, tenant: caller.tenant, by: callerOfEntry(caller) }
}

const UNRECORDED = {
  title: 'The audit log cannot be written',
  advice: 'Access cannot be granted until an operator repairs the audit log. Try again afterwards.',
}

export function auditUnavailable(cause: unknown): ServerError {
  return new ServerError('STORE_UNAVAILABLE', 'the audit log cannot be written', { cause, words: UNRECORDED })
}

/** Records an entry and returns its hash. Throws `STORE_UNAVAILABLE`. */
async function record(audit: AuditLog | undefined, entry: AuditEntry): Promise<string | undefined> {
  try {
    return await audit?.record(entry)
  } catch (cause) {
    throw auditUnavailable(cause)
  }
}

/** Records an entry and returns its hash. If the write fails, queues the entry and returns undefined. */
export async function recordOrDefer(audit: AuditLog | undefined, entry: AuditEntry): Promise<string | undefined> {
  try {
    return await audit?.record(entry)
  } catch (cause) {
    if (audit?.defer === undefined) throw auditUnavailable(cause)
    audit.defer(entry, cause)
    return undefined
  }
}

/** Records an action, and only then carries it out. */
export async function audited<A>(audit: AuditLog | undefined, entry: AuditEntry, action: () => Promise<A>): Promise<A> {
  return carryOut(audit, { entry, line: await record(audit, entry) }, action)
}

/** Like `audited`, but for a revocation, which is performed even if the log cannot be written. */
export async function auditedRevocation<A>(
  audit: AuditLog | undefined,
  entry: AuditEntry,
  action: () => Promise<A>,
): Promise<A> {
  const line = await recordOrDefer(audit, entry).catch(async (error: unknown) => {
    // The log cannot queue the entry: revoke anyway, then report the logging failure to the caller.
    await action()
    throw error
  })
  return carryOut(audit, { entry, line }, action)
}

async function carryOut<A>(
  audit: AuditLog | undefined,
  { entry, line }: { readonly entry: AuditEntry; readonly line: string | undefined },
  action: () => Promise<A>,
): Promise<A> {
  try {
    return await action()
  } catch (error) {
    const failed = { event: 'failed', action: entry.event, tenant: entry.tenant, ...(line && { line }) } as const
    await recordOrDefer(audit, failed).catch(() => {
      // Do not mask the action's error. The log exposes its own error through `failure`.
    })
    throw error
  }
}

/** Counts of the items that an erasure removed. */
export interface Erased {
  /** The number of the person's grants in documents. */
  readonly roles: number
  /** The number of invitations that the person had created. */
  readonly invitations: number
  /** The number of tenant rules that named the person. */
  readonly rules: number
  /** The number of the person's API keys. */
  readonly keys: number
  /** The number of documents in whose history the person's name was replaced. */
  readonly histories: number
  /** The number of stored responses to the person's idempotent requests. */
  readonly answers: number
}
