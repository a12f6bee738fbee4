// Integration test: starts servers for many scenarios.
/** Invitations end with the ownership of their maker, and the first grant never locks its giver out. */
import { memoryStore } from '@joinery/storage/memory'
import type { DocumentHead } from '@joinery/sync'
import { expect, test } from 'vitest'
import { describe } from '../../src/documents/describe.ts'
import { startPeople } from '../live/people.ts'

const PLAN = 'docs/plan'
const BEN = 'ben+leads'
const owner = { role: 'owner' }
const rule = { documents: 'pl*', who: 'group:leads' }

type Request = readonly [method: string, path: string, body?: object]

const byName: Request = ['PUT', `${PLAN}/access/user:ben`, owner]
const byGroup: Request = ['PUT', `${PLAN}/access/group:leads`, owner]
const byRule: Request = ['PUT', 'access/rules', { ...rule, ...owner }]

/** @param isEarlier the invitation is stored as by earlier releases, with only the name of its maker. */
async function invited(giving: Request, isEarlier = false) {
  const store = memoryStore()
  let server = await startPeople(isEarlier ? { store } : {})
  const call: typeof server.call = (...request) => server.call(...request)
  await call('ann', 'PUT', PLAN, { type: 'lww', value: 1 })
  await call('ann', 'PUT', `${PLAN}/access/user:ann`, owner)
  await call('backend', ...giving)
  const { token } = (await call(BEN, 'POST', `${PLAN}/invitations`, { ...owner, uses: 9 })).json
  if (isEarlier) {
    await server.sync.close()
    const head = (await store.head({ tenant: 'acme', id: 'plan' })) as DocumentHead
    const attributes = JSON.stringify(JSON.parse(head.attributes), (name, value) =>
      name === 'maker' ? undefined : value,
    )
    await describe(store, { ...head, attributes })
    server = await startPeople({ store })
  }
  return {
    call,
    accept: async (who: string) => (await call(who, 'POST', `${PLAN}/access`, { invitation: token })).status,
    listed: async () => (await call('ann', 'GET', `${PLAN}/invitations`)).json.invitations,
  }
}

test.each<[string, Request, Request]>([
  ['a grant is removed', byName, ['DELETE', byName[1]]],
  ['a grant is lowered', byName, ['PUT', byName[1], { role: 'writer' }]],
  ['the grant of a group is removed', byGroup, ['DELETE', byGroup[1]]],
  ['a rule is removed', byRule, ['DELETE', `access/rules?${new URLSearchParams(rule)}`]],
  ['a rule is lowered', byRule, ['PUT', 'access/rules', { ...rule, role: 'writer' }]],
  ['the maker is erased', byGroup, ['DELETE', 'people/user:ben']],
])('an invitation ends for good when %s', async (_, giving, ending) => {
  const { call, accept, listed } = await invited(giving)
  expect(await accept('cleo')).toBe(200)
  expect(await listed()).toEqual([
    { id: expect.any(String), expiresAt: expect.any(String), ...owner, uses: 8, by: 'user:ben' },
  ])
  expect((await call('backend', ...ending)).status).toBe(200)
  expect([await accept('dora'), await listed()]).toEqual([403, []])
  await call('backend', ...giving)
  expect(await accept('dora')).toBe(403)
})

test.each([false, true])(
  'a link ends when its maker uses it without being an owner (earlier: %s)',
  async (isEarlier) => {
    const { accept } = await invited(byGroup, isEarlier)
    expect([await accept(BEN), await accept('cleo')]).toEqual([200, 200])
    const other = await invited(byGroup, isEarlier)
    expect([await other.accept('ben'), await other.accept('cleo'), await other.listed()]).toEqual([403, 403, []])
  },
)

test.each([byGroup, byRule])('an earlier invitation outlives the roles of others (%s %s)', async (...giving) => {
  const { call, accept } = await invited(giving, true)
  const others = { documents: '*', who: 'user:eve' }
  await call('ann', 'PUT', `${PLAN}/access/user:eve`, owner)
  await call('ann', 'DELETE', `${PLAN}/access/user:eve`)
  await call('backend', 'PUT', 'access/rules', { ...others, ...owner })
  await call('backend', 'DELETE', `access/rules?${new URLSearchParams(others)}`)
  expect(await accept('cleo')).toBe(200)
})

const ownRule = { ...rule, who: 'user:ben' }

test.each<[string, Request, Request]>([
  ['grant is removed', byName, ['DELETE', byName[1]]],
  ['grant is lowered', byName, ['PUT', byName[1], { role: 'writer' }]],
  [
    'rule is removed',
    ['PUT', 'access/rules', { ...ownRule, ...owner }],
    ['DELETE', `access/rules?${new URLSearchParams(ownRule)}`],
  ],
  ['name is erased', byGroup, ['DELETE', 'people/user:ben']],
])("an earlier invitation ends when its maker's %s", async (_, giving, ending) => {
  const { call, accept } = await invited(giving, true)
  expect(await accept('cleo')).toBe(200)
  expect((await call('backend', ...ending)).status).toBe(200)
  expect(await accept('dora')).toBe(403)
})

test('an invitation stays while its maker is an owner for another reason', async () => {
  const { call, accept } = await invited(byGroup)
  await call('ann', ...byName)
  await call('ann', 'DELETE', byGroup[1])
  expect(await accept('cleo')).toBe(200)
})

test('whoever makes somebody else an owner with the first grant can take it back', async () => {
  const { call } = await startPeople()
  await call('ann', 'PUT', PLAN, { type: 'lww', value: 1 })
  await call('ann', ...byName)
  expect((await call('ann', 'DELETE', byName[1])).status).toBe(200)
})

test('an owner by a rule gains nothing by inviting to a document that grants no roles', async () => {
  const { call } = await startPeople()
  await call('backend', 'PUT', PLAN, { type: 'lww', value: 1 })
  await call('backend', ...byRule)
  const { token } = (await call(BEN, 'POST', `${PLAN}/invitations`, { ...owner, uses: 9 })).json
  const accept = async (who: string) => (await call(who, 'POST', `${PLAN}/access`, { invitation: token })).status
  expect(await accept('cleo')).toBe(200)
  await call('backend', 'DELETE', `access/rules?${new URLSearchParams(rule)}`)
  expect([(await call(BEN, 'GET', PLAN)).status, await accept('dora')]).toEqual([403, 403])
})
