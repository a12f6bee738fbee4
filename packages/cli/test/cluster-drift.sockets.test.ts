/** `joinery cluster compare --every` beside a real cluster node. */

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedUrl } from '../../../scripts/vitest/closed-port.ts'
import { section } from '../../core/test/source-tables.ts'
import { driftInstruments } from '../src/cluster/drift/instruments.ts'
import { run } from '../src/program.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const ANY_PORT = '127.0.0.1:0'

/** Runs a cluster command in this process until it is stopped. */
function start(...args: string[]) {
  let text = ''
  let signal = (_: NodeJS.Signals): void => {}
  const output = {
    write(data: unknown) {
      text += data
    },
    drained: async () => {},
    isTTY: false,
  }
  const onSignal = (handle: typeof signal): void => {
    signal = handle
  }
  const platform = { random: randomBytes, nowMs: Date.now, exit: () => {}, version: '0' }
  const exited = run(['cluster', ...args], { ...platform, variables: {}, stdout: output, stderr: output, onSignal })
  const stop = (): Promise<number> => {
    signal('SIGTERM')
    return exited
  }
  onTestFinished(async () => void (await stop()))
  const says = async (pattern: RegExp): Promise<string> => {
    await vi.waitFor(() => expect(text).toMatch(pattern), 60_000)
    return pattern.exec(text)?.[0] as string
  }
  return { stop, says, url: () => says(/http:\/\/127\.0\.0\.1:\d+/) }
}

function replace(file: string, text: string): void {
  writeFileSync(`${file}.new`, text)
  renameSync(`${file}.new`, file)
}

const textAt = async (url: string): Promise<string> => (await fetch(url)).text()

test('a mirror follows the file, survives bad exports and removes nothing; without it, drift stays', async () => {
  const directory = temporaryDirectory()
  const [file, secret] = [join(directory, 'inventory'), join(directory, 'secret')]
  await joineryHere(['node', 'keygen', '--secret', secret])
  const addresses = ['--listen', `tcp://${ANY_PORT}`, '--addr', ANY_PORT]
  const node = start('start', '--name', 'a', '--secret', secret, '--store', 'memory:', ...addresses)
  const url = await node.url()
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
}, 120_000)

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
  const { found, expected } = section('reference/metrics.md', 'packages/cli/src/cluster/drift/instruments.ts', lines)
  expect(found).toBe(expected)
})
