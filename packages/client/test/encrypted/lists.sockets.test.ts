// Integration test: many key exchanges.
/** Lists of encrypted documents. */
import { defineSchema, text } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { RemoteList } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { partsOf } from '../../src/client/parts.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { type Client, collection } from '../../src/index.ts'
import { enableDeviceSearch } from '../../src/search.ts'
import { startProxy } from '../support/proxy.ts'
import { addDevice, ID, schema, startDevice, startPeople, startShared, until, write } from './support.ts'

type Holder = { readonly client: Client }

const QUICK = { limits: { listRefreshMsMin: 20 } }
const notes = ({ client }: Holder, prefix = 'private/') =>
  collection(client, prefix, { schema, fields: ['title', 'body'] })
type List = ReturnType<ReturnType<typeof notes>['find']>
const shown = ({ items }: List) => items.map(({ fields, unreadable }) => unreadable ?? fields.body)
const expectShown = (list: List, ...bodies: string[]) => expect.poll(() => shown(list)).toEqual(bodies)

async function append({ client }: Holder, id: string, words: string): Promise<void> {
  const doc = client.open(id, schema)
  await doc.ready
  await write(doc, words)
  await doc.close()
}

async function startTwo() {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann', QUICK)
  return { at, laptop, phone: await addDevice(at, 'ann', laptop, QUICK) }
}

test('filters, sorts and limits, and follows edits and deletions', async () => {
  const { laptop, phone } = await startTwo()
  for (const [i, body] of ['c pie', 'b pie', 'a', 'd pie'].entries()) await append(laptop, `private/${i}`, body)
  const list = notes(phone).find({ where: 'pie', sort: 'body', limit: 2 })
  await list.loaded
  expect(shown(list)).toEqual(['b pie', 'c pie'])
  await append(laptop, 'private/2', ' pie')
  await expectShown(list, 'a pie', 'b pie')
  await laptop.client.delete('private/1')
  await expectShown(list, 'a pie', 'c pie')
  await until(() => partsOf(phone.client).documents.living.size === 0)
})

test.each([
  ['a prefix', 'private/'],
  ['a predicate', (id: string) => id.startsWith('private/')],
])('a mixed list neither sends the query nor stores decrypted values, with %s', async (_, documents) => {
  const requests = vi.spyOn(RemoteList.prototype, 'request')
  onTestFinished(() => requests.mockRestore())
  const ann = await startDevice(await startPeople(), 'ann', { ...QUICK, documents })
  const { store } = (await partsOf(ann.client).context.storage())!
  const list = notes(ann, 'p').find({ where: 'rhubarb', sort: '-body' })
  await append(ann, 'private/a', 'secret rhubarb')
  await append(ann, 'public/a', 'open rhubarb')
  await append(ann, 'public/b', 'leek')
  await expectShown(list, 'secret rhubarb', 'open rhubarb')
  list.close()
  const stored = async () => JSON.stringify(await store.values('client/'))
  await expect.poll(stored).toContain('leek')
  expect(await stored()).not.toContain('secret')
  expect(requests).toHaveBeenCalled()
  expect(JSON.stringify(requests.mock.results)).not.toMatch(/rhubarb|-body/)
})

test('works offline, and opens nothing after a restart', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const phone = await addDevice(at, 'ann', laptop)
  await append(laptop, ID, 'one')
  await notes(phone).find().loaded
  await phone.disconnect()
  await phone.restart()
  const opened = vi.fn()
  partsOf(phone.client).documents.begun.add(opened)
  const list = notes(phone).find()
  await expectShown(list, 'one')
  await phone.connect()
  await list.loaded
  expect(opened).not.toHaveBeenCalled()
})

test('shows unsent edits at once, until they are dropped', async () => {
  const ann = await startDevice(await startPeople(), 'ann', QUICK)
  const list = notes(ann).find()
  await ann.disconnect()
  const doc = await ann.open()
  expect(shown(list)).toEqual([])
  doc.change(({ body }) => body.insert(0, 'draft'))
  expect(shown(list)).toEqual(['draft'])
  await doc.close()
  expect(shown(list)).toEqual(['draft'])
  await ann.client.forget(ID, { unsent: 'drop' })
  expect(shown(list)).toEqual([])
})

test('a locked device names its documents, and reads them once it is approved', async () => {
  const { at, laptop } = await startTwo()
  await append(laptop, ID, 'one')
  const tablet = await startDevice(at, 'ann', QUICK)
  const list = notes(tablet).find({ where: 'one' })
  await expectShown(list, 'locked')
  await laptop.keys.approveDevice(await tablet.keys.requestApproval())
  await expectShown(list, 'one')
})

