/** How the claims of a token name the issuer, the audience, the person and the tenant. */
import { type JWTPayload, SignJWT } from 'jose'
import { describe, expect, test } from 'vitest'
import type { TokenOptions } from '../../src/access/token-options.ts'
import { openTokens } from '../../src/access/tokens.ts'

const secret = new TextEncoder().encode('a secret of thirty-two bytes, ok')
const names = { issuer: 'https://login.example', audience: 'joinery' }
const NOW_S = 1_800_000_000

async function admit(options: Partial<TokenOptions>, claims: JWTPayload, warnings: string[] = [], typ = 'JWT') {
  const context = { nowMs: () => NOW_S * 1000, onFailure: () => {}, onWarning: (text: string) => warnings.push(text) }
  const tokens = await openTokens({ ...names, secret, ...options }, context)
  const payload = { iss: names.issuer, aud: names.audience, sub: 'anna', tenant: 'acme', exp: NOW_S + 60, ...claims }
  return tokens.admit(await new SignJWT(payload).setProtectedHeader({ alg: 'HS256', typ }).sign(secret))
}

const refusal = (reason: string) => ({ code: 'UNAUTHENTICATED', message: expect.stringContaining(reason) })

describe('the tenant', () => {
  test.each<[string, JWTPayload]>([
    ['o.id', { o: { id: 'north' } }],
    ['https://app.example/tenant', { 'https://app.example/tenant': 'north' }],
    ['https://app.example/meta.org.id', { 'https://app.example/meta': { org: { id: 'north' } } }],
    ['access.my.app.tenant', { access: { 'my.app': { tenant: 'north' } } }],
    ['a.b', { 'a.b': 'north', a: { b: 'south' } }],
    ['organization', { organization: ['north'] }],
    ['organization', { organization: { north: { id: '1' } } }],
    ['organization', { organization: [{ north: { id: '1' } }] }],
    ['organization', { organization: ['north', { north: { id: '1' } }] }],
  ])('is found at %s', async (tenantClaim, claims) => {
    expect(await admit({ tenantClaim }, claims)).toMatchObject({ tenant: 'north' })
  })

  test.each<[string, JWTPayload, string]>([
    ['o.id', {}, 'is missing'],
    ['o.id', { o: null }, 'is missing'],
    ['o.id', { o: 'north' }, 'is missing'],
    ['constructor.name', {}, 'is missing'],
    ['organization', { organization: { north: {}, south: {} } }, 'names more than one tenant'],
    ['organization', { organization: { id: 'north' } }, 'must be a string'],
    ['meta', { meta: { org: { id: 'north' } } }, 'must be a string'],
    ['o', { o: { id: 'north' } }, 'must be a string'],
    ['organization', { organization: ['north', 'south'] }, 'names more than one tenant'],
    ['organization', { organization: ['north', { south: {} }] }, 'names more than one tenant'],
  ])('is not found at %s in %j', async (tenantClaim, claims, reason) => {
    await expect(admit({ tenantClaim }, claims)).rejects.toMatchObject(refusal(`"${tenantClaim}" ${reason}`))
  })

  test('can be fixed, whatever the token says', async () => {
    for (const tenant of [undefined, 'other']) {
      expect(await admit({ tenant: 'home' }, { tenant })).toMatchObject({ tenant: 'home' })
    }
  })

  test('can be the only one that a claim may name', async () => {
    const options = { tenant: 'home', tenantClaim: 'hd' }
    expect(await admit(options, { hd: 'home' })).toMatchObject({ tenant: 'home' })
    await expect(admit(options, { hd: 'other' })).rejects.toMatchObject(refusal('"hd" is not what'))
    await expect(admit(options, {})).rejects.toMatchObject(refusal('"hd" is missing'))
  })
})

describe('the issuer', () => {
  test.each(['https://login.example/', 'login.example'])('may be written %s', async (other) => {
    await expect(admit({}, { iss: other })).resolves.toBeDefined()
    await expect(admit({ issuer: other }, {})).resolves.toBeDefined()
  })

  test.each(['http://login.example', 'https://login.example/a', 'https://login.example.org', undefined])(
    'is not %s',
    async (iss) => {
      await expect(admit({}, { iss })).rejects.toMatchObject(refusal('"iss" is'))
    },
  )

  test('of a multi-tenant application is that of the directory in the token', async () => {
    const options = { issuer: 'https://login.example/{tenantid}/v2.0', tenantClaim: 'tid' }
    const iss = 'https://login.example/north/v2.0'
    expect(await admit(options, { iss, tid: 'north' })).toMatchObject({ tenant: 'north' })
    await expect(admit(options, { iss, tid: 'south' })).rejects.toMatchObject(refusal('"iss" is not what'))
  })
})

