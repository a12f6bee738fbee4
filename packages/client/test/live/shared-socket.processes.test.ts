/** The connection that tabs share, to a real server. */
import {
  type ClientFrame,
  decodeClientFrame,
  decodeServerFrame,
  encodeFrame,
  type Hello,
  type ServerFrame,
} from '@joinery/sync'
import type { WebSocketLike } from '@joinery/transport/websocket'
import type { WebSocket } from '@joinery/transport/ws'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { openSocket } from '../../src/node.ts'
import { type Port, SharedSocket } from '../../src/tabs/shared-socket.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'

const who = { tenant: 'acme', node: 'anna', credential: '', agent: 'test' }
const hello: Hello = { kind: 'hello', versions: [1, 1], features: 0, ...who }

let server: ServerProcess

beforeAll(async () => {
  server = await startServer()
})
afterAll(() => server.stop())

it('tells a tab that comes later what time it is at the server now, not when the first one came', async () => {
  let now = 0
  const shared = new SharedSocket(openSocket, () => now)
  const greeted = (): Promise<number> =>
    new Promise((resolve) => {
      const port = {
        opened: () => shared.send(port, encodeFrame(hello)),
        frame(bytes: Uint8Array) {
          const frame = decodeServerFrame(bytes)
          if (frame.kind === 'welcome') resolve(frame.serverMicros)
        },
        closed() {},
      }
      shared.attach(port, `${server.url.replace('http', 'ws')}/v1/sync`)
    })
  const first = await greeted()
  now += 35 * 60_000
  expect((await greeted()) - first).toBe(35 * 60_000_000)
})

it('over which nothing comes any more ends for all tabs when one has found that out', async () => {
  let socket: WebSocketLike | undefined
  const open = (url: string): WebSocketLike => {
    socket = openSocket(url)
    return socket
  }
  const shared = new SharedSocket(open, () => 0)
  const ended: string[] = []
  const greeted = (name: string): Promise<Port> =>
    new Promise((resolve) => {
      const port = {
        opened: () => shared.send(port, encodeFrame(hello)),
        frame: () => resolve(port),
        closed: () => void ended.push(name),
      }
      shared.attach(port, `${server.url.replace('http', 'ws')}/v1/sync`)
    })
  const [one] = [await greeted('one'), await greeted('two'), await greeted('three')]
  ;(socket as unknown as WebSocket).pause()
  shared.send(one, encodeFrame({ kind: 'ping', nonce: 0 }))
  shared.detach(one)
  expect(ended).toEqual(['two', 'three'])
  expect(await greeted('one again')).toBeDefined()
})

it('that never answered a greeting ends for all tabs, too', () => {
  const tell: Record<string, (event: { readonly data: unknown }) => void> = {}
  const silent: WebSocketLike = {
    binaryType: '',
    readyState: 1,
    bufferedAmount: 0,
    send() {},
    close() {},
    addEventListener(type: string, listener: (typeof tell)[string]) {
      tell[type] = listener
    },
  }
  const shared = new SharedSocket(
    () => silent,
    () => 0,
  )
  const ended: string[] = []
  const tab = (name: string): Port => {
    const port = {
      opened: () => shared.send(port, encodeFrame(hello)),
      frame() {},
      closed: () => void ended.push(name),
    }
    shared.attach(port, 'ws://here')
    return port
  }
  const one = tab('one')
  tab('two')
  tell.open?.({ data: undefined })
  shared.detach(one)
  expect(ended).toEqual(['two'])
})

it('does not wait for the rest of a batch whose document its tab has left', async () => {
  const shared = new SharedSocket(openSocket, () => 0)
  const url = `${server.url.replace('http', 'ws')}/v1/sync`
  /** A tab that follows a document; answers what it hears of a batch. */
  const follow = (id: string): Promise<{ port: Port; handle: number; decided: Promise<string> }> =>
    new Promise((resolve) => {
      let decide: (kind: string) => void = () => {}
      const decided = new Promise<string>((done) => {
        decide = done
      })
      const request = { kind: 'subscribe', request: 1, id, type: 'doc', actor: '', window: 0 } as const
      const port: Port = {
        opened: () => shared.send(port, encodeFrame(hello)),
        frame(bytes) {
          const frame = decodeServerFrame(bytes)
          if (frame.kind === 'welcome') {
            shared.send(port, encodeFrame({ ...request, from: { by: 'nothing' }, resume: undefined }))
          } else if (frame.kind === 'subscribed') resolve({ port, handle: frame.handle, decided })
          else if (frame.kind === 'refused') decide(frame.code)
        },
        closed() {},
      }
      shared.attach(port, url)
    })
  const [one, two] = [await follow('one'), await follow('two')]
  const part = (handle: number, total: number): Uint8Array => {
    const payload = new Uint8Array(10)
    const batch = { handle, batch: 1, tellReceived: false, restart: false, total, offset: 0 }
    return encodeFrame({ kind: 'upload', ...batch, payload })
  }
  shared.send(one.port, part(one.handle, 20))
  shared.send(two.port, part(two.handle, 10))
  shared.send(one.port, encodeFrame({ kind: 'unsubscribe', handle: one.handle }))
  expect(await two.decided).toBe('malformed')
})

it('does not wait for the rest of a batch that is void since one before it was refused', () => {
  const tell: Record<string, (event: { readonly data: unknown }) => void> = {}
  const sent: ClientFrame[] = []
  const socket: WebSocketLike = {
    binaryType: '',
    readyState: 1,
    bufferedAmount: 0,
    send: (bytes) => void sent.push(decodeClientFrame(bytes as Uint8Array)),
    close() {},
    addEventListener(type: string, listener: (typeof tell)[string]) {
      tell[type] = listener
    },
  }
  const shared = new SharedSocket(
    () => socket,
    () => 0,
  )
  const hear = (frame: ServerFrame): void => tell.message?.({ data: encodeFrame(frame).slice().buffer })
  const known = { incarnation: 'life', version: 0, known: 0, knownCheck: 0, window: 1 }
  const tab = (handle: number): Port => {
    const port: Port = { opened() {}, frame() {}, closed() {} }
    shared.attach(port, 'ws://here')
    const request = { kind: 'subscribe', request: 1, id: `${handle}`, type: 'doc', actor: '', window: 0 } as const
    shared.send(port, encodeFrame({ ...request, from: { by: 'nothing' }, resume: undefined }))
    hear({ kind: 'subscribed', request: handle, handle, ...known })
    return port
  }
  const [one, two] = [tab(1), tab(2)]
  const part = (handle: number, offset: number): Uint8Array => {
    const batch = { handle, batch: 2, tellReceived: false, restart: false, total: 20, offset }
    return encodeFrame({ kind: 'upload', ...batch, payload: new Uint8Array(10) })
  }
  shared.send(one, part(1, 0))
  shared.send(two, part(2, 0))
  const refusal = { code: 'rate_limited', message: '', retryAfterMs: 9, serverMicros: 0 }
  hear({ kind: 'refused', handle: 1, batch: 1, accepted: 0, ...refusal })
  shared.send(one, part(1, 10))
  shared.send(two, part(2, 10))
  const parts = sent.flatMap((frame) => (frame.kind === 'upload' ? [[frame.handle, frame.offset]] : []))
  expect(parts).toEqual([
    [1, 0],
    [2, 0],
    [2, 10],
  ])
})
