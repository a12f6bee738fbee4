// Release test: its random histories are slow.
/** The steps of a JSON Patch say which element is which, whatever their content. */
import { type JsonValue, json, list, lww, orMap, richText, struct, text, tree } from '@joinery/core'
import { fromMarkdown, toMarkdown } from '@joinery/prosemirror/markdown'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import type { Operation } from '../../src/types.ts'
import { add, copy, move, patch, Requests, replace } from './requests.ts'

const SEEDS = process.env.JOINERY_SOAK ? 500 : 40

const remove = (path: string): Operation => ({ op: 'remove', path })
const check = (path: string, value: JsonValue): Operation => ({ op: 'test', path, value })

const point = struct({ x: lww<number>(), y: lww<number>(), label: text() })
const points = [0, 0, 1, 1].map((x) => ({ x, y: x, label: '.' }))
const drawing = () =>
  new Requests({ lists: orMap(list(point)), records: orMap(struct({ l: list(point) })) }, ({ lists, records }) => {
    lists.set('a', points)
    records.set('a', { l: points })
  })
const listIn = ({ device: { root } }: ReturnType<typeof drawing>, map: string, key = 'a') =>
  map === 'lists' ? root.lists.get(key)! : root.records.get(key)!.l
const pointerIn = (map: string, key = 'a'): string => (map === 'lists' ? `/${key}` : `/${key}/l`)

interface Row {
  x: number
  y: number
  /** Its index before the patch. */
  readonly origin?: number
  readonly isCopy?: boolean
}

/** Makes a step, and applies it to the model. */
function randomStep(random: SeededRandom, rows: Row[], path: string): Operation {
  const [from, to, x, y] = [random.below(rows.length), random.below(rows.length), random.below(3), random.below(3)]
  const [kind, row] = [random.below(8), rows[from]!]
  if (kind === 0) {
    rows.splice(to, 0, { x, y })
    return add(`${path}/${to}`, { x, y, label: '.' })
  }
  if (kind === 1) {
    rows.splice(to, 0, { ...row, isCopy: true })
    return copy(`${path}/${from}`, `${path}/${to}`)
  }
  if (kind === 2 && rows.length > 1) {
    rows.splice(from, 1)
    return remove(`${path}/${from}`)
  }
  if (kind === 3) {
    rows.splice(to, 0, ...rows.splice(from, 1))
    return move(`${path}/${from}`, `${path}/${to}`)
  }
  if (kind === 4) return check(`${path}/${from}/x`, row.x)
  if (kind === 5) {
    Object.assign(row, { x, y })
    return replace(`${path}/${from}`, { x, y, label: '.' })
  }
  const name = kind === 6 ? 'x' : 'y'
  row[name] = x
  return replace(`${path}/${from}/${name}`, x)
}

const modelRows = (): Row[] => points.map(({ x, y }, origin) => ({ x, y, origin }))

function labelAll(at: ReturnType<typeof drawing>, map: string): Uint8Array | undefined {
  return at.device.change(() => {
    for (const index of points.keys()) listIn(at, map).get(index)?.label.insert(1, `${index}`)
  })
}

test.each([
  ['lists', 'before'],
  ['lists', 'after'],
  ['records', 'before'],
  ['records', 'after'],
])('in a map of %s, records keep their ids and an edit that arrives %s the patch', async (map, order) => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const [random, at, rows] = [seededRandom(seed), drawing(), modelRows()]
    const ids = listIn(at, map).ids()
    const steps = Array.from({ length: 2 + random.below(6) }, () => randomStep(random, rows, pointerIn(map)))
    const edit = labelAll(at, map)
    if (order === 'before') at.commit(edit)
    await at.send([patch([map], ...steps)], 1)
    if (order === 'after') at.commit(edit)
    const result = listIn(at, map)
    const found = result.toJSON().map((row, index) => ({ ...row, origin: ids.indexOf(result.idAt(index)) }))
    const expected = rows.map(({ x, y, origin, isCopy }) =>
      isCopy ? { x, y, origin: -1 } : { x, y, origin: origin ?? -1, label: `.${origin ?? ''}` },
    )
    expect(found, `seed ${seed}: ${JSON.stringify(steps)}`).toMatchObject(expected)
  }
})

test.each(['lists', 'records'])('in a map of %s, edits and later steps follow a value through moves', async (map) => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const [random, at, rows] = [seededRandom(seed), drawing(), modelRows()]
    const stepsAt = (key: string) =>
      Array.from({ length: random.below(3) }, () => randomStep(random, rows, pointerIn(map, key)))
    const steps = [...stepsAt('a'), move('/a', '/b'), ...stepsAt('b'), move('/b', '/c'), ...stepsAt('c')]
    at.commit(labelAll(at, map))
    await at.send([patch([map], ...steps)], 1)
    const expected = rows.map(({ x, y, origin, isCopy }) => ({ x, y, ...(!isCopy && { label: `.${origin ?? ''}` }) }))
    expect(listIn(at, map, 'c').toJSON(), `seed ${seed}: ${JSON.stringify(steps)}`).toMatchObject(expected)
  }
})

