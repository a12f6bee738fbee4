/** The places that keys come from, and what the operator learns at the start if one has none. */
import { createPrivateKey } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { selfSigned } from '@joinery/test-servers'
import { SignJWT } from 'jose'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { loadTokens } from '../../src/access/load-tokens.ts'
import type { TokenOptions } from '../../src/access/token-options.ts'
import { audience, issuer, listenForJson, startIssuer } from './issuer.ts'

const [WARN, ERROR] = [40, 50]

async function started(jwks: string, options: Partial<TokenOptions> = {}) {
  const logged: object[] = []
  const clock = { aheadMs: 0 }
  const logger = pino({}, { write: (line: string) => void logged.push(JSON.parse(line)) })
  const nowMs = () => Date.now() + clock.aheadMs
  return { logged, clock, tokens: await loadTokens({ jwks, issuer, audience, ...options }, { logger, nowMs }) }
}

test('a discovery document is followed, and another issuer in it is reported', async () => {
  const login = await startIssuer()
  const origin = await listenForJson((path) => ({ issuer: issuer + path, jwks_uri: login.url }))
  const [right, other] = [await started(origin), await started(`${origin}/other`)]
  expect(await right.tokens.admit(await login.sign('anna'))).toMatchObject({ subject: 'user:anna' })
  expect(right.logged).toEqual([])
  expect(other.logged).toMatchObject([{ level: WARN, expected: issuer, found: `${issuer}/other` }])
})

test('closing aborts a request for the keys, and reports no failure', async () => {
  const login = await startIssuer()
  let requests = 0
  const service = createServer((_, response) => {
    requests += 1
    if (requests === 1) response.end(JSON.stringify({ keys: login.keys }))
  }).listen(0, '127.0.0.1')
  await once(service, 'listening')
  onTestFinished(() => void service.close().closeAllConnections())
  const { tokens, clock, logged } = await started(`http://127.0.0.1:${(service.address() as AddressInfo).port}`)
  // Without its time limit, only closing can end the request.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal)
  onTestFinished(() => timeout.mockRestore())
  clock.aheadMs = 2 * 86_400_000
  const refused = expect(tokens.admit(await login.sign('anna'))).rejects.toMatchObject({ code: 'POLICY_UNAVAILABLE' })
  await expect.poll(() => requests).toBe(2)
  tokens.close()
  await refused
  expect(logged).toEqual([])
})

function saved(content: Buffer | string): string {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-keys-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'jwks.json'), content)
  return join(directory, 'jwks.json')
}

test('a file may have a byte order mark', async () => {
  const login = await startIssuer()
  const text = `\ufeff${JSON.stringify({ keys: login.keys })}\r\n`
  const { tokens } = await started(saved(text))
  await expect(started(saved(Buffer.from(text, 'utf16le')))).rejects.toThrow('not UTF-8')
  expect(await tokens.admit(await login.sign('anna'))).toMatchObject({ subject: 'user:anna' })
})

test('a file whose keys cannot verify signatures is an error, and the server starts', async () => {
  const { logged } = await started(saved('{"keys":[{"kty":"oct","k":"AA"}]}'))
  expect(logged).toMatchObject([{ level: ERROR, reason: expect.stringContaining('has no public signing keys') }])
})

test('certificates by key id are keys', async () => {
  const { cert, key } = selfSigned()
  const { tokens } = await started(await listenForJson(() => ({ old: selfSigned().cert, new: cert })))
  const token = await new SignJWT({ iss: issuer, aud: audience, sub: 'anna', tenant: 'acme' })
    .setExpirationTime('1h')
    .setProtectedHeader({ alg: 'ES256', kid: 'new' })
    .sign(createPrivateKey(key))
  expect(await tokens.admit(token)).toMatchObject({ subject: 'user:anna' })
})

test('a key of one directory signs for no other', async () => {
  const login = await startIssuer()
  const origin = await listenForJson(() => ({ keys: [{ ...login.keys[0], issuer: `${issuer}/north` }] }))
  const { tokens } = await started(origin, { issuer: `${issuer}/{tenantid}`, tenantClaim: 'tid' })
  const admit = async (tid: string) => tokens.admit(await login.sign('anna', { iss: `${issuer}/${tid}`, tid }))
  expect(await admit('north')).toMatchObject({ tenant: 'north' })
  await expect(admit('south')).rejects.toThrow('the key of another issuer')
})

test.each<[string, () => object | number]>([
  ['responded with status 404', () => 404],
  ['/login, and redirects are not followed', () => new Response('', { status: 302, headers: { location: '/login' } })],
  ['is not valid JSON', () => new Response('<html>')],
  ['is neither a JSON Web Key Set nor a discovery document', () => ({ realm: 'acme' })],
  ['has no public signing keys', () => ({ keys: [] })],
  ['has no public signing keys', () => ({ keys: [null, { kty: 'oct', k: 'AA' }, { kty: 'RSA', use: 'enc' }] })],
  ['has a "jwks_uri" that is not an https URL', () => ({ issuer, jwks_uri: 'keys.json' })],
])('a URL that %s is an error at the start', async (reason, answer) => {
  const { logged, tokens } = await started(`${await listenForJson(answer)}/keys?apikey=hidden`)
  const msg = 'the key set for tokens is invalid: nobody can sign in until it can be read'
  expect(logged).toMatchObject([{ level: ERROR, msg, reason: expect.stringContaining(reason) }])
  expect(JSON.stringify(logged)).not.toContain('hidden')
  const token = await (await startIssuer()).sign('anna')
  await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'POLICY_UNAVAILABLE' })
})

test('a service that is down is one warning, and works once it is back', async () => {
  const login = await startIssuer()
  login.fail(true)
  const { logged, tokens, clock } = await started(login.url)
  const token = await login.sign('anna')
  clock.aheadMs += 1_000
  await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'POLICY_UNAVAILABLE' })
  expect(logged).toMatchObject([{ level: WARN, reason: `${login.url} is not available: it responded with status 503` }])
  login.fail(false)
  clock.aheadMs += 1_000
  expect(await tokens.admit(token)).toMatchObject({ subject: 'user:anna' })
})

test('a service that asks for a pause gets it', async () => {
  let asked = 0
  const origin = await listenForJson(() => {
    asked += 1
    return new Response('', { status: 429, headers: { 'retry-after': '40' } })
  })
  const { tokens, clock } = await started(origin)
  const token = await (await startIssuer()).sign('anna')
  const askedAfter = async (aheadMs: number) => {
    clock.aheadMs = aheadMs
    await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'POLICY_UNAVAILABLE' })
    return asked
  }
  expect([await askedAfter(2_000), await askedAfter(40_000)]).toEqual([1, 2])
})
