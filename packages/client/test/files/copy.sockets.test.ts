import { defineMigration, defineSchema, list, lww, richText, struct, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { copyDocument } from '../../src/copy.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { grantRole, listGrants } from '../../src/sharing.ts'

const schema = defineSchema({
  body: richText(),
  cover: lww<FileValue>(),
  chosen: lww<string>(),
  items: list(struct({ name: text() })),
})

async function start() {
  const at = await startPeople({ files: memoryFiles() })
  const ann = at.client('ann')
  const [doc, files] = [ann.open('plan', schema), openFiles(ann)]
  await doc.loaded
  const [cover, image] = [await files.add(doc, new Blob(['cover'])), await files.add(doc, new Blob(['image']))]
  doc.change((root) => {
    root.cover.set(cover)
    root.body.insert(0, 'Plan', { bold: true })
    root.body.embed(4, { type: 'image', attrs: { file: image } })
    root.chosen.set(root.items.create({ name: 'milk' }).id)
  })
  await Promise.all([doc.saved(), files.saved()])
  await grantRole(ann, doc, 'user:ben', 'reader')
  return { at, ann, doc, cover, image }
}

test('a reader owns their copy, which outlives the original', async () => {
  const { at, ann, doc, cover, image } = await start()
  const { body } = doc.toJSON()
  const ben = at.client('ben')
  const copy = await copyDocument(ben, ben.open('plan', schema), 'mine')
  expect(copy.undo.canUndo).toBe(false)
  expect(await listGrants(ben, copy)).toEqual([{ who: 'user:ben', role: 'owner' }])
  expect(new Set((await copy.history()).entries.map(({ who }) => who))).toEqual(new Set(['user:ben']))
  await ben.close()
  await ann.delete('plan')

  const laptop = at.client('ben', { nodeId: 'laptop' })
  const again = laptop.open('mine', schema)
  await again.loaded
  expect(again.toJSON()).toEqual({ body, cover, chosen: again.root.items.ids()[0], items: [{ name: 'milk' }] })
  expect(await (await openFiles(laptop).read(again, cover)).text()).toBe('cover')
  expect(await (await openFiles(laptop).read(again, image)).text()).toBe('image')
})

test('nobody else can read the copy while it is being made', async () => {
  const { at } = await start()
  const seen: string[] = []
  const ben = at.client('ben', {
    async fetch(url, init) {
      if (init.method === 'PUT') {
        const { status, json } = await at.call('eve', 'GET', 'docs/mine')
        seen.push(status === 200 ? JSON.stringify(json.value) : `${status}`)
      }
      return fetch(url, init)
    },
  })
  await copyDocument(ben, ben.open('plan', schema), 'mine')
  expect([...new Set(seen)]).toEqual(['403'])
})

test('a back end names the owner, or leaves the copy without grants', async () => {
  const { at } = await start()
  const backend = at.client('backend')
  await copyDocument(backend, backend.open('plan', schema), 'for-cy', { owner: 'user:cy' })
  expect(await listGrants(backend, 'for-cy')).toEqual([{ who: 'user:cy', role: 'owner' }])
  await copyDocument(backend, backend.open('plan', schema), 'for-all')
  expect(await listGrants(backend, 'for-all')).toEqual([])
})

test('an id that is in use is refused, and its document stays as it is', async () => {
  const { at, ann, doc } = await start()
  const before = await at.call('ann', 'PUT', 'docs/taken', { type: 'doc', value: { a: { type: 'lww', value: 1 } } })
  await expect(copyDocument(ann, ann.open('absent', schema), 'free')).rejects.toThrow('does not exist')
  for (const id of ['taken', 'plan']) {
    await expect(copyDocument(ann, doc, id)).rejects.toMatchObject({ code: 'CLIENT_ARGUMENT' })
  }
  expect((await at.call('ann', 'GET', 'docs/taken')).json.version).toBe(before.json.version)
})

test('a missing file is awaited until the signal is aborted, and nothing is created', async () => {
  const { at, doc, cover } = await start()
  doc.change((root) => root.cover.set({ ...cover, hash: '0'.repeat(64) }))
  await doc.saved()
  const abort = new AbortController()
  const ben = at.client('ben', {
    async fetch(url, init) {
      const answer = await fetch(url, init)
      if (url.includes('/files/0000')) abort.abort('enough')
      return answer
    },
  })
  await expect(copyDocument(ben, ben.open('plan', schema), 'mine', { signal: abort.signal })).rejects.toBe('enough')
  expect((await at.call('ben', 'GET', 'docs/mine')).status).toBe(404)
})

test('a migration does not run again in the copy', async () => {
  const at = await startPeople()
  const [from, to] = [defineSchema({ title: text() }), defineSchema({ title: text(), log: list<string>() })]
  defineMigration({ name: 'log', from, to }, (root) => void root.log.push('migrated'))
  const old = at.client('ann').open('plan', from)
  await old.loaded
  old.change((root) => root.title.insert(0, 'Plan'))
  await old.saved()
  await at.call('ann', 'PUT', 'docs/plan/access/user:ben', { role: 'writer' })
  const ben = at.client('ben')
  const doc = ben.open('plan', to)
  await copyDocument(ben, doc, 'mine')
  const again = at.client('ben', { nodeId: 'laptop' }).open('mine', to)
  await again.loaded
  expect(again.toJSON()).toEqual({ title: 'Plan', log: ['migrated'] })
})
