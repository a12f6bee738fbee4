/** Nodes beside agents of Serf: who finds whom, and who hears the doorbell. */
import { startSerfAgents } from '@joinery/test-servers'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { type ContactLimits, Contacts } from '../../src/gossip/contacts.ts'
import { nodeScheduler } from '../../src/scheduler.ts'
import type { Packable } from '../../src/serf/message-pack.ts'
import { type GossipBridge, type SerfLimits, serfBridge } from '../../src/serf.ts'
import { fakeAgent } from './fake-agent.ts'

const scheduler = nodeScheduler(() => performance.now())
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

const ok = (sequence: number): Packable => ({ Seq: sequence, Error: '' })

interface Beside {
  readonly bridge: GossipBridge
  /** Addresses that it is connected to now. */
  readonly kept: Set<string>
  readonly rung: string[]
  /** `+`, and codes of what went wrong. */
  readonly told: string[]
}

function beside(agent: string, node: string, limits: Partial<SerfLimits> = {}): Beside {
  const kept = new Set<string>()
  const [rung, told]: [string[], string[]] = [[], []]
  const join = (address: string) => {
    kept.add(address)
    return () => void kept.delete(address)
  }
  const bridge = serfBridge({
    agent,
    node,
    tag: 'joinery',
    address: `tcp://${node}:7420`,
    peers: { join, doorbell: (from) => void rung.push(from) },
    scheduler,
    random: () => 0,
    connected: () => void told.push('+'),
    failed: ({ code }) => void told.push(code),
    limits: { membersMsMin: 50, reconnectMsMax: 400, ...limits },
  })
  closing.push(() => bridge.stop())
  return { bridge, kept, rung, told }
}

test('nodes find each other, hear of news, and miss who goes; agents come and go', async () => {
  const agents = await startSerfAgents({ count: 3 })
  closing.push(agents.stop)
  const nodes = agents.addresses.map((address, i) => beside(address, `node${i}`, { doorbellMsMin: 300 }))
  const [first, second, third] = nodes as [Beside, Beside, Beside]
  const addressOf = (i: number) => `tcp://node${i}:7420`
  const knows = ({ kept }: Beside, ...others: number[]) => [...kept].toSorted().join() === others.map(addressOf).join()
  await until(() => knows(first, 1, 2) && knows(second, 0, 2) && knows(third, 0, 1), 'all know all')

  for (let i = 0; i < 100; i += 1) first.bridge.ring()
  await until(() => second.rung.length > 0 && third.rung.length > 0, 'they have heard it')
  first.bridge.ring()
  first.bridge.ring()
  await until(() => second.rung.length > 1 && third.rung.length > 1, 'and again')
  expect([first.rung, second.rung, third.rung]).toEqual([[], ['node0', 'node0'], ['node0', 'node0']])

  await third.bridge.stop()
  await until(() => knows(first, 1) && knows(second, 0), 'who has stopped is not looked for')
  expect([...third.kept]).toEqual([])

  await agents.kill(0)
  await until(() => first.told.at(-1) === 'TRANSPORT_UNREACHABLE', 'the agent is missed')
  first.bridge.ring()
  await agents.restart(0)
  await until(() => first.told.at(-1) === '+', 'it is found again')
  // An agent that starts again counts its events anew until it has met the others: they may take its first for one that
  // they had.
  await until(() => {
    first.bridge.ring()
    return second.rung.length > 2
  }, 'news are told again')
  await until(() => knows(first, 1) && knows(second, 0), 'its tag is there again')
})

test('what others set and say is believed by nobody', async () => {
  const tagged = (address: string): Packable => ({ Name: 'x', Status: 'alive', Tags: { joinery: address } })
  const event = (sequence: number, Payload: string): Packable[] => [
    ok(sequence),
    { Event: 'user', Name: 'joinery', Payload },
  ]
  const fake = await fakeAgent((command, sequence) => {
    if (command === 'members-filtered') {
      const members = Array.from({ length: 50 }, (_, i) => tagged(`tcp://n${i}:1`))
      return [ok(sequence), { Members: members }, ...event(3, 'x'.repeat(129)), ...event(3, 'node1'), ...event(3, 'n7')]
    }
    return [ok(sequence)]
  })
  closing.push(fake.close)
  const { kept, rung } = beside(fake.address, 'node1')
  await until(() => rung.length > 0, 'one is heard')
  expect([rung, kept.size]).toEqual([['n7'], 8])
  expect(fake.commands).toEqual(['handshake', 'tags', 'stream', 'stream', 'members-filtered'])
})

