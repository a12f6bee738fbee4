/** Builds the `PolicyRequest` for each kind of client request. */
import { type Change, CoreError, changedFields, isSnapshot, openChange } from '@joinery/core'
import { type Principal, ROOT_FIELD } from '@joinery/sync'
import type { Grant } from '../permissions/grant.ts'
import type { TenantRule } from '../permissions/tenant-rules.ts'
import type { Caller, DocumentType, OpsRequest, PolicyDoor, PutRequest } from '../types.ts'
import type { PolicyRequest } from './policy.ts'

export function reading(principal: Caller, document: string, door: PolicyDoor): PolicyRequest {
  return { action: 'read', principal, document, door }
}

export function putting(principal: Caller, document: string, { type, value }: PutRequest): PolicyRequest {
  return { action: 'write', principal, document, door: 'http', change: { by: 'value', type, value }, fields: 'all' }
}

export function operating(principal: Caller, document: string, request: OpsRequest): PolicyRequest {
  const change = { by: 'operations', type: request.type, operations: request.ops } as const
  return { action: 'write', principal, document, door: 'http', change, fields: fieldsOf(request) }
}

/** Builds the policy request for a grant change, which counts as a write to all fields. */
export function granting(
  principal: Caller,
  document: string,
  { type, who, role }: Grant & { readonly type: DocumentType },
): PolicyRequest {
  const change = { by: 'operations', type, operations: [{ type: 'access', who, role }] } as const
  return { action: 'write', principal, document, door: 'http', change, fields: 'all' }
}

/** Builds the policy request for a file upload, which counts as a write that changes no field. */
export function attaching(
  principal: Caller,
  document: string,
  { type, hash, size }: { readonly type: DocumentType; readonly hash: string; readonly size: number },
): PolicyRequest {
  const change = { by: 'operations', type, operations: [{ type: 'file', hash, size }] } as const
  return { action: 'write', principal, document, door: 'http', change, fields: [] }
}

/** Builds the policy request for a rule change, as a write to a document whose id is the rule's pattern. */
export function ruling(principal: Caller, { documents, who, role }: TenantRule): PolicyRequest {
  const change = { by: 'operations', type: 'doc', operations: [{ type: 'rule', documents, who, role }] } as const
  return { action: 'write', principal, document: documents, door: 'http', change, fields: 'all' }
}

/** Returns the root fields that a request changes. An invalid path yields `all`. */
export function fieldsOf({ type, ops }: OpsRequest): readonly string[] | 'all' {
  if (type !== 'doc') return [ROOT_FIELD]
  const fields = new Set<string>()
  for (const { path } of ops) {
    const [field] = Array.isArray(path) ? path : []
    if (typeof field !== 'string') return 'all'
    fields.add(field)
  }
  return [...fields]
}

/** Builds the policy request for a session's change. A malformed change yields undefined and is rejected later. */
export function changing(
  principal: Principal,
  document: string,
  { type, bytes }: { readonly type: DocumentType; readonly bytes: Uint8Array },
): PolicyRequest | undefined {
  if (isSnapshot(bytes)) return { action: 'recover', principal, document, door: 'session', type, bytes }
  try {
    const change: Change = openChange(bytes)
    const { header } = change
    const fields = changedFields(change).map(({ name }) => name)
    return {
      action: 'write',
      principal,
      document,
      door: 'session',
      change: { by: 'change', type, header, bytes },
      fields,
    }
  } catch (error) {
    if (error instanceof CoreError) return undefined
    throw error
  }
}
