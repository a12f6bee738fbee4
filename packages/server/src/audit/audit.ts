/** What is recorded about permissions. Nothing is granted before its line is durable. */
import type { Role } from '@joinery/sync'
import { ServerError } from '../errors.ts'
import type { KeyRecord } from '../keys.ts'
import type { Erased } from '../people.ts'
import type { Grants } from '../permissions/permissions.ts'
import type { TenantRule } from '../permissions/tenant-rules.ts'
import type { Invitation } from '../sharing.ts'
import type { Caller } from '../types.ts'

/** What a document records beside its first grant or invitation. */
interface Shared {
  readonly document: string
  /** Who became its owner by sharing it. */
  readonly owner?: string
}

export type PermissionEvent =
  | (Shared & { readonly event: 'grant'; readonly who: string; readonly role: Role })
  | (Shared & {
      readonly event: 'invitation'
      readonly invitation: Pick<Invitation, 'id' | 'role' | 'uses' | 'expiresAt'>
    })
  | { readonly event: 'invitation removed'; readonly document: string; readonly invitation: Pick<Invitation, 'id'> }
  /** A device brought back a document whose roles may have been lost. It now has only these grants. */
  | { readonly event: 'document closed'; readonly document: string; readonly grants: Grants }
  | { readonly event: 'rule'; readonly rule: TenantRule }
  | { readonly event: 'rule removed'; readonly rule: Pick<TenantRule, 'documents' | 'who'> }
  | { readonly event: 'key created' | 'key revoked'; readonly key: Omit<KeyRecord, 'tenant'> }
  /** Only the origin of the address is recorded, because its path and query often contain a secret. */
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
  /** The action of an earlier line, which has this hash, ended with an error. */
  | { readonly event: 'failed'; readonly action: string; readonly line?: string }
  /** So many revocations took effect while the log could not be written, and are only in the log of the server. */
  | { readonly event: 'lines lost'; readonly count: number }

/** Who did it: a person, a key, or just a device. Absent for commands on the machine of the server. */
export type AuditedCaller = Pick<Caller, 'node' | 'subject' | 'key'>

export type AuditEntry = PermissionEvent & {
  readonly tenant: string
  readonly by?: AuditedCaller
  /** Of a line that was written late: when its action was carried out. RFC 3339. */
  readonly occurredAt?: string
}

export interface AuditLog {
  /** Resolves when the entry is durable, to its hash if the log has one. */
  record(entry: AuditEntry): Promise<string | undefined>
  /** Why entries cannot be recorded at present. While it is set, the server is not ready. */
  readonly failure?: Error | undefined
  /** Keeps an entry that `record` has rejected, to record it later. The server adds this to the log that it is given. */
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
  advice: 'Nothing can be granted until the operator has repaired it. Then try again.',
}

export function auditUnavailable(cause: unknown): ServerError {
  return new ServerError('STORE_UNAVAILABLE', 'the audit log cannot be written', { cause, words: UNRECORDED })
}

/** Returns the hash of the line. Throws `STORE_UNAVAILABLE`. */
async function record(audit: AuditLog | undefined, entry: AuditEntry): Promise<string | undefined> {
  try {
    return await audit?.record(entry)
  } catch (cause) {
    throw auditUnavailable(cause)
  }
}

/** Returns the hash of the line, or undefined if it will be written later. */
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

/** The same for an action that takes access away, which is carried out even if the log cannot be written. */
export async function auditedRevocation<A>(
  audit: AuditLog | undefined,
  entry: AuditEntry,
  action: () => Promise<A>,
): Promise<A> {
  const line = await recordOrDefer(audit, entry).catch(async (error: unknown) => {
    // The log has no queue, so the caller is told that the line is missing.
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
      // The caller needs the error of the action. The log reports its own through `failure`.
    })
    throw error
  }
}