describe('the audience', () => {
  test('may be one of several', async () => {
    await expect(admit({ otherAudiences: ['android'] }, { aud: ['shop', 'android'] })).resolves.toBeDefined()
  })

  test.each(['client_id', 'azp'])('is in %s only if there is no aud', async (claim) => {
    await expect(admit({}, { aud: undefined, [claim]: 'joinery' })).resolves.toBeDefined()
    await expect(admit({}, { aud: undefined, [claim]: 'shop' })).rejects.toMatchObject(refusal(`"${claim}" is not`))
    for (const aud of ['shop', []]) {
      await expect(admit({}, { aud, [claim]: 'joinery' })).rejects.toMatchObject(refusal('"aud" is not'))
    }
  })
})

describe('the role', () => {
  test('is the strongest in the configured claim, and none without one', async () => {
    const options = { roleClaim: 'app.roles' }
    expect((await admit(options, { app: { roles: ['writer', 'admin', 'reader'] } })).role).toBe('writer')
    expect((await admit(options, { role: 'owner' })).role).toBe('none')
  })

  test.each([['owner'], ['reader'], [['owner']], [['reader']]])(
    'is not taken from "role": %j by default',
    async (role) => {
      expect(await admit({}, { role })).toEqual(await admit({}, {}))
    },
  )
})

describe('groups', () => {
  test('come from the configured claim only, with names as long as grants allow', async () => {
    const long = 'g'.repeat(255)
    const claims = { groups: ['admins'], 'cognito:groups': [long, `${long}g`] }
    expect((await admit({ groupsClaim: 'cognito:groups' }, claims)).groups).toEqual([long])
    expect((await admit({ groupsClaim: 'teams' }, claims)).groups).toBeUndefined()
  })

  test.each([{ _claim_names: { groups: 'src1' } }, { hasgroups: true }])('left out as %j are reported', async (all) => {
    const warnings: string[] = []
    expect((await admit({}, all, warnings)).groups).toBeUndefined()
    expect(warnings).toEqual([expect.stringContaining('too many groups')])
  })
})

describe('a token that does not stand for a signed-in person', () => {
  test('is a pending session of Clerk', async () => {
    await expect(admit({}, { sts: 'pending' })).rejects.toMatchObject(refusal('is not complete'))
    await expect(admit({}, { sts: 'active' }, [], 'at+jwt')).resolves.toBeDefined()
  })

  test.each<[string, JWTPayload]>([
    ['logout+jwt', {}],
    ['application/Logout+JWT', {}],
    ['secevent+jwt', {}],
    ['JWT', { events: { 'http://schemas.openid.net/event/backchannel-logout': {} } }],
  ])('has the type %s and the claims %j', async (typ, claims) => {
    await expect(admit({}, claims, [], typ)).rejects.toMatchObject(refusal('is a logout'))
  })
})

test('a clock that is ahead is reported, and only nbf refuses a token', async () => {
  const warnings: string[] = []
  await expect(admit({}, { iat: NOW_S + 600 }, warnings)).resolves.toBeDefined()
  await expect(admit({}, { nbf: NOW_S + 20 }, warnings)).rejects.toMatchObject(refusal('check the clocks'))
  expect(warnings).toEqual([expect.stringContaining('is ahead'), expect.stringContaining('is ahead')])
})

test('the 24 hours of a backdated token begin at the sign-in', async () => {
  const [options, iat] = [{ backdatedSeconds: 300 }, NOW_S - 300]
  await expect(admit(options, { iat, exp: NOW_S + 86_400 })).resolves.toBeDefined()
  await expect(admit(options, { iat, exp: NOW_S + 86_411 })).rejects.toMatchObject(refusal('more than 24 hours'))
})

test('a backdated token has the time of the sign-in, and uti is its id', async () => {
  const iss = 'https://sts.windows.net/north/'
  const claims = { iat: NOW_S - 300, uti: 'one' }
  expect(await admit({ issuer: iss }, { ...claims, iss })).toMatchObject({ issuedAtMs: NOW_S * 1000, token: 'one' })
  expect(await admit({ backdatedSeconds: 60 }, claims)).toMatchObject({ issuedAtMs: (NOW_S - 240) * 1000 })
  expect(await admit({}, claims)).toMatchObject({ issuedAtMs: (NOW_S - 300) * 1000 })
})

test('a number counts as the id of a token, so that it can be revoked', async () => {
  const claims: JWTPayload = JSON.parse('{"tenant":"north","jti":12345}')
  expect(await admit({}, claims)).toMatchObject({ token: '12345' })
})
