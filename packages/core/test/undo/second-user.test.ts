/** Undo of an item that another user has deleted in, or has deleted and restored. */
import { describe, expect, test } from 'vitest'
import { restampChanges } from '../../src/document/restamp.ts'
import { Doc, defineSchema, graph, json, list, lww, orMap, orSet, struct, text, tree } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const shape = struct({ x: lww<number>(), label: text(), tags: orSet<string>(), points: list<number>(), more: json() })
const schema = defineSchema({ list: list(shape), map: orMap(shape), tree: tree(shape), graph: graph({ node: shape }) })
type Board = Doc<typeof schema.fields>
type Root = Board['root']
type Shape = NonNullable<ReturnType<Root['list']['get']>>
const values = { x: 0, label: 'helllo', tags: ['a'], points: [1, 2], more: { a: 1 } }

const holders: Record<string, { add(r: Root): unknown; get(r: Root): Shape | undefined; remove(r: Root): unknown }> = {
  list: { add: (r) => r.list.create(values), get: (r) => r.list.get(0), remove: (r) => r.list.delete(0) },
  map: { add: (r) => r.map.set('s', values), get: (r) => r.map.get('s'), remove: (r) => r.map.delete('s') },
  tree: {
    add: (r) => r.tree.create(values, { id: 's' }),
    get: (r) => r.tree.get('s'),
    remove: (r) => r.tree.delete('s'),
  },
  graph: {
    add: (r) => r.graph.create(values, { id: 's' }),
    get: (r) => r.graph.get('s'),
    remove: (r) => r.graph.delete('s'),
  },
}

function users(): [Board, Board] {
  const docs = ['ann', 'ben'].map((name) => new Doc({ schema, actor: testActor(name), incarnation: 'first' }))
  for (const doc of docs) doc.undoManager({ groupMs: 0 })
  return docs as [Board, Board]
}

function sync(a: Board, b: Board): void {
  b.apply(a.changesSince(b.version()) as Uint8Array)
  a.apply(b.changesSince(a.version()) as Uint8Array)
  expect(a.toJSON()).toEqual(b.toJSON())
}

function restarted(doc: Board): Board {
  const steps = doc.undoManager().steps()
  const next = Doc.load(doc.snapshot(), { schema, actor: testActor('ann', 1, 1_700_000_100_000) })
  next.undoManager({ groupMs: 0, steps })
  return next
}

const deletions: Record<string, (shape: Shape) => unknown> = {
  'a letter': ({ label }) => label.delete(2, 1),
  'an element of a set': ({ tags }) => tags.delete('a'),
  'an element of a list': ({ points }) => points.pop(),
  'a key': ({ more }) => more.delete(['a']),
}

