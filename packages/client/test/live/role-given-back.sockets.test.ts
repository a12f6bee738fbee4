/** An open document in which the user has no role learns of one by itself. */
import { defineSchema, orSet } from '@joinery/core'
import { systemHost } from '@joinery/http-client/common'
import { memoryStore } from '@joinery/storage/memory'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import { expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { startPeople } from '../../../server/test/live/people.ts'
import { decodeServerFrame } from '../../../sync/src/session/wire/frame-codec.ts'
import type { Client, OpenDoc } from '../../src/index.ts'
import { readRecord } from '../../src/local/records.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })
type Doc = OpenDoc<typeof schema.fields>

const NEVER = { connectRetryMsMin: 3_600_000, connectRetryMsMax: 3_600_000 }
const OFTEN = { connectRetryMsMin: 2, connectRetryMsMax: 10 }

async function start() {
  const at = await startPeople()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  await at.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  await at.call('backend', 'PUT', 'docs/doc/access/user:zed', { role: 'owner' })
  const grant = (role?: string) =>
    at.call('backend', role ? 'PUT' : 'DELETE', 'docs/doc/access/user:anna', role ? { role } : undefined)
  async function disconnect(client: Client): Promise<void> {
    line.cut()
    await until(() => !client.status.online, 'offline')
  }
  return {
    at,
    line,
    grant,
    disconnect,
    refusals: () => at.logged.filter((each) => each.includes('session refused')).length,
    /** Opens the document, and makes two offline edits while the role is removed. */
    async shutOut(client: Client): Promise<Doc> {
      await grant('writer')
      const doc = client.open('doc', schema)
      await until(() => doc.status.connection === 'live', 'live')
      await disconnect(client)
      for (const tag of ['a', 'b']) doc.change((root) => root.tags.add(tag))
      await grant()
      line.restore()
      client.connectNow()
      await until(() => doc.access.role === 'none' && doc.status.refused === 2, 'refused')
      return doc
    },
  }
}

const isSent = (doc: Doc) => () => doc.status.connection === 'live' && doc.status.pending === 0

it('sends its edits when the role is back, and shows nothing of asking until then', async () => {
  const { at, line, grant, shutOut, refusals } = await start()
  const doc = await shutOut(at.client('anna', { url: line.url, limits: OFTEN }))
  const [listener, { list }, before] = [vi.fn(), doc.refused, refusals()]
  doc.onStatus(listener)
  doc.access.subscribe(listener)
  await until(() => refusals() > before + 3, 'asked again')
  expect(listener).not.toHaveBeenCalled()
  expect(doc.refused.list).toBe(list)
  await grant('writer')
  await until(isSent(doc), 'sent')
})

it('is loaded when it is first shared, also with a reader', async () => {
  const { at, grant } = await start()
  const doc = at.client('anna', { limits: OFTEN }).open('doc', schema)
  await expect(doc.loaded).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await grant('reader')
  await until(isSent(doc), 'live')
  await doc.loaded
  expect([doc.access.role, doc.status.lastError]).toEqual(['reader', undefined])
})

it('keeps its edits refused as a reader, and sends them as a writer', async () => {
  const { at, line, grant, shutOut } = await start()
  const doc = await shutOut(at.client('anna', { url: line.url, limits: OFTEN }))
  await grant('reader')
  await until(() => doc.access.role === 'reader' && doc.status.refused === 2, 'refused as a reader')
  await grant('writer')
  await until(isSent(doc), 'sent')
})

/** Holds back the first refusal until the next role arrives, and delivers both in one task. */
function delayingRefusal(first: 'refusal' | 'role', onHeld: () => void): OpenWebSocket {
  let held: unknown[] | undefined
  let isDone = false
  class Delaying extends WebSocket {
    override emit(event: string, ...args: unknown[]): boolean {
      const kind = event === 'message' && !isDone && decodeServerFrame(new Uint8Array(args[0] as ArrayBuffer)).kind
      if (kind === 'refused') {
        held = args
        onHeld()
        return true
      }
      if (kind !== 'access' || held === undefined) return super.emit(event, ...args)
      isDone = true
      return (first === 'role' ? [args, held] : [held, args]).every((each) => super.emit(event, ...each))
    }
  }
  return (url) => new Delaying(url) as unknown as WebSocketLike
}

it.each(['refusal', 'role'] as const)('sends an edit whose refusal crosses a new role, the %s first', async (first) => {
  const { at, line, grant, disconnect } = await start()
  await grant('writer')
  const onHeld = vi.fn()
  const client = at.client('anna', { url: line.url, openSocket: delayingRefusal(first, onHeld), limits: NEVER })
  const doc = client.open('doc', schema)
  await doc.loaded
  await disconnect(client)
  doc.change((root) => root.tags.add('a'))
  await grant('reader')
  line.restore()
  client.connectNow()
  await until(() => onHeld.mock.calls.length > 0, 'refused')
  await grant('writer')
  await until(isSent(doc), 'sent')
  expect(doc.status.refused).toBe(0)
})

it('stores a new role at once', async () => {
  const { at, grant } = await start()
  await grant('writer')
  const storage = memoryStore()
  const doc = at.client('anna', { storage, limits: { markDelayMs: 3_600_000 } }).open('doc', schema)
  await doc.loaded
  await doc.durable()
  await grant('reader')
  const stored = async () => (await storage.values('client/doc/')).map(({ value }) => readRecord(value).access?.role)
  await expect.poll(stored).toEqual(['reader'])
})

it('waits twice as long each time, up to the limit', async () => {
  const { at, refusals } = await start()
  const waits: number[] = []
  const setTimer: typeof systemHost.setTimer = (ms, task) => {
    if (ms < 1_000_000) return systemHost.setTimer(ms, task)
    return systemHost.setTimer(waits.push(ms / 1_000_000) < 5 ? 0 : ms, task)
  }
  const limits = { connectRetryMsMin: 2_000_000, connectRetryMsMax: 16_000_000 }
  at.client('anna', { limits, host: { ...systemHost, random: () => 0, setTimer } }).open('doc', schema)
  await expect.poll(() => [waits, refusals()]).toEqual([[1, 2, 4, 8, 8], 5])
})

it('asks on connectNow()', async () => {
  const { at, line, grant, shutOut } = await start()
  const client = at.client('anna', { url: line.url, limits: NEVER })
  const doc = await shutOut(client)
  await grant('writer')
  client.connectNow()
  await until(isSent(doc), 'sent')
})

it('asks over each new connection', async () => {
  const { at, line, grant, shutOut, disconnect, refusals } = await start()
  // Connecting waits for the shortest time, and the document has asked often enough to wait for an hour.
  const client = at.client('anna', { url: line.url, limits: { ...NEVER, connectRetryMsMin: 2 } })
  const doc = await shutOut(client)
  await until(() => {
    if (refusals() < 25) client.connectNow()
    return refusals() >= 25
  }, 'asked often')
  await disconnect(client)
  await grant('writer')
  line.restore()
  await until(isSent(doc), 'sent')
})

it('discards all edits at once, also while it asks', async () => {
  const { at, line, shutOut, disconnect } = await start()
  const client = at.client('anna', { url: line.url, limits: NEVER })
  const doc = await shutOut(client)
  await disconnect(client)
  await doc.refused.discard()
  expect(doc.status.pending).toBe(0)
})

it.each([0, 1])('goes on in all tabs after connectNow() in tab %i', async (caller) => {
  const { line, grant, shutOut } = await start()
  const origin = newOrigin(line.url)
  onTestFinished(() => origin.close())
  const first = origin.openTab({ auth: 'anna', limits: NEVER })
  const led = await shutOut(first)
  const tabs = [first, origin.openTab({ auth: 'anna', limits: NEVER })] as const
  const following = tabs[1].open('doc', schema)
  await until(() => following.status.refused === 2, 'both are refused')
  await grant('writer')
  tabs[caller]?.connectNow()
  for (const doc of [led, following]) await until(isSent(doc), 'sent')
  expect(following.access.role).toBe('writer')
})
