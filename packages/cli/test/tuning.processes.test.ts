// Release test: starts many processes.
/** The tuning variables reach the running hosts. */
import { join } from 'node:path'
import { nodeControlClient } from '@joinery/node'
import { joineryCommand } from '@joinery/test-servers'
import { expect, test } from 'vitest'
import { joineryHere, serve, spawnCommand, spawnJoinery, temporaryDirectory } from './joinery.ts'

const headers = { 'Content-Type': 'application/json', 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test' }

test.each([
  ['node', 'start'],
  ['cluster', 'start'],
  ['catalog', 'serve'],
])('%s %s compares as often as its variable says', async (...command) => {
  const directory = temporaryDirectory()
  const [secret, control] = [join(directory, 'secret'), join(directory, 'control')]
  await joineryHere(['node', 'keygen', '--secret', secret])
  const args = ['--secret', secret, '--listen', 'tcp://127.0.0.1:0', '--store', 'memory:']
  await spawnJoinery(['node', 'start', ...args, '--name', 'peer', '--control', control]).says(/is listening/)
  const peer = nodeControlClient(control)
  const { address } = await peer.status()
  const own = { NODE: 'tuned', ADDR: '127.0.0.1:0', CONTROL: `${control}2`, JOIN: address, PEERS: address }
  spawnCommand(process.execPath, [joineryCommand(), ...command, ...args], { ...own, ANTI_ENTROPY_INTERVAL: '10' })
  const replies = async () => /^joinery_node_messages_total\{cause="repair"\} (\d+)/m.exec(await peer.metrics())?.[1]
  // With the default interval, this would take minutes.
  await expect.poll(async () => Number(await replies())).toBeGreaterThan(300)
})

test('a server evicts at its memory limit, and still serves every document', async () => {
  const store = `sqlite:${join(temporaryDirectory(), 'store')}`
  const server = await serve(['--store', store, '--memory-limit', '64MiB', '--log-level', 'debug'])
  const value = Array.from({ length: 1_000 }, (_, i) => `${i}`.padStart(200, '0'))
  const hasEvicted = () =>
    [...server.stderr().matchAll(/"beforeBytes":(\d+),"liveBytes":(\d+)/g)].some(
      ([, before, live]) => Number(live) < 0.9 * Number(before),
    )
  const urls: string[] = []
  while (!hasEvicted()) {
    const url = `${server.url}/v1/docs/${urls.length}`
    const response = await fetch(url, { method: 'PUT', headers, body: JSON.stringify({ type: 'orset', value }) })
    expect(await response.json()).toMatchObject({ version: 1 })
    expect(urls.push(url)).toBeLessThan(1_000)
  }
  for (const url of urls) expect(await (await fetch(url, { headers })).json()).toMatchObject({ value })
  expect(await server.stop()).toBe(0)
})
