// Release test: starts many processes.
/** `joinery keys`, and the rest of the command line. */
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { begin } from './data-helpers.ts'
import { joinery, joineryHere, ROOT, serve, temporaryDirectory } from './joinery.ts'

describe('keys', () => {
  test('create, use, list, revoke', async () => {
    const path = join(temporaryDirectory(), 'a.sqlite')
    const store = ['--store', `sqlite:${path}`]
    await begin(`sqlite:${path}`)
    const created = await joinery(['keys', 'create', ...store, '--tenant', 'acme', '--name', 'ci'])
    expect(created.code).toBe(0)
    expect(created.stderr).toContain(`No server has sqlite:${path} open`)
    const key = created.stdout.trim()
    expect(key).toMatch(/^jk_[0-9a-f]{16}_[\w-]{43}$/)
    expect(created.stderr).toContain('cannot be shown again')
    const id = key.slice(3, 19)

    const server = await serve([...store, '--addr', '127.0.0.1:0'])
    const ask = async (headers: Record<string, string>): Promise<number> =>
      (await fetch(`${server.url}/v1/docs`, { headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', ...headers } }))
        .status
    expect(await ask({ 'X-API-Key': key })).toBe(200)
    expect(await ask({ 'X-API-Key': key, 'X-Tenant-ID': 'other' })).toBe(403)
    expect(await ask({})).toBe(401)
    expect(await server.stop()).toBe(0)

    const listed = await joineryHere(['keys', 'list', '--json'], { STORE: `sqlite:${path}` })
    expect(JSON.parse(listed.stdout)).toEqual([{ id, tenant: 'acme', name: 'ci', createdAt: expect.any(String) }])
    expect((await joineryHere(['keys', 'revoke', ...store, id])).stdout).toContain('revoked')
    expect((await joineryHere(['keys', 'list', ...store, '--tenant', 'other'])).stdout).toBe('')
    expect((await joineryHere(['keys', 'revoke', ...store, 'nobody'])).code).toBe(2)
    expect(readFileSync(path).includes(key.slice(-43))).toBe(false)

    const again = await serve([...store, '--addr', '127.0.0.1:0'])
    const refused = await fetch(`${again.url}/v1/docs`, {
      headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'X-API-Key': key },
    })
    expect(refused.status).toBe(401)
    expect(await again.stop()).toBe(0)
  })

  test('manages the keys of a running server through its socket, effective at once', async () => {
    const path = join(temporaryDirectory(), 'a.sqlite')
    const store = ['--store', `sqlite:${path}`]
    const server = await serve(store)
    const ask = async (key?: string): Promise<number> => {
      const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', ...(key !== undefined && { 'X-API-Key': key }) }
      return (await fetch(`${server.url}/v1/docs`, { headers })).status
    }
    expect(statSync(`${path}.control`).mode & 0o777).toBe(0o600)
    expect(await ask()).toBe(200)
    const key = (await joineryHere(['keys', 'create', ...store, '--tenant', 'acme'])).stdout.trim()
    expect(await ask()).toBe(401)
    expect(await ask(key)).toBe(200)
    expect((await joineryHere(['keys', 'list', ...store])).stdout).toContain('acme')
    expect((await joineryHere(['keys', 'revoke', ...store, key.slice(3, 19)])).stdout).toContain('revoked')
    expect((await joineryHere(['keys', 'revoke', ...store, 'nobody'])).code).toBe(2)
    expect(await ask(key)).toBe(401)
    expect(server.stderr()).not.toContain(key.slice(-43))
    // A killed server leaves its socket behind. The next server replaces it.
    server.signal('SIGKILL')
    await server.exited
    expect((await joineryHere(['keys', 'list', ...store])).stdout).toContain('revoked')
    const again = await serve(store)
    expect((await joineryHere(['keys', 'list', ...store])).stdout).toContain('revoked')
    expect(await again.stop()).toBe(0)
    expect(existsSync(`${path}.control`)).toBe(false)
  })

  test('limited to a role, documents, a device and a time', async () => {
    const path = join(temporaryDirectory(), 'a.sqlite')
    const store = ['--store', `sqlite:${path}`]
    const server = await serve(store)
    const limits = ['--role', 'reader', '--documents', 'plans/*', '--documents', 'menu', '--node', 'kiosk']
    const create = ['keys', 'create', ...store, '--tenant', 'acme', ...limits, '--expires', '90d', '--json']
    const created = JSON.parse((await joineryHere(create)).stdout)
    expect(created).toMatchObject({ role: 'reader', documents: ['plans/*', 'menu'], node: 'kiosk' })
    expect(Date.parse(created.expiresAt) - Date.parse(created.createdAt)).toBeCloseTo(90 * 86_400_000, -5)
    const listed = await joineryHere(['keys', 'ls', ...store])
    expect(listed.stdout).toContain(
      `valid until ${created.expiresAt}\trole reader\tdocuments plans/* menu\tnode kiosk\n`,
    )
    expect(await server.stop()).toBe(0)
  })

  test('an operator uses the console, and opens no documents', async () => {
    const store = ['--store', `sqlite:${join(temporaryDirectory(), 'a.sqlite')}`]
    const server = await serve(store)
    expect(server.stdout()).toContain(`console ${server.url}/console`)
    const { stdout, stderr } = await joineryHere(['keys', 'create', ...store, '--operator', '--name', 'ops'])
    expect(stderr).toContain('It opens the console of the server, at /console.')
    const headers = { 'X-API-Key': stdout.trim(), 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n' }
    const statusOf = async (path: string) => (await fetch(server.url + path, { headers })).status
    expect(await statusOf('/console/api/viewer')).toBe(200)
    expect(await statusOf('/v1/docs')).toBe(403)
    expect((await joineryHere(['keys', 'ls', ...store])).stdout).toMatch(/^\w+\t\(operator\)\tops\t/)
    expect(await server.stop()).toBe(0)
    const without = await serve([...store, '--console', 'off'])
    expect(without.stdout()).not.toContain('/console')
    expect((await fetch(`${without.url}/console`)).status).toBe(404)
    expect(await without.stop()).toBe(0)
  })

  test.each(['sqlite', 'leveldb'])(
    'create makes a new %s store, and the first server requires the key',
    async (kind) => {
      const at = `${kind}:${join(temporaryDirectory(), 'new')}`
      const create = () => joineryHere(['keys', 'create', '--tenant', 'acme', '--store', at])
      const first = await create()
      expect(first).toMatchObject({ code: 0, stderr: expect.stringContaining(`Created the store ${at}.`) })
      expect((await create()).stderr).not.toContain('Created the store')
      const server = await serve(['--store', at])
      const statusWith = async (headers: Record<string, string>) =>
        (await fetch(`${server.url}/v1/docs`, { headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'a', ...headers } }))
          .status
      expect([await statusWith({}), await statusWith({ 'X-API-Key': first.stdout.trim() })]).toEqual([401, 200])
      expect(await server.stop()).toBe(0)
    },
  )

  test.each([
    ['list', [], 0],
    ['revoke', ['id'], 2],
  ])('%s says that there is no store, and makes none', async (verb, more, status) => {
    const directory = temporaryDirectory()
    mkdirSync(join(directory, 'empty'))
    writeFileSync(join(directory, 'empty.sqlite'), '')
    for (const store of ['sqlite:none.sqlite', 'sqlite:empty.sqlite', 'leveldb:none', 'leveldb:empty']) {
      const at = store.replace(':', `:${directory}/`)
      const { code, stderr } = await joineryHere(['keys', verb, '--store', at, ...more])
      expect([code, stderr]).toEqual([status, expect.stringContaining(`there is no store at ${at}`)])
    }
    expect(readdirSync(directory).sort()).toEqual(['empty', 'empty.sqlite'])
    expect(readdirSync(join(directory, 'empty'))).toEqual([])
  })

  test('the socket ignores invalid requests', async () => {
    const path = join(temporaryDirectory(), 'a.sqlite')
    const server = await serve(['--store', `sqlite:${path}`])
    for (const bytes of ['nonsense\n', '{"command":"drop"}\n', `${'x'.repeat(5000)}\n`]) {
      const socket = connect(`${path}.control`)
      socket.on('error', () => {}).resume()
      socket.write(bytes)
      await once(socket, 'close')
      expect(socket.bytesRead).toBe(0)
    }
    expect((await fetch(`${server.url}/readyz`)).status).toBe(200)
    expect(await server.stop()).toBe(0)
  })

  test.each([
    [['create', '--store', 'memory:', '--tenant', 'a'], 'lost on exit'],
    [['create', '--store', 'sqlite:x.sqlite'], '--tenant'],
    [['create', '--store', 'sqlite:x.sqlite', '--operator', '--tenant', 'a'], '--operator was given together'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', ''], '--tenant is malformed'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'é'.repeat(65)], '--tenant is malformed'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'a\tb'], '--tenant is malformed'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'a', '--role', 'boss'], '--role cannot be "boss"'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'a', '--expires', '90'], '--expires is "90"'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'a', '--expires', '99999d'], '--expires is "99999d"'],
    [['create', '--store', 'sqlite:x.sqlite', '--tenant', 'a', '--documents', ''], '--documents is malformed'],
    [['revoke', '--store', 'sqlite:x.sqlite'], 'missing required argument'],
    [['frobnicate'], 'unknown command'],
  ])('%j is refused', async (args, message) => {
    const finished = await joineryHere(['keys', ...args])
    expect(finished.stderr).toContain(message)
    expect(finished.code).toBe(2)
  })
})

test('--version and --help', async () => {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'packages/cli/package.json'), 'utf8')) as { version: string }
  expect(await joinery(['--version'])).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' })
  const help = await joineryHere(['serve', '--help'])
  expect(help.code).toBe(0)
  for (const option of [
    '--addr',
    '--store',
    '--tls-cert',
    '--tls-key',
    '--allow-origin',
    '--insecure',
    '--log-level',
  ]) {
    expect(help.stdout).toContain(option)
  }
  expect((await joineryHere([])).code).toBe(2)
})
