/** What nodes, clusters and catalogs say while they lack data. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

const ANY_PORT = '127.0.0.1:0'
const INCREMENT = '{"path":["n"],"of":"pncounter","type":"increment","by":1}'

const kinds = {
  node: { command: ['node', 'start', '--http', ANY_PORT], name: '--name', join: '--join' },
  cluster: { command: ['cluster', 'start', '--addr', ANY_PORT], name: '--name', join: '--join' },
  catalog: { command: ['catalog', 'serve', '--addr', ANY_PORT], name: '--node-id', join: '--peers' },
}

async function starter(kind: keyof typeof kinds) {
  const root = temporaryDirectory()
  const secret = join(root, 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  const { command, name: nameFlag, join: joinFlag } = kinds[kind]
  return async (name: string, { seed = '', listen = `tcp://${ANY_PORT}`, variables = {}, disk = name } = {}) => {
    const store = `sqlite:${join(root, disk)}`
    const flags = [nameFlag, name, '--secret', secret, '--store', store, '--listen', listen]
    const host = startHere([...command, ...flags, ...(seed ? [joinFlag, seed] : [])], variables)
    const [url, address] = [await host.url(), await host.says(/(?<= )tcp:\/\/[\w.:]+/)]
    const target = { node: ['--store', store], cluster: ['--url', url], catalog: ['--peer', url] }[kind]
    const ready = async () => await (await fetch(`${url}/readyz`)).json()
    const keys = (...args: string[]) => joineryHere(['keys', ...args, '--store', store])
    return { ...host, url, address, ready, keys, run: (...args: string[]) => joineryHere([kind, ...args, ...target]) }
  }
}

test.each([
  ['node', 'ls'],
  ['cluster', 'vms'],
  ['catalog', 'ls'],
] as const)('a %s refuses requests until it has synced, and forgets a node on request', async (kind, list) => {
  const start = await starter(kind)
  const { address: seed, stop } = await start('a')
  await stop()
  const b = await start('b', { seed })
  expect(await b.ready()).toMatchObject({ status: 503, code: 'NOT_SYNCED' })
  expect(await b.run(list)).toMatchObject({ stdout: '', stderr: expect.stringContaining('NOT_SYNCED') })
  expect((await b.run('roster')).code).toBe(0)
  const a = await start('a', { listen: seed })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  expect((await b.run(list)).stderr).toBe('')
  await expect.poll(async () => (await b.run('may-stop')).stdout).toBe('The node may be stopped.\n')
  expect((await b.run('forget', 'a')).stderr).toContain('"a" is running')
  await a.stop()
  await expect.poll(async () => (await b.run('forget', 'a')).code).toBe(0)
  expect((await b.run('roster')).stdout).toBe(`b  default  ${b.address}  up\n`)
})

test.each(['cluster', 'catalog'] as const)('a %s plans, makes and removes a rule', async (kind) => {
  const start = await starter(kind)
  const a = await start('a')
  const b = await start('b', { seed: a.address })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  const rules = async () => JSON.parse((await b.run('place', '--json')).stdout).placement?.rules ?? []
  expect(await a.run('place', '--copies', '1', '--dry-run')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('shards'),
  })
  expect(await rules()).toEqual([])
  await a.run('place', '--copies', '1')
  await expect.poll(rules).toMatchObject([{ copies: 1 }])
  await a.run('retire', 'b')
  await expect.poll(rules).toMatchObject([{ owned: 0 }])
  await a.run('unplace')
  await expect.poll(rules).toEqual([])
})

test('a node counts its tombstones, and refuses to rejoin unless it is fenced', async () => {
  const a = await (await starter('node'))('a', { variables: { KEEP_DELETED: '7d' } })
  await a.run('set', 'd', INCREMENT)
  await a.run('rm', 'd')
  expect((await a.run('status')).stdout).toContain('\n  deleted    tombstones: 1\n')
  expect((await a.run('metrics')).stdout).toContain('\njoinery_node_tombstones 1\n')
  expect((await a.run('rejoin')).stderr).toContain('the node is not fenced')
})

test.each([
  ['cluster', ['export']],
  ['catalog', ['export', '-']],
] as const)(
  'a restarted %s says that it is behind, and refuses an export, until a peer responds',
  async (kind, words) => {
    const start = await starter(kind)
    const a = await start('a')
    const first = await start('b', { seed: a.address })
    await expect.poll(first.ready).toEqual({ status: 'ready' })
    await Promise.all([a.stop(), first.stop()])
    const b = await start('b', { listen: first.address })
    expect(await b.ready()).toEqual({ status: 'ready', sync: 'catching-up' })
    expect(await b.run(...words)).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('not caught up'),
    })
    expect(await b.run('may-stop')).toMatchObject({ code: 2, stderr: expect.stringContaining('caught up: a') })
    await start('a', { listen: a.address })
    await expect.poll(async () => (await b.run('may-stop')).code).toBe(0)
    await expect.poll(async () => (await b.run(...words)).code).toBe(0)
  },
)

test('a cluster without peers and without data has nothing to export', async () => {
  const a = await (await starter('cluster'))('a')
  expect(await a.run('export')).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('--join') })
})

test('keys are managed through a running node, and are in effect on all nodes and on a replaced one', async () => {
  const start = await starter('cluster')
  const a = await start('a')
  const b = await start('b', { seed: a.address })
  const { id, key } = JSON.parse((await a.keys('create', '--tenant', 'node', '--json')).stdout)
  const statusAt = async ({ url }, headers = {}) => (await fetch(`${url}/v1/vms`, { headers })).status
  await expect.poll(() => statusAt(b)).toBe(401)
  await b.stop()
  const replaced = await start('b', { seed: a.address, disk: 'empty' })
  expect([401, 503]).toContain(await statusAt(replaced))
  await expect.poll(() => statusAt(replaced, { 'x-api-key': key })).toBe(200)
  expect((await replaced.keys('list')).stdout).toContain(id)
  await replaced.keys('revoke', id)
  await expect.poll(() => statusAt(a, { 'x-api-key': key })).toBe(401)
})

test('a write says how many nodes have it, and waits for a second one only while that is connected', async () => {
  const start = await starter('catalog')
  const a = await start('a')
  const b = await start('b', { seed: a.address })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"size":1}' }
  const copiesOf = async (path: string) => (await fetch(`${a.url}/images/add/${path}`, init)).headers.get('x-copies')
  await expect.poll(() => copiesOf(crypto.randomUUID())).toBe('2')
  expect(await copiesOf('quick?ack=stored')).toBe('1')
  await b.stop()
  expect(await copiesOf('alone')).toBe('1')
})

test.each(['node', 'catalog'] as const)('a %s refuses changes that give up copies or data', async (kind) => {
  const start = await starter(kind)
  const a = await start('a')
  const b = await start('b', { seed: a.address })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  const place = (copies: string) => a.run('place', ...(kind === 'node' ? ['*'] : []), '--copies', copies)
  expect((await place('3')).stderr).toContain('would get only 2 of 3 copies')
  expect((await place('2')).code).toBe(0)
  expect((await a.run('retire', 'b')).stderr).toContain('would get only 1 of 2 copies')
  expect((await place('1')).code).toBe(0)
  const shown = kind === 'node' ? 'status' : 'place'
  await expect.poll(async () => (await a.run(shown)).stdout).not.toContain('handover')
  await b.stop()
  expect((await a.run('retire', 'b')).stderr).toContain('b may have the data')
  expect(await a.run('retire', 'b', '--accept-loss')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('given up'),
  })
})

test('a node that joins only itself, under another address, is standalone', async () => {
  const start = await starter('node')
  const { address, stop } = await start('a')
  await stop()
  const a = await start('a', {
    listen: address,
    seed: address,
    variables: { ADVERTISE: address.replace('127.0.0.1', 'localhost') },
  })
  await expect.poll(a.ready).toEqual({ status: 'ready', sync: 'standalone' })
})

test('lost shards are reported on other nodes until the loss is accepted', async () => {
  const start = await starter('node')
  const a = await start('a')
  const b = await start('b', { seed: a.address })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  await a.run('place', 'log/*', '--nodes', 'b')
  await a.run('set', 'log/1', INCREMENT)
  await expect.poll(async () => (await a.run('status')).stdout).not.toContain('handover')
  await b.says(/placement updated/)
  await expect.poll(async () => (await b.run('status')).stdout).not.toContain('receiving')
  await b.stop()
  const empty = await start('b', { seed: a.address, disk: 'empty' })
  await a.says(/its copies are lost[\s\S]*shards are lost/)
  expect((await a.run('ls')).stderr).toContain('shards were lost with the former store of b (1)')
  expect((await a.run('metrics')).stdout).toContain('\njoinery_node_shards_lost 1\n')
  await empty.run('accept-loss')
  await expect.poll(async () => (await a.run('ls')).stderr).toBe('')
})
