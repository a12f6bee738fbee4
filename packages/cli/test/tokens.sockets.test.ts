/** `joinery serve` with tokens of people. */
import { createHmac } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

const secret = 'a secret of thirty-two bytes, ok'
const named = ['--jwt-issuer', 'https://login.example', '--jwt-audience', 'joinery']

function signed(claims: object): string {
  const [header, payload] = [{ alg: 'HS256' }, claims].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  )
  return `${header}.${payload}.${createHmac('sha256', secret).update(`${header}.${payload}`).digest('base64url')}`
}

test('accepts tokens, and nobody without', async () => {
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, `${secret}\n`)
  const server = await serveHere([
    '--store',
    'memory:',
    '--jwt-secret-file',
    file,
    ...named,
    '--jwt-tenant-claim',
    'org',
  ])
  const exp = Math.floor(Date.now() / 1000) + 60
  const token = signed({ iss: 'https://login.example', aud: 'joinery', sub: 'anna', org: 'acme', exp })
  const ask = async (authorization: string): Promise<number> =>
    (await fetch(`${server.url}/v1/docs`, { headers: { 'X-Node-ID': 'n', authorization } })).status
  expect([await ask(`Bearer ${token}`), await ask(`Bearer ${token}x`), await ask('')]).toEqual([200, 401, 401])
  expect((await fetch(`${server.url}/metrics`)).status).toBe(401)
  expect(server.stderr()).not.toContain(token)
  expect(await server.stop()).toBe(0)
})

test('a store that has had sign-in stays closed if the options are lost', async () => {
  const folder = temporaryDirectory()
  const store = ['--store', `sqlite:${join(folder, 'store.sqlite')}`]
  writeFileSync(join(folder, 'secret'), secret)
  await (await serveHere([...store, '--jwt-secret-file', join(folder, 'secret'), ...named])).stop()
  const server = await serveHere(store)
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n' }
  expect((await fetch(`${server.url}/v1/docs`, { headers })).status).toBe(401)
  await server.stop()
})

test.each([
  [{ POLICY: '' }, 'POLICY is empty'],
  [{ JWT_TENANT_CLAIM: '' }, 'JWT_TENANT_CLAIM is empty'],
  ...['POLCY', 'POLICYS', 'POLICI', 'PLOICY', 'JOINERY_POLICY'].map((name) => [
    { [name]: 'p.mjs' },
    'Rename it to POLICY',
  ]),
  [{ JOINERY_JWKS: 'keys.json' }, 'Rename it to JWKS'],
  [{ JWT_TENANT_CLAM: 'org' }, 'Rename it to JWT_TENANT_CLAIM'],
  [{ POLITICS: 'none', JWT_SECRET: 'of another program' }, 'not a valid listen address'],
])('the variables %j are checked', async (variables, message) => {
  const { stderr } = await joineryHere(['serve', '--store', 'memory:', '--addr', 'nowhere'], variables)
  expect(stderr).toContain(message)
})

test.each([
  [named, 'need keys'],
  [['--jwt-tenant', 'acme'], 'need keys to verify JWTs'],
  [['--jwks', 'keys.json'], 'JWTs require --jwt-issuer'],
  [['--jwks', 'keys.json', '--jwt-secret-file', 'secret', ...named], 'cannot be used together'],
  [['--jwks', '/nowhere/keys.json', ...named], 'cannot use the key set /nowhere/keys.json'],
  [['--jwt-secret-file', '/nowhere/secret', ...named], 'cannot read /nowhere/secret'],
])('%j is refused', async (args, message) => {
  const { code, stderr } = await joineryHere(['serve', '--store', 'memory:', '--addr', '127.0.0.1:0', ...args])
  expect(code).not.toBe(0)
  expect(stderr).toContain(message)
})
