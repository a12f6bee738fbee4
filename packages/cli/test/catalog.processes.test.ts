// Release test: starts many processes.
/** `joinery catalog`: commands for one node, for two nodes, and errors. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts, selfSigned } from '@joinery/test-servers'
import { describe, expect, test } from 'vitest'
import { closedAddress, closedUrl } from '../../../scripts/vitest/closed-port.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { begin } from './data-helpers.ts'
import { command, joinery, joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'

/** Starting and connecting processes can take long on a busy machine. */
const PATIENCE_MS = 120_000

async function node(name: string, directory: string, ...more: string[]): Promise<Serving> {
  return await serve(['--node-id', name, '--data', join(directory, name), '--log-level', 'error', ...more], {}, [
    'catalog',
    'serve',
  ])
}

async function catalog(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await joineryHere(['catalog', ...args])
  expect([code, stderr], args.join(' ')).toEqual([0, ''])
  return stdout
}

/** Waits until commands no longer warn that the node has never synced. */
async function synced({ url }: { readonly url: string }): Promise<void> {
  await expect.poll(async () => (await fetch(`${url}/readyz`)).json()).toEqual({ status: 'ready' })
}

test('queries a node, transfers deltas between two nodes, and compares them', async () => {
  const directory = temporaryDirectory()
  const [a, b] = [await node('a', directory), await node('b', directory)]
  const [atA, atB] = [a, b].map(({ url }) => ['--peer', url]) as [string[], string[]]
  await catalog('add', 'snapshots/snap 1', '{"size":3,"status":"new"}', ...atA)
  await catalog('set', 'snapshots/snap 1', '{"status":"done"}', ...atA)
  await catalog('add', 'images/debian', ...atA)
  await catalog('add', 'images/other', '{"size":9}', ...atB)
  expect(await catalog('ls', ...atA)).toBe('images/debian  {}\nsnapshots/snap 1  {"size":3,"status":"done"}\n')
  expect(await catalog('ls', 'images', '--json', ...atA)).toBe('{"type":"images","id":"debian","metadata":{}}\n')
  expect(await catalog('query', 'size>1', '--fields', 'size', ...atA)).toBe('snapshots/snap 1  {"size":3}\n')
  expect(JSON.parse(await catalog('get', 'snapshots/snap 1', '--explain', ...atA))).toMatchObject({
    metadata: { size: 3 },
    explain: { fields: { size: { node: 'a', overrode: [] } } },
  })

  const differing = await joineryHere(['catalog', 'verify', b.url, ...atA])
  expect(differing.code).toBe(1)
  expect(differing.stdout).toBe(
    [
      'images/debian  {} here, nothing there',
      'images/other  nothing here, {"size":9} there',
      'snapshots/snap 1  {"size":3,"status":"done"} here, nothing there',
      '0 entries are the same, 3 differ',
      '',
    ].join('\n'),
  )
  expect(await catalog('sync', b.url, ...atA)).toBe('4 deltas there, 2 back\n')
  expect(await catalog('verify', b.url, ...atA)).toBe('3 entries are the same, 0 differ\n')
  await catalog('rm', 'images/debian', ...atB)
  expect(await catalog('sync', b.url, ...atA)).toBe('0 deltas there, 1 back\n')
  for (const id of ['snap2', 'snap10']) await catalog('add', `images/${id}`, ...atA)
  await catalog('add', 'images/snap10', ...atB)
  expect((await joineryHere(['catalog', 'verify', b.url, ...atA])).stdout).toBe(
    'images/snap2  {} here, nothing there\n3 entries are the same, 1 differ\n',
  )
  await catalog('rm', 'images/snap2', ...atA)
  await catalog('rm', 'images/snap10', ...atA)
  await catalog('rm', 'images/snap10', ...atB)
  await catalog('sync', b.url, ...atA)
  expect(await catalog('ls', 'images', ...atA)).toBe('images/other  {"size":9}\n')
  expect(await catalog('sync', b.url, ...atA)).toBe('0 deltas there, 0 back\n')
  expect(await Promise.all([a.stop(), b.stop()])).toEqual([0, 0])
})

