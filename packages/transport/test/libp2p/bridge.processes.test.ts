/**
 * Nodes beside a network of libp2p: who finds whom, and who hears the doorbell. Real peers, and one pubsub that says
 * anything.
 */
import type { Scheduler } from '@joinery/sync'
import { freePorts } from '@joinery/test-servers'
import * as fc from 'fast-check'
import { afterEach, expect, test } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { decodeAnnouncement, encodeAnnouncement } from '../../src/libp2p/announcement.ts'
import {
  type GossipBridge,
  gossipsubBridge,
  type Libp2pLimits,
  type Libp2pPeer,
  libp2pLimits,
  type Pubsub,
  type PubsubMessage,
  startLibp2pPeer,
} from '../../src/libp2p.ts'
import { nodeScheduler } from '../../src/scheduler.ts'
import { openFaultProxy } from '../support/fault-proxy.ts'

const TOPIC = 'joinery'
const realTime = nodeScheduler(() => performance.now())
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

interface Beside {
  readonly bridge: GossipBridge
  /** Addresses that it is connected to now. */
  readonly kept: Set<string>
  readonly rung: string[]
}

interface BesideOptions {
  readonly scheduler?: Scheduler
  readonly limits?: Partial<Libp2pLimits>
}

function beside(pubsub: Pubsub, node: string, { scheduler = realTime, limits = {} }: BesideOptions = {}): Beside {
  const kept = new Set<string>()
  const rung: string[] = []
  const join = (address: string) => {
    kept.add(address)
    return () => void kept.delete(address)
  }
  const bridge = gossipsubBridge({
    pubsub,
    topic: TOPIC,
    node,
    address: `tcp://${node}:7420`,
    peers: { join, doorbell: (from) => void rung.push(from) },
    scheduler,
    random: () => 0,
    limits,
  })
  closing.push(() => bridge.stop())
  return { bridge, kept, rung }
}

async function peer(
  listen?: string,
  peers: readonly string[] = [],
  scheduler: Scheduler = realTime,
): Promise<Libp2pPeer & { missed: string[] }> {
  const missed: string[] = []
  const started = await startLibp2pPeer({
    ...(listen !== undefined && { listen }),
    peers,
    topic: TOPIC,
    scheduler,
    failed: (address) => void missed.push(address),
    limits: { redialMs: 100 },
  })
  closing.push(() => started.stop())
  return { ...started, missed }
}

const ANY = '/ip4/127.0.0.1/tcp/0'
const without = (address = ''): string => address.replace(/\/p2p\/.*/, '')

test('nodes find each other, hear of news, and find a peer again that was gone', async () => {
  const first = await peer(ANY)
  const place = without(first.addresses[0])
  const second = await peer(ANY, [place])
  const third = await peer(undefined, [without(second.addresses[0])])
  const limits = { announceMsMin: 100, announceMsMax: 300 }
  const [a, b, c] = [first, second, third].map(({ pubsub }, i) => beside(pubsub, `node${i}`, { limits })) as [
    Beside,
    Beside,
    Beside,
  ]
  const all = ['tcp://node0:7420', 'tcp://node1:7420', 'tcp://node2:7420']
  const knowsOthers = ({ kept }: Beside, own: number) => kept.size === 2 && !kept.has(all[own] as string)
  await until(() => [a, b, c].every(knowsOthers), 'all know all, though the ends of the line are not connected')
  expect([a.rung, b.rung, c.rung]).toEqual([[], [], []])

  a.bridge.ring()
  await until(() => b.rung.length > 0 && c.rung.length > 0, 'they have heard it')
  expect([a.rung, b.rung, c.rung]).toEqual([[], ['node0'], ['node0']])

  await a.bridge.stop()
  await first.stop()
  await until(() => second.missed.length > 0, 'it is missed')
  const again = beside((await peer(place)).pubsub, 'node3', { limits })
  await until(() => again.kept.size === 2, 'who is there in its place is found')
  expect(second.missed).toEqual([place])
})

