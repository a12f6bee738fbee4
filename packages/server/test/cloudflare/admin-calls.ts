/** Makes the calls that the `joinery` commands send to an object. */
import { type DocumentHead, unfinishedValue } from '@joinery/sync'
import { expect } from 'vitest'
import {
  ADMIN_TYPE,
  type AdminOutcome,
  decodeAdminMessages,
  encodeAdminMessage,
  RESTORE_HEADER,
} from '../../src/cloudflare/admin/wire.ts'
import type { startTenant } from './sizes.ts'
import { ADMIN_KEY } from './tenants.ts'

type Tenant = Awaited<ReturnType<typeof startTenant>>

export function adminOf({ call }: Tenant, more: Record<string, string> = {}) {
  const headers = { Authorization: `Bearer ${ADMIN_KEY}`, 'Content-Type': ADMIN_TYPE, ...more }
  return async <Result>(name: string, ...args: unknown[]) => {
    const response = await call('POST', 'acme/admin/calls', encodeAdminMessage({ name, args }), headers)
    expect(response.status, name).toBe(200)
    const [outcome] = decodeAdminMessages(await response.arrayBuffer()) as AdminOutcome[]
    if (outcome?.failure) throw new Error(outcome.failure.message)
    return outcome?.result as Result
  }
}

/** Returns a function that replaces the tenant with the current state of one document, plus a recovery if given. */
export async function backUp(tenant: Tenant, id: string): Promise<(recovery?: Uint8Array) => Promise<void>> {
  const key = { tenant: 'acme', id }
  const [admin, write] = [adminOf(tenant), adminOf(tenant, { [RESTORE_HEADER]: 'run' })]
  await admin('control', { command: 'compact', keepVersions: 0 })
  const [head, snapshot] = [await admin<DocumentHead>('head', key), await admin('snapshot', key)]
  const entry = { key, version: head.version + 1, position: 1, incarnation: head.incarnation }
  return async (change) => {
    const log = change ? [{ ...entry, change, attributes: '{"op":{"type":"recovery"}}' }] : []
    const document = { head: { ...head, version: head.version + log.length }, snapshot, log }
    await expect.poll(() => admin('deleteStep', 'acme', false)).toBe(true)
    await write('describe')
    await write('begin', 'backup')
    await write('importDocument', document, { arrival: 'kept' })
    await write('setValue', unfinishedValue)
  }
}
