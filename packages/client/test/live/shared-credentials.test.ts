/**
 * Long tokens over the connection that tabs share: that of the first tab greets the server, and each tab renews its
 * own.
 */
import { encodeFrame, features, type Hello, kinds } from '@joinery/sync'
import type { WebSocketLike } from '@joinery/transport/websocket'
import { expect, it } from 'vitest'
import { SharedSocket } from '../../src/tabs/shared-socket.ts'

const who = { tenant: 'acme', node: 'anna', credential: '', agent: 'test' }
const hello: Hello = { kind: 'hello', versions: [1, 4], features: features.auth, ...who }
const welcome = encodeFrame({
  kind: 'welcome',
  version: 4,
  features: 0,
  storeId: 's',
  session: '1',
  serverMicros: 0,
  frameBytesMax: 262_144,
  heartbeatMs: 30_000,
})

/** An open connection that keeps what is sent. */
function line() {
  const sent: (readonly [kind: number | undefined, text: string])[] = []
  const listeners = new Map<string, (event: { readonly data: unknown }) => void>()
  const socket: WebSocketLike = {
    binaryType: '',
    readyState: 1,
    bufferedAmount: 0,
    send: (bytes) => sent.push([bytes[0], Buffer.from(bytes.subarray(2)).toString()]),
    close() {},
    addEventListener: (type: string, listener: (event: { readonly data: unknown }) => void) =>
      void listeners.set(type, listener),
  }
  return { socket, sent, answer: (frame: Uint8Array) => listeners.get('message')?.({ data: frame.slice().buffer }) }
}

it('passes on the token of the greeting that it passes on, and renewals of all tabs', () => {
  const { socket, sent, answer } = line()
  const shared = new SharedSocket(
    () => socket,
    () => 0,
  )
  const tab = () => {
    const port = { opened() {}, frame() {}, closed() {} }
    shared.attach(port, 'ws://127.0.0.1/')
    return {
      greet: () => shared.send(port, encodeFrame(hello)),
      show: (credential: string) => shared.send(port, encodeFrame({ kind: 'auth', credential })),
    }
  }
  const [one, two, three] = [tab(), tab(), tab()]
  for (const [i, each] of [one, two].entries()) {
    each.greet()
    each.show(`greeting ${i}`)
  }
  answer(welcome)
  three.greet()
  three.show('greeting 2')
  for (const [i, each] of [one, two, three].entries()) each.show(`renewal ${i}`)
  expect(sent[0]?.[0]).toBe(kinds.hello)
  expect(sent.slice(1)).toEqual(
    ['greeting 0', 'renewal 0', 'renewal 1', 'renewal 2'].map((credential) => [kinds.auth, credential]),
  )
})