test('peers that list each other, and themselves, do not connect again and again', async () => {
  const [place, other] = (await freePorts(2)).map((port) => `/ip4/127.0.0.1/tcp/${port}`) as [string, string]
  const proxy = await openFaultProxy(Number(place.split('/').at(-1)))
  closing.push(() => proxy.close())
  const reached = `/ip4/127.0.0.1/tcp/${proxy.port}`
  const first = await peer(place, [place, other])
  let looks = 0
  const scheduler: Scheduler = {
    nowMs: () => realTime.nowMs(),
    after: (ms, run) => {
      looks += 1
      return realTime.after(ms, run)
    },
  }
  const second = await peer(other, [reached], scheduler)
  await until(() => looks > 10, 'it has looked after its connection many times')
  expect(proxy.reset(), 'connections').toBe(1)
  expect([first.missed.filter((address) => address !== other), second.missed]).toEqual([[], []])
  await until(() => proxy.reset() === 1, 'one that is lost is made again')
})

test('a peer says what is wrong with its addresses', async () => {
  const codeOf = (work: Promise<unknown>) =>
    work.then(
      () => '',
      (error: { readonly code?: unknown }) => error.code,
    )
  for (const none of ['', '127.0.0.1:4001', '/ip4/127.0.0.1', '/ip4/127.0.0.1/udp/4001', `${ANY} `]) {
    expect(await codeOf(peer(none)), none).toBe('TRANSPORT_ADDRESS')
    expect(await codeOf(peer(ANY, [none])), none).toBe('TRANSPORT_ADDRESS')
  }
  const taken = without((await peer(ANY)).addresses[0])
  expect(await codeOf(peer(taken))).toBe('TRANSPORT_UNAVAILABLE')
})

/** A pubsub of which the test is the network. */
class Network implements Pubsub {
  readonly said: string[] = []
  readonly #listeners = new Map<string, (event: PubsubMessage) => void>()
  isHeard = true
  subscribe(): void {}
  unsubscribe(): void {}

  async publish(_: string, data: Uint8Array): Promise<void> {
    if (!this.isHeard) throw new Error('nobody listens')
    this.said.push(Buffer.from(data).toString())
  }

  addEventListener(type: string, listener: (event: PubsubMessage) => void): void {
    this.#listeners.set(type, listener)
  }

  removeEventListener(type: string): void {
    this.#listeners.delete(type)
  }

  /** @param from who has signed it; empty: nobody. */
  say(data: Uint8Array | string, { topic = TOPIC, from = 'somebody' } = {}): void {
    const detail = { topic, data: Buffer.from(data), ...(from !== '' && { from }) }
    this.#listeners.get('message')?.({ detail })
  }

  tell(node: string, address: string, news = false, from = node): void {
    this.say(encodeAnnouncement({ node, address, news }), { from })
  }
}

/** Time that passes when the test says so. */
class Time implements Scheduler {
  #nowMs = 0
  readonly #tasks = new Set<{ readonly dueMs: number; readonly task: () => void }>()
  nowMs = (): number => this.#nowMs

