/** Plain documents among encrypted ones, and conversion in both directions. */
import { defineSchema, list, lww, orMap, richText, struct } from '@joinery/core'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { filesIn } from '../../src/copy/file-references.ts'
import { convertDocument, copyDocument } from '../../src/copy.ts'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { nameVersion, readVersion } from '../../src/history/versions.ts'
import type { Client, DocOf } from '../../src/index.ts'
import { addDevice, expectState, ID, schema as noteSchema, startDevice, startPeople, write } from './support.ts'

const fields = {
  body: richText(),
  cover: lww<FileValue>(),
  captions: orMap(),
  scans: list<FileValue & { page: number }>(),
}
const schema = defineSchema(fields)
type Album = DocOf<typeof schema>

async function open(client: Client, id: string): Promise<Album> {
  const doc = client.open(id, schema)
  await doc.ready
  return doc
}

async function writeAlbum(client: Client, id: string): Promise<Album> {
  const [doc, files] = [await open(client, id), openFiles(client)]
  const [cover, image] = [await files.add(doc, new File(['cover'], 'c.png')), await files.add(doc, new Blob(['image']))]
  doc.change((root) => {
    root.cover.set(cover)
    root.captions.set(cover.hash, 'Harbour')
    root.scans.push({ ...cover, page: 1 })
    root.body.insert(0, 'Plan', { bold: true })
    root.body.embed(4, { type: 'image', attrs: { file: image } })
  })
  await Promise.all([doc.saved(), files.saved()])
  return doc
}

async function expectAlbum(client: Client, id: string): Promise<Album> {
  const doc = await open(client, id)
  await doc.loaded
  const { cover, captions, scans } = doc.toJSON()
  const read = filesIn(doc.toJSON()).map(async (file) => (await openFiles(client).read(doc, file)).text())
  expect((await Promise.all(read)).sort()).toEqual(['cover', 'image'])
  expect([cover?.name, captions, scans]).toEqual(['c.png', { [cover!.hash]: 'Harbour' }, [{ ...cover, page: 1 }]])
  expect(doc.root.body.toString()).toContain('Plan')
  return doc
}

test('a document and its files are encrypted, copied, and decrypted again', async () => {
  const at = await startPeople({ files: memoryFiles() })
  const ann = await startDevice(at, 'ann')
  const original = await writeAlbum(ann.client, 'album')
  await nameVersion(original, 'first')

  const encrypted = await convertDocument(ann.client, original, ID)
  expect(encrypted.plainId).toBe('album')
  expect(encrypted.remains.map(({ kind, count }) => [kind, count])).toEqual([
    ['content', undefined],
    ['history', undefined],
    ['files', 2],
    ['kept-versions', 1],
    ['backups', undefined],
  ])
  const stored = JSON.stringify(replicaOfDocument(encrypted.doc).bridge.carrier.doc.toJSON())
  for (const secret of ['Harbour', original.toJSON().cover!.hash]) expect(stored).not.toContain(secret)
  const phone = await addDevice(at, 'ann', ann)
  const onPhone = await expectAlbum(phone.client, ID)

  await copyDocument(phone.client, onPhone, 'private/copy')
  const decrypted = await convertDocument(ann.client, await expectAlbum(ann.client, 'private/copy'), 'public')
  expect([decrypted.plainId, decrypted.remains.length]).toEqual(['public', 4])
  expect((await expectAlbum(at.client('ann'), 'public')).toJSON().cover).toStrictEqual(original.toJSON().cover)
})

test('neither function changes or keeps the form by mistake', async () => {
  const { client, open: openNote } = await startDevice(await startPeople(), 'ann')
  const [plain, secret] = [await openNote('plain'), await openNote()]
  await Promise.all([
    write(plain, 'plain'),
    write(secret, 'secret'),
    openNote('private/used').then((doc) => write(doc, 'x').then(doc.close)),
  ])
  for (const [attempt, message] of [
    [() => copyDocument(client, secret, 'leak'), 'use convertDocument'],
    [() => copyDocument(client, plain, 'private/new'), 'use convertDocument'],
    [() => convertDocument(client, plain, 'privat/typo'), 'both plain'],
    [() => convertDocument(client, secret, 'private/new'), 'both encrypted'],
    [() => convertDocument(client, plain, 'private/used'), 'in use'],
  ] as const) {
    await expect(attempt()).rejects.toMatchObject({
      code: 'CLIENT_ARGUMENT',
      message: expect.stringContaining(message),
    })
  }
})

test('a file that is spread over fields is refused, since it would lose its key', async () => {
  const { client } = await startDevice(await startPeople({ files: memoryFiles() }), 'ann')
  const doc = client.open(
    'spread',
    defineSchema({ files: list(struct({ hash: lww(), size: lww(), type: lww(), name: lww() })) }),
  )
  await doc.loaded
  const file = await openFiles(client).add(doc, new Blob(['x']))
  doc.change(({ files }) => files.create({ ...file }))
  await expect(convertDocument(client, doc, ID)).rejects.toThrow('spread over several fields')
})

test('with `readPlain`, a plain document under an encrypted id can be read and converted, but not edited', async () => {
  const at = await startPeople({ files: memoryFiles() })
  const earlier = await writeAlbum(at.client('ann'), ID)
  const { version } = await nameVersion(earlier, 'first')
  const ann = await startDevice(at, 'ann', { readPlain: true })
  const doc = await expectAlbum(ann.client, ID)
  expect([documentEncryption(doc).status.state, doc.access.mayWrite()]).toEqual(['not-encrypted', false])
  expect(() => doc.change(({ body }) => body.insert(0, 'x'))).toThrow('neither encrypted nor signed')
  expect(await readVersion(doc, version)).toEqual(earlier.toJSON())

  const seen: string[] = []
  doc.subscribe(() => seen.push(doc.root.body.toString()))
  earlier.change(({ body }) => body.insert(0, 'New '))
  await earlier.saved()
  const { plainId } = await convertDocument(ann.client, doc, 'private/converted')
  expect([plainId, seen.at(-1)]).toEqual([ID, earlier.root.body.toString()])
  await ann.disconnect()
  await ann.restart()
  expect((await open(ann.client, ID)).toJSON()).toEqual(earlier.toJSON())
  await ann.connect()
  expect((await expectAlbum(ann.client, 'private/converted')).root.body.toString()).toContain('New Plan')
})

test('without `readPlain`, content that the server could have written is not shown', async () => {
  const at = await startPeople()
  const earlier = at.client('ann').open(ID, noteSchema)
  await earlier.ready
  await write(earlier, 'unsigned')
  const ann = await startDevice(at, 'ann')
  const doc = await ann.open()
  await expectState(doc, 'not-encrypted')
  expect(doc.toJSON()).toEqual({})
  await expect(convertDocument(ann.client, doc, 'private/new')).rejects.toThrow('readPlain')
})

test('a client without encryption is told that the document is encrypted', async () => {
  const at = await startPeople()
  await write(await (await startDevice(at, 'ann')).open(), 'secret')
  const doc = at.client('ann').open(ID, noteSchema)
  await doc.loaded
  await expect(write(doc, 'plain')).rejects.toThrow('the document is encrypted')
})
