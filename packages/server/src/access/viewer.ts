/** Authenticates console users. Operators see every tenant; an unrestricted tenant key sees only its tenant. */

import { ServerError } from '../errors.ts'
import type { KeyRing } from '../keys.ts'
import type { Caller } from '../types.ts'
import type { Access } from './access.ts'

export interface Viewer {
  /** The API key's id. Absent if the server requires no keys. */
  readonly key?: string
  /** The tenant that the viewer is restricted to. Absent for operators. */
  readonly tenant?: string
}

export interface ViewerOptions {
  readonly access: Pick<Access, 'isOpen'>
  readonly keys: Pick<KeyRing, 'isValid' | 'list'>
  readonly loopbackOnly: boolean
}

/** Throws `UNAUTHENTICATED`. */
export function viewerOf(sent: string | undefined, { access, keys, loopbackOnly }: ViewerOptions): Viewer {
  const record = keys.isValid(sent) ? keys.list().find(({ id }) => sent?.startsWith(`jk_${id}_`)) : undefined
  if (record !== undefined) return { key: record.id, ...(!record.isOperator && { tenant: record.tenant }) }
  // Until an API key exists, everybody on this machine can read and write everything.
  if (access.isOpen() && loopbackOnly) return {}
  throw new ServerError('UNAUTHENTICATED', 'the console requires an operator key or an unrestricted tenant key', {
    words: { title: 'The console is for operators', advice: 'Create a key with `joinery keys create --operator`.' },
  })
}

/** Returns the tenant that a request targets. Throws `FORBIDDEN` if the viewer belongs to another tenant. */
export function tenantFor({ tenant }: Viewer, asked: string | undefined): string {
  const chosen = asked ?? tenant
  if (chosen === undefined) throw new ServerError('BODY_INVALID', 'the request must specify a tenant')
  if (tenant !== undefined && chosen !== tenant) {
    throw new ServerError('FORBIDDEN', `the API key does not belong to tenant ${JSON.stringify(chosen)}`)
  }
  return chosen
}

/** The device name that identifies the console to policies and in the audit log, alongside the viewer's key id. */
const NODE = 'console'

export function callerFor(viewer: Viewer, asked: string | undefined): Caller {
  const { key } = viewer
  return { tenant: tenantFor(viewer, asked), node: NODE, ...(key !== undefined && { key }) }
}
