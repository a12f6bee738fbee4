/** Long tokens, and tokens that are renewed within a session. */
import { features } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { audience, type Issuer, issuer, startIssuer } from '../access/issuer.ts'
import { startServer, type TestServer, until } from './harness.ts'
import { hello, openRaw, type RawClient, subscribe } from './raw-client.ts'

const nowS = (): number => Math.floor(Date.now() / 1000)

async function started(tokenGraceMs = 30_000): Promise<TestServer & { readonly login: Issuer }> {
  const login = await startIssuer()
  const tokens = { jwks: login.url, issuer, audience }
  return { ...(await startServer({ tokens, limits: { tokenGraceMs } })), login }
}

const greeting = { ...hello('phone'), features: features.auth } as ReturnType<typeof hello>

async function greeted(wsUrl: string, credential: string): Promise<RawClient> {
  const client = await openRaw(wsUrl)
  client.send(greeting, { kind: 'auth', credential }, subscribe('plan'))
  await client.next('welcome')
  return client
}

describe('a credential after the greeting', () => {
  test('may have up to 16 KiB', async () => {
    const { wsUrl, login } = await started()
    const groups = Array.from({ length: 230 }, (_, i) => `group number ${i} of the company and its partners`)
    const long = await login.sign('anna', { groups })
    expect(long.length).toBeGreaterThan(14_000)
    await greeted(wsUrl, long)
    const client = await openRaw(wsUrl)
    client.send(greeting, { kind: 'auth', credential: 'x'.repeat(16_385) })
    expect(await client.next('goodbye')).toMatchObject({ code: 'malformed' })
  })

  test('has to be the next frame, and to be announced', async () => {
    const { wsUrl, login } = await started()
    const early = await openRaw(wsUrl)
    early.send(greeting, subscribe('plan'))
    expect(await early.next('goodbye')).toMatchObject({ code: 'malformed', message: 'expected the auth frame' })
    const first = await openRaw(wsUrl)
    first.send({ kind: 'auth', credential: await login.sign('anna') })
    expect(await first.next('goodbye')).toMatchObject({ code: 'malformed', message: 'expected the hello frame' })
  })

  test.each([['with a feature that does not exist', { features: 2 }]])(
    '%s is an unsupported version',
    async (_, other) => {
      const { wsUrl } = await started()
      const client = await openRaw(wsUrl)
      client.send({ ...greeting, ...other } as ReturnType<typeof hello>)
      expect(await client.next('goodbye')).toMatchObject({ code: 'unsupported_version' })
    },
  )
})

describe('a session whose token ends', () => {
  test('ends some time after it', async () => {
    const { wsUrl, login } = await started(100)
    const client = await greeted(wsUrl, await login.sign('anna', { exp: nowS() + 1 }))
    expect(await client.next('goodbye')).toMatchObject({ code: 'unauthenticated', message: 'the token has expired' })
  })

  test('goes on with another one, also if several come at once', async () => {
    const { wsUrl, login } = await started(0)
    const exp = nowS() + 4
    const client = await greeted(wsUrl, await login.sign('anna', { exp }))
    const renewed = await Promise.all([0, 1, 2].map((i) => login.sign('anna', { exp: exp + 600 + i })))
    client.send(...renewed.map((credential) => ({ kind: 'auth', credential }) as const))
    await until(() => Date.now() > exp * 1000 + 200, 'the first token has ended')
    client.send({ kind: 'ping', nonce: 1 })
    await client.next('pong')
  })

  test.each([
    ['of another person', 'ben', {}, 'unauthenticated'],
    ['of another tenant', 'anna', { tenant: 'other' }, 'permission_denied'],
  ])('ends with a token %s', async (_, sub, claims, code) => {
    const { wsUrl, login } = await started()
    const client = await greeted(wsUrl, await login.sign('anna'))
    client.send({ kind: 'auth', credential: await login.sign(sub, claims) })
    expect(await client.next('goodbye')).toMatchObject({ code })
  })

  test('over HTTP ends too', async () => {
    const { server, login } = await started(100)
    const headers = { 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
    const lasting = { ...headers, Authorization: `Bearer ${await login.sign('anna')}` }
    const body = JSON.stringify({ type: 'lww', value: 1 })
    await fetch(`${server.url}/v1/docs/plan`, { method: 'PUT', headers: lasting, body })
    const ending = { ...headers, Authorization: `Bearer ${await login.sign('anna', { exp: nowS() + 1 })}` }
    const stream = await fetch(`${server.url}/v1/docs/plan/events`, { headers: ending })
    expect(await stream.text()).toMatch(/event: end\ndata: \{"code":"unauthenticated"\}\n\n$/)
  })
})
