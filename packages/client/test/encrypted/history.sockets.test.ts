// Integration test: many key exchanges.
/** The history and earlier versions of encrypted documents. */
import { expect, test } from 'vitest'
import { readAuthors } from '../../src/authors.ts'
import { partsOf } from '../../src/client/parts.ts'
import { ENVELOPES, piecesOf } from '../../src/encrypted/content/carrier.ts'
import { sealPart } from '../../src/encrypted/document/outbox.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { listVersions, nameVersion, readVersion } from '../../src/history/versions.ts'
import { bridgeOf, readableWith } from './carriers.ts'
import { expectBody, ID, type Note, startDevice, startPeople, startShared, until, write } from './support.ts'

const kindsOf = (doc: Note) => bridgeOf(doc).inbox.accepted.map(({ part }) => part.kind)

/** Returns the author, the inserted text and the resulting body of each entry, oldest first. */
async function story(doc: Note, limit = 100, before?: number): Promise<unknown[][]> {
  const { entries, next } = await doc.history({ limit, ...(before && { before }) })
  expect(entries.length).toBeLessThanOrEqual(limit)
  const rows = entries.toReversed().map(async ({ who, patches, version }) => {
    const inserted = patches.map((patch) => patch.type === 'insert' && patch.value).join('|')
    return [who, inserted, (await readVersion(doc, version)).body]
  })
  return [...(next ? await story(doc, limit, next) : []), ...(await Promise.all(rows))]
}

test('entries are those of a plain document with the same edits', async () => {
  const ann = await startDevice(await startPeople(), 'ann')
  const docs = [await ann.open(), await ann.open('plain')]
  expect(await docs[0]!.history()).toEqual({ entries: [] })
  await ann.disconnect()
  for (const doc of docs) {
    for (const letter of 'abc') doc.change(({ body }) => body.insert(body.length, letter))
    doc.change(({ title }) => title.set('Plan'), { message: 'Name it' })
    doc.change(({ tags }) => tags.add('urgent'), { message: 'Tag it' })
    doc.change(({ body }) => body.delete(0, 1))
  }
  await expect(docs[0]!.history()).rejects.toMatchObject({ code: 'CLIENT_OFFLINE' })
  await ann.connect()
  const describe = async (doc: Note) => {
    await doc.saved()
    const { entries } = await doc.history()
    return Promise.all(
      entries.map(async ({ version, who, node, message, patches }) => ({
        who,
        node,
        message,
        patches,
        value: await readVersion(doc, version),
      })),
    )
  }
  const [encrypted, plain] = await Promise.all(docs.map(describe))
  expect(encrypted).toHaveLength(4)
  expect(encrypted).toEqual(plain)
})

