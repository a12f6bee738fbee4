/** Undo steps from before a migration. */
import { defineMigration, defineSchema, list, lww, struct, text } from '@joinery/core'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import type { Client } from '../../src/index.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client } from './support.ts'

const before = defineSchema({
  title: lww<string>(),
  notes: lww<string>(),
  rows: list(struct({ done: lww<boolean>() })),
})
const after = defineSchema({ ...before.fields, notes: text(), rows: list(struct({ status: lww<string>() })) })
defineMigration({ name: 'status', from: before, to: after }, (root, old) => {
  root.notes.insert(0, old.notes.value ?? '')
  for (const row of old.rows) root.rows.byId(row.id)?.status.set(row.done.value ? 'won' : 'open')
})

let url: string
let origin: Origin

beforeEach(async () => {
  url = `http://127.0.0.1:${(await startServer()).server.port}`
  origin = newOrigin(url)
  onTestFinished(origin.close)
})

async function open(from: Client, schema, state = 'loaded') {
  const doc = from.open('deals', schema)
  await doc[state]
  void doc.undo
  return doc
}

async function begin(...edits) {
  const tab = origin.openTab()
  const doc = await open(tab, before)
  doc.change(({ rows }) => rows.create({ done: true }), { undo: false })
  for (const edit of edits) doc.change(edit)
  await doc.saved()
  return { tab, doc }
}

const rename = ({ title }) => title.set('Deals')
const remove = ({ rows }) => rows.delete(0)

it.each(['online', 'offline'])('the new release offers only the steps in other fields, %s', async (state) => {
  const { tab, doc } = await begin(
    rename,
    remove,
    ({ notes }) => notes.set('a'),
    ({ notes }) => notes.set('b'),
  )
  doc.undo.stopGrouping()
  doc.change(({ rows }) => rows.create({ done: false }))
  doc.undo.undo()
  await doc.saved()
  await tab.close()
  const isOnline = state === 'online'
  const current = await open(origin.openTab(isOnline ? {} : { url: closedUrl }), after, isOnline ? 'loaded' : 'ready')
  expect(current.undo.canRedo).toBe(false)
  current.undo.undo()
  expect(current.root.title.value).toBeUndefined()
  expect(current.undo.canUndo).toBe(false)
})

it('the new release loses its own steps in the old form when the migration arrives', async () => {
  await (await begin()).tab.close()
  const tab = origin.openTab({ url: closedUrl })
  const offline = await open(tab, after, 'ready')
  offline.change(({ notes }) => notes.insert(0, 'typed'))
  offline.change(remove)
  await tab.close()
  const current = await open(origin.openTab(), after)
  current.undo.undo()
  expect([`${current.root.notes}`, current.root.rows.length, current.undo.canUndo]).toEqual(['', 0, false])
})

it('steps after the migration survive a reload', async () => {
  await (await begin()).tab.close()
  const tab = origin.openTab()
  ;(await open(tab, after)).change(remove)
  await tab.close()
  const current = await open(origin.openTab(), after)
  current.undo.undo()
  expect(current.root.rows.at(0).status.value).toBe('won')
})

it('an undo in the old release is converted like any edit', async () => {
  const { tab, doc } = await begin(remove)
  const current = await open(client(url, 'ben'), after)
  doc.undo.undo()
  await tab.close()
  await open(origin.openTab(), after)
  await expect.poll(() => current.toJSON().rows).toMatchObject([{ status: 'won' }])
})
