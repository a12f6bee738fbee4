import { ewFlag, type JsonValue, list, orMap, orSet, pnCounter, type Spec, struct, text } from '@joinery/core'
import { describe, expect, test } from 'vitest'
import { testApp } from '../http/harness.ts'
import { merge, op, patch, Requests, replace } from './requests.ts'

const card = struct({ title: text() })
const setKey = (key: string, value: JsonValue) => op(['map'], 'ormap', 'set', { key, value })
const increment = { type: 'update', key: 'a', of: 'pncounter', op: { type: 'increment' } }
const holding = (spec: Spec<unknown>, value: JsonValue) =>
  new Requests({ map: orMap(spec) }, ({ map }) => map.set('a', value as never))

const VALUES: [string, Spec<unknown>, JsonValue, JsonValue][] = [
  ['text', text(), 'one', 'two'],
  ['counter', pnCounter(), 5, 2],
  ['flag', ewFlag(), false, true],
  ['set', orSet(), [1], [2]],
  ['list', list(), [1], [2, 3]],
  ['map', orMap(), { x: 1 }, { x: 2 }],
  ['record', card, { title: 'one' }, { title: 'two' }],
  ['list of records', list(card), [{ title: 'one' }], [{ title: 'one' }, { title: 'two' }]],
  ['map of records', orMap(card), { x: { title: 'one' } }, { x: { title: 'two' }, y: { title: 'three' } }],
]

/** The types behind which each kind of request also writes a register, for `getLww`. */
const MIRRORED: Record<string, string[]> = {
  set: ['text', 'counter', 'flag', 'set', 'list', 'map'],
  PUT: ['text', 'counter', 'flag', 'set'],
}
const hiddenBy = (how: string, type: string, value: JsonValue) => (MIRRORED[how]?.includes(type) ? [value] : [])

type Write = (requests: Pick<ReturnType<typeof holding>, 'send' | 'put'>, value: JsonValue) => unknown

describe.each<[string, Write]>([
  ['set', (requests, value) => requests.send([setKey('a', value)])],
  ['merge', (requests, a) => requests.send([merge(['map'], { a })])],
  ['patch', (requests, value) => requests.send([patch(['map'], replace('/a', value))])],
  ['PUT', (requests, a) => requests.put({ map: { type: 'ormap', value: { a } } })],
])('%s', (how, write) => {
  test.each(VALUES)('writes into a %s', async (type, spec, before, after) => {
    const requests = holding(spec, before)
    await write(requests, after)
    const { map } = requests.device.root
    const hidden = hiddenBy(how, type, after)
    expect([map.toJSON().a, map.getLww('a'), map.conflicts('a')]).toEqual([after, hidden[0], hidden])
  })

  // A patch and a PUT treat lists and maps of plain values as JSON.
  const typed = VALUES.filter(([type]) => how === 'set' || how === 'merge' || (type !== 'list' && type !== 'map'))
  test.each(typed)('refuses a value that a %s does not take', async (_, spec, before) => {
    const requests = holding(spec, before)
    await expect(Promise.try(write, requests, 0.5)).rejects.toMatchObject({ code: 'VALUE_INVALID' })
    expect(requests.server.toJSON()).toEqual({ map: { a: before } })
  })

  test('adds records to a list that is beside a list of numbers', async () => {
    const requests = new Requests({ map: orMap(list(card)) }, ({ map }) => map.set('a', [{ title: 'one' }]))
    await requests.send([op(['map', 'other'], 'rga', 'insert', { index: 0, values: [1] })])
    await write(requests, [{ title: 'one' }, { title: 'two' }])
    requests.edit(({ map }) => map.open('a').get(1)?.title.insert(3, '!'))
    expect(requests.device.root.map.toJSON().a).toEqual([{ title: 'one' }, { title: 'two!' }])
  })
})

test.each(VALUES)('set writes a new key like the %s beside it', async (_, spec, before, after) => {
  const requests = holding(spec, before)
  await requests.send([setKey('b', after)])
  const { map } = requests.device.root
  expect([map.toJSON().b, map.getLww('b')]).toEqual([after, undefined])
})

test('a document that is a map takes values of any type beside a counter', async () => {
  const { call } = await testApp()
  const ops = [increment, { type: 'set', key: 'b', value: 5 }, { type: 'merge', value: { b: 'five', c: 0.5 } }]
  const { json } = await call('POST', '/v1/docs/map/ops', { body: { type: 'ormap', ops } })
  expect(json.snapshot).toEqual({ a: 1, b: 'five', c: 0.5 })
  const put = await call('PUT', '/v1/docs/map', { body: { type: 'ormap', value: { a: 'one', d: [1] } } })
  expect(put.json.value).toEqual({ a: 'one', d: [1] })
})

test('set writes into a counter with a timestamp too, which the HTTP client always sends', async () => {
  const { call } = await testApp()
  const ops = [increment, { type: 'set', key: 'a', value: 10, ts_unix_ns: 1000 }, increment]
  const { json } = await call('POST', '/v1/docs/map/ops', { body: { type: 'ormap', ops } })
  expect(json.snapshot).toEqual({ a: 11 })
})

test('set with an earlier timestamp loses to the edit of a device', async () => {
  const requests = holding(text(), 'newer')
  await requests.send([{ ...setKey('a', 'older'), ts_unix_ns: 1000 }])
  expect(requests.server.toJSON()).toEqual({ map: { a: 'newer' } })
})

test('of two sets over an object, the later timestamp wins in any order of arrival', async () => {
  const { call } = await testApp()
  const setAt = (n: number) => ({ type: 'set', key: 'a', value: { n }, ts_unix_ns: n * 1000 })
  const ops = [{ type: 'merge', value: { a: { n: 0 } } }, setAt(2), setAt(3), setAt(1)]
  const { json } = await call('POST', '/v1/docs/map/ops', { body: { type: 'ormap', ops } })
  expect(json.snapshot).toEqual({ a: { n: 3 } })
})

test('set with since keeps the increments of others in a document that is a map', async () => {
  const { call } = await testApp()
  const send = (ops: object[], since = 0) => call('POST', '/v1/docs/map/ops', { body: { type: 'ormap', ops, since } })
  await send([increment, increment])
  expect((await send([{ type: 'set', key: 'a', value: 10 }], 1)).json.snapshot).toEqual({ a: 11 })
})

test('set with since keeps what others have typed', async () => {
  const requests = new Requests({ map: orMap(text()) }, ({ map }) => map.set('a', 'red car'))
  requests.edit(({ map }) => map.open('a').insert(7, ' sold'))
  await requests.send([setKey('a', 'blue car')], 1)
  expect(requests.server.toJSON()).toEqual({ map: { a: 'blue car sold' } })
})

test.each(VALUES)('set with since writes into a %s that others have added', async (type, spec, before, after) => {
  const requests = holding(spec, before)
  requests.edit(({ map }) => map.set('b', before as never))
  await requests.send([setKey('b', after)], 1)
  const { map } = requests.device.root
  expect([map.toJSON().b, map.conflicts('b')]).toEqual([after, hiddenBy('set', type, after)])
})
