/** What the application's `authenticate` returns. */
import { expect, test } from 'vitest'
import type { Identity } from '../../src/index.ts'
import { startPeople } from '../live/people.ts'

test.each<[Identity, number]>([
  [{ tenant: 'acme', user: undefined }, 1],
  [{ tenant: 'acme', role: undefined }, 1],
  [{ tenant: 'acme', userId: 'ann' }, 1],
  [{ tenant: 'acme', user: undefined, role: 'reader' }, 0],
  [{ tenant: 'acme', user: 'ann' }, 0],
  [{ tenant: 'acme' }, 0],
])('%o is accepted with %i warnings', async (identity, warnings) => {
  const { call, logged } = await startPeople({ authenticate: () => identity })
  for (const _ of [1, 2]) expect(await call('ann', 'GET', 'docs')).toMatchObject({ status: 200 })
  expect(logged.filter((line) => line.includes('user: undefined'))).toHaveLength(warnings)
})
