// Integration test: many key exchanges.
/** The devices and tabs of one person begin an encrypted document with the seeds of two releases. */
import { randomBytes } from 'node:crypto'
import { defineSeed } from '@joinery/core'
import { expect, it, onTestFinished, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { newOrigin, type TabOptions } from '../live/origin.ts'
import { LocalStorage } from '../support/local-storage.ts'
import { startProxy } from '../support/proxy.ts'
import { bridgeOf, problemsOf } from './carriers.ts'
import {
  addDevice,
  type Device,
  expectBody,
  ID,
  type Note,
  schema,
  startDevice,
  startPeople,
  until,
} from './support.ts'

const first = defineSeed(schema, ({ body }) => body.append('one two'))
const later = defineSeed(schema, ({ body, title }) => {
  body.append('one two')
  title.set('Untitled')
})

async function open({ client }: Pick<Device, 'client'>, seed = first): Promise<Note> {
  const doc = client.open(ID, schema, { seed })
  await doc.ready
  return doc
}

const insert = (doc: Note, after: string, words: string) =>
  doc.change(({ body }) => body.insert(body.toString().indexOf(after) + after.length, words))

/** The laptop has stored the document, and the phone has begun it offline with the later seed. */
async function begin() {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const phone = await addDevice(at, 'ann', laptop)
  await phone.disconnect()
  const [stored, own] = [await open(laptop), await open(phone, later)]
  insert(stored, 'two', ' laptop')
  await stored.saved()
  insert(own, 'one', ' phone')
  await own.durable()
  return { at, laptop, phone, stored, own }
}

async function expectMerged(docs: readonly Note[], body = 'one phone two laptop'): Promise<void> {
  for (const doc of docs) {
    await expectBody(doc, body)
    expect([problemsOf(doc), doc.refused.list]).toEqual([[], []])
  }
}

it('keeps one seed if two devices of one person begin the document, and never sends the other', async () => {
  const { phone, stored, own } = await begin()
  const [envelope] = bridgeOf(own).inbox.envelopes.keys()
  const received: unknown[] = []
  bridgeOf(stored).carrier.doc.subscribe(({ patches }) => received.push(...patches.map(({ path }) => path[1])))
  await phone.connect()
  await own.saved()
  await expectMerged([own, stored])
  expect(received).not.toContain(envelope)
})

it('renews the key of a closed document without sending its edits on another seed', async () => {
  const { at, laptop, phone, stored, own } = await begin()
  await Promise.all([own.close(), stored.close()])
  await laptop.disconnect()
  await phone.restart()
  const { vault } = bridgeOf(await phone.open('private/other')).keyring.device!
  await phone.connect()
  await addDevice(at, 'ann', phone, { deviceName: 'lost' })
  await phone.keys.removeDevice(phone.keys.status.devices.find(({ name }) => name === 'lost')!.id)
  await expect.poll(async () => (await vault.read('renewal')).keys).toHaveProperty('user:ann')
  await laptop.connect()
  await expectMerged([await open(phone, later), await open(laptop)])
})

it('stores the seed of a document that is shared before its first edit', async () => {
  const at = await startPeople()
  const [ann, ben] = await Promise.all([startDevice(at, 'ann'), startDevice(at, 'ben', { acceptFrom: () => true })])
  const anns = await open(ann)
  await documentEncryption(anns).share('user:ben')
  const bens = await open(ben, later)
  await bens.loaded
  insert(anns, 'one', ' ann')
  insert(bens, 'two', ' ben')
  await expectMerged([anns, bens], 'one ann two ben')
})

/** Returns a function that opens a tab of a browser, which the laptop has approved and which is offline. */
async function startBrowser(at: Awaited<ReturnType<typeof startPeople>>, laptop: Device) {
  vi.stubGlobal('localStorage', new LocalStorage())
  const line = await startProxy(Number(new URL(at.url).port))
  const [origin, deviceKey] = [newOrigin(line.url), randomBytes(32)]
  onTestFinished(() => origin.close().then(line.close).finally(vi.unstubAllGlobals))
  async function openTab(options?: TabOptions) {
    const client = origin.openTab({ auth: 'ann', nodeId: 'browser', writesAhead: true, ...options })
    const keys = openEncryption(client, { documents: 'private/', deviceKey, limits: { identityRetryMs: 50 } })
    await keys.loaded
    return { client, keys }
  }
  const { client, keys } = await openTab()
  await laptop.keys.approveDevice(await keys.requestApproval())
  await until(() => keys.status.state === 'ready')
  await client.close()
  line.cut()
  return { line, openTab }
}

it('keeps one seed if two tabs begin the document at the same moment', async () => {
  const at = await startPeople()
  const laptop = await startDevice(at, 'ann')
  const { line, openTab } = await startBrowser(at, laptop)
  const tabs = [await open(await openTab()), await open(await openTab(), later)]
  insert(tabs[0], 'one', ' left')
  insert(tabs[1], 'two', ' right')
  await expectMerged(tabs, 'one left two right')
  line.restore()
  await tabs[0].saved()
  await expectMerged([await open(laptop)], 'one left two right')
})

it('stores and repeats an edit that a tab makes before it has read that another has replaced its seed', async () => {
  const { at, laptop, stored } = await begin()
  const { line, openTab } = await startBrowser(at, laptop)
  const one = await open(await openTab(), later)
  insert(one, 'one', ' first')
  await one.durable()
  let isDeaf = true
  const two = await open(await openTab({ url: closedUrl, misses: () => isDeaf }), later)
  line.restore()
  await one.saved()
  // The edit follows the carrier's reset, and precedes the next pass.
  const { carrier, outbox } = bridgeOf(two)
  const { promise, resolve } = Promise.withResolvers<number>()
  const [{ inbox }, { doc }] = [bridgeOf(two), carrier]
  const read = inbox.read.bind(inbox)
  vi.spyOn(inbox, 'read').mockImplementationOnce(async (...args) => {
    expect(carrier.doc).not.toBe(doc)
    insert(two, 'first', ' second')
    await Promise.resolve()
    resolve(outbox.unsealed.length)
    return read(...args)
  })
  isDeaf = false
  insert(one, 'laptop', '!')
  expect(await promise).toBe(0)
  await expectMerged([two, one, stored], 'one first second two laptop!')
})
