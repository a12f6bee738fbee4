/** What plain documents can do, in encrypted ones. */
import { randomBytes } from 'node:crypto'
import { defineMigration, defineSchema, defineSeed, list, openSnapshot } from '@joinery/core'
import { expect, it, onTestFinished, vi } from 'vitest'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { documentEvents } from '../../src/index.ts'
import { newOrigin } from '../live/origin.ts'
import {
  addDevice,
  expectBody,
  expectState,
  ID,
  schema,
  startDevice,
  startPeople,
  startShared,
  until,
  write,
} from './support.ts'

it('keeps offline edits, undo steps and the actor across a restart', async () => {
  const ann = await startDevice(await startPeople(), 'ann')
  await ann.disconnect()
  const before = await ann.open()
  before.undo.stopGrouping()
  for (const key of 'one') {
    before.change(({ body }) => body.insert(body.length, key))
    await before.durable()
  }
  before.change(({ title }) => title.set('draft'))
  expect(before.status.pending).toBe(2)
  await ann.restart()
  const doc = await ann.open()
  expect(doc.toJSON()).toEqual({ title: 'draft', body: 'one' })
  doc.undo.undo()
  await ann.connect()
  await doc.saved()
  expect([doc.root.title.value ?? null, doc.status.pending]).toEqual([null, 0])
  expect(openSnapshot(doc.snapshot()).version.size).toBe(1)
})

it('merges a document that two devices create offline, with its seed once', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const devices = [laptop, await addDevice(at, 'ann', laptop)]
  const seed = defineSeed(schema, ({ body }) => body.insert(0, 'seed'))
  for (const device of devices) await device.disconnect()
  const docs = devices.map(({ client }) => client.open(ID, schema, { seed }))
  for (const [i, doc] of docs.entries()) {
    await doc.ready
    doc.change(({ tags }) => tags.add(`${i}`))
  }
  for (const device of devices) await device.connect()
  for (const doc of docs) await expect.poll(() => doc.toJSON()).toEqual({ body: 'seed', tags: ['0', '1'] })
})

it('migrates an old document once, and a new one never', async () => {
  const { ann, ben, anns, bens } = await startShared()
  await Promise.all([anns.close(), bens.close()])
  const to = defineSchema({ lines: list<string>() })
  defineMigration({ name: 'lines', from: schema, to }, (root, old) => root.lines.push(`${old.body}`))
  for (const doc of [ann, ben].map(({ client }) => client.open(ID, to))) {
    await doc.loaded
    expect(doc.toJSON().lines).toEqual(['one'])
  }
  const created = ann.client.open('private/new', to)
  await created.ready
  created.change(({ lines }) => lines.push('new'))
  await ann.restart()
  const reopened = ann.client.open('private/new', to)
  await reopened.loaded
  expect([reopened.toJSON(), reopened.status.needsMigration]).toEqual([{ lines: ['new'] }, false])
})

it.each(['another device', 'nobody'])('converts the edits of an old release, when %s has migrated', async (who) => {
  const { ann, ben, anns, bens } = await startShared()
  await anns.close()
  const to = defineSchema({ lines: list<string>() })
  defineMigration({ name: 'lines', from: schema, to }, (root, old) => root.lines.push(...`${old.body}`.split(' ')))
  // A migration that fails after it has closed the fields.
  let runs = 0
  const interrupted = defineSchema(to.fields)
  defineMigration({ name: 'lines', from: schema, to: interrupted }, () => {
    runs += 1
    if (runs > 1) throw new Error('interrupted')
  })
  const current = ann.client.open(ID, who === 'nobody' ? interrupted : to)
  await Promise.allSettled([current.loaded])
  await current.close()
  bens.change(({ body }) => body.append(' two'))
  await until(() => bens.status.refused === 1)
  await ben.restart()
  const reloaded = ben.client.open(ID, to)
  await expect.poll(() => ann.client.open(ID, schema).root.body.toString()).toBe('one two')
  await reloaded.saved()
  expect(reloaded.toJSON().lines).toEqual(['one', 'two'])
})

