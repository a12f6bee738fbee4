/** `joinery limits`, on a store and through the server that has it open. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { begin } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

test('limits are set, listed and shown, and a running server follows at once', async () => {
  const address = `sqlite:${join(temporaryDirectory(), 'a.sqlite')}`
  const store = ['--store', address]
  await begin(address)
  expect((await joineryHere(['limits', 'ls', ...store])).stderr).toContain('There are no limits')
  const set = await joineryHere(['limits', 'set', 'acme', ...store, '--documents', '1', '--bytes', '2MiB'])
  expect(set).toMatchObject({ code: 0, stdout: 'acme\tdocuments=1\tbytes=2097152\n' })

  const server = await serveHere([...store, '--addr', '127.0.0.1:0'])
  const put = async (id: string): Promise<number> => {
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
    const body = JSON.stringify({ type: 'lww', value: 1 })
    return (await fetch(`${server.url}/v1/docs/${id}`, { method: 'PUT', headers, body })).status
  }
  expect(await put('a')).toBe(201)
  expect(await put('b')).toBe(429)
  await joineryHere(['limits', 'set', 'acme', ...store, '--documents', 'none'])
  expect(await put('b')).toBe(201)
  await joineryHere(['limits', 'set', ...store, '--operations', '50'])
  expect((await joineryHere(['limits', 'ls', ...store])).stdout).toBe(
    '(all others)\toperationsPerSecond=50\nacme\tdocuments=none\tbytes=2097152\n',
  )
  const shown = (await joineryHere(['limits', 'show', 'acme', ...store])).stdout
  expect(shown).toMatch(
    /^documents\t2\tno limit\nbytes\t\d+\tof 2097152\nconnections\t0\tno limit\noperationsPerSecond\t\d+\tof 50\n$/,
  )
  expect(await server.stop()).toBe(0)
})

test.each([
  [['set', 'acme'], 'no limit was specified'],
  [['set', 'acme', '--documents', 'many'], '--documents is "many"'],
  [['set', 'acme', '--bytes', '5TB'], '--bytes is "5TB"'],
  [['ls', '--store', 'memory:'], 'would be lost'],
])('%j is refused', async (args, message) => {
  expect(await joineryHere(['limits', ...args])).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
})
