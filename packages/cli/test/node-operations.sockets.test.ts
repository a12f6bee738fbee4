/** What operators do with running nodes, and what the commands tell them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { startHere } from './start-here.ts'

const INCREMENT = '{"path":["n"],"of":"pncounter","type":"increment","by":1}'

/** Creates keys for the nodes `a` and `b`. Each node that is started joins the previous one. */
async function site() {
  const root = temporaryDirectory()
  const at = (name: string): string => join(root, name)
  for (const name of 'ab') {
    const { stdout } = await joineryHere(['node', 'keygen', '--key', at(`${name}.key`)])
    for (const list of ['nodes', `only-${name}`]) writeFileSync(at(list), `${name} ${stdout}`, { flag: 'a' })
  }
  let seed: string[] = []
  const start = async (
    name: string,
    { command = ['node', 'start'], store = `sqlite:${at(name)}`, variables = {} } = {},
  ) => {
    const identity = [
      command[0] === 'catalog' ? '--node-id' : '--name',
      name,
      '--key',
      at(`${name}.key`),
      '--nodes',
      at('nodes'),
    ]
    const node = startHere(
      [...command, ...identity, ...seed, '--store', store, '--listen', 'tcp://127.0.0.1:0'],
      variables,
    )
    seed = ['--join', await node.says(/(?<= )tcp:\/\/[\d.:]+/)]
    const run = (...args: string[]) => joineryHere([...args, '--store', store])
    return { ...node, run, text: async (...args: string[]) => (await run('node', ...args)).stdout }
  }
  return { at, start }
}

test.each(['sqlite', 'leveldb'])(
  '%s: a node is backed up while it writes, and catches up after a restore',
  async (kind) => {
    const { at, start } = await site()
    const a = await start('a', { store: `${kind}:${at('a')}` })
    await start('b')
    const write = () => a.run('node', 'set', 'd', INCREMENT, '--replicated')
    await write()
    const [backup] = await Promise.all([a.run('backup', at('archive')), write().then(write)])
    expect(backup).toMatchObject({ code: 0, stdout: expect.stringContaining('1 documents') })
    expect((await a.run('compact')).stderr).toContain('STORE_LOCKED')
    await write()
    await a.stop()
    const store = `${kind}:${at('new')}`
    const { stderr } = await joineryHere(['restore', at('archive'), '--store', store])
    expect(stderr).toContain('the store of a node')
    expect(stderr).not.toMatch(/server|webhook|roles/)
    const marked = await joineryHere(['mark-restored', '--store', store])
    expect(marked.stderr).toContain('the store of a node')
    expect(marked.stderr).not.toMatch(/server|claim-files|roles/)
    const restored = await start('a', { store })
    await restored.text('set', 'd', INCREMENT)
    await expect.poll(() => restored.text('get', 'd', '--json')).toBe('{"n":5}\n')
  },
  120_000,
)

test.each(['node start', 'cluster start --addr 127.0.0.1:0', 'catalog serve --addr 127.0.0.1:0'])(
  '%s warns of an invalid variable, and serves backups',
  async (command) => {
    const { at, start } = await site()
    const a = await start('a', { command: command.split(' '), variables: { GOSSIP_INTERVAL: '5s' } })
    await a.says(/GOSSIP_INTERVAL.*using the default/)
    expect(await a.run('backup', at('archive'))).toMatchObject({ code: 0 })
  },
  120_000,
)

test('a node starts even if it cannot serve backups', async () => {
  const { at, start } = await site()
  writeFileSync(at('a.node.control'), 'another file')
  const a = await start('a')
  await a.says(/no backup socket/)
  expect((await a.run('backup', at('archive'))).stderr).toContain('STORE_LOCKED')
})

test('status, set and ls explain the state of a rule with one copy', async () => {
  const { at, start } = await site()
  const a = await start('a', { store: `leveldb:${at('a')}` })
  const b = await start('b', { command: ['node', 'start', '--region', 'eu'] })
  for (const name of ['kept', 'deleted', 'eu/1']) await a.text('set', name, INCREMENT, '--replicated')
  await a.text('rm', 'deleted')
  await a.text('place', 'eu/*', '--region', 'eu', '--copies', '1')
  await a.says(/handover finished/)
  expect(await a.text('status')).toMatch(/documents +1,.*residue +the content .* is erased, but their names/s)
  for (const node of [a, b]) {
    expect((await node.run('node', 'set', 'eu/1', INCREMENT, '--replicated')).stderr).toMatch(
      /only one owner.*NODE_NOT_REPLICATED/,
    )
  }
  expect(await a.text('get', 'eu/1', '--json')).toBe('{"n":3}\n')
  await b.stop()
  const stderr = expect.stringContaining('of eu/* (256 shards), because b did not respond')
  expect(await a.run('node', 'ls')).toEqual({ code: 1, stdout: 'kept\n', stderr })
})

test('a node reports that the author of the rules is not a signer, and recovers when it is added', async () => {
  const { at, start } = await site()
  const command = ['node', 'start', '--sign', '--anti-entropy-interval', '200']
  const a = await start('a', { command })
  await a.text('place', 'eu/*')
  const b = await start('b', { command: [...command, '--signers', at('only-b')] })
  await b.says(/"signer":"a".*placement rules/)
  expect(await b.text('status')).toContain('placement rules by a: add its key')
  writeFileSync(at('only-b'), readFileSync(at('nodes')))
  await expect.poll(() => b.text('place')).toContain('eu/*')
  expect(await b.text('status')).not.toContain('add its key')
})

test('a change of a rule prints its plan and warns of confined data; a dry run changes nothing', async () => {
  const { start } = await site()
  const a = await start('a', { variables: { REGION: 'eu' } })
  await start('b', { variables: { REGION: 'asia' } })
  await a.run('node', 'set', 'd', INCREMENT, '--replicated')
  await a.run('node', 'place', 'eu/*', '--copies', '1', '--region', 'eu', '--confined')
  const widen = (...flags: string[]) => a.run('node', 'place', 'eu/*', '--copies', '2', ...flags)
  const stdout = 'plan  eu/*  moves 256 of 256 shards, from 1 to 2 copies, enters asia\n'
  const stderr = 'Warning: the documents of "eu/*" were confined to eu, and are copied to b (asia)\n'
  expect(await widen('--dry-run')).toEqual({ code: 0, stdout, stderr })
  expect(await a.text('place')).toContain('(confined)')
  expect(await widen()).toEqual({ code: 0, stdout: expect.stringContaining(stdout), stderr })
  await a.says(/a placement rule was relaxed/)
})
