// Release test: a long history of faults among several processes.
/**
 * Three catalog nodes in separate processes, connected by proxies that delay messages, block one direction and reset
 * connections. Nodes are killed and restarted while entries are added, updated and removed on all of them. In the end,
 * all nodes are identical and have every acknowledged write.
 *
 * `JOINERY_SEED=7 npx vitest run
 * packages/cli/test/catalog-histories.processes.test.ts` runs one history; `JOINERY_SOAK=1` twenty.
 */

import { join } from 'node:path'
import { startCatalog } from '@joinery/catalog'
import { levelStore } from '@joinery/storage/leveldb'
import { freePorts } from '@joinery/test-servers'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { afterEach, expect, test } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { type FaultProxy, makeTrouble, openFaultProxy, type Trouble } from '../../transport/test/support/fault-proxy.ts'
import { joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'

const WRITERS = 12
const ENTRIES = 15
const SHARED = 8
const PATIENCE_MS = 120_000

const isSoak = process.env.JOINERY_SOAK === '1'
const seeds = process.env.JOINERY_SEED
  ? [Number(process.env.JOINERY_SEED)]
  : Array.from({ length: isSoak ? 20 : 1 }, (_, i) => i + 1)

interface Member {
  readonly name: string
  readonly data: string
  readonly args: readonly string[]
  readonly proxy: FaultProxy
  serving: Serving | undefined
}

let members: Member[] = []
afterEach(async () => {
  for (const { serving } of members) serving?.signal('SIGKILL')
  await Promise.all(members.map(({ proxy }) => proxy.close()))
  members = []
})

async function newMembers(directory: string): Promise<Member[]> {
  const names = ['node1', 'node2', 'node3']
  const secret = join(directory, 'secret')
  expect((await joineryHere(['node', 'keygen', '--secret', secret])).code).toBe(0)
  const ports = await freePorts(names.length)
  const proxies = await Promise.all(ports.map((port) => openFaultProxy(port)))
  const addresses = proxies.map(({ port }) => `tcp://127.0.0.1:${port}`)
  return names.map((name, i) => {
    const data = join(directory, name)
    const peers = addresses.filter((_, at) => at !== i).join(',')
    const listen = ['--listen', `tcp://127.0.0.1:${ports[i]}`, '--advertise', addresses[i] as string]
    const args = ['--node-id', name, '--data', data, '--secret', secret, '--peers', peers, ...listen]
    return { name, data, args: [...args, '--log-level', 'error'], proxy: proxies[i] as FaultProxy, serving: undefined }
  })
}

async function start(member: Member): Promise<void> {
  member.serving = await serve(member.args, {}, ['catalog', 'serve'])
}

/** Counts the actions, so that the test fails if a history contains too few of them. */
type Done = Record<Trouble | 'killed', number>
const troubles: readonly Trouble[] = ['reset', 'delayed', 'held']

async function harm(random: SeededRandom, done: Done, isOver: () => boolean): Promise<void> {
  for (let step = 0; !isOver() || step < 8; step += 1) {
    const member = members[random.below(members.length)] as Member
    const trouble = troubles[step % 4]
    if (trouble !== undefined) {
      done[trouble] += await makeTrouble(member.proxy, trouble, { random, delayMsMax: 100, heldMsMax: 1_200 })
    } else {
      member.serving?.signal('SIGKILL')
      await member.serving?.exited
      member.serving = undefined
      await start(member)
      done.killed += 1
    }
    await pace(random.below(300))
  }
  for (const { proxy } of members) {
    proxy.release()
    proxy.delay(0)
  }
}

type Status = number | undefined

/** Undefined if there was no response: the request may have been executed or not. */
async function ask(member: Member, method: string, path: string, body?: object): Promise<Status> {
  try {
    const response = await fetch(`${member.serving?.url}${path}`, {
      method,
      ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    })
    await response.arrayBuffer()
    return response.status
  } catch {
    return undefined
  }
}

/** Repeats the request until it succeeds. */
async function insist(
  member: Member,
  method: string,
  path: string,
  body?: object,
  done: readonly number[] = [200, 201],
) {
  for (;;) {
    const status = await ask(member, method, path, body)
    if (status !== undefined && done.includes(status)) return
    expect([undefined, 503], `${method} ${path}`).toContain(status)
    await pace(50)
  }
}

/** Writes entries of its own, whose final state is known, and entries that all writers change. */
async function write(
  member: Member,
  writer: number,
  random: SeededRandom,
  expected: Map<string, object>,
): Promise<void> {
  for (let i = 0; i < ENTRIES; i += 1) {
    const id = `own-${writer}-${i}`
    await insist(member, 'POST', `/snapshots/add/${id}`, { v: 1, writer })
    let value = 1
    for (let updates = random.below(3); updates > 0; updates -= 1) {
      value += 1
      await insist(member, 'PUT', `/snapshots/metadata/${id}`, { v: value })
    }
    // After a lost response, the entry may be removed already.
    if (random.below(3) === 0) await insist(member, 'DELETE', `/snapshots/remove/${id}`, undefined, [200, 404])
    else expected.set(id, { v: value, writer })
    const shared = `shared-${random.below(SHARED)}`
    const does = random.below(3)
    if (does === 0) await ask(member, 'DELETE', `/images/remove/${shared}`)
    else if (does === 1) await ask(member, 'PUT', `/images/metadata/${shared}`, { by: member.name, i })
    else await ask(member, 'POST', `/images/add/${shared}`, { [member.name]: i })
  }
}

interface Item {
  readonly id: string
  readonly metadata: object
}

async function read<T>(member: Member, path: string): Promise<T> {
  return (await (await fetch(`${member.serving?.url}${path}`)).json()) as T
}

async function converged(): Promise<void> {
  const versionsOf = async (member: Member) =>
    JSON.stringify((await read<{ versions: object }>(member, '/catalog/status')).versions)
  await expect
    .poll(async () => [...new Set(await Promise.all(members.map(versionsOf)))], { timeout: PATIENCE_MS })
    .toHaveLength(1)
}

async function bytesOf({ name, data }: Member): Promise<string> {
  const store = await levelStore({ path: data })
  const scheduler = nodeScheduler(() => performance.now())
  const catalog = await startCatalog({
    node: name,
    region: 'r',
    store,
    transports: [],
    digestKey: new Uint8Array(16),
    wallMs: Date.now,
    scheduler,
    randomBytes: (count) => new Uint8Array(count),
  })
  const parts: string[] = []
  for (const document of catalog.node.documents()) {
    parts.push(await catalog.node.read(document, (doc) => `${document} ${Buffer.from(doc.snapshot()).toString('hex')}`))
  }
  await catalog.stop()
  await store.close()
  return parts.join('\n')
}

test.each(seeds)(
  'seed %i: entries are added, updated and removed under faults, and nothing is lost',
  async (seed) => {
    const random = seededRandom(seed)
    members = await newMembers(temporaryDirectory())
    await Promise.all(members.map(start))
    const done: Done = { reset: 0, delayed: 0, held: 0, killed: 0 }
    const expected = new Map<string, object>()
    let isOver = false
    const harming = harm(random, done, () => isOver)
    const writers = Array.from({ length: WRITERS }, (_, i) =>
      write(members[i % members.length] as Member, i, seededRandom(seed * 1_000 + i), expected),
    )
    const written = Promise.all(writers).finally(() => {
      isOver = true
    })
    await Promise.all([written, harming])
    expect(Math.min(done.delayed, done.held, done.killed), JSON.stringify(done)).toBeGreaterThan(0)
    await converged()
    expect(expected.size).toBeGreaterThan(WRITERS)
    for (const member of members) {
      const { items } = await read<{ items: Item[] }>(member, '/catalog/query?type=snapshots&limit=1000')
      expect(new Map(items.map(({ id, metadata }) => [id, metadata])), member.name).toEqual(expected)
    }
    for (const { serving } of members) expect(await serving?.stop()).toBe(0)
    const bytes = await Promise.all(members.map(bytesOf))
    expect(bytes[0]?.length).toBeGreaterThan(4_000)
    expect(new Set(bytes).size, 'byte for byte').toBe(1)
  },
  isSoak ? 600_000 : 240_000,
)
