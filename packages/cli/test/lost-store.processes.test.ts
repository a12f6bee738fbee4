// Release test: takes over ten seconds.
/** A server exits when its store has to be reopened, so that its supervisor restarts it. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { serve, temporaryDirectory } from './joinery.ts'

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }
const value = 'x'.repeat(10_000)

/** Values large enough to soon fill a file of LevelDB. */
const hosts: readonly (readonly [string, readonly string[], (url: string, i: number) => Promise<Response>])[] = [
  [
    'serve',
    [],
    (url, i) => fetch(`${url}/v1/docs/${i}`, { method: 'PUT', headers, body: JSON.stringify({ type: 'lww', value }) }),
  ],
  [
    'catalog serve',
    ['--node-id', 'a'],
    (url, i) => fetch(`${url}/snapshots/add/${i}`, { method: 'POST', headers, body: JSON.stringify({ note: value }) }),
  ],
]

// The limit has to be set inside the other process.
test.skipIf(process.platform !== 'linux').each(hosts)('%s, where the disk is full', async (name, more, write) => {
  const store = `leveldb:${join(temporaryDirectory(), 'store')}`
  const host = await serve([...more, '--store', store], {}, name.split(' '))
  expect((await write(host.url, 0)).status).toBeLessThan(300)
  execFileSync('prlimit', ['--fsize=50000', '--pid', `${host.child.pid}`])
  for (let i = 1; i < 10; i += 1) await write(host.url, i).catch(() => {})
  expect(await host.exited).toEqual({ code: 1, signal: null })
  expect(host.stderr()).toContain('the store has to be reopened')
  const again = await serve([...more, '--store', store], {}, name.split(' '))
  expect((await write(again.url, 0)).status).toBeLessThan(300)
  expect(await again.stop()).toBe(0)
})
