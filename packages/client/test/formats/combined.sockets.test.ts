/** Maps and linked data together with the client's other features. */
import { Doc, defineMigration, defineSchema, defineSeed, json, lww } from '@joinery/core'
import { testActor } from '@joinery/testing'
import { expect, test } from 'vitest'
import type { PeopleServer } from '../../../server/test/live/people.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { type Client, collection, type OpenOptions, readVersion } from '../../src/index.ts'
import { ID, startDevice, startPeople, until } from '../encrypted/support.ts'
import { extend, fill, point, type Root, rename, schema } from './fixture.ts'

type Edit = (root: Root) => void

/** The value that edits give without any other feature. */
function after(...edits: Edit[]) {
  const doc = new Doc({ schema, actor: testActor('model'), incarnation: 'model' })
  for (const edit of edits) doc.change(edit)
  return doc.toJSON()
}

async function open(client: Client, edits: Edit[] = [], id = 'site', options: OpenOptions = {}) {
  const doc = client.open(id, schema, options)
  await doc.loaded
  for (const edit of edits) doc.undo.group(() => doc.change(edit))
  await doc.saved()
  return doc
}

const onServer = async (at: PeopleServer) => (await open(at.client('backend'))).toJSON()

const remove: Edit = ({ map, data }) => {
  map.delete('pipe')
  data.delete('urn:pipe')
}

test.each(['site', ID])('undo and redo in %s survive a restart', async (id) => {
  const ann = await startDevice(await startPeople(), 'ann')
  const edits = [fill, extend(7), rename('drain'), extend(8), remove]
  await open(ann.client, edits, id)
  await ann.restart()
  const doc = await open(ann.client, [], id)
  await until(() => doc.undo.canUndo)
  for (const count of [4, 3, 2, 1]) {
    doc.undo.undo()
    expect(doc.toJSON(), `undo to ${count}`).toEqual(after(...edits.slice(0, count)))
  }
  for (const count of [2, 3, 4]) {
    doc.undo.redo()
    expect(doc.toJSON(), `redo to ${count}`).toEqual(after(...edits.slice(0, count)))
  }
})

test('undo keeps the later edits of others', async () => {
  const at = await startPeople()
  const doc = await open(at.client('ann'), [fill, extend(7)])
  const other = await open(at.client('backend'), [extend(8)])
  await expect.poll(() => doc.toJSON()).toEqual(other.toJSON())
  doc.undo.undo()
  await expect.poll(() => other.toJSON()).toEqual(after(fill, extend(8)))
})

test('earlier versions are read, and restored by the server or by a client', async () => {
  const at = await startPeople()
  const edits = [fill, extend(7), rename('drain'), extend(8), remove]
  const doc = await open(at.client('ann'), edits)
  for (const version of [2, 1, 4, 3]) {
    const wanted = after(...edits.slice(0, version))
    expect(await readVersion(doc, version)).toEqual(wanted)
    expect((await at.call('ann', 'POST', 'docs/site/restore', { version })).status).toBe(200)
    await expect.poll(() => doc.toJSON()).toEqual(wanted)
  }
  const old = await readVersion(doc, 1)
  doc.change(({ map, data }) => {
    map.set(old.map ?? [])
    data.set(old.data ?? { '@graph': [] })
  })
  expect(doc.toJSON()).toEqual(old)
})

test('two devices that seed a document have its content once', async () => {
  const at = await startPeople()
  const addUnnamed: Edit = ({ map, data }) => {
    map.add({ type: 'Point', coordinates: [1, 1] })
    data.create({ name: 'blank' })
  }
  const start = (nodeId: string, edit: Edit) => {
    const seed = defineSeed(schema, (root) => {
      for (const each of [fill, extend(7), addUnnamed]) each(root)
    })
    return open(at.client('ann', { nodeId }), [edit], 'site', { seed })
  }
  await Promise.all([start('phone', rename('drain')), start('laptop', extend(8))])
  const [{ map, data }, wanted] = [await onServer(at), after(fill, extend(7), extend(8), rename('drain'))]
  expect(map?.features).toEqual([wanted.map?.features[0], expect.anything()])
  expect(data?.['@graph']).toEqual([expect.anything(), wanted.data?.['@graph'][0]])
})

