// Release test: starts many processes.
/** `joinery serve` on PostgreSQL: several servers on one database, without revealing its password. */
import { join } from 'node:path'
import { migrate } from '@joinery/storage/archive'
import { postgresStore } from '@joinery/storage/postgres'
import { formatStoreUrl, parseStoreUrl } from '@joinery/storage/url'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, describe, expect, test } from 'vitest'
import { closedAddress } from '../../../scripts/vitest/closed-port.ts'
import { fill, withStore } from './data-helpers.ts'
import { joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

/** The database trusts local connections, so any password works. */
const secret = 'hunter2-hunter2'
const withPassword = postgres.url.replace('postgres@', `postgres:${secret}@`)

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }

async function add(server: Serving, document: string, elem: string): Promise<void> {
  const body = JSON.stringify({ type: 'gset', ops: [{ type: 'add', elem }] })
  const answer = await fetch(`${server.url}/v1/docs/${document}/ops`, { method: 'POST', headers, body })
  expect(answer.status).toBe(200)
}

async function contentOf(server: Serving, document: string): Promise<unknown> {
  const answer = await fetch(`${server.url}/v1/docs/${document}`, { headers })
  return ((await answer.json()) as { value: unknown }).value
}

describe('servers on one database', () => {
  test('they share documents, each has its own actor, and keeps it after a restart', async () => {
    const store = `${withPassword}?schema=shared`
    const one = await serve(['--store', store])
    const two = await serve(['--store', store])
    await add(one, 'a', 'from one')
    await add(two, 'b', 'from two')
    expect(await contentOf(two, 'a')).toEqual(['from one'])
    expect(await one.stop()).toBe(0)
    expect(await two.stop()).toBe(0)
    const actors = async () => {
      const opened = await postgresStore({ url: postgres.url, schema: 'shared' })
      const values = await opened.values('own/server/actor')
      await opened.close()
      return values
    }
    const before = await actors()
    expect(before.map(({ name }) => name)).toEqual(['own/server/actor/1', 'own/server/actor/2'])
    expect(before[0]!.value).not.toBe(before[1]!.value)
    const again = await serve(['--store', store])
    expect(await contentOf(again, 'a')).toEqual(['from one'])
    await add(again, 'a', 'later')
    expect(await again.stop()).toBe(0)
    expect(await actors()).toEqual(before)
    for (const printed of [one.stdout(), one.stderr(), again.stdout(), again.stderr()]) {
      expect(printed).not.toContain(secret)
    }
    expect(one.stdout()).toContain(`store   ${postgres.url}?schema=shared\n`)
  })

  test('running servers soon notice changes of the keys', async () => {
    const store = `${postgres.url}?schema=keyed`
    const server = await serve(['--store', store])
    const created = await joineryHere(['keys', 'create', '--store', store, '--tenant', 'acme'])
    expect(created).toMatchObject({ code: 0, stderr: expect.stringContaining('within 2 seconds') })
    const key = created.stdout.trim()
    const ask = async (more: Record<string, string>): Promise<number> =>
      (await fetch(`${server.url}/v1/docs`, { headers: { ...headers, ...more } })).status
    await expect.poll(() => ask({})).toBe(401)
    expect(await ask({ 'X-API-Key': key })).toBe(200)
    await joineryHere(['keys', 'revoke', '--store', store, key.slice(3, 19)])
    await expect.poll(() => ask({ 'X-API-Key': key })).toBe(401)
    expect(await server.stop()).toBe(0)
  })
})

test('keys create makes a schema and says so', async () => {
  const store = ['--store', `${postgres.url}?schema=first_key`]
  const { code, stderr } = await joineryHere(['keys', 'create', '--tenant', 'acme', ...store])
  expect([code, stderr]).toEqual([0, expect.stringContaining('Created the store')])
  expect((await joineryHere(['keys', 'list', ...store])).stdout).toContain('acme')
})

test('commands that read create no schema', async () => {
  const store = `${postgres.url}?schema=mistyped`
  for (const command of [['keys', 'list'], ['compact']]) {
    const { code, stderr } = await joineryHere([...command, '--store', store])
    expect([code, stderr]).toEqual([0, expect.stringContaining('Warning: there is no store at')])
  }
  const { code, stderr } = await joineryHere(['export', '--store', store])
  expect([code, stderr]).toEqual([1, expect.stringContaining('no store in schema mistyped')])
  const server = await serve(['--store', store])
  expect(await server.stop()).toBe(0)
  expect(await joineryHere(['keys', 'list', '--store', store])).toMatchObject({
    code: 0,
    stderr: 'There are no keys.\n',
  })
})

