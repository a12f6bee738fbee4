/** When a client connects again. */
import { Doc, defineSchema, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { ClientSession, encodeFrame, type ServerFrame } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { TestTime } from '../../sync/test/session/host.ts'
import { connectWebSocket, type WebSocketLike } from '../src/websocket.ts'

const WINDOW_MS = 5_000
const stopping: ServerFrame = {
  kind: 'goodbye',
  code: 'shutting_down',
  message: '',
  retryAfterMs: 0,
  windowMs: WINDOW_MS,
}

/** A client whose server stops. It would come back at the end of the window. */
function abandoned(time = new TestTime()) {
  const session = new ClientSession({ tenant: 't', node: 'ben', agent: 'a', scheduler: time, random: () => 1 })
  const schema = defineSchema({ title: lww<string>() })
  const actor = newActor('ben')
  const doc = new Doc({ schema, actor, incarnation: 'life' })
  session.follow({ id: 'd', type: 'doc', actor, schema, doc, newIncarnation: () => 'life' })
  const listeners: ((type: string, data?: Uint8Array) => void)[] = []
  const open = (): WebSocketLike => {
    const own = new Map<string, (event: { readonly data: unknown }) => void>()
    listeners.push((type, data) => own.get(type)?.({ data: data?.slice().buffer }))
    return {
      ...{ binaryType: '', readyState: 1, bufferedAmount: 0, send() {}, close() {} },
      addEventListener: (type: string, listener: (event: { readonly data: unknown }) => void) =>
        void own.set(type, listener),
    } as WebSocketLike
  }
  const connect = () => connectWebSocket({ url: 'ws://here', session, scheduler: time, open })
  const first = connect()
  const play = (type: string, data?: Uint8Array): void => listeners.at(-1)?.(type, data)
  play('open')
  return { time, doc, play, attempts: () => listeners.length, session, first, connect, listeners }
}

test('clients of a server that stops come back within its window, those with edits in a part of it', () => {
  const { time, doc, play, attempts } = abandoned()
  play('message', encodeFrame(stopping))
  play('close')
  time.pass(WINDOW_MS / 2)
  expect(attempts()).toBe(1)
  doc.change((root) => root.title.set('Soup'))
  time.pass(WINDOW_MS / 10)
  expect(attempts()).toBe(2)
  // If that fails, it waits like all others.
  play('close')
  time.pass(WINDOW_MS / 2)
  expect(attempts()).toBe(2)
  time.pass(WINDOW_MS / 2)
  expect(attempts()).toBe(3)
})

test.each([['error'], ['error', 'close']])(
  'a failed handshake is retried once, without a timeout (%s, %s)',
  (...events) => {
    const { time, play, attempts } = abandoned()
    play('message', encodeFrame(stopping))
    play('close')
    time.pass(WINDOW_MS)
    for (const event of events) play(event)
    time.pass(WINDOW_MS)
    expect(attempts()).toBe(3)
  },
)

/** Where a page is hidden, browsers run its timers once a minute. */
class HiddenTime extends TestTime {
  override after(ms: number, task: () => void): () => void {
    return super.after(Math.max(ms, 60_000), task)
  }
}

test('a hidden page connects again with the first timer that the browser runs after the wait', () => {
  const { time, play, attempts } = abandoned(new HiddenTime())
  play('message', encodeFrame(stopping))
  play('close')
  time.pass(60_000)
  expect(attempts()).toBe(2)
})

test.each(['closed', 'replaced'])('late events of a socket that was %s do not reach the session', async (how) => {
  const { time, play, session, first, connect, listeners } = abandoned()
  const disconnected = vi.spyOn(session, 'disconnected')
  if (how === 'closed') {
    first.close()
    connect()
  } else first.retryNow()
  await Promise.resolve()
  time.pass(3_000)
  expect([listeners.length, disconnected.mock.calls.length]).toEqual([2, 1])
  play('open')
  const connected = vi.spyOn(session, 'connected')
  for (const type of ['open', 'message', 'close']) listeners[0]?.(type, encodeFrame(stopping))
  expect([session.goodbye, connected.mock.calls.length, disconnected.mock.calls.length]).toEqual([undefined, 0, 1])
})
