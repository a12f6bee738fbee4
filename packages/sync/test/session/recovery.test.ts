/**
 * A server that was put back to an earlier state, as a client's session sees it: what was lost goes before everything
 * else.
 */
import { Doc, defineSchema, isSnapshot, openChange, orSet } from '@joinery/core'
import { testActor } from '@joinery/testing'
import { describe, expect, it, test } from 'vitest'
import type { ClientFrame, Position, ServerFrame } from '../../src/index.ts'
import { connectedClient, subscribed } from './client.ts'
import { turn } from './host.ts'

const schema = defineSchema({ tags: orSet<string>() })
type Changes = Extract<ClientFrame, { kind: 'changes' }>

/** A device that had the document from a server, and made one more change that was not sent. */
function device() {
  const actor = testActor('ben')
  const other = new Doc({ schema, actor: testActor('anna'), incarnation: 'life' })
  other.change((root) => root.tags.add('by anna'))
  const doc = Doc.load(other.snapshot(), { schema, actor })
  const stored = doc.snapshot()
  const bytes = doc.change((root) => root.tags.add('by ben')) as Uint8Array
  const { first, length } = openChange(bytes).header
  const change = { bytes, actor: actor.id, last: first + length - 1 }
  const position = { by: 'position', storeId: 's', incarnation: 'life', version: 5 } as const
  const there = { version: () => other.version(), snapshot: () => stored }
  const unwelcome: string[] = []
  const positions: Position[] = []
  const events = {
    onUnwelcome: () => void unwelcome.push('unwelcome'),
    onUpdate: (_: Uint8Array, to: Position) => void positions.push(to),
  }
  const options = { offered: true, through: 0, position, stored: there }
  const client = connectedClient(schema, actor, doc as never, events, options)
  client.followed.offer(change)
  const sent = (): Changes[] => client.said.filter((frame): frame is Changes => frame.kind === 'changes')
  const asked = () => client.said.filter((frame) => frame.kind === 'subscribe').map(({ from }) => from)
  return { ...client, sent, asked, bytes, stored, other, unwelcome, positions }
}

const refused = (batch: number, retryAfterMs: number): ServerFrame => ({
  kind: 'refused',
  handle: 7,
  batch,
  accepted: 0,
  code: retryAfterMs === 0 ? 'permission_denied' : 'rate_limited',
  message: '',
  retryAfterMs,
  serverMicros: 0,
})

describe('a server whose log is shorter than it was', () => {
  it('is told what should be there, and not where its log was', () => {
    const { hear, asked } = device()
    hear(subscribed(1))
    // Without what only this device has.
    const entries = [[testActor('anna').id, 1]]
    expect(asked()).toEqual([
      { by: 'position', storeId: 's', incarnation: 'life', version: 5, entries },
      { by: 'vector', incarnation: 'life', entries, owns: true },
    ])
  })
})

test('a position of before is not used once the log went back, though the connection was lost before all had come', () => {
  const { hear, asked, session, connect } = device()
  hear(subscribed(1), { ...subscribed(2), isLacking: false })
  session.disconnected()
  connect()
  expect(asked().at(-1)).toMatchObject({ by: 'vector' })
  hear(subscribed(3), { kind: 'synced', handle: 7, version: 2 })
  session.disconnected()
  connect()
  expect(asked().at(-1)).toMatchObject({ by: 'position', version: 2 })
})

describe('a server that lacks something', () => {
  const there = { ...subscribed(1), version: 5, isLacking: true }

  it('gets it before what follows it', async () => {
    const { hear, sent, stored, followed } = device()
    hear(there)
    await turn()
    expect(sent().map(({ batch, payload }) => [batch, isSnapshot(payload)])).toEqual([
      [1, true],
      [2, false],
    ])
    expect(Buffer.compare(sent()[0]?.payload as Uint8Array, stored)).toBe(0)
    hear({ kind: 'ack', handle: 7, batch: 2, level: 'stored', version: 7 })
    expect(followed.pending).toBe(0)
  })

  it('gets it again where it had no time for it', async () => {
    const { hear, sent, pass } = device()
    hear(there)
    await turn()
    hear(refused(1, 100))
    pass(100)
    expect(sent().map(({ batch, restart, payload }) => [batch, restart, isSnapshot(payload)])).toEqual([
      [1, false, true],
      [2, false, false],
      [3, true, true],
      [4, false, false],
    ])
  })

  it('gets what was changed here also where it does not let this device bring the rest back', async () => {
    const { hear, sent, followed, unwelcome } = device()
    hear(there)
    await turn()
    hear(refused(1, 0))
    expect(unwelcome).toEqual(['unwelcome'])
    expect(sent().map(({ batch, restart, payload }) => [batch, restart, isSnapshot(payload)])).toEqual([
      [1, false, true],
      [2, false, false],
      [3, true, false],
    ])
    expect(followed.refusal).toBeUndefined()
  })

  it('is asked again what it has where the connection was lost before it had all', async () => {
    const { hear, sent, session, connect, asked, other, positions } = device()
    const news = other.change((root) => root.tags.add('since')) as Uint8Array
    hear(there, { kind: 'update', handle: 7, version: 6, payload: news }, { kind: 'synced', handle: 7, version: 6 })
    await turn()
    expect(positions).toMatchObject([{ storeId: '', version: 6 }])
    session.disconnected()
    connect()
    expect(asked().at(-1)).toMatchObject({ by: 'vector' })
    hear({ ...there, request: 2 })
    await turn()
    expect(sent().filter(({ payload }) => isSnapshot(payload))).toHaveLength(2)
    hear({ kind: 'ack', handle: 7, batch: 1, level: 'stored', version: 7 }, { kind: 'synced', handle: 7, version: 7 })
    expect(positions.at(-1)).toMatchObject({ storeId: 's', version: 7 })
    session.disconnected()
    connect()
    expect(asked().at(-1)).toMatchObject({ by: 'position', storeId: 's', version: 7 })
  })

  it('gets nothing twice over the next connection', async () => {
    const { hear, sent, session, connect } = device()
    hear(there, { kind: 'ack', handle: 7, batch: 1, level: 'stored', version: 6 })
    session.disconnected()
    connect()
    hear({ ...subscribed(2), version: 6 })
    await turn()
    expect(sent().filter(({ payload }) => isSnapshot(payload))).toHaveLength(1)
  })
})