test('a schema for files is created by those who write files, and by no reader', async () => {
  const at = (schema: string): string => `${postgres.url}?schema=${schema}`
  const copy = (from: string, to: string) => joineryHere(['copy-files', '--from', at(from), '--to', at(to)])
  expect(await copy('served', 'copied')).toMatchObject({ code: 2, stderr: expect.stringContaining('no schema') })
  await (await serve(['--store', 'memory:', '--files', at('served')])).stop()
  expect(await copy('served', 'copied')).toMatchObject({ code: 0 })
})

describe('the address', () => {
  test('is shown without its password', () => {
    for (const [text, shown] of [
      ['postgres://u:hunter2@h:5/d', 'postgres://u@h:5/d'],
      ['postgresql://u:hunter2@h/d?schema=s&sslmode=require', 'postgresql://u@h/d?schema=s'],
      ['postgres://h/d?password=hunter2', 'postgres://h/d'],
      ['postgres:///d', 'postgres:///d'],
    ] as const) {
      expect(formatStoreUrl(parseStoreUrl(text))).toBe(shown)
    }
    expect(parseStoreUrl('postgres://u:hunter2@h/d?schema=s&sslmode=require')).toMatchObject({
      address: 'postgres://u:hunter2@h/d?sslmode=require',
      schema: 's',
    })
  })

  test.each([
    ['postgres:host', 2, 'invalid PostgreSQL URL'],
    [`postgres://u:${secret}@host:port/d`, 2, 'invalid PostgreSQL URL'],
    [`postgres://u:${secret}@${closedAddress}/d`, 1, 'STORE_IO'],
    [`${withPassword}?schema=Not%20One`, 1, 'STORE_ARGUMENT'],
    [new URL('nowhere', withPassword).href, 1, 'database "nowhere" does not exist'],
  ])('is reported without its password if it is invalid (%#)', async (store, code, message) => {
    const finished = await joineryHere(['serve', '--addr', '127.0.0.1:0', '--store', store])
    expect(finished.stderr).toContain(message)
    expect(finished.stderr).not.toContain(secret)
    expect(finished.code).toBe(code)
  })

  test('can omit the parts that are set in libpq variables', async () => {
    const { hostname, port } = new URL(postgres.url)
    const server = await serve(['--store', 'postgres:///postgres?schema=variables'], {
      PGHOST: hostname,
      PGPORT: port,
      PGUSER: 'postgres',
      PGPASSWORD: secret,
    })
    await add(server, 'a', 'there')
    expect(await server.stop()).toBe(0)
    expect(server.stdout() + server.stderr()).not.toContain(secret)
  })
})

test('a server that runs on the target of a restore serves nothing without the restored keys', async () => {
  const [source, target] = [`sqlite:${join(temporaryDirectory(), 'a')}`, `${postgres.url}?schema=filled`]
  const key = await fill(source, 2)
  const server = await serve(['--store', target])
  const status = async (more = {}) => {
    const answer = await fetch(`${server.url}/v1/docs/doc%200`, { headers: { ...headers, ...more } })
    return answer.status
  }
  expect(await status()).toBe(404)
  const seen: number[] = []
  await withStore(source, (from) =>
    withStore(target, (to) => migrate({ from, to, nowMs: 0, onFilled: async () => void seen.push(await status()) })),
  )
  // A reload of the settings that overlaps the restore can find the key before the end.
  const during = expect.toBeOneOf([503, 401])
  expect([...seen, await status(), await status({ 'X-API-Key': key })]).toEqual([during, 401, 200])
  await server.stop()
})

test('nor does it in the moment after one that it has not noticed', async () => {
  const [source, target] = [`sqlite:${join(temporaryDirectory(), 'a')}`, `${postgres.url}?schema=unnoticed`]
  await fill(source, 2)
  const server = await serve(['--store', target])
  await withStore(source, (from) => withStore(target, (to) => migrate({ from, to, nowMs: 0 })))
  expect((await fetch(`${server.url}/v1/docs/doc%200`, { headers })).status).toBe(401)
  await server.stop()
})
