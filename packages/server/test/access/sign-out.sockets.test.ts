/** Tokens that are taken back before their end: by person, or one by one. */
import { randomBytes } from 'node:crypto'
import { type Client, createClient } from '@joinery/client'
import { defineSchema, list } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { SignJWT } from 'jose'
import { describe, expect, onTestFinished, test } from 'vitest'
import { openSignOuts } from '../../src/access/sign-outs.ts'
import { tokenLifeMsMax } from '../../src/access/token-life.ts'
import type { AuditEntry } from '../../src/audit/audit.ts'
import { inProcess, openSocket, startServer } from '../live/harness.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'

const schema = defineSchema({ items: list<string>() })
const secret = 'a secret of thirty-two bytes, ok'
const names = { issuer: 'https://login.example', audience: 'joinery' }

/** A token that was issued some seconds ago. */
function sign(sub: string, { agoS = 5, ...claims }: Readonly<Record<string, unknown>> & { agoS?: number } = {}) {
  const iat = Math.floor(Date.now() / 1000) - agoS
  return new SignJWT({
    iss: names.issuer,
    aud: names.audience,
    tenant: 'acme',
    sub,
    iat,
    exp: iat + 600,
    role: 'writer',
    ...claims,
  })
    .setProtectedHeader({ alg: 'HS256' })
    .sign(new TextEncoder().encode(secret))
}

async function start(on = memoryMedium()) {
  const entries: AuditEntry[] = []
  const audit = {
    async record(entry: AuditEntry) {
      entries.push(entry)
      return undefined
    },
  }
  const store = memoryStore({ medium: on })
  const options = {
    authenticate: undefined,
    tokens: { secret, ...names, roleClaim: 'role' },
    ...inProcess(() => ({ store, audit })),
  }
  const at = await startPeople(options as unknown as Parameters<typeof startPeople>[0])
  const ask = async (token: string, method: string, path: string) => {
    const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'curl' }
    const answer = await fetch(`${at.url}/v1/${path}`, { method, headers })
    return { status: answer.status, json: await answer.json() }
  }
  return { at, store, entries, ask }
}

function connect({ url }: PeopleServer, auth: () => Promise<string>): Client {
  const client = createClient({ url, tenant: 'acme', nodeId: 'phone', auth, openSocket })
  onTestFinished(() => client.close())
  return client
}