test('a removed device lists a changed document once, as locked', async () => {
  const { laptop, phone } = await startTwo()
  await append(laptop, ID, 'one')
  const list = notes(phone).find()
  await list.loaded
  await laptop.keys.removeDevice(laptop.keys.status.devices[1]!.id)
  await phone.keys.fingerprintOf('user:ann')
  await append(laptop, ID, ' two')
  await expectShown(list, 'locked')
})

test('follows sharing, acceptance and removal', async () => {
  const at = await startPeople()
  const [ann, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben', QUICK)]
  const [first, second] = [await ann.open('private/1'), await ann.open('private/2')]
  await Promise.all([write(first, 'one'), write(second, 'two')])
  const list = notes(ben).find()
  await at.call('ann', 'PUT', 'docs/private%2F1/access/user:ben', { role: 'reader' })
  await expectShown(list, 'waiting-for-key')
  for (const doc of [first, second]) await documentEncryption(doc).share('user:ben')
  await expectShown(list, 'invited', 'invited')
  await documentEncryption(await ben.open('private/1')).accept()
  await expectShown(list, 'one', 'two')
  await documentEncryption(first).remove('user:ben')
  await expectShown(list, 'two')
  await documentEncryption(second).remove('user:ben')
  await expectShown(list)
  await documentEncryption(second).share('user:ben')
  await expectShown(list, 'two')
})

test('`keep` holds the listed documents open', async () => {
  const { ben, bens } = await startShared(QUICK)
  await bens.close()
  const list = notes(ben).find({ keep: true })
  await list.loaded
  expect(partsOf(ben.client).documents.isOpen(ID)).toBe(true)
  list.close()
  // The list may still be reading the document for its row.
  await expect.poll(() => partsOf(ben.client).documents.isOpen(ID)).toBe(false)
})

test.each([
  ['forget a document', (client: Client) => client.forget(ID)],
  ['use another schema', (client: Client) => client.open(ID, defineSchema({ other: text() })).loaded],
])('the application can %s while a list reads it', async (_, act) => {
  const { laptop, phone } = await startTwo()
  await append(laptop, ID, 'one')
  const list = notes(phone).find()
  await new Promise((resolve) => partsOf(phone.client).documents.begun.add(resolve))
  await act(phone.client)
  await list.loaded
  expect(shown(list)).toEqual(['one'])
})

test('another user sees none of the values', async () => {
  let user = 'ann'
  const at = await startPeople({ authenticate: () => ({ tenant: 'acme', user }) })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const client = at.client('ann', { url: line.url, storage: memoryStore() })
  openEncryption(client, { documents: 'private/', deviceKey: new Uint8Array(32), ...QUICK })
  await append({ client }, ID, 'one')
  await at.call('ann', 'PUT', `docs/${encodeURIComponent(ID)}/access/user:ben`, { role: 'reader' })
  const list = notes({ client }).find()
  await expectShown(list, 'one')
  for (const [next, expected] of [
    ['ben', 'waiting-for-key'],
    ['ann', 'one'],
  ] as const) {
    user = next
    line.cut()
    await until(() => !client.status.online)
    line.restore()
    client.connectNow()
    await expectShown(list, expected)
  }
})

test.runIf(process.env.JOINERY_SOAK)('lists 500 documents', { timeout: 240_000 }, async () => {
  const { laptop, phone } = await startTwo()
  await Promise.all(Array.from({ length: 500 }, (_, i) => append(laptop, `private/${i}`, `note ${i}`)))
  for (const start of ['first', 'second']) {
    const [began, list] = [performance.now(), notes(phone).find({ where: 'note' })]
    await list.loaded
    process.stdout.write(`${start} start: ${Math.round(performance.now() - began)} ms\n`)
    expect(new Set(shown(list)).size).toBe(500)
    await phone.restart()
  }
})

test('searches whole texts on the device, and sends nothing of the search', async () => {
  enableDeviceSearch()
  const requests = vi.spyOn(RemoteList.prototype, 'request')
  onTestFinished(() => requests.mockRestore())
  const { laptop, phone } = await startTwo()
  await append(laptop, 'private/a', `${'leek '.repeat(500)} rhubarb`)
  await append(laptop, 'private/b', 'leek')
  const list = collection(phone.client, 'private/', { schema, fields: ['title'], searched: ['body'] }).find({
    search: 'Rhub',
  })
  await list.loaded
  expect([list.items.map(({ id }) => id), list.search?.scope]).toEqual([['private/a'], 'device'])
  await append(laptop, 'private/b', ' rhubarb')
  await expect.poll(() => list.search?.total).toBe(2)
  expect(JSON.stringify(requests.mock.results)).not.toMatch(/rhub/i)
})
