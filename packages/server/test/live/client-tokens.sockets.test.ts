import { createClient } from '@joinery/client'
import { openHttp } from '@joinery/client/fallback'
import { defineSchema, list } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { audience, issuer, startIssuer } from '../access/issuer.ts'
import { inProcess, openSocket, startServer, until } from './harness.ts'

const schema = defineSchema({ items: list<string>() })
const nowS = (): number => Math.floor(Date.now() / 1000)

async function started(limits: { readonly tokenGraceMs: number }) {
  const login = await startIssuer()
  const at = await startServer({ tokens: { jwks: login.url, issuer, audience }, limits })
  return { ...at, login, url: at.server.url }
}

function connect(url: string, auth: () => Promise<string>, open = openSocket) {
  const limits = { connectRetryMsMin: 20, connectRetryMsMax: 100 }
  const client = createClient({ url, tenant: 'acme', nodeId: 'phone', auth, openSocket: open, limits })
  onTestFinished(() => client.close())
  return client
}

test('a session goes on while tokens are renewed', async () => {
  const { url, login, logged } = await started({ tokenGraceMs: 2_500 })
  let asked = 0
  const client = connect(url, () => {
    asked += 1
    return login.sign('anna', { iat: nowS(), exp: nowS() + 2 })
  })
  const doc = client.open('plan', schema)
  await doc.ready
  await until(() => asked > 3, 'the third renewal')
  doc.change(({ items }) => items.push('bread'))
  await doc.saved()
  inProcess(() => expect(logged.filter((line) => line.includes('session began'))).toHaveLength(1))
})

test('without another token the session ends, and edits wait for one', async () => {
  const { url, login } = await started({ tokenGraceMs: 0 })
  let isAway = false
  const client = connect(url, () => {
    if (isAway) return Promise.reject(new Error('the sign-in service is away'))
    return login.sign('anna', { iat: nowS(), exp: nowS() + 2 })
  })
  const doc = client.open('plan', schema)
  await until(() => client.status.online, 'greeted')
  isAway = true
  await until(() => client.status.lastError?.code === 'CLIENT_OFFLINE', 'the end of the token')
  doc.change(({ items }) => items.push('bread'))
  expect(doc.status.pending).toBeGreaterThan(0)
  isAway = false
  await doc.saved()
})

const groups = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i}`.padStart(36, '0'))

test.each([
  ['a WebSocket', openSocket],
  ['plain requests', openHttp],
])('a token of nearly 16 KiB works over %s', async (_, open) => {
  const { url, login } = await started({ tokenGraceMs: 0 })
  const token = await login.sign('anna', { groups: groups(300), exp: nowS() + 600 })
  expect(token.length).toBeGreaterThan(15_500)
  const doc = connect(url, async () => token, open).open('plan', schema)
  await doc.ready
  doc.change(({ items }) => items.push('bread'))
  await doc.saved()
  const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'curl' }
  expect((await fetch(`${url}/v1/docs/plan`, { headers })).status).toBe(200)
})

test('a renewed token that is too long is reported with the limit, until there is a shorter one', async () => {
  const { url, login } = await started({ tokenGraceMs: 600_000 })
  let count = 0
  const client = connect(url, () => login.sign('anna', { groups: groups(count), iat: nowS(), exp: nowS() + 1 }))
  const doc = client.open('plan', schema)
  await until(() => client.status.online, 'greeted')
  count = 400
  await expect.poll(() => client.status.lastError?.message).toMatch(/expected at most 16384 bytes, got 2\d{4}$/)
  doc.change(({ items }) => items.push('bread'))
  const headers = { Authorization: `Bearer ${await login.sign('anna', { groups: groups(count) })}` }
  const refused = await fetch(`${url}/v1/docs`, { headers })
  expect(await refused.json()).toMatchObject({ status: 431, detail: expect.stringContaining('exceed 16384 bytes') })
  count = 200
  await doc.saved()
})
