import { list, lww, orMap, pnCounter, struct, text, tree } from '@joinery/core'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Examples } from '../../src/content/records/examples.ts'
import { add, merge, op, patch, Requests, set } from './requests.ts'

const shape = struct({ label: text(), votes: pnCounter() })
const layer = struct({ name: text(), shapes: list(shape) })
const values = { label: 'new', votes: 3 }
const old = { label: 'old', votes: 1 }
const create = (...path: (string | number)[]) => op(path, 'rga', 'create', { values })

function canvas() {
  const fields = {
    listed: list(layer),
    named: orMap(layer),
    nodes: tree(layer),
    lists: orMap(list(shape)),
    maps: orMap(orMap(shape)),
    rows: list(list(shape)),
    title: lww<string>(),
  }
  const requests = new Requests(fields, (root) => {
    const first = { name: 'first', shapes: [old] }
    root.listed.push(first)
    root.named.set('a', first)
    root.nodes.create(first)
    root.lists.set('a', [old])
    root.maps.set('a', { a: old })
    root.rows.push([old])
  })
  requests.edit(({ title }) => title.set('later'))
  return requests
}

describe.each([0, 1])('with since %i, the first record of a new layer gets the types of other layers', (since) => {
  const empty = { name: 'b', shapes: [] }
  test.each([
    ['create', [op(['listed'], 'rga', 'create'), create('listed', 1, 'shapes')]],
    ['create with an empty list', [op(['listed'], 'rga', 'create', { values: empty }), create('listed', 1, 'shapes')]],
    ['create with content', [op(['listed'], 'rga', 'create', { values: { shapes: [values] } })]],
    ['a path', [create('named', 'b', 'shapes')]],
    ['set', [set(['named', 'b'], empty), create('named', 'b', 'shapes')]],
    ['a patch', [patch(['named'], add('/b', empty)), create('named', 'b', 'shapes')]],
    ['a node', [op(['nodes'], 'tree', 'create', { id: 'b', values: empty }), create('nodes', 'b', 'shapes')]],
    ['a list in a map', [create('lists', 'b')]],
    ['a merged list', [merge(['lists'], { b: [] }), create('lists', 'b')]],
    ['a list that is set', [op(['lists'], 'ormap', 'set', { key: 'b', value: [values] })]],
    ['a map in a map', [set(['maps', 'b', 'b'], values)]],
    ['a list in a list', [op(['rows'], 'rga', 'insert', { index: 1, values: [[]] }), create('rows', 1)]],
  ])('%s', async (_, ops) => {
    const requests = canvas()
    await requests.send(ops, since)
    const { listed, named, nodes, lists, maps, rows } = requests.device.root
    const shapes = (listed.get(1) ?? named.get('b') ?? nodes.byId('b'))?.shapes ?? lists.get('b') ?? rows.get(1)
    const made = shapes?.get(0) ?? maps.get('b')?.get('b')
    expect({ label: made?.label.toString(), votes: made?.votes.value }).toEqual(values)
  })
})

test('the records of a list count before those of the lists beside it', async () => {
  const requests = canvas()
  requests.edit(({ lists }) => lists.open('b', list(struct({ label: lww(), votes: pnCounter() }))).push(values))
  await requests.send([create('lists', 'a'), op(['lists', 'b'], 'rga', 'create', { values: { label: 7 } })])
  expect(requests.device.root.lists.toJSON().b).toEqual([values, { label: 7 }])
  expect(requests.device.root.lists.get('a')?.get(1)?.label.toString()).toBe('new')
})

test('a request does not search for examples again with each record', async () => {
  const searches = vi.spyOn(Examples.prototype, 'later')
  onTestFinished(() => searches.mockRestore())
  const countFor = async (length: number) => {
    searches.mockClear()
    await canvas().send(
      Array.from({ length }, (_, i) => [create('lists', 'a'), set(['maps', 'a', `${i}`], values)]).flat(),
    )
    return searches.mock.calls.length
  }
  expect(await countFor(50)).toBe(await countFor(2))
})

test('a type that a request names counts for its later records', async () => {
  const requests = new Requests({ shapes: list(shape) }, () => {})
  await requests.send([{ ...create('shapes'), types: { label: 'text' } }, create('shapes')])
  expect(requests.device.root.shapes.get(1)?.label.toString()).toBe('new')
})
