/** Files of encrypted documents, with a real server and its collector. */

import { createHash } from 'node:crypto'
import { Doc, defineSchema, list, lww, mvRegister, orMap, orSet, richText, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { openFileStore } from '@joinery/storage/files'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { fileServer, namesIn } from '../../../server/test/files/file-server.ts'
import { partsOf } from '../../src/client/parts.ts'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { FILES } from '../../src/encrypted/content/carrier.ts'
import { fileReference, filesOf } from '../../src/encrypted/files/references.ts'
import { documentEncryption, openEncryption } from '../../src/encrypted.ts'
import { presentOrigin } from '../../src/files/origin.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { nameVersion, readVersion } from '../../src/history/versions.ts'
import type { Client } from '../../src/index.ts'
import { manual } from './carriers.ts'
import { addDevice, ID, startDevice, startPeople } from './support.ts'

const schema = defineSchema({ cover: lww<FileValue | null>(), other: lww<string>(), body: richText() })
const CONTENT = 'confidential content'
const photo = new File([CONTENT], 'confidential.png', { type: 'image/png' })

async function open(client: Client) {
  const doc = client.open(ID, schema)
  await doc.ready
  return doc
}

const listedIn = (doc: object) => JSON.stringify(replicaOfDocument(doc).bridge.carrier.doc.root[FILES])

async function start() {
  const [store, place, storage] = [memoryStore(), await openFileStore({ kind: 'memory' }), memoryFileStorage()]
  const at = await startPeople({ store, files: place })
  const ann = await startDevice(at, 'ann')
  const [doc, files] = [await open(ann.client), openFiles(ann.client, { storage })]
  const file = await files.add(doc, photo)
  doc.change(({ cover }) => cover.set(file))
  await Promise.all([doc.saved(), files.saved()])
  return { at, store, place, storage, ann, doc, files, file }
}

test('a member reads a file of which no storage has the content, name, type or key', async () => {
  const { at, place, storage, doc, file } = await start()
  expect(file).toMatchObject({ size: photo.size, name: photo.name, type: photo.type })
  const [ben, cache] = [await startDevice(at, 'ben'), memoryFileStorage()]
  await documentEncryption(doc).share('user:ben', { history: false })
  const bens = await open(ben.client)
  await documentEncryption(bens).accept()
  const progress: number[] = []
  const onProgress = (bytes: number) => progress.push(bytes)
  const read = await openFiles(ben.client, { storage: cache }).read(bens, bens.root.cover.value!, { onProgress })
  expect([await read.text(), read.type, progress]).toEqual([CONTENT, photo.type, [photo.size]])

  const seen = [...at.logged, JSON.stringify(replicaOfDocument(doc).bridge.carrier.doc.toJSON())]
  for (const name of await namesIn(place)) seen.push(Buffer.from((await place.read(name)) ?? []).toString())
  for (const each of [storage, cache]) {
    const [record] = await each.list()
    seen.push(JSON.stringify(record), await (await each.content(record!))!.text())
  }
  const plainHash = createHash('sha256').update(CONTENT).digest('hex')
  for (const secret of ['confidential', photo.type, plainHash, file.encryption!.slice(-43)])
    expect(seen.join()).not.toContain(secret)
})

test('the collector keeps files of the document and its named versions, and removes the others', async () => {
  const { at, store, place, ann, doc, files, file } = await start()
  const [inText, unused] = [await files.add(doc, photo), await files.add(doc, photo)]
  doc.change(({ body }) => body.insert(0, JSON.stringify(inText)))
  // A hash alone is content like any other, which the server must not see.
  doc.change(({ other }) => other.set(unused.hash))
  await Promise.all([doc.saved(), files.saved()])
  const { version } = await nameVersion(doc, 'with cover')
  const { undo } = doc
  doc.change(({ cover }) => cover.set(null))
  await expect.poll(() => listedIn(doc)).not.toContain(file.hash)
  await replicaOfDocument(doc).bridge.carrier.saved()
  const collector = fileServer({ store, files: place, clock: { nowMs: Date.now() }, keepsVersions: true })
  for (let day = 0; day < 35; day += 1) await collector.pass(1)
  expect((await namesIn(place)).join()).not.toContain(unused.hash)
  expect((await namesIn(place)).join()).toContain(file.hash)

  undo.undo()
  const fresh = openFiles((await addDevice(at, 'ann', ann)).client)
  const named = await readVersion(doc, version)
  for (const each of [doc.root.cover.value, named.cover, inText])
    expect(await (await fresh.read(ID, each!)).text()).toBe(CONTENT)
})

/** Removes the reference to `file`, and waits until the server has been told. */
async function release({ doc, file }: Awaited<ReturnType<typeof start>>): Promise<void> {
  doc.change(({ cover }) => cover.set(null))
  await expect.poll(() => listedIn(doc)).not.toContain(file.hash)
  await replicaOfDocument(doc).bridge.carrier.saved()
}

/** Returns a function that lets days pass, and then tells whether the server has `file`. */
function collectorOf({ store, place, file }: Awaited<ReturnType<typeof start>>) {
  const collector = fileServer({ store, files: place, clock: { nowMs: Date.now() } })
  return async (days: number): Promise<boolean> => {
    for (let day = 0; day < days; day += 1) await collector.pass(1)
    return (await namesIn(place)).join().includes(file.hash)
  }
}

test('a file is removed 30 days after its last reference, and undo starts that period again', async () => {
  const world = await start()
  const [{ doc }, isKeptAfter] = [world, collectorOf(world)]
  const { undo } = doc
  await release(world)
  expect(await isKeptAfter(25)).toBe(true)
  undo.undo()
  await doc.saved()
  expect(await isKeptAfter(35)).toBe(true)
  await release(world)
  expect([await isKeptAfter(25), await isKeptAfter(10)]).toEqual([true, false])
})

test('a reference that an offline device has copied keeps the file', async () => {
  const world = await start()
  const phone = await addDevice(world.at, 'ann', world.ann, { limits: manual })
  const copy = await open(phone.client)
  await phone.disconnect()
  copy.change(({ body }) => body.insert(0, JSON.stringify(world.file)))
  await release(world)
  await world.doc.close()
  await phone.connect()
  await copy.saved()
  expect(await collectorOf(world)(35)).toBe(true)
})

test('an entry of an earlier release stays, and a list that one has left behind goes', async () => {
  const world = await start()
  const [pinned, left] = ['a'.repeat(64), 'b'.repeat(64)]
  const { carrier } = replicaOfDocument(world.doc).bridge
  carrier.change((root) => {
    root[FILES].setLww(pinned, true)
    root[FILES].setLww('x'.repeat(32), [left])
  })
  await expect.poll(() => listedIn(world.doc)).not.toContain(left)
  for (const hash of [pinned, world.file.hash]) expect(listedIn(world.doc)).toContain(hash)
})

test.each([1, 2] as const)('a snapshot of format %i shows the references in every field type', (format) => {
  const fields = { map: orMap(), set: orSet(), list: list(), mv: mvRegister(), text: text(), rich: richText() }
  if (format === 1) keepFormat1()
  const doc = new Doc({ schema: defineSchema(fields), actor: newActor('ann'), incarnation: 'e' })
  const hashes: string[] = []
  function next(): string {
    hashes.push(`${hashes.length}`.padStart(64, '0'))
    return fileReference(ID, hashes.at(-1)!, new Uint8Array(32))
  }
  doc.change((root) => {
    root.mv.set({ encryption: next() })
    for (let i = 0; i < 600; i += 1) {
      root.map.set(next(), { encryption: next() })
      root.set.add(next())
      root.list.push({ encryption: next() })
      for (const each of [root.text, root.rich]) each.insert(0, next())
    }
  })
  doc.change(({ text }) => text.insert(40, 'typo'))
  doc.change(({ text }) => text.delete(40, 4))
  const snapshot = { kind: 'snapshot', device: '', madeAtMs: 0, bytes: doc.snapshot(), version: doc.version() } as const
  expect(filesOf(ID, snapshot).sort()).toEqual(hashes.sort())
})

test('a file added offline to a closed document is uploaded after a restart', async () => {
  const { at, ann, doc, files, storage } = await start()
  await doc.close()
  await ann.disconnect()
  const file = await files.add(ID, photo)
  expect(await (await files.read(ID, file)).text()).toBe(CONTENT)
  expect(files.uploads.list).toMatchObject([{ file: { hash: file.hash, name: '' } }])
  await ann.restart()
  const again = await open(ann.client)
  again.change(({ cover }) => cover.set(file))
  await ann.connect()
  await Promise.all([again.saved(), openFiles(ann.client, { storage }).saved()])
  expect(listedIn(again)).toContain(file.hash)
  const fresh = openFiles((await addDevice(at, 'ann', ann)).client)
  expect(await (await fresh.read(ID, file)).text()).toBe(CONTENT)
})

test('files are encrypted on a locked device, and if they were opened first', async () => {
  const { at, files } = await start()
  const client = at.client('ann', { storage: memoryStore() })
  const early = openFiles(client)
  const keys = openEncryption(client, { documents: 'private/', deviceKey: new Uint8Array(32).fill(1) })
  await keys.loaded
  expect(keys.status.state).toBe('locked')
  const file = await early.add(ID, photo)
  await early.saved()
  expect(await (await files.read(ID, file)).text()).toBe(CONTENT)
})

test("an upload names the carrier's incarnation and version", async () => {
  const { at, ann, doc } = await start()
  doc.change(({ body }) => body.insert(0, 'x'.repeat(500)))
  await doc.saved()
  const { client } = await addDevice(at, 'ann', ann)
  const carrier = replicaOfDocument(await open(client)).bridge.carrier.doc
  const seen = Object.fromEntries(carrier.version().entries())
  expect(await presentOrigin(partsOf(client), ID)).toEqual({ incarnation: carrier.incarnation, seen })
  await openFiles(client).add(ID, photo)
  await openFiles(client).saved()
})

test('a value from another document, or an altered one, is refused', async () => {
  const { at, files, file } = await start()
  const plain = await files.add('plain', photo)
  const refused = { code: 'CLIENT_ARGUMENT', message: expect.stringContaining('encrypted document') }
  await expect(files.read(ID, plain)).rejects.toMatchObject(refused)
  await expect(files.url('plain', file)).rejects.toMatchObject(refused)
  await expect(files.read('private/other', file)).rejects.toMatchObject(refused)
  await expect(openFiles(at.client('ann')).read(ID, file)).rejects.toMatchObject(refused)
  for (const change of [{ size: 3 }, { encryption: file.encryption!.slice(0, -43) + 'A'.repeat(43) }])
    await expect(files.read(ID, { ...file, ...change })).rejects.toMatchObject({ code: 'CLIENT_BAD_ANSWER' })
  const copy = await files.add(ID, await files.read('plain', plain), plain)
  expect(await (await files.read(ID, copy)).text()).toBe(CONTENT)
})

test('the size limit applies to the encrypted content', async () => {
  const { client } = await startDevice(await startPeople({ files: 'memory:' }), 'ann')
  const files = openFiles(client, { limits: { fileBytesMax: 100 } })
  await files.add(ID, new Uint8Array(84))
  await expect(files.add(ID, new Uint8Array(85))).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
})