test('an import restores an export in every format; an invalid file adds nothing', async () => {
  const directory = temporaryDirectory()
  const [a, b] = [await node('a', directory), await node('b', directory)]
  const [atA, atB] = [a, b].map(({ url }) => ['--peer', url]) as [string[], string[]]
  const file = join(directory, 'entries.csv')
  writeFileSync(file, 'id;Status;size:json\r\n..5;läuft;7\r\nsnap 2;done;\r\nsnap 2;late;"""007"""\r\n')
  expect(await catalog('import', file, '--type', 'snapshots', ...atA)).toBe('2 entries written\n')
  await catalog('add', 'images/=1', '{"none":null,"tags":["a",1]}', ...atA)
  const all = await catalog('ls', '--json', ...atA)
  expect(all).toContain('{"type":"snapshots","id":"snap 2","metadata":{"Status":"late","size":"007"}}')
  const out = (name: string): string => join(directory, name)
  for (const name of ['out', 'out.json', 'out.csv.gz']) expect(await catalog('export', out(name), ...atA)).toBe('')
  expect(readFileSync(out('out'), 'utf8')).toBe(all)
  expect(JSON.parse(readFileSync(out('out.json'), 'utf8'))).toEqual(
    all
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  )
  expect(await catalog('export', '--type', 'images', ...atA)).toBe(`${all.split('\n')[1]}\n`)
  for (const wrong of ['{"type":"images","id":".."}', '{"id":"x"}', '{"type":"images","id":"x","size":1}']) {
    writeFileSync(file, `{"type":"images","id":"right"}\n${wrong}\n`)
    expect(await joineryHere(['catalog', 'import', file, ...atB])).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^joinery: line 2: /),
    })
  }
  expect(await catalog('ls', ...atB)).toBe('')
  expect(await catalog('import', out('out.csv.gz'), ...atB)).toBe('3 entries written\n')
  expect(await catalog('ls', '--json', ...atB)).toBe(all)
  await Promise.all([a.stop(), b.stop()])
})

test('an import takes many entries, and those that have outgrown one write', async () => {
  const directory = temporaryDirectory()
  const a = await node('a', directory)
  const file = join(directory, 'entries')
  const fields = (length: number, value: string) =>
    Object.fromEntries(Array.from({ length }, (_, i) => [`f${i}`, value]))
  const all = [fields(300, 'x'), fields(3, 'x'.repeat(100_000)), ...Array.from({ length: 1_000 }, () => ({}))]
  const entries = all.map((metadata, i) => ({ type: 'images', id: `${1_000 + i}`, metadata }))
  writeFileSync(file, JSON.stringify(entries))
  expect(await catalog('import', file, '--peer', a.url)).toBe('1002 entries written\n')
  expect(JSON.parse(await catalog('export', '--format', 'json', '--peer', a.url))).toEqual(entries)
  await a.stop()
})

test('transfers everything to a node that lost its data and kept its name', async () => {
  const directory = temporaryDirectory()
  const [a, b] = [await node('a', directory), await node('b', directory)]
  await catalog('add', 'images/debian', '--peer', a.url)
  expect(await catalog('sync', b.url, '--peer', a.url)).toBe('1 deltas there, 0 back\n')
  await b.stop()
  const anew = await node('b', join(directory, 'new'))
  expect(await catalog('sync', anew.url, '--peer', a.url)).toBe('1 deltas there, 0 back\n')
  expect(await catalog('ls', '--peer', anew.url)).toBe('images/debian  {}\n')
  await Promise.all([a.stop(), anew.stop()])
})

test('a second process on the same data gets the id of the first one, and the data stays', async () => {
  const directory = temporaryDirectory()
  const a = await node('a', directory)
  await catalog('add', 'images/i', '{"x":1}', '--peer', a.url)
  const data = join(directory, 'a')
  const second = await joinery(['catalog', 'serve', '--node-id', 'b', '--data', data, '--addr', '127.0.0.1:0'])
  expect(second.code).toBe(1)
  expect(second.stderr).toContain(`the data is locked by process ${a.child.pid} (STORE_LOCKED)`)
  expect(readFileSync(join(data, 'owner.pid'), 'utf8')).toBe(`${a.child.pid}\n`)
  a.signal('SIGKILL')
  await a.exited
  const again = await node('a', directory, '--index', 'x')
  expect(await catalog('query', 'x:1', '--peer', again.url)).toBe('images/i  {"x":1}\n')
  expect(await again.stop()).toBe(0)
  expect(existsSync(data)).toBe(true)
})

