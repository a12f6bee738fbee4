/** Records that undo, a restore or a patch has written anew. */
import { type JsonValue, json, list, lww, orMap, richText, struct, text, tree } from '@joinery/core'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { move, note, op, patch, Requests, replace, set } from './requests.ts'

const card = struct({ x: lww<number>(), title: text(), notes: richText({ marks: { topic: 'overlaps' } }) })
const values = { x: 1, title: 'one', notes: fromMarkdown('Buy **milk**') }
const rows = () => new Requests({ l: list(card) }, ({ l }) => l.push(values, { x: 2 }))

test('a write to a record that undo has brought back keeps the edits of others', async () => {
  const at = rows()
  const id = at.device.root.l.idAt(0)
  at.edit(({ l }) => l.get(0)?.title.insert(0, 'only '))
  at.editAndUndo(({ l }) => l.delete(0))
  at.edit(({ l }) => l.get(0)?.notes.insert(0, 'Ann: '))
  at.edit(({ l }) => l.get(0)?.x.set(7))
  await at.send([set(['l', id], { x: 50, title: 'one more' }), note(['l', id, 'notes'], 'Buy **milk** today')], 1)
  const { x, title, notes } = at.device.root.l.get(0)!
  expect([x.value, `${title}`, toMarkdown(notes.toJSON()).trim()]).toEqual([
    50,
    'only one more',
    'Ann: Buy **milk** today',
  ])
})

test.each(['undo', 'restore'])('a write reaches the texts and lists of a key that %s has brought back', async (how) => {
  const shape = struct({ t: text(), r: richText(), p: list(struct({ x: lww<number>() })), q: list<number>() })
  const at = new Requests({ m: orMap(shape) }, ({ m }) =>
    m.set('k', { t: 'one two four', r: fromMarkdown('Title\n\nPay 200\n\nEnd'), p: [{ x: 1 }, { x: 2 }], q: [1, 2] }),
  )
  const p = [{ x: 9 }, { x: 2 }]
  if (how === 'undo') at.editAndUndo(({ m }) => m.delete('k'))
  else {
    at.edit(({ m }) => m.delete('k'))
    at.restore(1)
  }
  at.edit(({ m }) => m.get('k')?.t.insert(0, 'zero '))
  const r = { markdown: 'Title\n\nPay 300 now\n\nEnd' }
  await at.send([set(['m', 'k'], { t: 'one two three four', r, p, q: [2, 1] })], 1)
  const record = at.device.root.m.get('k')!
  expect({ ...record.toJSON(), r: `${record.r}` }).toEqual({
    t: 'zero one two three four',
    r: 'Title\nPay 300 now\nEnd',
    p: [{ x: 9 }, { x: 2 }],
    q: [2, 1],
  })
})

test('a write reaches a record inside one that a restore has brought back', async () => {
  const at = new Requests({ l: list(struct({ notes: list(card) })) }, ({ l }) =>
    l.push({ notes: [{ x: 1, title: 'hi' }] }),
  )
  const { id, notes } = at.device.root.l.get(0)!
  const inner = notes.idAt(0)
  at.edit(({ l }) => l.delete(0))
  at.restore(1)
  await at.send([set(['l', id], { notes: [{ x: 9, title: 'hi' }] })], 1)
  expect(at.device.root.l.get(0)?.notes.byId(inner)?.toJSON()).toEqual({ x: 9, title: 'hi' })
})

test('a restore and a concurrent assignment keep the length of an array', () => {
  const at = new Requests({ j: json() }, ({ j }) => j.set(['p'], [5, 6]))
  at.edit(({ j }) => j.set(['p', 1], 7))
  const late = at.device.change(({ j }) => j.set(['p', 1], 9))
  at.restore(1)
  expect(at.server.toJSON()).toEqual({ j: { p: [5, 6] } })
  at.commit(late)
  expect(at.device.root.j.get(['p'])).toHaveLength(2)
})

test('the restore of a version without a tree keeps its nodes for late edits', () => {
  const at = new Requests({ t: tree(card), name: lww() }, ({ name }) => name.set('Plan'))
  at.edit(({ t }) => t.create(values, { id: 'a' }))
  const late = at.device.change(({ t }) => t.get('a')?.x.set(7))
  at.restore(1)
  at.restore(2)
  at.commit(late)
  expect(at.server.toJSON()).toMatchObject({ t: [{ x: 7, title: 'one' }] })
})

test('undo of a redone deletion adds nothing to a record that a restore has brought back', () => {
  const at = rows()
  const before = at.device.toJSON()
  const undo = at.device.undoManager({ groupMs: 0 })
  at.edit(({ l }) => l.delete(0))
  at.commit(undo.undo())
  at.commit(undo.redo())
  at.restore(1)
  undo.undo()
  expect(at.device.toJSON()).toEqual(before)
})

