/** `joinery cluster compare --every` beside a real cluster node. */

import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { closedUrl } from '../../../scripts/vitest/closed-port.ts'
import { section } from '../../core/test/source-tables.ts'
import { driftInstruments } from '../src/commands/cluster/drift/instruments.ts'
import { ANY_PORT, startCluster } from './cluster-node.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

const start = (...args: string[]) => startHere(['cluster', ...args])

function replace(file: string, text: string): void {
  writeFileSync(`${file}.new`, text)
  renameSync(`${file}.new`, file)
}

const textAt = async (url: string): Promise<string> => (await fetch(url)).text()

test('duplicate ids cause a warning, and do not change the exit status', async () => {
  const { file, url } = await startCluster()
  const ask = (command: string) => joineryHere(['cluster', command, file, '--url', url])
  const warning = (pattern: RegExp) => ({ code: 0, stderr: expect.stringMatching(pattern) })
  replace(file, ['id', ...'abcdefghijklmnopqrstuvwaa'].join('\n'))
  expect(await ask('import')).toMatchObject(warning(/same id.*: a\n$/))
  expect(await ask('compare')).toMatchObject(warning(/same id.*: a\n$/))
  await start('compare', file, '--url', url, '--every', '3600').says(/"duplicates":\["a"\]/)
})

test('a mirror follows the file, survives bad exports and removes nothing; without it, drift stays', async () => {
  const { file, node, url } = await startCluster()
  const compare = ['compare', file, '--url', url, '--every', '1', '--metrics-addr', ANY_PORT]
  const mirror = start(...compare, '--mirror')
  await mirror.says(/ENOENT/)
  expect(await textAt(`${await mirror.url()}/metrics`)).not.toContain('drift_vms{')
  replace(file, '{"id":"a","tags":["x"]}\n{"id":"b"}\n')
  await mirror.says(/"missing":2,"changed":0,"extra":0/)
  replace(file, '{"id":"c"}\n{"id":"a","tags":"y"}\n')
  await mirror.says(/line 2: tags must be an array/)
  replace(file, 'id,status,tags:json\na,running,"[""z"",""y""]"\n')
  await mirror.says(/"missing":0,"changed":1,"extra":1,.*"extra":\["b"\]/)
  await mirror.says(/"missing":0,"changed":0,"extra":1/)
  expect(await mirror.stop()).toBe(0)

  const headers = { 'content-type': 'application/json' }
  await fetch(`${url}/v1/vms/a/tags`, { method: 'POST', headers, body: '{"add":["new"],"remove":["y"]}' })
  const watcher = start(...compare)
  await watcher.says(/"compared"/)
  expect((await joineryHere(['cluster', 'vms', '--tag', 'new', '--url', url])).stdout).toMatch(/^a .* new,z\n$/)
  await node.stop()
  await watcher.says(/no answer from/)
  const metrics = await textAt(`${await watcher.url()}/metrics`)
  expect(metrics).toContain('joinery_inventory_drift_vms{kind="changed"} 1\n')
  expect(metrics).toMatch(/joinery_inventory_rounds_total\{outcome="failed"\} [1-9]/)
})

test('a signal ends a round whose node does not respond', async () => {
  const silent = createServer()
  onTestFinished(() => void silent.close())
  await once(silent.listen(0, '127.0.0.1'), 'listening')
  const file = join(temporaryDirectory(), 'inventory')
  replace(file, '{"id":"a"}')
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`
  const watcher = start('compare', file, '--url', url, '--every', '3600')
  await once(silent, 'request')
  expect(await watcher.stop()).toBe(0)
})

test.each([
  ['- --every 1', 'standard input'],
  ['file --every 0', 'out of range'],
  ['file --every 1 --url nonsense', 'is not a URL'],
  ['file --metrics-addr :0', 'requires --every'],
])('compare %s is refused', async (args, message) => {
  const finished = await joineryHere(['cluster', 'compare', '--url', closedUrl, ...args.split(' ')])
  expect(finished).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
})

test('docs/reference/metrics.md lists all metrics (JOINERY_UPDATE_DOCS=1 updates it)', () => {
  const rows = driftInstruments.map(
    ({ name, type, label, help }) => `| \`${name}\` | ${type} | ${label ? `\`${label}\`` : ''} | ${help} |`,
  )
  const lines = ['| Metric | Type | Labels | Meaning |', '|---|---|---|---|', ...rows]
  const { found, expected } = section(
    'reference/metrics.md',
    'packages/cli/src/commands/cluster/drift/instruments.ts',
    lines,
  )
  expect(found).toBe(expected)
})

test.each([
  ['"ipAddress":"a","cpuCores":1', '"ipAddress":null,"cpuCores":null,"metadata":null'],
  ['"tags":["x"]', '"tags":null'],
  ['"metadata":{"constructor":1}', '"metadata":{"constructor":null}'],
  ['"metadata":{"__proto__":1}', '"metadata":{"__proto__":null}'],
])(
  'a mirror writes %s, and null clears it',
  async (...versions) => {
    const { file, url } = await startCluster()
    const compare = async (...flags: string[]) =>
      (await joineryHere(['cluster', 'compare', file, '--url', url, ...flags])).code
    for (const fields of versions) {
      replace(file, `{"id":"m",${fields}}`)
      expect([await compare(), await compare('--mirror'), await compare()]).toEqual([1, 0, 0])
    }
  },
  120_000,
)

test('a repeated --tag requires all tags', async () => {
  const { file, url } = await startCluster()
  replace(file, '{"id":"a","tags":["x"]}\n{"id":"b","tags":["x","y"]}\n{"id":"c","tags":["y"]}')
  await joineryHere(['cluster', 'import', file, '--url', url])
  expect((await joineryHere(['cluster', 'vms', '--tag', 'x', '--tag', 'y', '--url', url])).stdout).toMatch(/^b .*\n$/)
})