describe.each(Object.entries(holders))('in a %s', (_, { add, get, remove }) => {
  const at = (root: Root): Shape => get(root) as Shape

  function shared(): [Board, Board] {
    const [ann, ben] = users()
    ann.change(add)
    sync(ann, ben)
    return [ann, ben]
  }

  test.each(Object.entries(deletions))('undo keeps an item in which another user has deleted %s', (_, edit) => {
    const [ann, ben] = shared()
    ben.change((root) => edit(at(root)))
    sync(ann, ben)
    for (const doc of [restarted(ann), ann]) {
      doc.undoManager().undo()
      expect(doc.toJSON()).toEqual(ben.toJSON())
    }
  })

  test.each([
    ['edit', (root: Root) => at(root).x.set(1)],
    ['deletion', remove],
  ])('it does so after an own %s was undone, too', (_, edit) => {
    const [ann, ben] = shared()
    ben.change((root) => at(root).label.delete(2, 1))
    sync(ann, ben)
    ann.change(edit)
    for (const doc of [restarted(ann), ann]) {
      doc.undoManager().undo()
      doc.undoManager().undo()
      expect(doc.toJSON()).toEqual(ben.toJSON())
    }
  })

  test('undo removes an item from which another user has only removed their own edit', () => {
    const [ann, ben] = shared()
    ben.change((root) => at(root).label.append('!'))
    sync(ann, ben)
    ben.undoManager().undo()
    sync(ann, ben)
    ann.undoManager().undo()
    expect(get(ann.root)).toBeUndefined()
  })

  test('undo reverts a value in an item that another user has deleted and restored', () => {
    const [ann, ben] = shared()
    ann.change((root) => at(root).x.set(1))
    ann.change((root) => at(root).more.set(['a'], 2))
    sync(ann, ben)
    ben.change(remove)
    ben.undoManager().undo()
    sync(ann, ben)
    ann.undoManager().undo()
    ann.undoManager().undo()
    sync(ann, ben)
    expect(at(ben.root).toJSON()).toEqual(values)
    ann.undoManager().redo()
    expect(at(ann.root).x.value).toBe(1)
  })

  test('in an item that another user has deleted and restored, undo reverts an addition', () => {
    const [ann, ben] = shared()
    ann.change((root) => {
      at(root).label.append('!')
      at(root).tags.add('b')
      at(root).points.push(3)
    })
    sync(ann, ben)
    ben.change(remove)
    ben.undoManager().undo()
    sync(ann, ben)
    ann.undoManager().undo()
    expect(at(ann.root).toJSON()).toEqual(values)
  })

  test('undo leaves a value that another user has written again on purpose', () => {
    const [ann, ben] = shared()
    ann.change((root) => at(root).x.set(1))
    sync(ann, ben)
    for (const x of [2, 1, 3]) ben.change((root) => at(root).x.set(x))
    ben.undoManager().undo()
    sync(ann, ben)
    ann.undoManager().undo()
    expect(at(ann.root).x.value).toBe(1)
  })

  test('an edit that arrives after a deletion and its undo is kept', () => {
    const [ann, ben] = shared()
    ben.change((root) => {
      at(root).label.append('!')
      at(root).x.set(7)
      at(root).more.set(['a'], 8)
    })
    for (let i = 1; i <= 9; i += 1) ann.change(() => ann.field('later', lww()).set(i))
    ann.change(remove)
    ann.undoManager().undo()
    sync(ann, ben)
    expect(at(ann.root).toJSON()).toEqual({ ...values, label: 'helllo!', x: 7, more: { a: 8 } })
  })
})

describe('a deleted node', () => {
  const detours: Record<string, (root: Root) => unknown> = {
    'a reset': ({ tree }) => tree.observedReset(),
    'its restoration': ({ tree }) => tree.restore('s'),
    'a new node with its id': ({ tree }) => tree.create(values, { id: 's' }),
  }

  function deletedByAnn(): [Board, Board] {
    const [ann, ben] = users()
    ann.change(({ tree }) => tree.create(values, { id: 's' }))
    ann.change(({ tree }) => tree.delete('s'))
    sync(ann, ben)
    return [ann, ben]
  }

  test.each(Object.entries(detours))('stays deleted by the other user after the undo of %s', (_, detour) => {
    const [ann, ben] = deletedByAnn()
    ben.change(({ tree }) => tree.restore('s'))
    ben.change(({ tree }) => tree.delete('s'))
    sync(ann, ben)
    ann.change(detour)
    const after = ann.toJSON()
    ann.undoManager().undo()
    ann.undoManager().redo()
    expect(ann.toJSON()).toEqual(after)
    ann.undoManager().undo()
    for (const doc of [restarted(ann), ann]) {
      doc.undoManager().undo()
      expect(doc.root.tree.has('s')).toBe(false)
    }
  })

  test.each(Object.entries(detours))('comes back by undo after another user has undone %s', (_, detour) => {
    const [ann, ben] = deletedByAnn()
    ben.change(detour)
    ben.undoManager().undo()
    sync(ann, ben)
    ann.undoManager().undo()
    expect(ann.root.tree.has('s')).toBe(true)
  })
})

