/** Starts `tenant-worker.ts` in workerd. */

import { type ClientOptions, createClient } from '@joinery/client'
import { onTestFinished } from 'vitest'
import { discard } from '../../../client/test/support/discard.ts'
import { bundleWorker, startWorkerd } from '../../../test-servers/src/workerd.ts'
import { openSocket } from '../live/harness.ts'

export const ADMIN_KEY = 'a'.repeat(32)
const bundles = new Map<string, string>()

/** `options` are those of `syncObject`, by tenant. */
export async function startTenants(options: Record<string, object> = {}, entry = 'tenant-worker.ts') {
  const bundle = bundles.get(entry) ?? (await bundleWorker(new URL(entry, import.meta.url)))
  bundles.set(entry, bundle)
  const bindings = { ADMIN_KEY, OPTIONS: JSON.stringify(options) }
  const objects = { TENANTS: 'Tenant' }
  const workerd = await startWorkerd({ bundle, objects, buckets: ['FILES'], bindings })
  onTestFinished(() => workerd.stop())
  return {
    workerd,
    /** Counts the occurrences of a text in the log. */
    logged: (text: string) => workerd.log().split(text).length - 1,
    /** `path` begins with the tenant. */
    call: (method: string, path: string, body?: object, headers: Record<string, string> = {}) =>
      fetch(`${workerd.url}/sync/${path}`, {
        method,
        headers: { 'X-API-Key': ADMIN_KEY, 'X-Node-ID': 'backend', 'Content-Type': 'application/json', ...headers },
        ...(body && { body: body instanceof Uint8Array ? body : JSON.stringify(body) }),
      }),
    client(nodeId: string, more: Partial<ClientOptions> = {}) {
      const url = `${workerd.url}/sync/acme`
      const client = createClient({ url, tenant: 'acme', nodeId, auth: ADMIN_KEY, openSocket, ...more })
      onTestFinished(() => discard(client))
      return client
    },
  }
}
