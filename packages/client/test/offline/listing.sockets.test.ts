import { systemHost } from '@joinery/http-client/common'
import { RemoteList } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type Client, collection } from '../../src/index.ts'
import { keepOffline } from '../../src/offline.ts'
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

test('a server that ignores the request for revisions is listed over HTTP', async () => {
  const { request } = RemoteList.prototype
  const earlier = vi.spyOn(RemoteList.prototype, 'request').mockImplementation(function (this: RemoteList, number) {
    return { ...request.call(this, number), query: '{"fields":{}}' }
  })
  onTestFinished(() => earlier.mockRestore())
  const world = await startWorld()
  const offline = keep(world.start(), { limits: { refreshMs: 30 } })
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
