/** A back end that still writes a field which a migration has dropped. */
import { defineMigration, defineSchema, type FieldSpecs, list, lww, orMap, struct, tree } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { DOC, read } from './support.ts'

function around<S extends FieldSpecs>(fields: S) {
  const deal = struct(fields)
  return defineSchema({
    ...fields,
    deal,
    deals: list(deal),
    byKey: orMap(deal),
    groups: orMap(list(deal)),
    trees: orMap(tree(deal)),
    cards: tree(deal),
  })
}

test('every write of a dropped field is refused, and the answer names the field', async () => {
  const [from, schema] = [around({ name: lww(), won: lww() }), around({ name: lww() })]
  defineMigration({ name: 'drop', from, to: schema }, () => {})
  const at = await startPeople({ schemas: { 'issue/': schema } })
  const doc = at.client('backend').open('issue/1', from)
  await doc.loaded
  doc.change(({ won, deal, deals, byKey, groups, trees, cards }) => {
    const old = { name: 'A', won: false }
    won.set(false)
    deal.won.set(false)
    deals.create(old)
    byKey.set('a', old)
    groups.set('a', [old])
    trees.set('a', [{ id: 'a', children: [{ id: 'b', ...old, children: [] }] }])
    cards.create(old, { id: 'a' })
  })
  await doc.saved()
  const before = await read(at)
  const won = { won: true }
  const values = [
    won,
    { deal: won },
    { deals: [won] },
    { byKey: { a: won } },
    { groups: { a: [won] } },
    { cards: [{ children: [won] }] },
  ]
  const patch = (step: object, field = 'byKey') => ({ path: [field], type: 'patch', patch: [step] })
  const ops = [
    ...[[], ['deal'], ['deals', 0], ['byKey', 'a'], ['cards', 'a']].map((path) => ({
      path: [...path, 'won'],
      set: true,
    })),
    { path: ['deal'], type: 'set', values: won },
    { path: ['deal'], type: 'set', key: 'won', value: true },
    { path: ['deal'], type: 'merge', value: { won: null } },
    { path: ['deals'], type: 'create', values: won },
    { path: ['deals'], type: 'insert', index: 0, values: [won] },
    { path: ['cards'], type: 'create', values: won },
    { path: ['byKey'], type: 'set', key: 'b', value: won },
    { path: ['byKey'], type: 'merge', value: { a: won } },
    patch({ op: 'replace', path: '/a/won', value: true }),
    patch({ op: 'add', path: '/b', value: won }),
    patch({ op: 'remove', path: '/a/won' }),
    patch({ op: 'copy', from: '/a/name', path: '/a/won' }),
    patch({ op: 'move', from: '/a/name', path: '/a/won' }),
    patch({ op: 'copy', from: '/a/won', path: '/a/name' }),
    patch({ op: 'remove', path: '/a/0/children/0/won' }, 'trees'),
  ]
  const requests = [
    ...values.map((value) => ['PUT', DOC, { ...before, value: { ...before.value, ...value } }] as const),
    ...values.map((value) => ['PUT', 'docs/issue%2F2', { value }] as const),
    ['PUT', DOC, { type: 'doc', value: { won: { type: 'lww', value: true } } }] as const,
    ['PUT', DOC, { type: 'doc', value: { deals: { type: 'rga', value: [won], types: { won: 'lww' } } } }] as const,
    ...ops.map((op) => ['POST', `${DOC}/ops`, { type: 'doc', ops: [op] }] as const),
  ]
  const unrefused = []
  for (const [method, path, body] of requests) {
    const { status, json } = await at.call('backend', method, path, body)
    if (status !== 422 || !/no field at .*"won"/.test(json.detail))
      unrefused.push(JSON.stringify([body, status, json.detail]))
  }
  expect(unrefused).toEqual([])
  expect(await read(at)).toEqual(before)
  const kept = patch({ op: 'remove', path: '/a/0/children/0/name' }, 'trees')
  expect((await at.call('backend', 'POST', `${DOC}/ops`, { type: 'doc', ops: [kept] })).status).toBe(200)
})
