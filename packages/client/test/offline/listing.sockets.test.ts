import { systemHost } from '@joinery/http-client/common'
import { memoryStore } from '@joinery/storage/memory'
import { decodeClientFrame, encodeFrame } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { partsOf } from '../../src/client/parts.ts'
import { type Client, collection } from '../../src/index.ts'
import { rowName } from '../../src/local/record-listing.ts'
import { keepOffline } from '../../src/offline.ts'
import { newOrigin } from '../live/origin.ts'
import { until } from '../live/support.ts'
import { append, keep, reasons, schema, startWorld, storedBody } from './world.ts'

function bodies(device: Client) {
  const list = collection(device, 'n', { schema, fields: ['body'] }).find()
  return { list, read: () => list.items.map(({ fields }) => fields.body) }
}

test('edits, new documents and revocations arrive without a request', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  const requests = vi.fn(fetch)
  let aheadMs = 0
  const ann = world.start({ fetch: requests, host: { ...systemHost, nowMs: () => Date.now() + aheadMs } })
  const offline = keep(ann, { limits: { refreshMs: 1e9 } })
  await offline.refresh()
  const { bytes } = offline.status
  const changes = [
    [() => append(world.writer, 'n1', '!'), () => offline.status.bytes > bytes],
    [() => world.share('n3'), () => offline.status.documents === 3],
    [() => world.call('DELETE', 'n2/access/user:ann'), () => offline.status.documents === 2],
  ] as const
  for (const [change, hasArrived] of changes) {
    aheadMs += 1e8
    await change()
    await until(hasArrived)
  }
  await world.disconnect(ann)
  expect([await storedBody(ann, 'n1'), requests.mock.calls]).toEqual(['n1!', []])
})

/** Spoils the queries of lists, so that the server refuses them. */
function openSocket(url: string) {
  const socket = new WebSocket(url)
  const send = socket.send.bind(socket)
  socket.send = (bytes: Uint8Array) => {
    const frame = decodeClientFrame(bytes)
    send(frame.kind === 'subscribe' && frame.query ? encodeFrame({ ...frame, query: '[]' }) : bytes)
  }
  return socket as never
}

test('only one tab polls if the live list is refused', async () => {
  const world = await startWorld()
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  let aheadMs = 0
  async function openTab() {
    const requests = vi.fn(fetch)
    const timers = vi.fn(systemHost.setTimer)
    const host = { ...systemHost, setTimer: timers, nowMs: () => Date.now() + aheadMs }
    const offline = keep(origin.openTab({ auth: 'ann', fetch: requests, openSocket, host }), {
      limits: { refreshMs: 1e9 },
    })
    await offline.refresh()
    return async function poll() {
      aheadMs += 1
      requests.mockClear()
      timers.mock.calls.findLast(([delayMs]) => delayMs > 1e8)![1]()
      await until(() => !offline.status.isRefreshing)
      return requests.mock.calls.length
    }
  }
  const [one, two] = [await openTab(), await openTab()]
  expect([await two(), await one(), await two(), await one()]).toEqual([1, 0, 1, 0])
  expect(await one()).toBe(1)
})

test('a damaged row is reported, and does not hide the others', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  const storage = memoryStore()
  const ann = world.start({ storage })
  await keep(ann).refresh()
  await world.disconnect(ann)
  await storage.setValue(rowName(partsOf(ann).context.scope, 'n1'), '[{')
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  await expect.poll(bodies(ann).read).toEqual(['n2'])
  expect(warn.mock.calls[0]?.[0]).toContain('"n1"')
})

test('documents are listed over HTTP if the live list is refused', async () => {
  const world = await startWorld()
  const offline = keep(world.start({ openSocket }), { limits: { refreshMs: 30 } })
  await offline.refresh()
  for (const id of ['n1', 'n2']) {
    await world.share(id)
    await expect.poll(() => reasons(offline, id)).toEqual(['predicted'])
  }
})

test('an offline list shows what was prefetched, unless it has seen something newer', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  const before = world.start()
  const look = async () => {
    const { list } = bodies(before)
    await list.loaded
    list.close()
  }
  await look()
  await append(world.writer, 'n1', '!')
  for (const id of ['n3', 'n4']) await world.share(id)
  await keep(before).refresh()
  await keepOffline(before).close()
  await before.forget('n4')
  await world.disconnect(before)
  const { list, read } = bodies(before)
  await expect.poll(read).toEqual(['n1!', 'n2', 'n3'])
  list.close()
  await append(world.writer, 'n2', '?')
  world.line.restore()
  await look()
  await world.disconnect(before)
  await before.close()
  const after = world.start()
  const shown = bodies(after)
  await storedBody(after, 'n2')
  await expect.poll(shown.read).toEqual(['n1!', 'n2?', 'n3', 'n4'])
})

test('an edit does not bring a deleted document back into a list', async () => {
  const world = await startWorld()
  await world.share('n1')
  const ann = world.start()
  const [{ list, read }, doc] = [bodies(ann), ann.open('n1', schema)]
  await Promise.all([list.loaded, doc.loaded])
  await world.call('DELETE', 'n1')
  await until(() => doc.status.connection === 'refused' && list.items.length === 0)
  doc.change(({ body }) => body.append('!'))
  await doc.durable()
  expect(read()).toEqual([])
})
