/** Patches of the lists and JSON fields of records. */
import { json, list, lww, orMap, orSet, Rga, struct, Text, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { add, copy, move, patch, Requests, replace, set } from './requests.ts'

const shape = struct({ x: lww<number>(), label: text(), points: list<number>() })
const layer = struct({
  name: lww<string>(),
  shapes: list(shape),
  style: struct({ tags: orSet<string>() }),
  meta: json(),
  more: json(),
  plain: orMap(),
})

function layers() {
  const at = new Requests({ m: orMap(layer) }, ({ m }) => {
    m.set('a', {
      shapes: [{ x: 0, label: 'first', points: [1] }, { x: 1 }],
      style: { tags: ['red'] },
      meta: { n: 1 },
      more: { n: 1, l: [1] },
      plain: { n: 1, p: [1] },
    })
    m.get('a')?.meta.text(['t']).insert(0, 'abc')
    m.set('e', { name: 'empty' })
  })
  at.edit(({ m }) => m.get('a')?.shapes.get(0)?.x.set(9))
  return at
}

test('a copy to the index of its source takes along the edits that the server has', async () => {
  const at = layers()
  await at.send([patch(['m'], copy('/a/shapes/0', '/a/shapes/0'), replace('/a/shapes/2/x', 2))], 1)
  expect(at.device.toJSON().m.a?.shapes.map(({ x }) => x)).toEqual([9, 9, 2])
})

test.each([
  ['-', 0],
  ['0', 0],
  ['-', 1],
  ['0', 1],
])('a patch inserts at /%s of an empty field with since %i', async (index, since) => {
  const at = layers()
  const steps = [
    add(`/a/shapes/1/points/${index}`, 5),
    move('/a/shapes/0', `/e/shapes/${index}`),
    add(`/e/style/tags/${index}`, 'blue'),
  ]
  await at.send([patch(['m'], ...steps)], since)
  expect(at.device.toJSON().m).toMatchObject({
    a: { shapes: [{ points: [5] }] },
    e: { shapes: [{ x: 9, label: 'first', points: [1] }], style: { tags: ['blue'] } },
  })
})

test('a record moves into the empty list of a later sibling', async () => {
  const rows = list(struct({ x: lww<number>(), sub: list(struct({ x: lww<number>() })) }))
  const at = new Requests({ m: orMap(rows) }, ({ m }) => m.set('a', [{ x: 0 }, { x: 1, sub: [{ x: 5 }] }, { x: 2 }]))
  await at.send([patch(['m'], move('/a/0', '/a/1/sub/-'))])
  expect(at.device.toJSON().m.a).toEqual([
    { x: 1, sub: [{ x: 5 }] },
    { x: 2, sub: [{ x: 0 }] },
  ])
})

test('an index is a key in an empty map, and is refused in a field of unknown type', async () => {
  const at = layers()
  await at.send([patch(['m'], add('/e/plain/0', 5))])
  expect(at.device.toJSON().m.e?.plain).toEqual({ 0: 5 })
  await expect(at.send([patch(['m'], add('/e/unknown/0', 5))])).rejects.toThrow('no other record has a list')
})

test('a copy keeps a text in JSON, and is plain in a map of plain values', async () => {
  const at = layers()
  const steps = ['meta/o/t', 'more/t', 'plain/t'].map((to) => copy('/a/meta/t', `/a/${to}`))
  await at.send([patch(['m'], ...steps, copy('/a/more/l', '/a/plain/l'), copy('/a/plain/p', '/a/more/p'))])
  expect(at.server.find(['m', 'a', 'meta', 'o', 't'])).toBeInstanceOf(Text)
  expect(at.server.find(['m', 'a', 'more', 't'])).toBeInstanceOf(Text)
  expect(at.server.find(['m', 'a', 'more', 'p'])).toBeInstanceOf(Rga)
  expect(['t', 'l'].map((key) => at.device.root.m.get('a')?.plain.getLww(key))).toEqual(['abc', [1]])
})

test('one list in a map of plain arrays does not make it JSON', async () => {
  const at = layers()
  await at.send([patch(['m', 'a', 'plain'], add('/l', [1])), set(['m', 'e'], { plain: { p: [2] } })])
  expect(at.device.root.m.get('e')?.plain.getLww('p')).toEqual([2])
})

test('the error for a deleted record says so', async () => {
  const at = layers()
  const id = at.device.root.m.get('a')!.shapes.idAt(0)
  at.edit(({ m }) => m.get('a')?.shapes.delete(0))
  await expect(at.send([set(['m', 'a', 'shapes', id], { x: 1 })])).rejects.toMatchObject({
    code: 'OP_INVALID',
    message: expect.stringContaining('was deleted'),
  })
})