test(
  'data that cannot be read is reported, and on request put aside and fetched from the others',
  async () => {
    const directory = temporaryDirectory()
    const secret = join(directory, 'secret')
    await joineryHere(['node', 'keygen', '--secret', secret])
    const [portA, portB] = await freePorts(2)
    const link = (own: number | undefined, other: number | undefined): string[] => [
      ...['--secret', secret, '--listen', `tcp://127.0.0.1:${own}`, '--peers', `tcp://127.0.0.1:${other}`],
    ]
    const a = await node('a', directory, ...link(portA, portB))
    const b = await node('b', directory, ...link(portB, portA))
    await synced(a)
    for (let i = 0; i < 20; i += 1) await catalog('add', `images/i${i}`, `{"x":${i}}`, '--peer', a.url)
    await equal(a, b)
    await b.stop()
    const database = join(directory, 'b', 'joinery-leveldb-1')
    for (const name of readdirSync(database)) {
      if (/^(MANIFEST|CURRENT)/.test(name)) writeFileSync(join(database, name), 'not what it was')
    }
    const args = ['catalog', 'serve', '--node-id', 'b', '--data', join(directory, 'b'), '--addr', '127.0.0.1:0']
    const refused = await joinery(args)
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('(STORE_FORMAT)')])
    const alone = await joinery([...args, '--rebuild'])
    expect([alone.code, alone.stderr]).toEqual([2, expect.stringContaining('--peers')])
    const again = await node('b', directory, ...link(portB, portA), '--rebuild')
    await equal(a, again)
    await synced(again)
    expect(await catalog('ls', 'images', '--peer', again.url)).toContain('images/i19  {"x":19}')
    expect(readdirSync(directory).some((name) => name.startsWith('b.damaged-'))).toBe(true)
    await Promise.all([a.stop(), again.stop()])
  },
  PATIENCE_MS * 2,
)

test('with keys and a certificate, only requests with a key over TLS are accepted', async () => {
  const directory = temporaryDirectory()
  const tls = selfSigned()
  for (const [name, text] of Object.entries(tls)) writeFileSync(join(directory, name), text)
  await begin(`leveldb:${join(directory, 'a')}`)
  const made = await joineryHere([
    'keys',
    'create',
    '--tenant',
    'catalog',
    '--json',
    '--store',
    `leveldb:${join(directory, 'a')}`,
  ])
  const { key } = JSON.parse(made.stdout) as { readonly key: string }
  // The file has the encoding of a Windows editor.
  writeFileSync(join(directory, 'cert'), `\ufeff${readFileSync(join(directory, 'cert'), 'utf8')}`)
  const a = await node('a', directory, '--tls-cert', join(directory, 'cert'), '--tls-key', join(directory, 'key'))
  expect(a.url).toMatch(/^https:/)
  const curl = async (path: string, ...more: string[]): Promise<string> => {
    const trusted = ['-s', '--cacert', join(directory, 'cert'), '-o', '/dev/null', '-w', '%{http_code}']
    return (await command('curl', [...trusted, ...more, `${a.url}${path}`])).stdout
  }
  expect(await curl('/healthz')).toBe('200')
  expect(await curl('/images/add/i', '-X', 'POST')).toBe('401')
  expect(await curl('/images/add/i', '-X', 'POST', '-H', `X-API-Key: ${key}`)).toBe('201')
  expect(await curl('/crdt/delta')).toBe('401')
  expect(await curl('/images/i', '-H', `X-API-Key: ${key}`)).toBe('200')
  expect(await a.stop()).toBe(0)
})

/** Resolves when both nodes have the same entries, and at least one. */
async function equal(a: Serving, b: Serving): Promise<void> {
  const versions = async ({ url }: Serving): Promise<string> => {
    const status = (await (await fetch(`${url}/catalog/status`)).json()) as { readonly versions: object }
    return JSON.stringify(status.versions)
  }
  await until(async () => {
    const [one, other] = await Promise.all([a, b].map(versions))
    return one === other && one !== '{}'
  }, 'equal nodes')
}

describe('reports errors with advice', () => {
  test.each([
    [['serve'], 'a node name is required'],
    [['serve', '--node-id', '', '--store', 'memory:'], 'a node name is required'],
    [['serve', '--node-id', 'a', '--peers', `tcp://${closedAddress}`], '--peers needs a way to authenticate nodes'],
    [['serve', '--node-id', 'a', '--data', 'x', '--store', 'memory:'], 'cannot be used together'],
    [['serve', '--node-id', 'a', '--store', 'nothing'], 'is not a store'],
    [['get', 'volumes/x'], 'is not a valid entry name'],
    [['add', 'images/x', '[1]'], 'metadata is a JSON object'],
    [['ls', '--peer', 'nowhere'], 'is not a URL'],
    [['ls', '--peer', closedUrl], `no answer from ${closedUrl}`],
  ])('joinery catalog %j', async (args, message) => {
    const { code, stderr } = await joineryHere(['catalog', ...args])
    expect(code).toBe(2)
    expect(stderr).toContain(message)
  })

  test('prints the error code of the node', async () => {
    const a = await node('a', temporaryDirectory())
    const { code, stderr } = await joineryHere(['catalog', 'get', 'images/none', '--peer', a.url])
    expect(code).toBe(1)
    expect(stderr).toContain('CATALOG_NOT_FOUND')
    expect(await a.stop()).toBe(0)
  })
})
