// Release test: starts many processes.
/** docs/guides/cluster.md is correct, the demonstration completes, and commands report errors. */

import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { closedUrl } from '../../../scripts/vitest/closed-port.ts'
import { joinery, joineryHere, serve, temporaryDirectory } from './joinery.ts'
import { playPage, running, shell } from './tour.ts'

test('every command of docs/guides/cluster.md prints the documented output', async () => {
  await playPage('docs/guides/cluster.md', [7431, 7432, 8091, 8092], 12)
  for (const name of ['paris', 'tokyo']) {
    const child = running.get(name) as ChildProcess
    const stopped = once(child, 'exit')
    child.kill('SIGTERM')
    expect(await stopped, name).toEqual([0, null])
  }
}, 240_000)

test('the demonstration ends with all nodes equal', async () => {
  const { code, stdout, stderr } = await joinery(['cluster', 'demo', '--regions', '3', '--vms', '100'])
  expect([code, stderr]).toEqual([0, ''])
  expect(stdout).toMatch(/on all nodes, equal byte for byte, after/)
  expect(stdout).toMatch(/all have 103 virtual machines, vm-000000 is "stopped by region-\d"/)
  const digests = [...stdout.matchAll(/digest ([0-9a-f]{16})/g)].map(([, digest]) => digest)
  expect([digests.length, new Set(digests).size]).toEqual([3, 1])
  // Both sides of the partition wrote the same machines.
  expect(stdout).toMatch(/10 fields were written concurrently/)
})

test('credits of a copied store are taken over once the user confirms that the original is gone', async () => {
  const directory = temporaryDirectory()
  const secret = join(directory, 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  const start = (file: string) =>
    serve(
      [
        '--name',
        'a',
        '--secret',
        secret,
        '--listen',
        'tcp://127.0.0.1:0',
        '--store',
        `sqlite:${join(directory, file)}`,
      ],
      {},
      ['cluster', 'start'],
    )
  const before = await start('before')
  await fetch(`${before.url}/v1/credits/gpu`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: '{"type":"add","amount":8}',
  })
  expect(await before.stop()).toBe(0)
  cpSync(join(directory, 'before'), join(directory, 'after'))
  const { url, stop } = await start('after')
  expect((await joineryHere(['cluster', 'reclaim', '--url', url])).stderr).toContain('--gone')
  expect(await joineryHere(['cluster', 'reclaim', '--gone', '--url', url])).toMatchObject({
    code: 0,
    stdout: 'gpu  8 held of 8\n',
  })
  expect(await stop()).toBe(0)
})

test.each<[string, (response: ServerResponse) => void]>([
  ['stops', (response) => response.end()],
  ['is killed', (response) => response.destroy()],
])('a watch fails when the node %s', async (_, leave) => {
  const host = createServer((_, response) => {
    response.write('event: vm\ndata: {}\n\n', () => leave(response))
  })
  await once(host.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(host.address() as AddressInfo).port}`
  expect(await joineryHere(['cluster', 'watch', '--url', url])).toEqual({
    code: 2,
    stdout: 'vm  {}\n',
    stderr: expect.stringContaining(`joinery: ${url} stopped responding`),
  })
  host.close()
})

test('an interrupted import reports which records were written', async () => {
  let batches = 0
  const host = createServer((request, response) => {
    request.resume().on('end', () => {
      batches += 1
      const isFull = batches > 1
      const problem = {
        type: 'urn:joinery:error:OVERLOADED',
        code: 'OVERLOADED',
        detail: 'too busy',
        advice: 'Try again.',
      }
      response.writeHead(isFull ? 503 : 200, { 'content-type': 'application/json' })
      response.end(JSON.stringify(isFull ? problem : {}))
    })
  })
  await once(host.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(host.address() as AddressInfo).port}`
  const file = join(temporaryDirectory(), 'inventory')
  writeFileSync(file, Array.from({ length: 1_200 }, (_, i) => `{"id":"vm-${i}"}\n`).join(''))
  const { code, stderr } = await joineryHere(['cluster', 'import', file, '--url', url])
  expect([code, stderr.replaceAll(/^writing .*\n/gm, '')]).toEqual([
    1,
    'joinery: too busy: 500 records were written, up to line 1000; unconfirmed lines: 501 to 1000\n' +
      '  Try again. Then run the same command again: it is safe to write a record twice.\n',
  ])
  host.close()
})

test('commands report errors', async () => {
  const directory = temporaryDirectory()
  const problem = async (...args: string[]): Promise<[number | null, string]> => {
    const { code, stderr } = await joineryHere(['cluster', ...args])
    return [code, stderr.replace(/\n[\s\S]*/, '')]
  }
  const nowhere = ['--url', closedUrl]
  expect(await problem('vms', ...nowhere)).toEqual([2, `joinery: no answer from ${closedUrl}`])
  expect((await problem('vms', '--url', 'nonsense'))[0]).toBe(2)
  expect(await problem('demo', '--regions', '1')).toEqual([2, 'joinery: --regions is out of range'])
  expect(await problem('demo', '--vms', '9')).toEqual([2, 'joinery: --vms is out of range'])
  expect(await problem('start', '--store', 'memory:')).toEqual([2, 'joinery: a node name is required'])
  expect((await problem('import', join(directory, 'none'), ...nowhere))[1]).toMatch(/cannot read/)
  const file = join(directory, 'inventory')
  writeFileSync(file, '{"id":"a"}\n{"name":"b"}\n')
  expect(await problem('import', file, ...nowhere)).toEqual([2, 'joinery: line 2: "id" is missing'])
  expect((await shell('joinery cluster --help')).stdout).toContain('shadow mode')
})
