// Release test: many random histories.
/** What becomes of the edits that depend on a discarded one. */
import { defineSchema, json, list, lww, orMap, pnCounter, richText, struct, text, tree } from '@joinery/core'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import type { DocOf } from '../../src/index.ts'
import { client, until } from './support.ts'

const shape = struct({ x: lww<number>(), y: lww<number>(), label: text(), votes: pnCounter(), points: list<number>() })
const schema = defineSchema({ tree: tree(shape), map: orMap(shape), list: list(shape), data: json(), rich: richText() })
type Doc = DocOf<typeof schema>
type Root = Doc['root']
type Edit = ((root: Root) => unknown) | 'undo' | 'redo'

const IDS = ['a', 'b', 'c']

function fill({ tree, map, list, data, rich }: Root): void {
  for (const [x, id] of IDS.entries()) {
    const values = { x, label: 'hello', votes: 5, points: [1, 2] }
    tree.create(values, { id })
    map.set(id, values)
    list.push(values)
  }
  data.set(['position'], [1, 2])
  rich.insert(0, 'one')
}

function perform(doc: Doc, edits: readonly Edit[]): void {
  for (const edit of edits) {
    if (typeof edit === 'string') doc.undo[edit]()
    else doc.undo.group(() => doc.change(edit))
  }
}

/** Returns a function which checks that discarding the first edit has the result of making the equivalent ones. */
async function start() {
  let [isRefusing, documents] = [false, 0]
  const { server } = await startServer({ policy: ({ action }) => action !== 'write' || !isRefusing || 'not now' })
  const [ann, ben] = [client(server.url, 'ann'), client(server.url, 'ben')]
  const open = async (edits: readonly Edit[]): Promise<Doc> => {
    documents += 1
    const doc = ann.open(`board-${documents}`, schema) as Doc
    await doc.loaded
    doc.change(fill, { undo: false })
    perform(doc, edits)
    await doc.saved()
    return doc
  }
  return async (edits: readonly Edit[], equivalent: readonly Edit[], which?: 'all'): Promise<void> => {
    const [doc, model] = [await open([]), await open(equivalent)]
    isRefusing = true
    perform(doc, edits)
    await until(() => doc.status.refused > 0, 'refused')
    isRefusing = false
    await doc.refused.discard(which)
    await doc.saved()
    const witness = ben.open(doc.id, schema)
    await witness.loaded
    expect(doc.toJSON(), edits.join('\n')).toEqual(model.toJSON())
    expect(witness.toJSON()).toEqual(doc.toJSON())
    await Promise.all([doc, model, witness].map((each) => each.close()))
  }
}

const createZ: Edit = ({ tree }) => tree.create({ x: 4 }, { id: 'z', after: 'a' })
const createN: Edit = ({ tree }) => tree.create({ x: 5 }, { id: 'n', after: 'a' })
const typeInN: Edit = ({ tree }) => tree.get('n')?.label.append('new')
const assign =
  (x: number): Edit =>
  ({ data }) =>
    data.set(['position', 0], x)
const type =
  (letters: string): Edit =>
  ({ rich }) =>
    rich.insert(rich.length, letters)
const bold =
  (count: number): Edit =>
  ({ rich }) =>
    rich.mark(rich.length - count, rich.length, 'strong', true)

test.each<[string, Edit[], Edit[]]>([
  ['a move of its node moves no other', [createZ, ({ tree }) => tree.move('z', { after: 'b' })], []],
  ['a node beside its node keeps its place', [createZ, createN], [createN]],
  ['redo does not bring its node back', [createZ, 'undo', 'redo'], []],
  [
    'a node that has left its folder stays',
    [
      createZ,
      ({ tree }) => tree.create({ x: 5 }, { id: 'n', parent: 'z' }),
      ({ tree }) => tree.move('n', { after: 'a' }),
      typeInN,
    ],
    [createN, typeInN],
  ],
  ['a node that it has deleted is not purged', [({ tree }) => tree.delete('a'), ({ tree }) => tree.purge('a')], []],
  ['no fragment of its record remains', [({ map }) => map.set('z', { y: 1 }), ({ map }) => map.get('z')?.x.set(2)], []],
  ['a second assignment keeps the length', [assign(7), assign(8)], [assign(8)]],
  ['later text keeps its marks', [type('X'), type('two'), bold(2)], [type('two'), bold(2)]],
  ['a mark that begins in its text stays', [type('X'), type('two'), bold(4)], [type('two'), bold(3)]],
])('after an edit is discarded, %s', async (_, edits, equivalent) => {
  await (await start())(edits, equivalent)
})

