/** What the application's `authenticate` returns, at first and while a connection is open. */
import { defineSchema, list } from '@joinery/core'
import { expect, test } from 'vitest'
import type { Identity } from '../../src/index.ts'
import { openSocket } from '../live/harness.ts'
import { startPeople } from '../live/people.ts'

test.each<[object, number]>([
  [{ user: undefined }, 401],
  [{ user: null }, 401],
  [{ user: '' }, 401],
  [{ user: undefined, role: 'reader' }, 401],
  [{ role: undefined }, 503],
  [{ groups: undefined }, 503],
  [{ userId: 'ann' }, 503],
  [{ user: 'ann', groups: undefined, email: 'ann@app.example' }, 200],
  [{ node: undefined }, 200],
  [{}, 200],
])('an identity with %o gets status %i', async (identity, status) => {
  const { call } = await startPeople({ authenticate: () => ({ tenant: 'acme', ...identity }) })
  expect(await call('ann', 'GET', 'docs')).toMatchObject({ status })
})

const ann: Identity = { tenant: 'acme', user: 'ann', role: 'writer', groups: ['a', 'b'] }

async function start() {
  const signIn = { calls: 0, sockets: 0, answer: (): Identity | false => ann }
  const authenticate = () => {
    signIn.calls += 1
    return signIn.answer()
  }
  const at = await startPeople({ authenticate, limits: { reauthenticateMs: 20 } })
  const client = at.client('ann', {
    openSocket(...to) {
      signIn.sockets += 1
      return openSocket(...to)
    },
  })
  const doc = client.open('plan', defineSchema({ items: list<string>() }))
  await doc.ready
  doc.change(({ items }) => items.push('bread'))
  await doc.saved()
  return { at, signIn, client, doc }
}

test('a connection stays open while authenticate gives the same answer, and ends with its cookie', async () => {
  const { signIn, client } = await start()
  const { calls, sockets } = signIn
  signIn.answer = () => ({ ...ann, groups: ['b', 'a'] })
  await expect.poll(() => signIn.calls).toBeGreaterThan(calls + 3)
  expect([client.status.online, signIn.sockets]).toEqual([true, sockets])
  signIn.answer = () => false
  await expect.poll(() => client.status.online).toBe(false)
})

test('a connection takes over a role that authenticate has changed', async () => {
  const { at, signIn, doc } = await start()
  signIn.answer = () => ({ tenant: 'acme' })
  await at.call('backend', 'PUT', 'docs/plan/access/user:ben', { role: 'owner' })
  await at.call('backend', 'DELETE', 'docs/plan/access/user:ann')
  signIn.answer = () => ({ ...ann, role: 'reader' })
  await expect.poll(() => doc.access.role).toBe('reader')
})

test.each<[string, () => false]>([
  ['refuses the cookie', () => false],
  ['fails', () => expect.unreachable()],
])('an event stream ends when authenticate %s', async (_, answer) => {
  const { at, signIn } = await start()
  const stream = await fetch(`${at.url}/v1/docs/plan/events`, { headers: { 'X-Node-ID': 'page' } })
  signIn.answer = answer
  expect(await stream.text()).toContain('event: end\ndata: {"code":"unauthenticated"}')
})
