import { memoryStore } from '@joinery/storage/memory'
import { expect, it } from 'vitest'
import { createClient } from '../src/index.ts'
import * as lazy from '../src/lazy.ts'

const options = { url: 'http://127.0.0.1:1', tenant: 'acme', nodeId: 'page' }
const advice = 'import both createClient and browserStorage from joinery/client/lazy'

it('the lazy client refuses other storages', () => {
  // @ts-expect-error: programs without types can mix them.
  expect(() => lazy.createClient({ ...options, storage: memoryStore() })).toThrow(advice)
})

it('the other client reports the lazy storage', async () => {
  const openSocket = (): never => {
    throw new Error('offline')
  }
  // @ts-expect-error: programs without types can mix them.
  const client = createClient({ ...options, openSocket, storage: lazy.browserStorage({ name: 'app' }) })
  await expect(client.unsent()).rejects.toThrow(advice)
  await client.close()
})