test('a stored id follows a list element that is made again', async () => {
  const { server } = await startServer({
    policy: (request) => request.action !== 'write' || !request.fields.includes('tree') || 'no trees',
  })
  const doc = client(server.url, 'ann').open('board', schema) as Doc
  await doc.loaded
  doc.change(({ list }) => list.push({ x: 0 }))
  await doc.saved()
  perform(doc, [
    ({ list, tree }) => [list.push({ x: 1 }), tree.create()],
    ({ list }) => list.push({ x: 2 }),
    ({ list, data }) => data.set(['arrow'], { to: list.idAt(2), [list.idAt(2)]: [list.idAt(2)] }),
  ])
  await until(() => doc.status.refused > 0, 'refused')
  await doc.refused.discard()
  const id = doc.root.list.idAt(1)
  expect(doc.toJSON()).toEqual({ list: [{ x: 0 }, { x: 2 }], data: { arrow: { to: id, [id]: [id] } } })
})

test('all edits are discarded at once', async () => {
  await (await start())([assign(7), assign(8), createZ], [], 'all')
})

/** An edit that names its target by identity, so that it means the same with and without others. */
function randomEdit(below: (count: number) => number, serial: number) {
  const [x, where, kind] = [below(2), below(3), below(9)]
  const id = IDS[x] as string
  const edit = ({ tree, map, list }: Root): unknown => {
    const index = list.findIndex((each) => each.x.value === x)
    const record = [tree.get(id), map.get(id), list.get(index)][where]
    if (record === undefined) return
    const letter = record.label.toString().indexOf('e')
    return [
      () => record.y.set(serial),
      () => record.votes.increment(2 ** serial),
      () => record.label.append(`${serial}`),
      () => letter >= 0 && record.label.delete(letter, 1),
      () => record.points.push(10 + serial),
      () => record.points.get(0) === 1 && record.points.delete(0),
      () =>
        where === 0 ? tree.move(id) : where === 1 ? map.set(`${serial}`, { y: 0 }) : list.move(index, list.length - 1),
      () => (where === 0 ? tree.create({ y: 0 }, { id: `${serial}` }) : list.push({ y: serial })),
      () => (where === 0 ? tree.delete(id) : where === 1 ? map.delete(id) : list.delete(index)),
    ][kind]?.()
  }
  return Object.assign(edit, {
    record: `${where}${id}`,
    isIdempotent: [3, 5, 6, 8].includes(kind),
    toString: () => `edit ${kind} of ${id} in field ${where}`,
  })
}

type RandomEdit = ReturnType<typeof randomEdit>
type History = (first: RandomEdit, rest: RandomEdit[]) => [edits: Edit[], equivalent: Edit[]]

test.each<[string, History]>([
  ['its undo', (first, rest) => [[first, 'undo', ...rest], rest]],
  ['the undo of everything', (first, rest) => [[first, ...rest, ...Array<Edit>(9).fill('undo'), ...rest], rest]],
  [
    'other edits',
    (first, rest) => {
      // After a deletion or a move, the same edit would do nothing.
      const others = rest.filter(({ record }) => !first.isIdempotent || record !== first.record)
      return [[first, ...others], others]
    },
  ],
])('a discarded edit leaves no trace when followed by %s', async (_, history) => {
  const check = await start()
  for (let seed = 1; seed <= Number(process.env.JOINERY_RUNS ?? 2000); seed += 1) {
    const random = seededRandom(seed)
    const [first, ...rest] = Array.from({ length: 9 }, (_, i) => randomEdit((count) => random.below(count), i))
    await check(...history(first as RandomEdit, rest))
  }
})
