import { defineMigration, defineSchema, defineSeed, lww } from '@joinery/core'
import { openFileStore } from '@joinery/storage/files'
import { expect, onTestFinished, test } from 'vitest'
import { identityOf } from '../../../server/test/live/people.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { openFiles } from '../../src/files.ts'
import { addSource } from '../../src/provisional/sources.ts'
import * as encrypted from '../encrypted/support.ts'
import { newOrigin } from '../live/origin.ts'
import { until } from '../live/support.ts'
import { append, keep, reasons, schema, startWorld, storedBody, subscriptions } from './world.ts'

test('tabs fetch once, share pins, and keep what another tab has open', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2', 'n3']) await world.share(id)
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  const [one, two] = [origin.openTab({ auth: 'ann' }), origin.openTab({ auth: 'ann' })]
  const subscribed = [one, two].map(subscriptions)
  const [first, second] = [keep(one), keep(two)]
  await until(() => first.status.documents === 3 && second.status.documents === 3)
  expect(subscribed.flatMap((ids) => ids()).sort()).toEqual(['n1', 'n2', 'n3'])
  await first.pin('n1')
  await Promise.all([first.close(), second.close()])
  await one.open('n2', schema).loaded
  const offline = keep(two, { bytesMax: 0 })
  await offline.refresh()
  expect(await reasons(offline, 'n1', 'n2', 'n3')).toEqual(['pinned', 'predicted', 'no-room'])
  await one.close()
  await offline.unpin('n1')
  await expect.poll(() => offline.status).toMatchObject({ documents: 0, error: undefined })
})

test('a prefetch does not join direct connections', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  const tab = origin.openTab({ auth: 'ann' })
  const joined: string[] = []
  addSource(tab, ({ options }) => {
    joined.push(options.id)
    return {}
  })
  const offline = keep(tab)
  await until(() => offline.status.documents === 2)
  await tab.open('n2', schema).loaded
  expect(joined).toEqual(['n2'])
})

test('edits survive while another tab keeps fetching and evicting their document', async () => {
  const world = await startWorld()
  await world.share('n1', '.')
  const origin = newOrigin(world.line.url)
  onTestFinished(() => origin.close())
  const tabs = [origin.openTab({ auth: 'ann' }), origin.openTab({ auth: 'ann' })] as const
  const offline = keep(tabs[0], { bytesMax: 0, limits: { refreshMs: 1, pinRenewalMs: 1 } })
  for (let i = 0; i < 16; i += 1) {
    await offline[i % 8 < 4 ? 'pin' : 'unpin']('n1')
    await append(world.writer, 'n1', 'w')
    await append(tabs[i % 3 ? 1 : 0], 'n1', 'a', i % 2 ? 'saved' : 'durable')
  }
  await expect.poll(async () => (await world.call('GET', 'n1')).json.value.body).toHaveLength(33)
})

test("the next user neither sees nor evicts the previous user's copies and pins", async () => {
  let user = 'ann'
  const world = await startWorld({ authenticate: (_, { key }) => identityOf(key === 'backend' ? key : user) })
  await world.share('n1')
  const device = world.start()
  const offline = keep(device)
  async function signIn(next: string) {
    await world.disconnect(device)
    user = next
    world.line.restore()
    await offline.refresh()
  }
  await offline.pin('n1')
  await offline.refresh()
  const subscribed = subscriptions(device)
  await signIn('ben')
  expect(await offline.availability('n1')).toMatchObject({ isAvailable: false, isPinned: false })
  await signIn('ann')
  expect([await reasons(offline, 'n1'), subscribed()]).toEqual([['pinned'], []])
})

test('a pin brings its files, and reports a missing one', async () => {
  const world = await startWorld({ files: await openFileStore({ kind: 'memory' }) })
  await world.share('n1')
  const [doc, uploads] = [world.writer.open('n1', schema), openFiles(world.writer)]
  await doc.loaded
  const file = await uploads.add(doc, new Blob(['picture']))
  doc.change(({ cover, rich }) => {
    cover.set({ ...file, hash: 'a'.repeat(64) })
    rich.embed(0, { type: 'picture', attrs: { file: { ...file } } })
  })
  await Promise.all([doc.saved(), uploads.saved()])
  const ann = world.start()
  const files = openFiles(ann)
  const offline = keep(ann, { files, pinned: ['n1'], limits: { fetchTimeoutMs: 1_500 } })
  await offline.refresh()
  await world.disconnect(ann)
  expect(await offline.availability('n1')).toMatchObject({ reason: 'pinned', error: expect.any(String) })
  expect(await (await files.read('n1', file)).text()).toBe('picture')
})

test('a fetch neither migrates nor creates, and keeps fields that its schema lacks', async () => {
  const world = await startWorld()
  await world.share('n1')
  const to = defineSchema({ title: lww<string>() })
  defineMigration({ name: 'title', from: schema, to }, ({ title }) => title.set('new'))
  const before = (await world.call('GET', 'n1')).json
  const ann = world.start()
  const offline = keep(ann, { collections: [{ prefix: 'n', schema: to }], pinned: ['n2'] })
  await offline.refresh()
  await world.disconnect(ann)
  expect([(await world.call('GET', 'n1')).json, (await world.call('GET', 'n2')).status]).toEqual([before, 404])
  expect(await storedBody(ann, 'n1')).toBe('n1')
  const seeded = ann.open('n2', to, { seed: defineSeed(to, ({ title }) => title.set('seed')) })
  await seeded.ready
  expect(seeded.toJSON()).toEqual({ title: 'seed' })
})

test('encrypted documents and their files open offline, and an invitation is not a withdrawal', async () => {
  const at = await encrypted.startPeople({ files: await openFileStore({ kind: 'memory' }) })
  const ann = await encrypted.startDevice(at, 'ann')
  const ben = await encrypted.startDevice(at, 'ben', { acceptFrom: (_, id) => id === encrypted.ID })
  const anns = await ann.open()
  await encrypted.write(anns, 'one')
  await documentEncryption(anns).share('user:ben')
  const uploads = openFiles(ann.client)
  const file = await uploads.add(anns, new Blob(['secret']))
  anns.change(({ title }) => title.set(file as never))
  await Promise.all([encrypted.write(anns, ' two'), uploads.saved()])
  const invited = await ann.open('private/invited')
  await encrypted.write(invited, 'hello')
  await documentEncryption(invited).share('user:ben')
  const files = openFiles(ben.client)
  const collections = [{ prefix: 'private/', schema: encrypted.schema }]
  const offline = keep(ben.client, { collections, files, pinned: [encrypted.ID] })
  await offline.refresh()
  expect(offline.status).toMatchObject({ documents: 2, error: undefined })
  await ben.disconnect()
  const doc = await ben.open()
  expect([doc.toJSON().body, await (await files.read(doc, file)).text()]).toEqual(['one two', 'secret'])
  await expect(ben.client.open('private/invited', encrypted.schema).loaded).rejects.toThrow('permission_denied')
})
