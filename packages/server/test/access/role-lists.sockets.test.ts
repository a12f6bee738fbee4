/** A list in the default claim `role` can limit a person, but never gives access. */
import { createClient } from '@joinery/client'
import { defineSchema, list } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { inProcess, openSocket, startServer } from '../live/harness.ts'
import { audience, issuer, startIssuer } from './issuer.ts'

async function start() {
  const login = await startIssuer()
  const { server, logged } = await startServer({ tokens: { jwks: login.url, issuer, audience } })
  const statusOf = async (token: string, method: string, path: string, body?: object) => {
    const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'test', 'Content-Type': 'application/json' }
    const answer = await fetch(`${server.url}/v1/docs/${path}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    })
    return answer.status
  }
  return { url: server.url, login, logged, statusOf }
}

test.each([
  [['none'], 403, 403, false],
  [['reader'], 200, 403, false],
  [['reader', 'writer'], 200, 200, false],
  [['owner', 'none'], 200, 200, false],
  [[], 200, 200, false],
  [['admin', 'user'], 200, 200, false],
  [['admin', 'reader'], 200, 200, true],
])('%j reads an open document with %i and writes it with %i', async (role, read, write, isWarned) => {
  const { login, logged, statusOf } = await start()
  const [owner, token] = [await login.sign('root', { role: 'owner' }), await login.sign('ann', { role })]
  for (const id of ['open', 'private']) await statusOf(owner, 'PUT', id, { type: 'lww', value: 1 })
  await statusOf(owner, 'PUT', 'private/access/user:ben', { role: 'reader' })
  expect(await statusOf(token, 'GET', 'open')).toBe(read)
  expect(await statusOf(token, 'PUT', 'open', { type: 'lww', value: 2 })).toBe(write)
  expect(await statusOf(token, 'GET', 'private')).toBe(403)
  inProcess(() => expect(logged.some((line) => line.includes('other names'))).toBe(isWarned))
})

test('the limit applies to sessions too', async () => {
  const { url, login } = await start()
  const open = async (nodeId: string, claims = {}) => {
    const client = createClient({ url, tenant: 'acme', nodeId, auth: await login.sign(nodeId, claims), openSocket })
    onTestFinished(() => client.close())
    const doc = client.open('plan', defineSchema({ items: list<string>() }))
    await doc.ready
    return doc
  }
  const first = await open('ben')
  first.change(({ items }) => items.push('bread'))
  await first.saved()
  const limited = await open('ann', { role: ['reader'] })
  await expect.poll(() => limited.access.role).toBe('reader')
})