it('delivers presence, events and the authors of changes', async () => {
  const { anns, bens } = await startShared()
  const [onEvent, onChange] = [vi.fn(), vi.fn()]
  documentEvents(bens).subscribe(onEvent)
  bens.subscribe(onChange)
  anns.presence.set('x'.repeat(3_798))
  expect(await documentEvents(anns).send('wave')).toBe(true)
  anns.change(({ title }) => title.set('plan'), { message: 'why' })
  await until(() => bens.presence.others.size === 1 && onEvent.mock.calls.length * onChange.mock.calls.length === 1)
  expect([...bens.presence.others.values()][0]?.state).toHaveLength(3_798)
  expect(onEvent.mock.lastCall).toMatchObject([{ data: 'wave', who: 'user:ann' }])
  expect(onChange.mock.lastCall).toMatchObject([{ origin: 'remote', change: { who: 'user:ann', message: 'why' } }])
})

it('syncs a change that is larger than one value', async () => {
  const { anns, bens } = await startShared()
  await write(anns, 'x'.repeat(1_600_000))
  await until(() => bens.root.body.length === 1_600_003)
})

it('shares one identity and document among tabs', async () => {
  const origin = newOrigin((await startPeople()).url)
  onTestFinished(() => origin.close())
  const deviceKey = randomBytes(32)
  const tabs = [origin.openTab({ auth: 'ann' }), origin.openTab({ auth: 'ann' })]
  for (const tab of tabs) openEncryption(tab, { documents: '', deviceKey })
  const [first, second] = [tabs[0]!.open(ID, schema), tabs[1]!.open(ID, schema)]
  await Promise.all([first.loaded, second.loaded])
  await write(second, 'one')
  await expectBody(first, 'one')
  await tabs[0]!.close()
  await write(second, ' two')
  expect(openEncryption(tabs[1]!).status.devices).toHaveLength(1)
})

it('keeps unsent edits readable if the document was deleted and created again', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const phone = await addDevice(at, 'ann', laptop)
  const before = await phone.open()
  await write(before, 'old')
  await phone.disconnect()
  before.change(({ title }) => title.set('late'))
  await laptop.client.delete(ID)
  await at.call('ann', 'PUT', `docs/${encodeURIComponent(ID)}`, { type: 'doc', value: {} })
  await write(await laptop.open(), 'new')
  await phone.connect()
  await expectBody(before, 'new')
  await phone.restart()
  const doc = await phone.open()
  expect(doc.refused.list).toMatchObject([{ patches: [{ value: 'late' }], value: { body: 'old', title: 'late' } }])
  await doc.refused.discard(doc.refused.list[0]!.id)
  expect([doc.refused.list, doc.toJSON()]).toEqual([[], { body: 'new' }])
})

it('does not take a plain document for an empty encrypted one', async () => {
  const at = await startPeople()
  const plain = at.client('ann').open(ID, schema)
  await plain.ready
  await write(plain, 'plain')
  await expectState(await (await startDevice(at, 'ann')).open(), 'not-encrypted')
  expect(() => documentEncryption(plain)).toThrow('not among the `documents`')
})

it('refuses options that would leave documents unencrypted', async () => {
  const client = (await startPeople()).client('ann')
  const deviceKey = randomBytes(32)
  expect(() => openEncryption(client, { documents: 'private/*', deviceKey })).toThrow('not a pattern')
  expect(() => openEncryption(client, { documents: 'private/' })).toThrow('pass `deviceKey`')
  client.open(ID, schema)
  expect(() => openEncryption(client, { documents: 'private/', deviceKey })).toThrow('before opening')
})

it('is read-only while it loads', async () => {
  const doc = (await startDevice(await startPeople(), 'ann')).client.open(ID, schema)
  const seen = [doc.access.mayWrite()]
  doc.access.subscribe(() => seen.push(doc.access.mayWrite()))
  await expect.poll(() => [...new Set(seen)]).toEqual([false, true])
})

it('says why the keys cannot be loaded', async () => {
  const client = (await startPeople()).client('backend')
  openEncryption(client, { documents: '', deviceKey: randomBytes(32) })
  await expect(client.open(ID, schema).loaded).rejects.toThrow('pass `person`')
})