test('a restored value names the replica that restored it', () => {
  const [ann, ben] = users()
  ann.change((root) => root.list.create(values))
  sync(ann, ben)
  const plain = (doc: Board) => doc.field('plain', orMap())
  ann.change(() => plain(ann).set('k', 1))
  sync(ann, ben)
  ben.change(() => plain(ben).set('k', 2))
  ben.undoManager().undo()
  expect(plain(ben).writes('k')).toMatchObject([{ value: 1, replica: 'ben' }])
})

test('a restored value keeps its time', () => {
  const [ann] = users()
  ann.change(({ map }) => map.set('s', values))
  const before = ann.root.map.open('s').x.timeMicros
  ann.change(({ map }) => map.delete('s'))
  ann.undoManager().undo()
  expect(ann.root.map.open('s').x.timeMicros).toBe(before)
})

test('a very old value that is restored under a fast clock can be sent with corrected times', () => {
  const [ann, ben] = users()
  const plain = (doc: Board) => doc.field('plain', orMap())
  const changes = [
    ann.change(() => plain(ann).setLww('k', 1, { timeMicros: 1 })),
    ann.change(() => plain(ann).delete('k')),
    ann.undoManager().undo(),
  ] as Uint8Array[]
  ben.apply(changes[0] as Uint8Array)
  for (const change of restampChanges(changes.slice(1), { timeMicros: (time) => time - 3_600_000_000 }))
    ben.apply(change)
  expect(plain(ben).toJSON()).toEqual({ k: 1 })
})

test('a move is undone after its list was deleted and restored, and another move in it was undone', () => {
  const [ann] = users()
  const data = ann.field('data', json())
  const undo = ann.undoManager()
  ann.change(() => data.push(['a'], { id: 1 }, { id: 2 }))
  ann.change(() => data.set(['a'], [{ id: 2 }, { id: 1 }]))
  ann.change(() => data.delete(['a']))
  undo.undo()
  ann.change(() => data.move(['a'], 0, 1))
  undo.undo()
  undo.undo()
  expect(data.toJSON()).toEqual({ a: [{ id: 1 }, { id: 2 }] })
})

test.each(['ann', 'zoe'])('two writes of one step are undone and redone on a device named %s', (name) => {
  const doc = new Doc({ actor: testActor(name), incarnation: 'first' })
  const [value, undo] = [doc.field('value', lww()), doc.undoManager()]
  doc.change(() => [1, 2].map((each) => value.set(each)))
  undo.undo()
  expect(value.value).toBeUndefined()
  undo.redo()
  expect(value.value).toBe(2)
})

test('undo keeps an item in which another user has set an empty array where one was deleted', () => {
  const [ann, ben] = users()
  ann.change((root) => {
    const { more } = root.list.create()
    more.set(['k'], [1])
    more.delete(['k'])
  })
  sync(ann, ben)
  ben.change((root) => root.list.get(0)?.more.set(['k'], []))
  sync(ann, ben)
  const again = restarted(ann)
  again.undoManager().undo()
  expect(again.toJSON().list).toMatchObject([{ more: { k: [] } }])
})

describe.each([false, true])('undo of restoring a node (after a restart: %s)', (restarts) => {
  test.each(['before', 'after'])('keeps it only for later edits: another user types %s', (when) => {
    const [ann, ben] = users()
    const type = (): void => {
      sync(ann, ben)
      ben.change(({ tree }) => tree.get('s')?.label.append('!'))
      sync(ann, ben)
    }
    ann.change(({ tree }) => tree.create(values, { id: 's' }))
    if (when === 'before') type()
    ann.change(({ tree }) => tree.delete('s'))
    ann.change(({ tree }) => tree.restore('s'))
    ann.change(({ tree }) => tree.get('s')?.x.set(1))
    if (when === 'after') type()
    ann.undoManager().undo()
    const doc = restarts ? restarted(ann) : ann
    doc.undoManager().undo()
    expect(doc.root.tree.has('s')).toBe(when === 'after')
  })
})
