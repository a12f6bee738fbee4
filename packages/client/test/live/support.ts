/** Clients of the SDK over real sockets, and what their tests wait for. */

import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { cleanUpAfterEach } from '../../../../scripts/vitest/cleanup.ts'
import { until } from '../../../../scripts/vitest/until.ts'
import { type Client, type ClientOptions, createClient } from '../../src/index.ts'
import { openSocket } from '../../src/node.ts'
import { discard } from '../support/discard.ts'

export { until }

const quick = { connectRetryMsMin: 20, connectRetryMsMax: 200, markDelayMs: 20 }

export function open(url: string, nodeId: string, options: Partial<ClientOptions> = {}): Client {
  return createClient({ url, tenant: 'acme', nodeId, openSocket, ...options, limits: { ...quick, ...options.limits } })
}

/** Those of the running test. */
export const clients: Client[] = []
cleanUpAfterEach(async () => {
  for (const each of clients.splice(0)) await discard(each)
})

/** A client that is closed after the test. */
export function client(...args: Parameters<typeof open>): Client {
  const made = open(...args)
  clients.push(made)
  return made
}

/** A storage that takes nothing while it is full. */
export function flakyStore(): { readonly store: Store; isFull: boolean; failures: number } {
  const disk = {
    isFull: false,
    failures: 0,
    store: new Proxy<Store>(memoryStore(), {
      get(target, name) {
        if (name === 'commit' && disk.isFull) {
          return async () => {
            disk.failures += 1
            throw new Error('disk full')
          }
        }
        const value: unknown = Reflect.get(target, name, target)
        return typeof value === 'function' ? value.bind(target) : value
      },
    }),
  }
  return disk
}