test('an agent that stands still does not keep a node from stopping', async () => {
  const fake = await fakeAgent((command, sequence) => {
    const isGoodbye = command === 'tags' && fake.commands.includes('members-filtered')
    if (isGoodbye) return []
    return command === 'members-filtered' ? [ok(sequence), { Members: [] }] : [ok(sequence)]
  })
  closing.push(fake.close)
  const { bridge } = beside(fake.address, 'node1', { farewellMsMax: 100, commandMsMax: 3_600_000 })
  await until(() => fake.commands.includes('members-filtered'), 'it is connected')
  await bridge.stop()
  await expect.poll(() => fake.commands.at(-1)).toBe('tags')
})

test('an agent whose members cannot be read is told of', async () => {
  const fake = await fakeAgent((command, sequence) =>
    command === 'members-filtered' ? [ok(sequence), { Members: 7 }] : [ok(sequence)],
  )
  closing.push(fake.close)
  const { told } = beside(fake.address, 'node1')
  await until(() => told.length > 1, 'it is told')
  expect(told).toEqual(['+', 'TRANSPORT_MALFORMED'])
})

test('what was written while an agent went away is told to the next', async () => {
  let isGone = false
  const fake = await fakeAgent((command, sequence) => {
    if (command === 'members-filtered') return [ok(sequence), { Members: [] }]
    if (command !== 'event' || isGone) return [ok(sequence)]
    isGone = true
    fake.hangUp()
    return []
  })
  closing.push(fake.close)
  const { bridge } = beside(fake.address, 'node1')
  bridge.ring()
  await until(() => fake.commands.filter((command) => command === 'event').length === 2, 'it is told again')
})

test('an agent that ends each connection is tried ever more seldom, and one that is gone is told of once', async () => {
  const fake = await fakeAgent((command, sequence) => {
    if (command === 'members-filtered') fake.hangUp()
    return [ok(sequence)]
  })
  const after = vi.spyOn(scheduler, 'after')
  closing.push(() => after.mockRestore())
  const waits = () => after.mock.calls.map(([ms]) => ms)
  beside(fake.address, 'node1', { reconnectMsMin: 20, reconnectMsMax: 10_000 })
  await expect.poll(waits).toEqual(expect.arrayContaining([10, 20, 40, 80]))
  await fake.close()
  const gone = beside(fake.address, 'node2', { reconnectMsMin: 10, reconnectMsMax: 10 })
  await until(() => gone.told.length > 0, 'it is told')
  await until(() => waits().filter((ms) => ms === 5).length > 5, 'further attempts')
  expect(gone.told).toEqual(['TRANSPORT_UNREACHABLE'])
})

describe('contacts', () => {
  function contacts(limits: ContactLimits) {
    const kept = new Set<string>()
    let nowMs = 0
    const join = (address: string) => {
      if (address === 'none') throw Object.assign(new Error('none'), { code: 'TRANSPORT_ADDRESS' })
      kept.add(address)
      return () => void kept.delete(address)
    }
    const time = { ...scheduler, nowMs: () => nowMs }
    const peers = { doorbell: () => {}, join }
    const chosen = new Contacts({ peers, scheduler: time, random: (bound) => bound - 1 }, limits)
    const choose = (...found: string[]): string => {
      chosen.choose(new Set(found))
      return [...kept].toSorted().join('')
    }
    const pass = (ms: number): void => {
      nowMs += ms
    }
    return { choose, pass }
  }

  test('stay while they are there, and a tag that is no address is nobody', () => {
    const { choose } = contacts({ contactsMax: 2, contactMsMax: 1_000 })
    expect(choose('a', 'b', 'c', 'none')).toBe('bc')
    expect(choose('a', 'b', 'd')).toBe('bd')
    expect(choose()).toBe('')
  })

  test('are others after a time, as nobody may answer there; who is alone with them stays', () => {
    const { choose, pass } = contacts({ contactsMax: 2, contactMsMax: 1_000 })
    expect(choose('a', 'b')).toBe('ab')
    pass(10_000)
    expect(choose('a', 'b')).toBe('ab')
    expect(choose('a', 'b', 'c', 'd')).toBe('cd')
    pass(999)
    expect(choose('c', 'd', 'a', 'b')).toBe('cd')
    pass(1)
    expect(choose('c', 'd', 'a', 'b')).toBe('ab')
  })
})
