// Release test: its random histories are slow.
/** Undoing a deletion adds nothing once the content is back. */
import {
  graph,
  json,
  list,
  lww,
  mvRegister,
  orMap,
  orSet,
  pnCounter,
  richText,
  struct,
  text,
  tree,
} from '@joinery/core'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { op, Requests, set } from './requests.ts'

const SEEDS = process.env.JOINERY_SOAK ? 40 : 6

const parts = { x: lww<number>(), label: text(), points: list<number>(), votes: pnCounter(), tags: orSet<string>() }
const card = struct({ ...parts, state: mvRegister<string>(), meta: json(), notes: richText() })
const fields = {
  rows: list(card),
  named: orMap(card),
  nodes: tree(card),
  net: graph({ node: card, edge: struct(parts) }),
}
type Root = Requests<typeof fields>['device']['root']
type Pick = (below: number) => number

const IDS = ['a', 'b', 'c']
const plain = { x: 1, label: 'hello big world', points: [1, 2, 3, 4], votes: 3, tags: ['t'] }
const notes = fromMarkdown('# One\n\nBuy **milk** today\n\n- two\n- three\n\nEnd')

const start = () =>
  new Requests(fields, (root) => {
    for (const [x, id] of IDS.entries()) {
      const values = { ...plain, x, meta: { l: [1, { y: [2] }], o: { k: [1] } }, notes }
      root.rows.create(values)
      root.named.set(id, values)
      root.named.get(id)!.state.set('open')
      root.nodes.create(values, { id })
      root.net.create(values, { id })
    }
    root.net.connect('a', 'b', plain)
  })

const cardIn = ({ rows, named, nodes, net }: Root, pick: Pick) =>
  [rows.get(0), named.get('a'), nodes.get('a'), net.get('a')][pick(4)]!

const EDITS: Record<string, (root: Root, pick: Pick) => unknown> = {
  'records of a list': ({ rows }, pick) => rows.delete(pick(2), 1 + pick(2)),
  'a record of a map': ({ named }, pick) => named.remove(IDS[pick(3)]!),
  'a node of a tree': ({ nodes }, pick) => nodes.delete(IDS[pick(3)]!),
  'a node of a graph': ({ net }, pick) => net.delete(IDS[pick(3)]!),
  'whole collections': ({ rows, named, nodes, net }, pick) => [rows, named, nodes, net][pick(4)]!.clear(),
  text: (root, pick) => cardIn(root, pick).label.delete(pick(8), 1 + pick(7)),
  'replaced text': (root, pick) => {
    const [{ label }, at] = [cardIn(root, pick), pick(8)]
    label.delete(at, 1 + pick(7))
    label.insert(at, 'help')
  },
  'rich text': (root, pick) => cardIn(root, pick).notes.delete(pick(16), 1 + pick(16)),
  'values of a list': (root, pick) => cardIn(root, pick).points.delete(pick(3), 1 + pick(2)),
  'an element of a set': (root, pick) => cardIn(root, pick).tags.remove('t'),
  JSON: (root, pick) => cardIn(root, pick).meta.delete([['l'], ['l', 1], ['o'], ['o', 'k', 0]][pick(4)]!),
}

test.each(Object.keys(EDITS))('undo after a restore does not double %s', (name) => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = seededRandom(seed)
    const at = start()
    const [manager, version] = [at.device.undoManager(), at.device.toJSON()]
    for (let round = 0; round < 3; round += 1) {
      at.edit((root) => void EDITS[name]!(root, random.below))
      at.restore(1)
      expect(at.device.toJSON(), `restore, seed ${seed}, round ${round}`).toEqual(version)
      at.commit(manager.undo())
      expect(at.device.toJSON(), `undo, seed ${seed}, round ${round}`).toEqual(version)
    }
  }
})

test('the former id of a restored record finds it', async () => {
  const at = start()
  const id = at.device.root.rows.idAt(1)
  at.edit(({ rows }) => rows.delete(1))
  at.restore(1)
  await at.send([set(['rows', id], { x: 9 })])
  await at.send([set(['rows', id], { label: 'late' })], 1)
  expect(at.device.root.rows.toJSON()[1]).toMatchObject({ x: 9, label: 'late' })
})

test('a restore and a concurrent undo bring a record of a list back once', () => {
  const at = start()
  const [manager, version] = [at.device.undoManager(), at.device.toJSON()]
  at.edit(({ rows }) => rows.delete(1))
  const undone = manager.undo()
  at.restore(1)
  at.commit(undone)
  expect(at.device.toJSON()).toEqual(version)
})

test.each([plain, { ...plain, label: 'other', votes: 1 }])(
  'undo leaves a record that was written again',
  async (values) => {
    const at = start()
    const manager = at.device.undoManager()
    at.edit(({ named }) => named.remove('a'))
    await at.send([set(['named', 'a'], values)])
    at.commit(manager.undo())
    expect(at.device.root.named.toJSON().a).toMatchObject(values)
    at.edit(({ named }) => named.remove('a'))
    at.commit(manager.undo())
    expect(at.device.root.named.toJSON().a).toMatchObject(values)
  },
)

test('undo merges a record of which one field was written again', async () => {
  const at = start()
  const [manager, { a }] = [at.device.undoManager(), at.device.root.named.toJSON()]
  at.edit(({ named }) => named.remove('a'))
  await at.send([set(['named', 'a'], { votes: 1 })])
  at.commit(manager.undo())
  expect(at.device.root.named.toJSON().a).toEqual({ ...a, votes: 4 })
})

test('undo brings back a list to which others have added since', async () => {
  const at = new Requests({ comments: orMap(list<string>()) }, ({ comments }) => comments.set('a', ['old']))
  const manager = at.device.undoManager()
  at.edit(({ comments }) => comments.remove('a'))
  await at.send([op(['comments', 'a'], 'rga', 'insert', { index: 0, values: ['new'] })])
  at.commit(manager.undo())
  expect(at.device.root.comments.toJSON().a?.toSorted()).toEqual(['new', 'old'])
})

test('undo leaves a record that was restored from before its last edit', () => {
  const at = start()
  const version = at.device.toJSON()
  at.edit(({ named }) => {
    named.get('a')!.votes.increment()
    named.get('a')!.label.append('!')
  })
  const manager = at.device.undoManager()
  at.edit(({ named }) => named.remove('a'))
  at.restore(1)
  at.commit(manager.undo())
  expect(at.device.toJSON()).toEqual(version)
})
