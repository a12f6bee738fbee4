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
    return { ...host, address, ready, run: (...args: string[]) => joineryHere([kind, ...args, ...target]) }
  }
}

test.each([
  ['node', 'ls'],
  ['cluster', 'vms'],
  ['catalog', 'ls'],
] as const)('a %s warns until it has synced, and forgets a node on request', async (kind, list) => {
  const start = await starter(kind)
  const { address: seed, stop } = await start('a')
  await stop()
  const b = await start('b', { seed })
  expect(await b.ready()).toEqual({ status: 'ready', sync: 'never-synced' })
  expect(await b.run(list)).toEqual({
    code: 0,
    stdout: '',
    stderr: expect.stringMatching(/^Warning: .* has never synced.*\n$/),
  })
  if (kind === 'cluster') expect(await b.run('export')).toMatchObject({ code: 2, stdout: '' })
  const a = await start('a', { listen: seed })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  expect((await b.run(list)).stderr).toBe('')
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

test('with --require-sync, a node is not ready and stores no document until it has synced', async () => {
  const start = await starter('node')
  const { address: seed, stop } = await start('a')
  await stop()
  const b = await start('b', { seed, variables: { REQUIRE_SYNC: 'true' } })
  expect(await b.ready()).toMatchObject({ status: 503, code: 'NOT_SYNCED' })
  expect((await b.run('set', 'd', INCREMENT)).stderr).toContain('NOT_SYNCED')
  await start('a', { listen: seed })
  await expect.poll(b.ready).toEqual({ status: 'ready' })
  expect(await b.run('ls')).toEqual({ code: 0, stdout: '', stderr: '' })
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
  await expect.poll(a.ready).toEqual({ status: 'ready' })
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