test('migrations convert plain fields, and edit existing ones', async () => {
  const at = await startPeople()
  const [from, to] = [defineSchema({ map: json(), data: lww<string>() }), defineSchema(schema.fields)]
  const old = at.client('ann').open('site', from)
  await old.loaded
  old.change(({ map, data }) => {
    map.set(['tree'], point('oak'))
    data.set('drain')
  })
  await old.saved()
  defineMigration({ name: 'convert', from, to }, (root, before) => {
    root.map.set(Object.values(before.map.toJSON()))
    for (const edit of [fill, rename(before.data.value ?? '')]) edit(root)
  })
  defineMigration({ name: 'extend', from: to, to }, extend(7))
  await Promise.all(['a', 'b'].map((nodeId) => at.client('ann', { nodeId }).open('site', to).loaded))
  const wanted = after(({ map }) => map.set(point('oak')), fill, rename('drain'), extend(7))
  await expect.poll(() => onServer(at)).toEqual(wanted)
  expect((await at.call('ann', 'GET', 'docs/site/geojson')).json).toEqual(wanted.map)
})

/** Ben makes edits offline and loses his role. Once he has it back, he discards the first. */
async function discardFirst(before: Edit[], edits: Edit[]) {
  const at = await startPeople()
  await open(at.client('ann'), before)
  const grant = (role: string) => at.call('backend', 'PUT', 'docs/site/access/user:ben', { role })
  await grant('writer')
  await at.call('backend', 'PUT', 'access/rules', { documents: '*', who: '*', role: 'none' })
  const ben = await startDevice(at, 'ben')
  const doc = await open(ben.client)
  await ben.disconnect()
  await grant('reader')
  for (const edit of edits) doc.change(edit)
  await ben.connect()
  await until(() => doc.status.refused > 0)
  expect(await onServer(at)).toEqual(after(...before))
  await ben.disconnect()
  await doc.refused.discard()
  await grant('writer')
  await ben.connect()
  await doc.saved()
  expect(await onServer(at)).toEqual(doc.toJSON())
  return doc
}

test('discarding a refused edit keeps the edits behind it', async () => {
  const doc = await discardFirst([fill], [rename('drain'), extend(7), extend(8)])
  expect(doc.toJSON()).toEqual(after(fill, extend(7), extend(8)))
})

test('discarding an insertion keeps the words, items and vertices that were inserted after it', async () => {
  const doc = await discardFirst([fill], [extend(7), rename('drain'), extend(8)])
  expect(doc.toJSON()).toEqual(after(fill, rename('drain'), extend(8)))
})

test('discarding a refused feature leaves no trace of its later edits', async () => {
  const { root } = await discardFirst([({ title }) => title.set('Site')], [fill, extend(7), rename('drain')])
  expect([root.map.size, root.map.problems()]).toEqual([0, []])
})

test('documents with these fields are listed by their plain fields', async () => {
  const at = await startPeople()
  const list = collection(at.client('backend'), 'site/', { schema, fields: ['title'] }).find({ sort: 'title' })
  await open(at.client('ann'), [fill, ({ title }) => title.set('North'), extend(7)], 'site/north')
  await expect.poll(() => list.items).toMatchObject([{ fields: { title: 'North' } }])
  list.close()
})

test('concurrent edits merge in an encrypted document', async () => {
  const at = await startPeople()
  const [ann, ben] = [await startDevice(at, 'ann'), await startDevice(at, 'ben')]
  const anns = await open(ann.client, [fill], ID)
  await documentEncryption(anns).share('user:ben')
  const bens = ben.client.open(ID, schema)
  await bens.ready
  await documentEncryption(bens).accept()
  await until(() => bens.root.map.has('pipe'))
  anns.change(extend(7))
  bens.change(rename('drain'))
  for (const doc of [anns, bens]) await expect.poll(() => doc.toJSON()).toEqual(after(fill, extend(7), rename('drain')))
})