test('history, authors and named versions outlast packing, snapshots, a removal and a restart', async () => {
  const { ann, anns, bens } = await startShared({ limits: { looseEnvelopesMax: 2 } })
  await write(bens, ' two')
  await expectBody(anns, 'one two')
  const named = await nameVersion(anns, 'Draft')
  await write(anns, ' three')
  await until(() => kindsOf(anns).includes('pack') && !kindsOf(anns).includes('changes'))
  await documentEncryption(anns).remove('user:ben')
  anns.change(({ body }) => body.insert(body.length, ' four'), { message: 'Continue alone' })
  await anns.saved()
  expect(kindsOf(anns)).toContain('snapshot')
  await ann.restart()
  const doc = await ann.open()
  for (const limit of [1, 100])
    expect(await story(doc, limit)).toEqual([
      ['user:ann', 'one', 'one'],
      ['user:ben', ' two', 'one two'],
      ['user:ann', ' three', 'one two three'],
      ['user:ann', ' four', 'one two three four'],
    ])
  const parts = await readAuthors(doc, doc.root.body, 0, 13)
  expect(parts.map(({ who, text }) => `${who}:${text}`)).toEqual(['user:ann:one', 'user:ben: two', 'user:ann: three'])
  expect(await listVersions(doc)).toContainEqual(named)
  expect((await readVersion(doc, named.version)).body).toBe('one two')
  const { entries } = await doc.history({ together: true })
  for (const { authors = [] } of entries) expect(authors.map(({ node }) => node)).not.toContain('server')
  await expect(bens.history()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})

test('a member without history gets later entries, and an error for every earlier version', async () => {
  const { at, anns, bens } = await startShared()
  const cat = await startDevice(at, 'cat')
  const { version } = await nameVersion(anns, 'Before')
  await documentEncryption(anns).share('user:cat', { history: false })
  await write(anns, ' two')
  const cats = await cat.open()
  await expect(cats.history()).rejects.toMatchObject({ code: 'ENCRYPTION_STATE' })
  await documentEncryption(cats).accept()
  for (const limit of [1, 100]) expect(await story(cats, limit)).toEqual([['user:ann', ' two', 'one two']])
  for (let each = 1; each <= version; each += 1)
    await expect(readVersion(cats, each)).rejects.toMatchObject({ code: 'ENCRYPTION_NO_HISTORY' })
  expect((await story(bens)).map(([, inserted]) => inserted).join('')).toBe('one two')
  expect((await readVersion(bens, version)).body).toBe('one')
})

test('the keys of a member without history open nothing that was overwritten before they joined', async () => {
  const { at, anns, bens } = await startShared()
  const cat = await startDevice(at, 'cat', { acceptFrom: () => true })
  for (const value of ['draft', 'final']) {
    anns.change(({ title }) => title.set(value))
    await anns.saved()
  }
  expect(await readableWith(bridgeOf(bens).keyring.keys, anns)).toContain('draft')
  await documentEncryption(anns).share('user:cat', { history: false })
  const cats = await cat.open()
  await expectBody(cats, 'one')
  const found = await readableWith(bridgeOf(cats).keyring.keys, anns)
  expect([found.includes('final'), found.includes('draft')]).toEqual([true, false])
})

test('the signature decides whether an envelope counts, and whose it is', async () => {
  const { anns, ben, bens } = await startShared()
  await ben.disconnect()
  bens.change(({ body }) => body.insert(3, ' two'))
  const { unsealed: records, sealer } = bridgeOf(bens).outbox
  const [damaged = '', intact = ''] = [0, 1].map(() => sealPart(sealer!, { kind: 'changes', records }))
  async function relay(text: string) {
    bridgeOf(anns).carrier.change((root) => root[ENVELOPES].setLww(...piecesOf(text)[0]!))
    await anns.saved()
    return (await story(anns)).slice(1)
  }
  expect(await relay(damaged.slice(0, -40) + intact.slice(-40))).toEqual([])
  expect(await relay(intact)).toEqual([['user:ben', ' two', 'one two']])
})

test('an edit in several pieces is one entry, also in a document that was created again', async () => {
  const at = await startPeople()
  const ann = await startDevice(at, 'ann')
  const first = await ann.open()
  await write(first, 'old')
  await first.close()
  await ann.client.delete(ID)
  await ann.client.forget(ID)
  const device = { 'X-Node-ID': partsOf(ann.client).context.nodeId }
  await at.call('ann', 'PUT', `docs/${encodeURIComponent(ID)}`, { type: 'doc', value: {} }, device)
  const [doc, long] = [await ann.open(), 'x'.repeat(800_000)]
  await write(doc, long)
  expect((await story(doc)).map(([, inserted, body]) => [inserted === long, body === long])).toEqual([[true, true]])
})

test('history begins where the server has compacted its log, and a named version stays readable', async () => {
  const at = await startPeople({ serviceLimits: { historyVersionsMin: 3, compactionMsMin: 0 } })
  const doc = await (await startDevice(at, 'ann')).open()
  await write(doc, 'a')
  const { version } = await nameVersion(doc, 'First')
  for (const letter of 'bcdefghijkl') await write(doc, letter)
  await expect.poll(() => story(doc)).toEqual([['user:ann', expect.stringMatching(/^[c-i]*jkl$/), 'abcdefghijkl']])
  expect((await readVersion(doc, version)).body).toBe('a')
})
