/** Other features while a provisional change is shown. */
import { defineMigration, defineSchema, lww } from '@joinery/core'
import { expect, it } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { partsOf } from '../../src/client/parts.ts'
import { presentOrigin } from '../../src/files/origin.ts'
import type { OpenDoc } from '../../src/index.ts'
import { unsentRows } from '../../src/inspector/edit-rows.ts'
import { until } from '../live/support.ts'
import { converge, join, room, schema } from './room.ts'

/** Ben, who is offline, has typed before and after Anna's provisional change. */
async function shown(waitMsMax = 50) {
  const all = await room({ waitMsMax })
  const { anna, ben } = all
  expect(ben.doc.undo.canUndo).toBe(false)
  ben.doc.change(({ votes }) => votes.increment())
  anna.type('A')
  await anna.showTo(ben)
  ben.type('B')
  return all
}

it.each(['returns', 'has left'])('a migration waits for a change whose author %s', async (author) => {
  const { anna, ben } = await room(author === 'returns' ? {} : { waitMsMax: 200 })
  anna.type('A')
  await anna.showTo(ben)
  await ben.doc.close()
  const next = defineSchema({ ...schema.fields, summary: lww<string>() })
  defineMigration({ name: 'summary', from: schema, to: next }, ({ summary }, { body }) => {
    summary.set(body.toString())
  })
  const doc = ben.client.open('notes', next)
  ben.line.restore()
  await until(() => doc.status.connection === 'live')
  if (author === 'returns') anna.line.restore()
  await expect.poll(() => doc.root.summary.value).toBe(author === 'returns' ? '>A' : '>')
})

it('undo keeps the steps before and behind a removed change', async () => {
  const { ben, witness } = await shown()
  await converge(ben, witness)
  while (ben.doc.undo.canUndo) ben.doc.undo.undo()
  expect([ben.text, ben.doc.root.votes.value]).toEqual(['>', 0])
})

it('a server that has lost the document does not get the change from another device', async () => {
  const { ben } = await shown()
  const { server } = await startServer()
  ben.line.redirect(server.port)
  await converge(ben)
  expect((await join(server.port, 'later')).doc.toJSON()).toEqual({ body: '>B', votes: 1 })
})

it('an upload does not require the server to have the change', async () => {
  const { ben } = await shown()
  const origin = (await presentOrigin(partsOf(ben.client), 'notes')) ?? expect.fail()
  expect(Object.keys(origin.seen).join()).not.toContain('anna')
})

it('the inspector does not list the change as unsent', async () => {
  const { ben } = await shown()
  const rows = unsentRows(ben.doc as unknown as OpenDoc)
  expect(Array.from({ length: rows.length }, (_, i) => rows.at(i)?.key?.slice(0, 3))).toEqual(['ben', 'ben'])
})

it.each(['the change arrives', 'a client with the feature takes over'])(
  'a client without the feature neither counts nor lists the change, and keeps the edits behind it until %s',
  async (event) => {
    const { anna, ben, witness } = await shown()
    await ben.client.close()
    const plain = ben.connect()
    const doc = plain.open('notes', schema)
    await doc.ready
    expect([`${doc.root.body}`, doc.status.pending]).toEqual(['>AB', 2])
    ben.line.restore()
    await expect
      .poll(() => doc.refused.list)
      .toMatchObject([{ code: 'missing_dependencies', patches: [{ value: 'B' }] }])
    if (event === 'the change arrives') {
      await converge(anna)
      await expect.poll(() => [witness.text, doc.refused.list]).toEqual(['>AB', []])
    } else {
      await plain.close()
      await ben.start()
      await converge(ben, witness)
      expect([witness.text, ben.doc.refused.list]).toEqual(['>B', []])
    }
  },
)

it('a client without the feature drops a late change that no edit follows', async () => {
  const { anna, ben } = await room()
  anna.type('A')
  await anna.showTo(ben)
  await ben.client.close()
  const doc = ben.connect().open('notes', schema)
  await doc.ready
  expect(`${doc.root.body}`).toBe('>A')
  ben.line.restore()
  await expect.poll(() => [`${doc.root.body}`, doc.refused.list]).toEqual(['>', []])
})

it('a client without the feature sends the edits behind a change that the server has stored meanwhile', async () => {
  const { anna, ben, witness } = await shown(600_000)
  await ben.client.close()
  await converge(anna, witness)
  ben.line.restore()
  await ben.connect().open('notes', schema).saved()
  await expect.poll(() => witness.text).toBe('>AB')
})
