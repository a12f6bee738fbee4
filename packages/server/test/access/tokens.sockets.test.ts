/** Which tokens are accepted, whom they name, and where their keys come from. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type JWTPayload, SignJWT, UnsecuredJWT } from 'jose'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import type { TokenOptions } from '../../src/access/token-options.ts'
import { openTokens } from '../../src/access/tokens.ts'
import { ServerStartError } from '../../src/start-error.ts'
import { audience, issuer, listenForJson, startIssuer } from './issuer.ts'

const HOUR_MS = 3_600_000
const secret = 'a secret of thirty-two bytes, ok'
const nowS = (): number => Math.floor(Date.now() / 1000)

interface Clock {
  aheadMs: number
}

const opened = (options: Partial<TokenOptions>, clock: Clock = { aheadMs: 0 }, failures: unknown[] = []) =>
  openTokens(
    { issuer, audience, ...options },
    { nowMs: () => Date.now() + clock.aheadMs, onFailure: (error) => failures.push(error) },
  )

describe('a token', () => {
  test('names the person, their groups and role', async () => {
    const login = await startIssuer()
    const tokens = await opened({ jwks: login.url, roleClaim: 'role' })
    const exp = nowS() + 600
    const token = await login.sign('anna', { exp, groups: ['design', '', 7], role: 'writer' })
    const person = { tenant: 'acme', subject: 'user:anna', expiresAtMs: exp * 1000 }
    expect(await tokens.admit(token)).toEqual({ ...person, groups: ['design'], role: 'writer' })
    expect(await tokens.admit(await login.sign('anna', { exp, role: 'authenticated' }))).toEqual({
      ...person,
      role: 'none',
    })
  })

  test.each<[string, JWTPayload, string]>([
    ['of another issuer', { iss: 'https://evil.example' }, '"iss" is not what'],
    ['for another audience', { aud: 'shop' }, '"aud" is not what'],
    ['without an audience', { aud: undefined }, '"aud" is missing'],
    ['without an end', { exp: undefined }, '"exp" is missing'],
    ['without a person', { sub: undefined }, '"sub" is missing'],
    ['without a tenant', { tenant: undefined }, '"tenant" is missing'],
    ['with a tenant that is no text', { tenant: 7 }, '"tenant" must be a string'],
    ['with an empty person', { sub: '' }, '"sub" must be a string'],
    ['that has expired', { exp: nowS() - 60 }, 'it has expired'],
    ['that is not valid yet', { nbf: nowS() + 600 }, 'it is not valid yet'],
    ['for more than a day', { exp: nowS() + 90_000 }, 'more than 24 hours'],
    ['for a week, on its last day', { iat: nowS() - 6 * 86_400, exp: nowS() + 600 }, 'more than 24 hours'],
  ])('%s is refused', async (_, claims, reason) => {
    const login = await startIssuer()
    const tokens = await opened({ jwks: login.url })
    const refusal = { code: 'UNAUTHENTICATED', message: expect.stringContaining(reason) }
    await expect(tokens.admit(await login.sign('anna', claims))).rejects.toMatchObject(refusal)
  })

  test('without a signature, of somebody else, or signed with a public key as the secret is refused', async () => {
    const [login, other] = [await startIssuer(), await startIssuer()]
    const tokens = await opened({ jwks: login.url })
    const claims = { iss: issuer, aud: audience, exp: nowS() + 60, sub: 'anna', tenant: 'acme' }
    const shared = new TextEncoder().encode(JSON.stringify(login.keys[0]))
    const forged = [
      new UnsecuredJWT(claims).encode(),
      await other.sign('anna'),
      await new SignJWT(claims).setProtectedHeader({ alg: 'HS256', kid: 'key-0' }).sign(shared),
      'a.b.c',
    ]
    for (const token of forged) await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  })

  test.each(['RS256', 'PS256', 'ES384', 'EdDSA'])('may be signed with %s', async (algorithm) => {
    const login = await startIssuer(algorithm)
    const tokens = await opened({ jwks: login.url })
    expect(await tokens.admit(await login.sign('anna'))).toMatchObject({ subject: 'user:anna' })
  })

  test('signed with a secret is accepted where the server has it, and no other', async () => {
    const tokens = await opened({ secret, tenantClaim: 'org' })
    const sign = (key: string) =>
      new SignJWT({ iss: issuer, aud: audience, exp: nowS() + 60, sub: 'anna', org: 'acme' })
        .setProtectedHeader({ alg: 'HS256' })
        .sign(new TextEncoder().encode(key))
    expect(await tokens.admit(await sign(secret))).toMatchObject({ tenant: 'acme', subject: 'user:anna' })
    await expect(tokens.admit(await sign(secret.toUpperCase()))).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
    await expect(tokens.admit(await (await startIssuer()).sign('anna'))).rejects.toMatchObject({
      message: expect.stringContaining('its algorithm is not allowed'),
    })
  })
})

describe('the key set', () => {
  test('yields a key that was created just after a fetch, with one further fetch for all tokens', async () => {
    const login = await startIssuer()
    const tokens = await opened({ jwks: login.url })
    await login.rotate()
    const token = await login.sign('anna')
    const people = await Promise.all(Array.from({ length: 20 }, () => tokens.admit(token)))
    expect([people.length, login.asked()]).toEqual([20, 2])
  })

  test('refuses an unknown key after one fetch, and retryably if that fails', async () => {
    const [login, other] = [await startIssuer(), await startIssuer()]
    const clock = { aheadMs: 0 }
    const tokens = await opened({ jwks: login.url }, clock)
    await other.rotate()
    const token = await other.sign('anna')
    const codes = async () => {
      clock.aheadMs += 1_000
      return new Set(await Promise.all(Array.from({ length: 20 }, () => tokens.admit(token).catch(({ code }) => code))))
    }
    expect([await codes(), login.asked()]).toEqual([new Set(['UNAUTHENTICATED']), 2])
    login.fail(true)
    expect([await codes(), login.asked()]).toEqual([new Set(['POLICY_UNAVAILABLE']), 3])
    expect(await tokens.admit(await login.sign('anna'))).toMatchObject({ subject: 'user:anna' })
  })

  test('must not come from another machine without TLS', async () => {
    const fetched = vi.spyOn(globalThis, 'fetch').mockRejectedValue(new Error('unexpected request'))
    onTestFinished(() => fetched.mockRestore())
    for (const jwks of ['http://login.example/keys', new URL('HTTP://login.example/keys')]) {
      await expect(opened({ jwks })).rejects.toMatchObject({ code: 'START_TOKENS_INVALID' })
    }
    expect(fetched).not.toHaveBeenCalled()
    const failures: unknown[] = []
    fetched.mockResolvedValueOnce(Response.json({ jwks_uri: 'http://login.example/keys' }))
    await opened({ jwks: 'http://127.0.0.1/discovery' }, { aheadMs: 0 }, failures)
    expect([String(failures), fetched.mock.calls.length]).toEqual([expect.stringContaining('not an https URL'), 1])
  })

  test('stays valid for a day while it cannot be fetched', async () => {
    const login = await startIssuer()
    const clock = { aheadMs: 0 }
    const failures: unknown[] = []
    const tokens = await opened({ jwks: login.url }, clock, failures)
    login.fail(true)
    const later = (hours: number) => {
      clock.aheadMs = hours * HOUR_MS
      return login.sign('anna', { exp: nowS() + hours * 3_600 + 60, iat: nowS() + hours * 3_600 })
    }
    expect(await tokens.admit(await later(23))).toMatchObject({ subject: 'user:anna' })
    const token = await later(24)
    await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'POLICY_UNAVAILABLE' })
    expect(String(failures[0])).toContain('responded with status 503')
    login.fail(false)
    clock.aheadMs += 1_000
    expect(await tokens.admit(token)).toMatchObject({ subject: 'user:anna' })
  })

  test.each([
    ['no key', []],
    ['only a key for encryption', [{ kty: 'RSA', use: 'enc' }]],
  ])('withdraws its last signing key if it has %s', async (_, left) => {
    const login = await startIssuer()
    const clock = { aheadMs: 0 }
    const tokens = await opened({ jwks: login.url }, clock, [])
    const token = await login.sign('anna', { exp: nowS() + 3_600 })
    const admit = () => tokens.admit(token).catch((error: unknown) => error)
    expect(await admit()).toMatchObject({ subject: 'user:anna' })
    const removed = login.keys.splice(0, 1, ...left)
    clock.aheadMs = 600_000
    await expect.poll(admit).toMatchObject({ code: 'POLICY_UNAVAILABLE' })
    login.keys.push(...removed)
    clock.aheadMs += 1_000
    expect(await admit()).toMatchObject({ subject: 'user:anna' })
  })

  test('withdraws its last certificate', async () => {
    const login = await startIssuer()
    const clock = { aheadMs: 0 }
    const origin = await listenForJson(() => (clock.aheadMs === 0 ? { keys: login.keys } : {}))
    const tokens = await opened({ jwks: origin }, clock, [])
    const token = await login.sign('anna', { exp: nowS() + 3_600 })
    const admit = () => tokens.admit(token).catch((error: unknown) => error)
    expect(await admit()).toMatchObject({ subject: 'user:anna' })
    clock.aheadMs = 600_000
    await expect.poll(admit).toMatchObject({ code: 'POLICY_UNAVAILABLE' })
  })

  test.each([
    ['malformed', { kty: 'RSA', e: 'AQAB' }],
    ['1024 bits', generateKeyPairSync('rsa', { modulusLength: 1_024 }).publicKey.export({ format: 'jwk' })],
  ])('leaves out an unusable key, and warns: %s', async (reason, unusable) => {
    const login = await startIssuer('RS256')
    const token = await login.sign('anna')
    await login.rotate()
    login.keys[0] = { ...unusable, kid: 'key-0' }
    const warnings: unknown[] = []
    const tokens = await openTokens(
      { issuer, audience, jwks: login.url },
      { nowMs: Date.now, onFailure: () => expect.unreachable(), onWarning: (_, details) => warnings.push(details) },
    )
    await expect(tokens.admit(token)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
    expect(warnings[0]).toEqual({ unusable: [{ kid: 'key-0', reason: expect.stringContaining(reason) }] })
    expect(await tokens.admit(await login.sign('ben'))).toMatchObject({ subject: 'user:ben' })
  })

  test('can be a file', async () => {
    const login = await startIssuer()
    const directory = mkdtempSync(join(tmpdir(), 'joinery-tokens-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const jwks = join(directory, 'jwks.json')
    await expect(opened({ jwks })).rejects.toThrow(ServerStartError)
    writeFileSync(jwks, '{"keys":[]}')
    await expect(opened({ jwks })).rejects.toMatchObject({ code: 'START_KEY_SET_INVALID' })
    writeFileSync(jwks, JSON.stringify({ keys: login.keys }))
    expect(await (await opened({ jwks })).admit(await login.sign('anna'))).toMatchObject({ subject: 'user:anna' })
  })
})

test.each<[string, Partial<TokenOptions>]>([
  ['neither a key set nor a secret', {}],
  ['both', { jwks: `${closedUrl}/`, secret }],
  ['a short secret', { secret: 'short' }],
  ['no issuer', { secret, issuer: '' }],
  ['an empty tenant', { secret, tenant: '' }],
  ['any directory of Entra ID in one tenant', { secret, issuer: 'https://login.example/{tenantid}', tenant: 'acme' }],
  ['backdating by an hour', { secret, backdatedSeconds: 3_600 }],
])('%s is refused at the start', async (_, options) => {
  await expect(opened(options)).rejects.toThrow(ServerStartError)
})
