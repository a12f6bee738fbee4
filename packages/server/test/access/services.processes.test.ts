// Release test: starts many processes.
/** `joinery serve` with the flags that the guide shows for each sign-in service, and tokens in that service's shape. */
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, list } from '@joinery/core'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../../../cli/test/joinery.ts'
import { type Service, services, startService } from './services.ts'

const schema = defineSchema({ items: list<string>() })

async function statusOf(url: string, token: string, method = 'GET', body?: object): Promise<number> {
  const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'curl', 'Content-Type': 'application/json' }
  return (await fetch(url, { method, headers, ...(body && { body: JSON.stringify(body) }) })).status
}

test.each(services)('people of $name share a document', async (service) => {
  const { tenant, people, group, foreign } = service
  const [anna, ben] = people
  const { flags, sign } = await startService(service)
  const server = await serve(['--store', 'memory:', ...flags])
  const url = `${server.url}/v1/docs/plan`
  const open = (nodeId: string, auth: () => Promise<string>) => {
    const client = createClient({ url: server.url, tenant, nodeId, auth, openSocket })
    onTestFinished(() => client.close())
    return client.open('plan', schema)
  }
  const grant = async (who: string) =>
    statusOf(`${url}/access/${encodeURIComponent(who)}`, await sign(anna), 'PUT', { role: 'writer' })

  const plan = open('laptop', () => sign(anna))
  await plan.ready
  plan.change(({ items }) => items.push('bread'))
  await plan.saved()
  expect(await grant('user:somebody')).toBe(200)
  const member = await sign(ben, group === undefined ? [] : [group])
  expect(await statusOf(url, member)).toBe(403)
  expect(await grant(group === undefined ? `user:${ben}` : `group:${group}`)).toBe(200)
  expect(await statusOf(url, member)).toBe(200)
  const shared = open('phone', async () => member)
  await shared.ready
  await expect.poll(() => shared.root.items.length).toBe(1)
  shared.change(({ items }) => items.push('milk'))
  await expect.poll(() => plan.root.items.toJSON()).toEqual(['bread', 'milk'])

  for (const claims of foreign) expect(await statusOf(url, await sign(anna, [], claims))).toBe(401)
  expect(await statusOf(`${server.url}/v1/people/${encodeURIComponent(`user:${ben}`)}/tokens`, member, 'DELETE')).toBe(
    200,
  )
  expect(await statusOf(url, member)).toBe(401)
  expect(server.stderr()).not.toMatch(/key set|discovery|clock/)
  await server.stop()
})

test('a service\'s own claim "role" gives no role', async () => {
  const { flags, sign } = await startService(services.find(({ name }) => name === 'Firebase') as Service)
  const server = await serve(['--store', 'memory:', ...flags])
  const token = await sign('eve', [], { role: 'owner' })
  expect(await statusOf(`${server.url}/v1/people/user:anna/tokens`, token, 'DELETE')).toBe(403)
  expect(await statusOf(`${server.url}/v1/docs/plan`, token, 'PUT', { type: 'lww', value: 1 })).toBe(201)
  await server.stop()
})

test('each flag has a variable', async () => {
  const { flags, sign } = await startService(services.find(({ name }) => name === 'Entra ID') as Service)
  const flag = (name: string) => flags[flags.indexOf(name) + 1] ?? ''
  const server = await serve(['--store', 'memory:'], {
    JWKS: flag('--jwks'),
    JWT_ISSUER: flag('--jwt-issuer'),
    JWT_AUDIENCE: `other, ${flag('--jwt-audience')}`,
    JWT_TENANT: 'acme',
    JWT_USER_CLAIM: 'oid',
    JWT_ROLE_CLAIM: 'roles',
    JWT_BACKDATED: '0',
  })
  const write = async (roles: string[]) =>
    statusOf(`${server.url}/v1/docs/plan`, await sign('anna', [], { roles }), 'PUT', { type: 'lww', value: 1 })
  expect([await write([]), await write(['reader', 'writer'])]).toEqual([403, 201])
  expect(await statusOf(`${server.url}/v1/people/user:anna/tokens`, await sign('anna'), 'DELETE')).toBe(200)
  // Without the correction, a token of a minute from now still looks older than the sign-out.
  const later = await sign('anna', [], { iat: Math.floor(Date.now() / 1000) - 240 })
  expect(await statusOf(`${server.url}/v1/docs`, later)).toBe(401)
  await server.stop()
})
