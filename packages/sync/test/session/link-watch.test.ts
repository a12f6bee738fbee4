/** How soon a connection that died without a word is found out, and what is not taken for one. */
import { expect, it } from 'vitest'
import { type ClientFrame, ClientSession, decodeClientFrame, encodeFrame, protocolVersion } from '../../src/index.ts'
import { TestTime } from './host.ts'

const HEARTBEAT_MS = 30_000

/** A connection that answers while `isAlive`, after `delayMs`. */
function connection() {
  const time = new TestTime()
  const session = new ClientSession({ tenant: 't', node: 'n', agent: 'a', scheduler: time, random: () => 0 })
  const line = { isAlive: true, delayMs: 0, waitingBytes: 0, droppedMs: undefined as number | undefined }
  const answer = (frame: ClientFrame): void => {
    const hear = (bytes: Uint8Array): void =>
      void time.after(line.delayMs, () => line.isAlive && session.receive(bytes))
    if (frame.kind === 'ping') hear(encodeFrame({ kind: 'pong', nonce: frame.nonce }))
  }
  session.connected({
    send: (bytes) => answer(decodeClientFrame(bytes)),
    get waitingBytes() {
      return line.waitingBytes
    },
    close() {},
    drop: () => {
      line.droppedMs = time.nowMs()
      session.disconnected()
    },
  })
  const store = { storeId: 's', session: 'one', serverMicros: 0, frameBytesMax: 262_144, heartbeatMs: HEARTBEAT_MS }
  session.receive(encodeFrame({ kind: 'welcome', version: protocolVersion, subject: '', ...store }))
  return { time, session, line }
}

it.each([0, 1, 10_000, 19_999, 20_000, 50_001])('silence that begins after %i ms is noticed within 45 s', (ms) => {
  const { time, line, session } = connection()
  time.pass(ms)
  line.isAlive = false
  time.pass(45_000)
  expect(line.droppedMs).toBeLessThan(ms + 45_000)
  expect(session.online).toBe(false)
})

it('a probe finds it out within seconds, however often it is asked for', () => {
  const { time, line, session } = connection()
  line.isAlive = false
  for (let i = 0; i < 5; i += 1) {
    session.probe()
    time.pass(1_000)
  }
  expect(line.droppedMs).toBeLessThan(5_000)
})

it('a connection that answers, even late, stays', () => {
  const { time, line, session } = connection()
  line.delayMs = 2_500
  for (let i = 0; i < 50; i += 1) {
    session.probe()
    time.pass(1_000)
  }
  line.delayMs = 15_000
  time.pass(1_000_000)
  expect(line.droppedMs).toBeUndefined()
})

it('a slow line that is full of what is sent is not taken for a dead one', () => {
  const { time, line, session } = connection()
  line.delayMs = 120_000
  line.waitingBytes = 1_000_000
  session.probe()
  for (; line.waitingBytes > 0; line.waitingBytes -= 10_000) time.pass(1_000)
  expect(line.droppedMs).toBeUndefined()
})