describe('signing out', () => {
  test('ends open sessions at once, until there is a new token', async () => {
    const { at, entries, ask } = await start()
    const owner = await sign('anna', { role: 'owner' })
    let isSignedIn = true
    const old = await sign('ben')
    const client = connect(at, async () => (isSignedIn ? old : sign('ben', { agoS: -1 })))
    const plan = client.open('plan', schema)
    await expect.poll(() => plan.status.connection).toBe('live')
    const { status, json } = await ask(owner, 'DELETE', 'people/user%3Aben/tokens')
    expect([status, json]).toEqual([200, { who: 'user:ben', time: expect.stringMatching(/^\d{4}-.*Z$/) }])
    await expect.poll(() => client.status.lastError?.code, { interval: 5 }).toBe('CLIENT_UNAUTHENTICATED')
    expect(await ask(old, 'GET', 'docs')).toMatchObject({ status: 401, json: { code: 'UNAUTHENTICATED' } })
    // What is written meanwhile waits for the next sign-in.
    plan.change(({ items }) => items.push('milk'))
    isSignedIn = false
    client.connectNow()
    await expect.poll(() => plan.status.pending).toBe(0)
    inProcess(() =>
      expect(entries).toMatchObject([{ event: 'signed out', who: 'user:ben', by: { subject: 'user:anna' } }]),
    )
  })

  test('can take back one token only, and survives a restart', async () => {
    const on = memoryMedium()
    const { at, store, ask } = await start(on)
    const [phone, laptop] = [await sign('ben', { jti: 'phone' }), await sign('ben', { jti: 'laptop' })]
    // People do it for themselves.
    expect((await ask(laptop, 'DELETE', 'people/user%3Aben/tokens?id=phone')).status).toBe(200)
    expect([(await ask(phone, 'GET', 'docs')).status, (await ask(laptop, 'GET', 'docs')).status]).toEqual([401, 200])
    await at.sync.close()
    await store.close()
    const next = await start(on)
    expect((await next.ask(phone, 'GET', 'docs')).status).toBe(401)
    expect((await next.ask(laptop, 'GET', 'docs')).status).toBe(200)
  })

  test.each(['j'.repeat(1024), 'é'.repeat(100)])('can take back a token with a long id (%#)', async (jti) => {
    const { ask } = await start()
    const token = await sign('ben', { jti })
    expect((await ask(token, 'DELETE', `people/user%3Aben/tokens?id=${encodeURIComponent(jti)}`)).status).toBe(200)
    expect((await ask(token, 'GET', 'docs')).status).toBe(401)
  })

  test('ends a session whose token is dated in the future', async () => {
    const { at, ask } = await start()
    const token = await sign('ben', { agoS: -600 })
    const client = connect(at, async () => token)
    const plan = client.open('plan', schema)
    await expect.poll(() => plan.status.connection).toBe('live')
    await ask(await sign('anna', { role: 'owner' }), 'DELETE', 'people/user%3Aben/tokens')
    await expect.poll(() => client.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
  })

  test('makes clients connect again that the application identifies', async () => {
    const asked: (string | undefined)[] = []
    const at = await startPeople({
      authenticate: (_, { key }) => {
        asked.push(key)
        return { tenant: 'acme', user: key }
      },
    })
    const plan = at.client('ben').open('plan', schema)
    await expect.poll(() => plan.status.connection).toBe('live')
    const before = asked.length
    await at.sync.service.people?.signOut({ tenant: 'acme', node: 'app' }, 'user:ben')
    await expect.poll(() => asked.length).toBe(before + 1)
    await expect.poll(() => plan.status.connection).toBe('live')
  })

  test('ends a connection that the application was identifying meanwhile', async () => {
    let calls = 0
    const at: PeopleServer = await startPeople({
      async authenticate(_, { key }) {
        calls += 1
        if (calls > 1) return undefined
        const out = await at.sync.service.people?.signOut({ tenant: 'acme', node: 'app' }, 'user:ben')
        await expect.poll(Date.now).toBeGreaterThan(Date.parse(`${out?.time}`))
        return { tenant: 'acme', user: key }
      },
    })
    const client = at.client('ben')
    client.open('plan', schema)
    await expect.poll(() => client.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
  })

  test('is for owners of all documents, and for people', async () => {
    const { ask } = await start()
    expect(await ask(await sign('ben'), 'DELETE', 'people/user%3Aanna/tokens')).toMatchObject({ status: 403 })
    const owner = await sign('anna', { role: 'owner' })
    expect(await ask(owner, 'DELETE', 'people/node%3Akiosk/tokens')).toMatchObject({ status: 400 })
  })
})

test('a token of another tenant is reported as a refusal, not as being offline', async () => {
  const { at } = await start()
  let tenant = 'acme'
  const client = connect(at, () => sign('ben', { tenant, agoS: 0, exp: Math.floor(Date.now() / 1000) + 2 }))
  const plan = client.open('plan', schema)
  await expect.poll(() => plan.status.connection).toBe('live')
  tenant = 'other'
  await expect.poll(() => client.status.lastError?.code).toBe('CLIENT_REFUSED')
  expect(client.status.lastError?.message).toContain('tenant')
  tenant = 'acme'
  client.connectNow()
  await expect.poll(() => plan.status.connection).toBe('live')
})

describe('a sign-out', () => {
  const ben = { tenant: 'acme', subject: 'user:ben', expiresAtMs: 9e15 }
  const opened = (store = memoryStore(), nowMs = () => 10_000) => openSignOuts({ store, random: randomBytes, nowMs })

  test('concerns tokens of the same second, and those that do not say when they were issued', async () => {
    const signOuts = await opened()
    await signOuts.add({ tenant: 'acme', who: 'user:ben' })
    const concerns = (issuedAtMs?: number) =>
      signOuts.concerns({ ...ben, ...(issuedAtMs !== undefined && { issuedAtMs }) }, 99_000)
    expect([9_000, 10_000, 11_000, undefined].map(concerns)).toEqual([true, true, false, true])
    expect(signOuts.concerns({ ...ben, tenant: 'other', issuedAtMs: 0 }, 0)).toBe(false)
  })

  test.each([
    { aheadMs: 30_000, isKept: true },
    { aheadMs: 7_200_000, isKept: false },
  ])('dated $aheadMs ms ahead outlasts its repetition: $isKept', async ({ aheadMs, isKept }) => {
    const store = memoryStore()
    const [here, ahead] = [await opened(store), await opened(store, () => 10_000 + aheadMs)]
    for (const server of [ahead, here]) await server.add({ tenant: 'acme', who: 'user:ben' })
    expect((await opened(store)).concerns({ ...ben, issuedAtMs: 20_000 }, 0)).toBe(isKept)
  })

  test('reaches other servers, and is forgotten when no such token can be left', async () => {
    const store = memoryStore()
    let nowMs = 10_000
    const [here, there] = [await opened(store, () => nowMs), await opened(store)]
    await here.add({ tenant: 'acme', who: 'user:ben' })
    await there.refresh()
    expect(there.concerns({ ...ben, issuedAtMs: 0 }, 0)).toBe(true)
    // The store has no names.
    expect(JSON.stringify(await store.values(''))).not.toMatch(/ben|acme/)
    nowMs += tokenLifeMsMax + 1
    await here.add({ tenant: 'acme', who: 'user:cleo' })
    expect(here.concerns({ ...ben, issuedAtMs: 0 }, 0)).toBe(false)
    expect(await store.values('sign-out/')).toHaveLength(1)
  })
})

test('a service that keeps no sign-outs warns that it has revoked nothing', async () => {
  const { service, warnings } = await startServer()
  await service.people?.signOut({ tenant: 'acme', node: 'curl' }, 'user:ben')
  expect(warnings).toEqual([expect.stringContaining('revoked no token'), { who: 'user:ben' }])
})
