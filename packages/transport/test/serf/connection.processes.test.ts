// Release test: needs Serf.
/** The RPC of Serf, with agents and with somebody who is none. */

import { startSerfAgents } from '@joinery/test-servers'
import { afterEach, describe, expect, test } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { nodeScheduler } from '../../src/scheduler.ts'
import type { Packable } from '../../src/serf/message-pack.ts'
import { SerfConnection, type SerfEvent, type SerfLimits, type SerfMember, serfLimits } from '../../src/serf.ts'
import { fakeAgent } from './fake-agent.ts'

const scheduler = nodeScheduler(() => performance.now())
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

async function connect(address: string, authKey?: string, limits: Partial<SerfLimits> = {}): Promise<SerfConnection> {
  const options = { address, scheduler, limits: { ...serfLimits, ...limits } }
  const connection = new SerfConnection({ ...options, ...(authKey !== undefined && { authKey }) })
  closing.push(() => connection.close())
  await connection.open()
  return connection
}

function shown({ name, tags }: SerfMember): string {
  return [name, ...[...tags].map(([tag, value]) => `${tag}=${value}`).toSorted()].join(' ')
}

const codeOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => undefined,
    (error: { readonly code?: unknown }) => error.code,
  )

describe('agents of Serf', () => {
  test('tell their members, keep tags that others set, and pass on events', async () => {
    const agents = await startSerfAgents({ count: 2, authKey: 'between us', tags: { role: 'web' } })
    closing.push(agents.stop)
    const [first = '', second = ''] = agents.addresses
    for (const wrong of [undefined, 'guessed']) {
      const refused = connect(first, wrong).then((agent) => agent.members())
      expect(await codeOf(refused)).toBe('TRANSPORT_SERF_REFUSED')
    }
    const [a, b] = [await connect(first, 'between us'), await connect(second, 'between us')]
    const events: SerfEvent[] = []
    await b.stream('user:news', (event) => events.push(event))

    await a.setTags({ place: 'here', other: 'x' })
    await a.setTags({}, ['other'])
    const tagged = async () => (await b.members({ status: 'alive', tags: { place: 'h.*' } })).map(shown)
    while (!(await tagged()).includes('agent0 place=here role=web')) await new Promise(setImmediate)
    expect(await tagged()).toHaveLength(1)
    while ((await a.members({ status: 'alive' })).length < 2) await new Promise(setImmediate)

    await a.event('other', 'nobody listens')
    await a.event('news', 'node1')
    await until(() => events.length > 0, 'it was heard')
    expect(events).toEqual([{ event: 'user', name: 'news', payload: 'node1' }])
    expect(await codeOf(a.event('news', 'x'.repeat(600)))).toBe('TRANSPORT_SERF_REFUSED')
    expect((await a.members()).length, 'a refusal ends nothing').toBe(2)
  })
})

describe('who is no agent', () => {
  const ok = (sequence: number): Packable => ({ Seq: sequence, Error: '' })

  test.each<[string, string, (sequence: number) => readonly (Packable | Buffer)[]]>([
    ['something else', 'TRANSPORT_MALFORMED', () => [Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')]],
    ['an answer that nobody asked for', 'TRANSPORT_MALFORMED', (sequence) => [ok(sequence + 7)]],
    ['members that are none', 'TRANSPORT_MALFORMED', (sequence) => [ok(sequence), { Members: { a: 1 } }]],
    ['a member whose tags are none', 'TRANSPORT_MALFORMED', (sequence) => [ok(sequence), { Members: [{ Tags: 3 }] }]],
    ['more than it may', 'TRANSPORT_TOO_LARGE', (sequence) => [ok(sequence), 'x'.repeat(2_000)]],
    ['nothing', 'TRANSPORT_SILENT', () => []],
  ])('sends %s', async (_, code, answer) => {
    const fake = await fakeAgent((command, sequence) => (command === 'handshake' ? [ok(sequence)] : answer(sequence)))
    closing.push(fake.close)
    const agent = await connect(fake.address, undefined, { answerBytesMax: 1_000, commandMsMax: 3_000 })
    expect(await codeOf(agent.members())).toBe(code)
  })

  test('refuses with a text that is too long for a log', async () => {
    const fake = await fakeAgent((_, sequence) => [{ Seq: sequence, Error: 'x'.repeat(100_000) }])
    closing.push(fake.close)
    const refused = await connect(fake.address).catch((error: Error) => error.message)
    expect(refused).toMatch(new RegExp(`: x{${serfLimits.errorCharactersMax}}$`))
  })

  test('hangs up, or is not there', async () => {
    const fake = await fakeAgent((command, sequence) => (command === 'handshake' ? [ok(sequence)] : []))
    const agent = await connect(fake.address)
    const asked = codeOf(agent.members())
    await until(() => fake.commands.length === 2, 'it was asked')
    await fake.close()
    expect([await asked, (await agent.ended)?.code]).toEqual(['TRANSPORT_UNREACHABLE', 'TRANSPORT_UNREACHABLE'])
    expect(await codeOf(agent.members())).toBe('TRANSPORT_CLOSED')
    expect(await codeOf(connect(fake.address))).toBe('TRANSPORT_UNREACHABLE')
    for (const none of ['', 'agent', 'http://agent:7373', 'agent:0', 'agent:70000']) {
      expect(await codeOf(connect(none)), none).toBe('TRANSPORT_ADDRESS')
    }
  })

  test('has so many commands to answer at most', async () => {
    const fake = await fakeAgent((command, sequence) => (command === 'handshake' ? [ok(sequence)] : []))
    closing.push(fake.close)
    const agent = await connect(fake.address, undefined, { commandsMax: 2 })
    const asked = [agent.members(), agent.members(), agent.members()].map(codeOf)
    expect(await asked[2]).toBe('TRANSPORT_FULL')
    agent.close()
    expect(await Promise.all(asked)).toEqual(['TRANSPORT_CLOSED', 'TRANSPORT_CLOSED', 'TRANSPORT_FULL'])
  })
})