test('a swap through a temporary key takes the edits along, and leaves no key', async () => {
  const at = new Requests({ m: json() }, ({ m }) => m.set([], { a: { x: 0, y: 0 }, b: { x: 5 } }))
  at.edit(({ m }) => m.set(['a', 'x'], 9))
  await at.send([patch(['m'], move('/a', '/tmp'), move('/b', '/a'), move('/tmp', '/b'))], 1)
  expect(at.device.root.m.toJSON()).toEqual({ a: { x: 5 }, b: { x: 9, y: 0 } })
})

test('an element takes the edits through several arrays', async () => {
  const at = new Requests({ m: json() }, ({ m }) => m.set([], { a: [{ id: 1, x: 0 }], b: [], c: [] }))
  at.edit(({ m }) => m.set(['a', 0, 'x'], 9))
  await at.send([patch(['m'], move('/a/0', '/b/0'), move('/b/0', '/c/0'))], 1)
  expect(at.device.root.m.toJSON()).toEqual({ a: [], b: [], c: [{ id: 1, x: 9 }] })
})

test.each(['lists', 'records'])('in a map of %s, a test reads the present value of the element seen', async (map) => {
  const [at, path] = [drawing(), pointerIn(map)]
  at.edit(() => listIn(at, map).get(3)?.x.set(7))
  at.edit(() => listIn(at, map).delete(0))
  for (const step of [check(`${path}/0/x`, 0), check(`${path}/3/x`, 1)]) {
    await expect(at.send([patch([map], step)], 1)).rejects.toMatchObject({ code: 'PRECONDITION_FAILED' })
  }
  await at.send([patch([map], check(`${path}/1/x`, 0), remove(`${path}/1`))], 1)
  expect(listIn(at, map).toJSON()).toMatchObject([{ x: 1 }, { x: 7 }])
})

test('formats stay in a record that is moved and edited, or removed and added', async () => {
  const at = new Requests({ m: orMap(list(struct({ x: lww<number>(), note: richText() }))) }, ({ m }) =>
    m.set('l', [{ x: 0, note: fromMarkdown('a **b**') }, { x: 1 }]),
  )
  const rows = at.device.root.m.get('l')!
  const id = rows.idAt(0)
  await at.send([patch(['m'], move('/l/0', '/l/1'), replace('/l/1/x', 5))])
  expect(rows.idAt(1)).toBe(id)
  const shown = at.server.toJSON() as { m: { l: JsonValue[] } }
  await at.send([patch(['m'], remove('/l/1'), add('/l/0', shown.m.l[1]!))])
  expect(toMarkdown(rows.get(0)!.note.toJSON()).trim()).toBe('a **b**')
})

test('the objects in the JSON of a record keep the edits of others', async () => {
  const at = new Requests({ m: orMap(struct({ data: json() })) }, ({ m }) =>
    m.set('a', { data: { l: [{ x: 0 }, { x: 1 }] } }),
  )
  at.edit(({ m }) => m.get('a')?.data.set(['l', 0, 'y'], 9))
  await at.send([patch(['m'], replace('/a/data/l/0/x', 1), replace('/a/data/l/1/x', 0))], 1)
  expect(at.device.root.m.get('a')?.data.toJSON()).toEqual({ l: [{ x: 1, y: 9 }, { x: 0 }] })
})

test('the records in a node of a tree keep their ids', async () => {
  const at = new Requests({ m: orMap(struct({ t: tree(struct({ l: list(point) })) })) }, ({ m }) => {
    m.set('a', {})
    m.get('a')?.t.create({ l: points })
  })
  const [node] = at.device.root.m.get('a')!.t
  const ids = node!.l.ids()
  await at.send([patch(['m'], replace('/a/t/0/l/0/x', 5), replace('/a/t/0/l/0/y', 5))])
  expect(node!.l.ids()).toEqual(ids)
})

test('a step after a move writes over a field that others have edited', async () => {
  const at = drawing()
  at.edit(() => listIn(at, 'lists').get(0)?.x.set(9))
  await at.send([patch(['lists'], move('/a', '/b'), replace('/b/0/x', 5))], 1)
  expect(listIn(at, 'lists', 'b').get(0)?.x.value).toBe(5)
})

test('a step after a move removes an element of JSON that others have edited', async () => {
  const at = new Requests({ m: json() }, ({ m }) => m.set(['a'], [{ x: 0 }, { x: 1 }]))
  at.edit(({ m }) => m.set(['a', 0, 'x'], 9))
  await at.send([patch(['m'], move('/a', '/b'), remove('/b/0'))], 1)
  expect(at.device.root.m.toJSON()).toEqual({ b: [{ x: 1 }] })
})

test('a step that changes nothing inside a register leaves the edit of others', async () => {
  const at = new Requests({ m: orMap(struct({ size: lww<number[]>() })) }, ({ m }) => m.set('a', { size: [1, 1] }))
  at.edit(({ m }) => m.get('a')?.size.set([2, 2]))
  await at.send([patch(['m'], replace('/a/size/0', 1))], 1)
  expect(at.device.root.m.get('a')?.size.value).toEqual([2, 2])
})
