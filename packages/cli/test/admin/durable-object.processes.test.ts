import { startWorkerd } from '@joinery/test-servers'
import { afterAll } from 'vitest'
import { testAdministration } from './suite.ts'

const variables = { JOINERY_ADMIN_KEY: 'an-admin-key-for-the-tests-0123456789' }
const workerd = await startWorkerd({
  entry: new URL('../cloudflare/worker.child.ts', import.meta.url),
  objects: { TENANTS: 'Tenant' },
  buckets: ['FILES'],
  bindings: variables,
})
afterAll(() => workerd.stop())

testAdministration({ variables, address: (tenant) => `${workerd.url}/sync/${tenant}` })
