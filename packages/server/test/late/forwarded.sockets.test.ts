/** Clients whose edit and undo cross on their way to the server. */

import { defineMigration, defineSchema, json, list, lww, pnCounter, struct, text } from '@joinery/core'
import { withLevel } from '@joinery/core/internal'
import { expect, test } from 'vitest'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { startPeople } from '../live/people.ts'
import { heldSockets } from './held-sockets.ts'

const schema = defineSchema({ cards: list(struct({ title: text(), votes: pnCounter(), points: list<number>() })) })

const cases = [1, 2].flatMap((format) => ['undo', 'restore', 'late undo'].map((how) => [format, how] as const))

test.each(cases)('an edit of a record that was deleted in format %i outlasts its %s', async (format, how) => {
  const upgrade = format === 1 ? keepFormat1() : undefined
  const at = await startPeople()
  const held = heldSockets()
  const online = at.client('backend', { nodeId: 'phone' }).open('board', schema)
  await online.loaded
  online.change(({ cards }) => cards.push({ title: 'one three', votes: 1, points: [1, 2, 3] }), { undo: false })
  await online.saved()
  const { version } = (await at.call('backend', 'GET', 'docs/board')).json
  const offline = at.client('backend', { nodeId: 'tablet', openSocket: held.openSocket }).open('board', schema)
  await offline.loaded

  held.hold()
  const [undoer, editor] = how === 'late undo' ? [offline, online] : [online, offline]
  const { undo } = undoer
  editor.change(({ cards }) => cards.get(0)?.title.insert(4, 'two '))
  editor.change(({ cards }) => cards.get(0)?.votes.increment())
  editor.change(({ cards }) => cards.get(0)?.points.splice(2, 1, 4))
  undoer.change(({ cards }) => cards.delete(0))
  if (how !== 'restore') undo.undo()
  await online.saved()
  upgrade?.()
  if (how === 'restore') await at.call('backend', 'POST', 'docs/board/restore', { version })
  held.release()
  await offline.saved()

  const wanted = { cards: [{ title: 'one two three', votes: 2, points: [1, 2, 4] }] }
  expect((await at.call('backend', 'GET', 'docs/board')).json.value).toEqual(wanted)
  await expect.poll(() => [online.toJSON(), offline.toJSON()]).toEqual([wanted, wanted])
})

test('a restore ends the undo history of devices without unsaved edits, and takes a late assignment', async () => {
  keepFormat1()
  const [at, held, shapes] = [await startPeople(), heldSockets(), defineSchema({ all: list(json()) })]
  const ann = at.client('backend', { nodeId: 'phone' }).open('board', shapes)
  await ann.loaded
  expect(ann.undo.canUndo).toBe(false)
  ann.change(({ all }) => all.create(0).set(['at'], [1, 2]))
  await ann.saved()
  const { version } = (await at.call('backend', 'GET', 'docs/board')).json
  ann.change(({ all }) => all.get(0)?.set(['at', 0], 51))
  await ann.saved()
  const ben = at.client('backend', { nodeId: 'tablet', openSocket: held.openSocket }).open('board', shapes)
  await ben.loaded
  expect([ann.undo.canUndo, ben.undo.canUndo]).toEqual([true, false])

  held.hold()
  ben.change(({ all }) => all.get(0)?.set(['at', 0], 77))
  ann.change(({ all }) => all.delete(0))
  await ann.saved()
  await at.call('backend', 'POST', 'docs/board/restore', { version })
  await expect.poll(() => ben.toJSON()).toEqual({ all: [{ at: [1, 2] }] })
  held.release()
  await expect.poll(() => ann.toJSON()).toEqual({ all: [{ at: [77, 2] }] })
  expect([ann.undo.canUndo, ben.undo.canUndo]).toEqual([false, true])
})

test.each([false, true])('a queued request reaches a copy of format 1 (edited since: %s)', async (isEdited) => {
  const upgrade = keepFormat1()
  const at = await startPeople()
  const doc = at.client('backend', { nodeId: 'phone' }).open('board', schema)
  await doc.loaded
  doc.change(({ cards }) => cards.push({ title: 'one three', votes: 1, points: [1] }), { undo: false })
  await doc.saved()
  const { version } = (await at.call('backend', 'GET', 'docs/board')).json
  doc.undo.group(() => doc.change(({ cards }) => cards.delete(0)))
  doc.undo.undo()
  await doc.saved()
  upgrade()
  if (isEdited) doc.change(({ cards }) => cards.get(0)?.title.insert(0, 'zero '))
  await doc.saved()
  const ops = [
    { path: ['cards', 0, 'title'], of: 'text', type: 'insert', index: 4, text: 'two ' },
    { path: ['cards', 0, 'votes'], of: 'pncounter', type: 'increment' },
  ]
  const { json } = await at.call('backend', 'POST', 'docs/board/ops', { type: 'doc', since: version, ops })
  expect(json.snapshot).toEqual({
    cards: [{ title: `${isEdited ? 'zero ' : ''}one two three`, votes: 2, points: [1] }],
  })
})

test('a forwarded write wins over a migration of the copy', async () => {
  keepFormat1()
  const [at, held, prices] = [await startPeople(), heldSockets(), defineSchema({ all: list(lww<number>()) })]
  const ann = at.client('backend', { nodeId: 'phone' }).open('board', prices)
  await ann.loaded
  ann.change(({ all }) => all.create(0).set(1))
  await ann.saved()
  const tablet = at.client('backend', { nodeId: 'tablet', openSocket: held.openSocket })
  const ben = tablet.open('board', withLevel(prices, 1))
  await ben.loaded
  held.hold()
  ben.change(({ all }) => all.get(0)?.set(5))
  const { undo } = ann
  ann.change(({ all }) => all.delete(0))
  await ann.saved()
  undo.undo()
  await ann.saved()
  const cents = defineSchema(prices.fields)
  defineMigration({ name: 'cents', from: prices, to: cents }, ({ all }) => all.get(0)?.set(100))
  at.client('backend', { nodeId: 'laptop' }).open('board', cents)
  await expect.poll(() => ann.toJSON()).toEqual({ all: [100] })
  held.release()
  await ben.saved()
  expect((await at.call('backend', 'GET', 'docs/board')).json.value).toEqual({ all: [5] })
})