  after(ms: number, task: () => void): () => void {
    const entry = { dueMs: this.#nowMs + ms, task }
    this.#tasks.add(entry)
    return () => void this.#tasks.delete(entry)
  }

  soon(task: () => void): void {
    this.after(0, task)
  }

  async pass(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms
    for (;;) {
      const [next] = [...this.#tasks].filter(({ dueMs }) => dueMs <= endMs).toSorted((a, b) => a.dueMs - b.dueMs)
      if (next === undefined) break
      this.#tasks.delete(next)
      this.#nowMs = next.dueMs
      next.task()
      await Promise.resolve()
    }
    this.#nowMs = endMs
  }
}

test('a node says where it is, seldom, and that it has news until somebody listens', async () => {
  const [network, time] = [new Network(), new Time()]
  const { bridge } = beside(network, 'a', { scheduler: time })
  const own = (news: boolean) => `{"node":"a","address":"tcp://a:7420","news":${news}}`
  await time.pass(0)
  expect(network.said).toEqual([own(false)])
  network.isHeard = false
  bridge.ring()
  await time.pass(libp2pLimits.announceMsMin)
  network.isHeard = true
  for (let i = 0; i < 100; i += 1) bridge.ring()
  await time.pass(libp2pLimits.announceMsMin)
  expect(network.said).toEqual([own(false), own(true)])
  await time.pass(2 * libp2pLimits.announceMsMax)
  expect(network.said).toEqual([own(false), own(true), own(false), own(false)])
  await bridge.stop()
  bridge.ring()
  await time.pass(libp2pLimits.announceMsMax)
  expect(network.said).toHaveLength(4)
})

test('who is silent for too long is not looked for, and so many are remembered at most', async () => {
  const [network, time] = [new Network(), new Time()]
  const limits = { announcedMax: 3, contactsMax: 10 }
  const { kept, rung } = beside(network, 'a', { scheduler: time, limits })
  for (const node of ['b', 'c', 'd', 'e']) network.tell(node, `tcp://${node}:1`, node === 'e')
  await time.pass(0)
  expect([[...kept], rung]).toEqual([['tcp://b:1', 'tcp://c:1', 'tcp://d:1'], ['e']])
  await time.pass(libp2pLimits.silentMsMax - 1)
  network.tell('c', 'tcp://c:1')
  await time.pass(2 * libp2pLimits.announceMsMax)
  expect([...kept]).toEqual(['tcp://c:1'])
  network.tell('e', 'tcp://e:1')
  await time.pass(libp2pLimits.chooseMsMin)
  expect([...kept]).toEqual(['tcp://c:1', 'tcp://e:1'])
})

test('who announces thousands of addresses is at the last of them, and keeps nobody from being found', async () => {
  const [network, time] = [new Network(), new Time()]
  const { kept } = beside(network, 'a', { scheduler: time })
  for (let i = 0; i < 2 * libp2pLimits.announcedMax; i += 1) network.tell(`x${i}`, `tcp://x${i}:1`, false, 'liar')
  network.tell('b', 'tcp://b:1')
  expect(kept.size).toBe(0)
  await time.pass(0)
  expect([...kept]).toEqual([`tcp://x${2 * libp2pLimits.announcedMax - 1}:1`, 'tcp://b:1'])
  network.tell('x', '', false, 'liar')
  await time.pass(libp2pLimits.chooseMsMin)
  expect([...kept]).toEqual(['tcp://b:1'])
})

test('what is no announcement changes nothing', async () => {
  const [network, time] = [new Network(), new Time()]
  const { kept, rung } = beside(network, 'a', { scheduler: time })
  const said = { node: 'b', address: 'tcp://b:1', news: true }
  const wrong = [
    { ...said, node: 'a' },
    { ...said, node: '' },
    { ...said, node: 'x'.repeat(129) },
    { ...said, address: 'x'.repeat(2_000) },
    { ...said, address: 7 },
    { ...said, news: 'yes' },
    { ...said, more: 'x'.repeat(2_048) },
    null,
    [],
    'b',
  ]
  for (const each of wrong) network.say(JSON.stringify(each))
  network.say(JSON.stringify(said), { topic: 'another topic' })
  network.say(JSON.stringify(said), { from: '' })
  await fc.assert(fc.property(fc.uint8Array(), (bytes) => void network.say(bytes)))
  await time.pass(0)
  expect([kept.size, rung]).toEqual([0, []])
  network.say(JSON.stringify(said))
  await time.pass(0)
  expect([kept.size, rung]).toEqual([1, ['b']])
})

test('an announcement has a most of bytes', () => {
  const bytes = encodeAnnouncement({ node: 'b', address: '', news: false })
  expect(decodeAnnouncement(bytes, bytes.length)).toEqual({ node: 'b', address: '', news: false })
  expect(decodeAnnouncement(bytes, bytes.length - 1)).toBeUndefined()
})
