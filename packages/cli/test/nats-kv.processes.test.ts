// Release test: waits for many outages of NATS.
/** `joinery nats-kv`: processes, flags and scripts, and agents that are killed while users write. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { entriesOf, openBucket, siteStatus, verifySites, withConnection, writeAll } from '@joinery/nats-kv'
import { freePorts, type NatsSites, type RefusingServer, startNatsSites, startRefusing } from '@joinery/test-servers'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { command, joineryHere, ROOT, type Running, spawnJoinery, temporaryDirectory } from './joinery.ts'

const isSoak = process.env.JOINERY_SOAK !== undefined
const KILLS = isSoak ? 100 : 2

describe('two sites', () => {
  let servers: NatsSites

  beforeAll(async () => {
    servers = await startNatsSites({ leaves: ['a', 'b'] })
  })

  afterAll(async () => {
    await servers?.remove()
  })

  async function agent(index: number, more: readonly string[] = [], ready = /the agent is ready/): Promise<Running> {
    const { name, url } = servers.leaves[index] as NatsSites['leaves'][number]
    const place = ['--nats-url', url, '--node-id', `site-${name}`, '--peer-domains', 'a,b', '--log-format=json']
    const running = spawnJoinery(['nats-kv', 'sync', ...place, ...more])
    await running.says(ready)
    return running
  }

  const url = (index: number): string => servers.leaves[index]?.url as string
  const statusOf = (index: number) => withConnection({ servers: url(index) }, (site) => siteStatus(site, 'config'))

  it.each([
    ['single operations', []],
    ['batches', ['--batch']],
  ])('lose no writes while their agents are killed repeatedly, with %s', async (_, flags) => {
    const agents = [await agent(0, flags), await agent(1, flags)]
    const areBatching = () => Promise.all([0, 1].map(async (index) => (await statusOf(index)).agent?.isBatching))
    let isWriting = true
    const written: number[] = []
    const users = [0, 1].map((index) =>
      withConnection({ servers: url(index) }, async (site) => {
        const bucket = await openBucket(site, 'config')
        for (let i = 0; isWriting; i += 1) {
          // Keys that only one site writes, whose last value must arrive everywhere, and shared keys.
          const own = { key: `own.${index}.${i % 50}`, value: `${i}` }
          const shared = { key: `shared.${i % 20}`, value: i % 4 === 0 ? null : `${index} ${i}` }
          await writeAll(
            bucket,
            (async function* () {
              yield* [own, shared]
            })(),
          )
          written[index] = i
        }
      }),
    )
    for (let i = 0; i < KILLS; i += 1) {
      if (flags.length > 0) await expect.poll(areBatching).toEqual([true, true])
      await pace(50 + 97 * (i % 5))
      const at = i % 2
      agents[at]?.child.kill('SIGKILL')
      await agents[at]?.exited
      agents[at] = await agent(at, flags)
    }
    isWriting = false
    await Promise.all(users)
    await withConnection({ servers: url(0) }, (a) =>
      withConnection({ servers: url(1) }, async (b) => {
        await expect.poll(async () => (await verifySites(a, b, 'config')).differences).toEqual([])
        for (const site of [a, b]) {
          const values = new Map<string, string>()
          for await (const entry of entriesOf(await openBucket(site, 'config'))) values.set(entry.key, entry.string())
          for (const [index, last = 0] of written.entries()) {
            for (let i = Math.max(0, last - 49); i <= last; i += 1) {
              expect(values.get(`own.${index}.${i % 50}`)).toBe(`${i}`)
            }
          }
        }
      }),
    )
    for (const { child, exited } of agents) {
      child.kill('SIGTERM')
      expect((await exited).code).toBe(0)
    }
  })

  it('replicate through a standby after an agent is killed', async () => {
    const [port] = await freePorts(1)
    const [first, other] = [await agent(0), await agent(1)]
    const second = await agent(0, ['--metrics-addr', `:${port}`], /serving metrics/)
    const metrics = async () => await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    expect(await metrics()).toMatch(/^joinery_nats_kv_standby 1$/m)
    expect((await fetch(`http://127.0.0.1:${port}/readyz`)).status).toBe(200)
    first.child.kill('SIGKILL')
    await joineryHere(['nats-kv', 'put', 'taken', 'over', '--nats-url', url(0)])
    await expect
      .poll(async () => (await joineryHere(['nats-kv', 'get', 'taken', '--nats-url', url(1)])).stdout)
      .toBe('over\n')
    await expect.poll(metrics).toMatch(/^joinery_nats_kv_standby 0$/m)
    for (const { child, exited } of [second, other]) {
      child.kill('SIGTERM')
      expect((await exited).code).toBe(0)
    }
  })

  it('serve metrics and health', async () => {
    const [port] = await freePorts(1)
    const { child, says, exited } = await agent(0, ['--metrics-addr', `:${port}`])
    await says(/serving metrics/)
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    expect(metrics).toMatch(/^joinery_nats_kv_keys \d+$/m)
    expect((await fetch(`http://127.0.0.1:${port}/healthz`)).status).toBe(200)
    const isReady = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).status
    expect(await isReady()).toBe(200)
    await servers.leaves[0]?.stop()
    await expect.poll(isReady).toBe(503)
    await servers.leaves[0]?.start()
    await expect.poll(isReady).toBe(200)
    child.kill('SIGTERM')
    expect((await exited).code).toBe(0)
  })

  it('can be read and written with the command', async () => {
    // The agent has created the bucket; the command works without an agent.
    const { child, exited } = await agent(0)
    child.kill('SIGTERM')
    await exited
    const at = ['--nats-url', url(0)]
    const kv = (...args: string[]) => joineryHere(['nats-kv', ...args, ...at])
    expect(await kv('put', 'hand', 'one')).toMatchObject({ code: 0, stdout: '' })
    expect(await kv('get', 'hand')).toMatchObject({ code: 0, stdout: 'one\n' })
    expect(await kv('get', 'hand', '--raw')).toMatchObject({ code: 0, stdout: 'one' })
    expect((await kv('ls')).stdout.split('\n')).toContain('hand')
    expect(await kv('del', 'hand')).toMatchObject({ code: 0 })
    expect(await kv('get', 'hand')).toMatchObject({ code: 1, stdout: '' })
    await joineryHere(['nats-kv', 'put', ...at, 'hand', '--', '-server'])
    expect(await kv('get', 'hand')).toMatchObject({ code: 0, stdout: '-server\n' })
    const file = join(temporaryDirectory(), 'values')
    const imported = async (content: string | Uint8Array) => {
      writeFileSync(file, content)
      return await kv('import', file)
    }
    const table = Buffer.from('\ufeffkey;value;\r\nhand; 007\r\n\r\nother;ü\r\n', 'utf16le')
    expect(await imported(table)).toMatchObject({ code: 0, stdout: '2 written\n' })
    expect([(await kv('get', 'hand')).stdout, (await kv('get', 'other')).stdout]).toEqual([' 007\n', 'ü\n'])
    expect(
      await imported('[{"key":"hand","value":"1"},\n{"key":"other","value":null},{"key":"hand","value":"2"}]'),
    ).toMatchObject({ code: 0 })
    expect([(await kv('get', 'hand')).stdout, (await kv('get', 'other')).code]).toEqual(['2\n', 1])
    for (const wrong of [
      '{"key":"a b","value":"x"}',
      '{"key":"a","value":3}',
      `{"key":"a","value":"${'x'.repeat(2_000_000)}"}`,
    ]) {
      const refused = await imported(`{"key":"hand","value":"lost"}\n${wrong}\n`)
      expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('joinery: line 2: ') })
    }
    expect((await kv('get', 'hand')).stdout).toBe('2\n')
    const { stdout } = await kv('status')
    expect(stdout).toMatch(/^config at site-a: no agent is running\n {2}Unprocessed Messages: \d+\n$/)
    const verified = await joineryHere(['nats-kv', 'verify', '--a', url(0), '--b', url(0)])
    expect(verified).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^equal: \d+ keys with the same values and timestamps\n$/),
    })
    expect(await kv('get', 'hand', '--bucket', 'none')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('NATS_KV_BUCKET_MISSING'),
    })
  })
})

describe('flags', () => {
  let server: RefusingServer

  beforeAll(async () => {
    server = await startRefusing()
  })

  afterAll(async () => {
    await server?.close()
  })

  it.each<[string, string[], string]>([
    ['no name', [], '--node-id is missing'],
    ['an empty name', ['--node-id', ''], '--node-id is malformed'],
    ['an unknown one', ['--node-id', 'a', '--bukket', 'x'], 'unknown option'],
    ['no duration', ['--node-id', 'a', '--reconcile-every=5'], '--reconcile-every is "5"'],
    ['no truth', ['--node-id', 'a', '--announce-on-start=yes'], '--announce-on-start is "yes"'],
    ['a wildcard', ['--node-id', 'a', '--rep-subj', 'rep.>'], '--rep-subj is "rep.>"'],
    ['a bucket that is none', ['--node-id', 'a', '--bucket', 'a.b'], '--bucket is "a.b"'],
    [
      'a secret in the address',
      ['--node-id', 'a', '--nats-url', 'nats://me:secret@SERVER'],
      'must not contain credentials',
    ],
    ['too large a batch', ['--node-id', 'a', '--fetch-batch', '10001'], '--fetch-batch is 10001'],
  ])('are rejected with %s, with exit status 2', async (_, args, message) => {
    const given = args.map((arg) => arg.replace('SERVER', server.address))
    const { asked } = server
    const { code, stderr } = await joineryHere(['nats-kv', 'sync', '--nats-url', `nats://${server.address}`, ...given])
    expect(code).toBe(2)
    expect(stderr).toContain(message)
    expect(stderr).not.toContain('secret@')
    expect(server.asked).toBe(asked)
  })

  it.each<[string, string[], string]>([
    ['a key', ['put', 'a b', '1'], '"a b" is not a valid key'],
    ['a key with an empty part', ['get', 'a..b'], '"a..b" is not a valid key'],
    ['a file', ['import', '/none/there'], 'cannot read /none/there'],
  ])('with an invalid name of %s are rejected before connecting', async (_, args, message) => {
    const { asked } = server
    expect(await joineryHere(['nats-kv', ...args, '--nats-url', `nats://${server.address}`])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    })
    expect(server.asked).toBe(asked)
  })

  it('can be written as in Go programs', async () => {
    const flags = [
      `-nats-url=nats://${server.address}`,
      '-node-id',
      'a',
      '-announce-on-start=false',
      '-reconcile-every',
      '1h30m',
    ]
    const { code, stderr } = await joineryHere(['nats-kv', 'sync', ...flags])
    expect(code).toBe(1)
    expect(stderr).toContain('NATS_KV_UNREACHABLE')
  })
})

it('an agent stops on a signal even while its server does not respond', async () => {
  const silent = createServer()
  await once(silent.listen(0, '127.0.0.1'), 'listening')
  const { port } = silent.address() as AddressInfo
  const reached = once(silent, 'connection')
  const { child, exited } = spawnJoinery([
    'nats-kv',
    'sync',
    '--node-id',
    'a',
    '--nats-url',
    `nats://127.0.0.1:${port}`,
  ])
  await reached
  child.kill('SIGTERM')
  expect(await exited).toEqual({ code: 0, signal: null })
  silent.close()
})

it('no volume of deploy/nats/compose.yaml is inside a read-only one, where its mount point could not be created', () => {
  const compose = readFileSync(`${ROOT}deploy/nats/compose.yaml`, 'utf8')
  const volumes: string[] = JSON.parse(/volumes: (\[.*\])/.exec(compose)?.[1] as string)
  const places = volumes.map((volume) => volume.split(':') as [string, string, string?])
  const readOnly = places.filter(([, , mode]) => mode === 'ro').map(([, place]) => `${place}/`)
  expect(readOnly).not.toEqual([])
  for (const [, place] of places) expect(readOnly.filter((outer) => place.startsWith(outer))).toEqual([])
})

it('the scripts of deploy/nats succeed', async () => {
  const names = ['HUB_PORT', 'HUB_MONITOR', 'HUB_LEAFS', 'A_PORT', 'A_MONITOR', 'B_PORT', 'B_MONITOR']
  const ports = await freePorts(names.length)
  const variables = Object.fromEntries(names.map((name, i) => [name, `${ports[i]}`]))
  // Only some scripts, since each of their commands is a process. Other tests cover the rest with agents in this
  // process.
  const some = ['00_up', '01_run_agents', '02_test_leaf_basic', '04_test_js_replay']
  const scripts = isSoak ? [...some, '03_test_partition_hub', '05_test_hybrid_reconcile'].sort() : some
  const place = { ...variables, RUN: temporaryDirectory(), COUNT: '1000' }
  const run = (script: string) => command('bash', [`${ROOT}deploy/nats/${script}.sh`], place)
  try {
    for (const script of scripts) expect(await run(script), script).toMatchObject({ code: 0, stderr: '' })
  } finally {
    await run('99_down')
  }
})