test('the restore of a removed key loses to the earlier writes of an offline device', async () => {
  const at = new Requests({ m: orMap(struct({ x: lww(), j: json() })) }, ({ m }) => m.set('a', { x: 1, j: { y: 1 } }))
  const late = at.device.change(({ m }) => m.set('a', { x: 7, j: { y: 8 } }))
  await at.send([op(['m'], 'ormap', 'remove', { key: 'a' })])
  at.restore(1)
  expect(at.server.toJSON()).toEqual({ m: { a: { x: 1, j: { y: 1 } } } })
  at.commit(late)
  expect(at.server.toJSON()).toEqual({ m: { a: { x: 7, j: { y: 8 } } } })
})

test('such a record can be deleted beside another write', async () => {
  const at = rows()
  const [first, second] = at.device.root.l.ids() as [string, string]
  at.editAndUndo(({ l }) => l.delete(0))
  await at.send([op(['l'], 'rga', 'delete', { ids: [first] }), set(['l', second], { x: 3 })], 1)
  expect(at.server.toJSON()).toEqual({ l: [{ x: 3 }] })
})

test.each(['undo', 'restore'])('a restore keeps a record that %s has brought back', (how) => {
  const at = rows()
  if (how === 'undo') at.editAndUndo(({ l }) => l.delete(0))
  else {
    at.edit(({ l }) => l.delete(0))
    at.restore(1)
  }
  const late = at.device.change(({ l }) => l.get(0)?.title.append(' late'))
  at.restore(1)
  at.commit(late)
  expect(`${at.device.root.l.get(0)?.title}`).toBe('one late')
})

test('a move takes along the edits that the server has', async () => {
  const at = new Requests({ j: json(), m: orMap(card) }, ({ j, m }) => {
    j.set([], { a: [{ id: 1, x: 1 }], b: [], o: { k: 1 }, n: 1 })
    m.set('a', values)
  })
  at.edit(({ j, m }) => {
    j.set(['a', 0, 'x'], 99)
    j.set(['n'], 2)
    m.get('a')?.title.append(' Ann')
    m.get('a')?.notes.insert(0, 'Ann: ')
  })
  const moved = { ...at.device.root.m.toJSON().a, x: 2 }
  await at.send(
    [
      patch(['j'], move('/a/0', '/b/-'), replace('/o', { k: 2 }), move('/n', '/p')),
      patch(['m'], move('/a', '/b'), replace('/b/x', 2)),
    ],
    1,
  )
  expect(at.device.toJSON()).toEqual({ j: { a: [], b: [{ id: 1, x: 99 }], o: { k: 2 }, p: 2 }, m: { b: moved } })
})

test('an edited value is not moved into an element that others have deleted', async () => {
  const at = new Requests({ j: json() }, ({ j }) => j.set([], { a: { x: 1 }, l: [{}] }))
  at.edit(({ j }) => j.set([], { a: { x: 2 }, l: [] }))
  await expect(at.send([patch(['j'], move('/a', '/l/0/a'))], 1)).rejects.toMatchObject({ code: 'PRECONDITION_FAILED' })
})

test.each([[[1, 2]], [[1]]])('the overlapping marks %j are moved and sent', async (ids) => {
  const marks = ids.map((id) => ({ type: 'topic', attrs: { id } }))
  const notes = {
    type: 'doc',
    content: [{ type: 'paragraph', content: [{ type: 'text', text: 'abc', marks }] }],
  } as const
  const at = new Requests({ m: orMap(card) }, ({ m }) => m.set('a', { notes }).set('kept', { notes }))
  await at.send([
    patch(['m'], move('/a', '/moved')),
    set(['m', 'sent'], { notes: { prosemirror: notes as JsonValue } }),
  ])
  at.edit(({ m }) => {
    for (const [, each] of m) each.notes.insert(3, 'd')
  })
  const runs = (key: string) => at.device.root.m.get(key)?.notes.blocks()[0]?.runs
  for (const key of ids.length > 1 ? ['moved', 'sent'] : ['moved']) expect(runs(key)).toEqual(runs('kept'))
})

test.each([{ bold: true }, {}])('a record with a text and the formats %j is not rich text', async (formats) => {
  const at = new Requests({ m: orMap(struct({ x: lww(), text: text(), formats: json() })) }, ({ m }) => {
    m.set('a', { text: 'hi', formats: { old: [1] } })
    m.get('a')?.formats.set([], formats as JsonValue)
  })
  const before = at.device.toJSON()
  await at.send([set(['m', 'a'], { x: 1 })])
  at.edit(({ m }) => m.clear())
  at.restore(1)
  expect(at.device.toJSON()).toEqual(before)
})

test('a deleted node takes rich text, and an id that others have taken is refused', async () => {
  const at = new Requests({ t: tree(card) }, ({ t }) => t.create(values, { id: 'a' }))
  at.edit(({ t }) => t.delete('a'))
  at.edit(({ t }) => t.create(values, { id: 'n' }))
  await at.send([note(['t', 'a', 'notes'], 'Buy tea')], 1)
  expect(`${at.device.root.t.byId('a')?.notes}`).toBe('Buy tea')
  const ops = [op(['t'], 'tree', 'create', { id: 'n' }), set(['t', 'n'], { title: 'two' })]
  await expect(at.send(ops, 1)).rejects.toMatchObject({ code: 'PRECONDITION_FAILED' })
})
