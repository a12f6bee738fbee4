// Release test: starts many processes.
/** `joinery serve --demo`: the sample application at /, and its first list. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { command, joinery, serve, temporaryDirectory } from './joinery.ts'

const headers = { 'X-Tenant-ID': 'todo', 'X-Node-ID': 'phone' }
const LIST = '/v1/docs/weekend-at-the-lake'

interface Value {
  readonly version: number
  readonly value: { readonly name: string; readonly items: readonly string[]; readonly order: readonly string[] }
}

describe('joinery serve --demo', () => {
  test('serves the application, and creates its list once', async () => {
    const store = `sqlite:${join(temporaryDirectory(), 'a.sqlite')}`
    const first = await serve(['--store', store, '--demo'])
    const page = await fetch(first.url)
    expect([page.status, page.headers.get('content-type')]).toEqual([200, 'text/html; charset=utf-8'])
    const html = await page.text()
    const script = /src="(\/assets\/[^"]+\.js)"/.exec(html)?.[1]
    expect((await fetch(`${first.url}${script}`)).headers.get('cache-control')).toContain('immutable')
    expect((await fetch(`${first.url}/l/some-list`)).status).toBe(200)
    // All files of the service worker exist: otherwise it could not be installed.
    const worker = await (await fetch(`${first.url}/sw.js`)).text()
    const files = JSON.parse(/const files = (\[.*\])/.exec(worker)?.[1] ?? '[]') as string[]
    expect(files.length).toBeGreaterThan(5)
    for (const file of files) expect([file, (await fetch(`${first.url}${file}`)).status]).toEqual([file, 200])

    const read = async (url: string) => (await (await fetch(`${url}${LIST}`, { headers })).json()) as Value
    const { version, value } = await read(first.url)
    expect(value.name).toBe('Weekend at the lake')
    expect(value.items.length).toBeGreaterThan(5)
    expect(value.order.toSorted()).toEqual(value.items.toSorted())
    first.signal('SIGTERM')
    await first.exited

    const second = await serve(['--store', store, '--demo'])
    expect((await read(second.url)).version).toBe(version)
    // A deleted list does not come back.
    await fetch(`${second.url}${LIST}`, { method: 'DELETE', headers })
    second.signal('SIGTERM')
    await second.exited
    const third = await serve(['--store', store], { DEMO: 'true' })
    expect((await fetch(`${third.url}${LIST}`, { headers })).status).toBe(410)
    expect((await fetch(third.url)).status).toBe(200)
  })

  test('is off by default', async () => {
    const server = await serve(['--store', 'memory:'])
    expect((await fetch(`${server.url}/l/weekend-at-the-lake`)).status).toBe(404)
    expect((await fetch(`${server.url}${LIST}`, { headers })).status).toBe(404)
  })
})

describe('joinery serve --demo-people', () => {
  interface Person {
    readonly id: string
    readonly token: string
  }

  const peopleOf = async (url: string) => (await (await fetch(`${url}/people.json`)).json()) as readonly Person[]

  const read = async (url: string, { token }: Person, id: string) => {
    const answer = await fetch(`${url}/v1/docs/${id}`, {
      headers: { Authorization: `Bearer ${token}`, 'X-Node-ID': 'phone' },
    })
    return answer.status
  }

  test('signs tokens of people, whose lists are private, and lets everybody else in as before', async () => {
    const { url } = await serve(['--store', 'memory:', '--demo', '--demo-people'])
    const [ann, ben] = (await peopleOf(url)) as [Person, Person]
    const made = await fetch(`${url}/v1/docs/${ann.id}-plan/ops`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${ann.token}`, 'X-Node-ID': 'phone', 'Content-Type': 'application/json' },
      body: '{"type":"doc","ops":[{"path":["name"],"of":"lww","set":"Plan"}]}',
    })
    expect(made.status).toBe(200)
    expect([await read(url, ann, `${ann.id}-plan`), await read(url, ben, `${ann.id}-plan`)]).toEqual([200, 403])
    expect(await read(url, ben, 'weekend-at-the-lake')).toBe(200)
    expect((await fetch(`${url}${LIST}`, { headers })).status).toBe(200)
  })

  test('has nobody without the option, and nobody once the store has keys', async () => {
    const store = `sqlite:${join(temporaryDirectory(), 'a.sqlite')}`
    const plain = await serve(['--store', store, '--demo'])
    expect(await peopleOf(plain.url)).toEqual([])
    plain.signal('SIGTERM')
    await plain.exited
    await joinery(['keys', 'create', '--tenant', 'todo', '--store', store])
    const keyed = await serve(['--store', store, '--demo', '--demo-people', '--addr', '127.0.0.1:0'])
    expect(await peopleOf(keyed.url)).toEqual([])
  })

  test.each([
    ['--demo-people needs --demo', ['--demo-people']],
    ['--demo-people allows signing in as any user', ['--demo', '--demo-people', '--insecure']],
  ])('%s', async (message, flags) => {
    const { code, stderr } = await joinery(['serve', '--store', 'memory:', ...flags])
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
  })
})

test('make dev uses ADDR', async () => {
  const address = '127.0.0.1:9000'
  const shown = await Promise.all([
    command('make', ['-n', 'dev', `ADDR=${address}`]),
    command('make', ['-n', 'dev'], { ADDR: address }),
  ])
  for (const { stdout } of shown) expect(stdout).toContain(`serve --demo --addr '${address}'`)
})
