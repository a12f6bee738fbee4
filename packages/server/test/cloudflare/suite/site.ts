/** One test's deployment in the shared workerd. Keys, limits and the store are reached through the admin routes. */
import { randomUUID } from 'node:crypto'
import type { DocumentKey, Store } from '@joinery/sync'
import { inject, onTestFinished } from 'vitest'
import type { ObjectDescription } from '../../../src/cloudflare/admin/calls.ts'
import {
  ADMIN_TYPE,
  type AdminOutcome,
  decodeAdminMessages,
  encodeAdminMessage,
} from '../../../src/cloudflare/admin/wire.ts'
import { checkOptions, type SyncObjectOptions } from '../../../src/cloudflare/options.ts'
import type { ControlRequest } from '../../../src/control/requests.ts'
import { serveAuthenticate, servePolicy } from './callbacks.ts'

const TENANT = 'acme'
const adminKey = 'a'.repeat(32)

/** Returns an object whose other members throw, so that no test passes by looking at an empty stand-in. */
export function only<T extends object>(name: string, members: Partial<T> = {}): T {
  return new Proxy(members as T, {
    get(_, key) {
      if (key in members) return Reflect.get(members, key)
      throw new Error(`${name}.${String(key)} is not available in workerd: list the test in suite/selection.ts`)
    },
  })
}

async function configure(base: string, options: SyncObjectOptions): Promise<void> {
  const { policy, authenticate } = checkOptions(options)
  const callbacks = {
    policy: policy && (await servePolicy(policy)),
    authenticate: authenticate && (await serveAuthenticate(authenticate)),
  }
  await fetch(base, { method: 'PUT', body: JSON.stringify({ ...options, ...callbacks, adminKey }) })
}

async function administer<T>(url: string, name: string, ...args: unknown[]): Promise<T> {
  const response = await fetch(`${url}/admin/calls`, {
    method: 'POST',
    headers: { Authorization: `Bearer ${adminKey}`, 'Content-Type': ADMIN_TYPE },
    body: encodeAdminMessage({ name, args }) as Uint8Array<ArrayBuffer>,
  })
  if (!response.ok) throw new Error(`${name} failed: ${await response.text()}`)
  const { result, failure } = decodeAdminMessages(await response.arrayBuffer())[0] as AdminOutcome
  if (failure !== undefined) throw new Error(failure.message)
  return result as T
}

export async function startSite(options: SyncObjectOptions) {
  const base = `${inject('workerdUrl')}/${randomUUID()}`
  const urlOf = (tenant = TENANT): string => `${base}/sync/${encodeURIComponent(tenant)}`
  await configure(base, options)
  onTestFinished(async () => void (await fetch(base, { method: 'DELETE' })))
  // This also creates the tenant. Otherwise its first socket would have to reconnect, which raw clients do not.
  const { identity } = await administer<ObjectDescription>(urlOf(), 'describe')
  const read = (name: string) => (key: DocumentKey) => administer<never>(urlOf(key.tenant), name, key)
  return {
    urlOf,
    wsUrl: `${urlOf().replace('http', 'ws')}/v1/sync`,
    store: only<Store>('store', { identity, head: read('head'), snapshot: read('snapshot') }),
    /** Resets the objects, which keep their data. */
    redeploy: (next: SyncObjectOptions) => configure(base, next),
    control: <T>(request: ControlRequest) =>
      administer<T>(urlOf('tenant' in request ? request.tenant : undefined), 'control', request),
  }
}
