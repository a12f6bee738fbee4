/** Edits that reach the server after their record has been purged. No device here uses undo. */
import {
  defineSchema,
  defineSeed,
  type Fields,
  pnCounter,
  purge,
  purgeExpired,
  struct,
  text,
  tree,
} from '@joinery/core'
import { features } from '@joinery/core/geojson'
import { expect, onTestFinished, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import type { Client, DocOf } from '../../src/index.ts'
import { addDevice, ID, startDevice, startPeople } from '../encrypted/support.ts'
import { startWorld } from '../offline/world.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const fields = { pages: tree(struct({ body: text(), votes: pnCounter() })) }
const schema = defineSchema(fields)
type Survey = DocOf<typeof schema>

const edit = ({ pages }: Fields<typeof fields>) => [
  pages.get('a')?.body.append(' 42'),
  pages.get('a')?.votes.increment(),
]
const pageOf = (doc: Survey) => doc.root.pages.get('a')?.toJSON()
const edited = { body: 'Readings: 42', votes: 8 }

async function create(device: Client, id = 'survey'): Promise<Survey> {
  const doc = device.open(id, schema)
  await doc.loaded
  doc.change(({ pages }) => pages.create({ body: 'Readings:', votes: 7 }, { id: 'a' }))
  await doc.saved()
  return doc
}

async function opened(device: Client, id = 'survey'): Promise<Survey> {
  const doc = device.open(id, schema)
  await doc.ready
  await until(() => pageOf(doc) !== undefined)
  return doc
}

async function expire(doc: Survey): Promise<void> {
  doc.change(({ pages }) => pages.delete('a'))
  purgeExpired(doc, { ageMsMax: 0 })
  await doc.saved()
}

async function start() {
  const world = await startWorld()
  const office = await create(world.writer)
  await world.call('PUT', 'survey/access/user:ann', { role: 'writer' })
  async function editOffline(device = world.start()) {
    const doc = await opened(device)
    await world.disconnect(device)
    doc.change(edit)
    await doc.durable()
    return { device, doc }
  }
  return { ...world, office, editOffline }
}

test('an open document restores an expired record before `saved()` resolves', async () => {
  const { office, editOffline, line } = await start()
  const { device, doc } = await editOffline()
  await expire(office)
  line.restore()
  device.connectNow()
  await doc.saved()
  expect([pageOf(doc), doc.status.pending]).toEqual([edited, 0])
  await expect.poll(() => pageOf(office)).toEqual(edited)
})

test('the outbox restores an expired record after a restart', async () => {
  const { office, editOffline, line, start: restart } = await start()
  await (await editOffline()).device.close()
  await expire(office)
  line.restore()
  const device = restart()
  await expect.poll(() => pageOf(office)).toEqual(edited)
  await expect.poll(() => device.status).toMatchObject({ pending: 0, refused: 0 })
})

test('a device that has only had the seed restores a seeded record that has expired', async () => {
  const world = await startWorld()
  const seed = defineSeed(schema, ({ pages }) => pages.create({ body: 'Readings:', votes: 7 }, { id: 'a' }))
  const office = world.writer.open('survey', schema, { seed })
  await office.loaded
  await expire(office)
  await world.call('PUT', 'survey/access/user:ann', { role: 'writer' })
  const device = world.start()
  await until(() => device.status.online)
  await world.disconnect(device)
  const doc = device.open('survey', schema, { seed })
  await doc.ready
  doc.change(edit)
  world.line.restore()
  device.connectNow()
  await expect.poll(() => pageOf(office)).toEqual(edited)
})

test('of several tabs, one restores an expired record', async () => {
  const { office, editOffline, line } = await start()
  const origin = newOrigin(line.url)
  onTestFinished(() => origin.close())
  const other = origin.openTab({ auth: 'ann' })
  const second = await opened(other)
  const { device, doc } = await editOffline(origin.openTab({ auth: 'ann' }))
  await expect.poll(() => pageOf(second)).toEqual(edited)
  await expire(office)
  line.restore()
  for (const tab of [device, other]) tab.connectNow()
  await Promise.all([doc.saved(), second.saved()])
  await expect.poll(() => [office, doc, second].map(pageOf)).toEqual([edited, edited, edited])
})

test('a late edit of a permanently deleted record is refused, until it is discarded', async () => {
  const { office, editOffline, line, start: restart } = await start()
  const { device, doc } = await editOffline()
  office.change(({ pages }) => [pages.delete('a'), purge(pages, 'a')])
  await office.saved()
  line.restore()
  device.connectNow()
  await doc.saved()
  expect(doc.status).toMatchObject({ refused: 1, lastError: { code: 'CLIENT_REFUSED' } })
  const refused = [{ code: 'purged', patches: [{ value: { body: ' 42', votes: 1 } }] }]
  expect([doc.refused.list, pageOf(doc)]).toMatchObject([refused, undefined])
  await device.close()
  for (const expected of [refused, []]) {
    const later = restart({ url: closedUrl })
    const again = later.open('survey', schema)
    await again.ready
    expect(again.refused.list).toMatchObject(expected)
    await again.refused.discard()
    await later.close()
  }
})

test.each(['opens it', 'leaves it to the outbox'])(
  'an encrypted document whose history is gone keeps the late edit of a device that restarts and %s',
  async (how) => {
    const at = await startPeople()
    const laptop = await startDevice(at, 'ann', { limits: { changeBytesMax: 1 } })
    const phone = await addDevice(at, 'ann', laptop)
    const office = await create(laptop.client, ID)
    const doc = await opened(phone.client, ID)
    await phone.disconnect()
    doc.change(edit)
    await doc.durable()
    await phone.client.close()
    await expire(office)
    office.change(({ pages }) => pages.create({ body: 'x'.repeat(5_000) }, { id: 'b' }))
    office.change(({ pages }) => [pages.delete('b'), purge(pages, 'b')])
    const { inbox } = replicaOfDocument(office).bridge
    await expect.poll(() => inbox.accepted.map(({ part }) => part.kind)).toEqual(['snapshot'])
    await office.saved()
    await phone.restart()
    if (how === 'opens it') phone.client.open(ID, schema)
    await phone.connect()
    await expect.poll(() => pageOf(office)).toEqual(edited)
  },
)

test('the outbox restores an expired GeoJSON feature without the schema', async () => {
  const world = await startWorld()
  const mapSchema = defineSchema({ map: features() })
  const office = world.writer.open('site', mapSchema)
  await office.loaded
  office.change(({ map }) => map.add({ id: 'well', geometry: null, properties: { name: 'Well' } }))
  await office.saved()
  await world.call('PUT', 'site/access/user:ann', { role: 'writer' })
  const device = world.start()
  const doc = device.open('site', mapSchema)
  await until(() => doc.root.map.has('well'))
  await world.disconnect(device)
  doc.change(({ map }) => map.update('well', { properties: { depth: 9 } }))
  await doc.durable()
  await device.close()
  office.change(({ map }) => map.delete('well'))
  expect(purgeExpired(office, { ageMsMax: 0 })).toHaveLength(1)
  await office.saved()
  world.line.restore()
  world.start()
  await expect.poll(() => office.root.map.get('well')?.properties).toEqual({ name: 'Well', depth: 9 })
})
