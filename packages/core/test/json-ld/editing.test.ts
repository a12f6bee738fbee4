/** Editing nodes, texts and lists, alone and concurrently. */
import { expect, test } from 'vitest'
import { edit, host, nodeIn, open, set, sync } from './replicas.ts'

async function imported() {
  const [a, b, h] = [open('a'), open('b'), host()]
  await set(h, { name: 'Oak', about: { '@value': 'An 🌳 oak', '@language': 'en' }, steps: [1, 2, 3] })
  sync(a, b, h)
  return { a, b, h, one: nodeIn(a), other: nodeIn(b) }
}

test('reads and writes by the terms of the context', () => {
  edit(open('a'), (data) => {
    const node = data.create({ '@type': 'Tree', name: 'Oak', knows: 'ex:b', steps: [1, 2], tag: ['x', 'y'] })
    node.add('name', 'Elm').add('steps', 3).add('tag', 'x', 'z')
    expect([node.delete('tag', 'y'), node.delete('tag', []), node.delete('steps', 1)]).toEqual([true, false, true])
    const expected = {
      '@type': ['Tree'],
      name: 'Elm',
      knows: ['https://example.org/b'],
      steps: [2, 3],
      tag: ['x', 'z'],
    }
    expect(data.nodes({ type: 'Tree' }).map((each) => each.toJSON())).toEqual([{ '@id': node.id, ...expected }])
    for (const value of [undefined, null, Number.NaN, new Date(), { name: 'x' }, { '@id': '_:b0' }]) {
      expect(() => node.set('tag', value as never)).toThrow(expect.objectContaining({ code: 'CORE_VALUE_INVALID' }))
    }
    expect(() => node.delete('tag', undefined as never)).toThrow('invalid value')
    expect([data.delete(node.id), data.has(node.id)]).toEqual([true, false])
  })
})

test('clients and hosts show the later single value', async () => {
  const { a, b, h, one, other } = await imported()
  a.change(() => one.set('name', 'Elm'))
  b.change(() => other.set('name', 'Ash'), { timeMicros: 1_700_000_001_000_000 })
  sync(a, b, h)
  expect(nodeIn(h).getAll('name')).toEqual(['Ash'])
  expect(a.root.data.conflicts()).toEqual([{ id: one.id, property: 'name', values: ['Elm'] }])
  a.change(() => one.set('name', 'Ash'))
  expect(one.conflicts('name')).toEqual([])
})

test('first edits of an imported text merge, and cursors follow', async () => {
  const { a, b, h, one, other } = await imported()
  const text = one.text('about')
  a.change(() => text.append(' tree'))
  const cursors = [text.cursorAt(6), text.cursorAt(11, 'former')]
  b.change(() => other.text('about').set('A big 🌳 oak'))
  sync(a, b, h)
  expect(nodeIn(h).get('about')).toEqual({ '@value': 'A big 🌳 oak tree', '@language': 'en' })
  expect(cursors.map((cursor) => text.resolveCursor(cursor))).toEqual([9, 14])
  expect(() => a.change(() => text.insert(7, 'x'))).toThrow('surrogate')
})

test('an item that both move appears once, and can be deleted', async () => {
  const { a, b, one, other } = await imported()
  a.change(() => one.list('steps').move(0, 2))
  b.change(() => other.list('steps').move(0, 1))
  sync(a, b)
  expect(one.getAll('steps')).toEqual([2, 1, 3])
  a.change(() => one.list('steps').delete(1))
  expect(one.getAll('steps')).toEqual([2, 3])
})

test('undo of a deletion restores the node around concurrent edits', async () => {
  const { a, b, one, other } = await imported()
  const undo = a.undoManager({ groupMs: 0 })
  edit(a, (data) => data.delete(one.id))
  b.change(() => other.add('steps', 4))
  sync(a, b)
  expect(one.toJSON()).toEqual({ '@id': one.id, steps: [4] })
  undo.undo()
  expect(one.toJSON()).toMatchObject({ name: 'Oak', steps: [1, 2, 3, 4] })
})

test('undo keeps what others wrote later', async () => {
  const { a, b, one, other } = await imported()
  const undo = a.undoManager({ groupMs: 0 })
  a.change(() => one.set('name', 'Elm').add('steps', 4))
  sync(a, b)
  b.change(() => other.set('name', 'Ash').add('steps', 5))
  sync(a, b)
  undo.undo()
  expect(one.toJSON()).toMatchObject({ name: 'Ash', steps: [1, 2, 3, 5] })
})

test('a list may exceed the limit of one value', () => {
  const a = open('a')
  const items = ['a', 'b', 'c'].map((letter) => letter.repeat(400_000))
  a.change(() => nodeIn(a).set('steps', items))
  expect(nodeIn(a).getAll('steps')).toEqual(items)
})
