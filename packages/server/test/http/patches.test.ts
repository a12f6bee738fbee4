/** JSON Patch and Merge Patch over HTTP: on values however they were written, and from authors who are behind. */
import { beforeEach, describe, expect, test } from 'vitest'
import { type Answer, type TestApp, testApp } from './harness.ts'

let at: TestApp

beforeEach(async () => {
  at = await testApp()
})

const post = (ops: object[], since = 0, branch?: string): Promise<Answer> =>
  at.call('POST', '/v1/docs/d/ops', { body: { type: 'ormap', since, branch, ops } })
const patch = (steps: object[], since = 0): Promise<Answer> => post([{ type: 'patch', patch: steps }], since)
const put = (value: object): Promise<Answer> => at.call('PUT', '/v1/docs/d', { body: { type: 'ormap', value } })
const write = (value: object): Promise<Answer> => patch([add('', value)])

const add = (path: string, value: unknown) => ({ op: 'add', path, value })
const replace = (path: string, value: unknown) => ({ op: 'replace', path, value })
const remove = (path: string) => ({ op: 'remove', path })
const move = (from: string, path: string) => ({ op: 'move', from, path })

/** The value after a request, or the code of its refusal. */
const outcome = ({ status, json }: Answer): unknown => (status === 200 ? json.snapshot : json.code)

describe.each([put, write])('after %o', (begin) => {
  test.each<[object, object[], unknown]>([
    [{ a: { b: 1, c: [1, 2] } }, [remove('/a/b'), remove('/a/c/0'), add('/a/c/-', 3)], { a: { c: [2, 3] } }],
    [{ a: null }, [{ op: 'test', path: '/a', value: null }, move('/a', '/b')], { b: null }],
    [{ a: [1, 2, 3] }, [move('/a/0', '/a/-'), replace('/a/0', 9)], { a: [9, 3, 1] }],
    [{ a: [1, { b: [] }] }, [move('/a/0', '/a/0/b/0')], 'OP_INVALID'],
    [{ a: [1, [], []] }, [move('/a/0', '/a/1/0')], { a: [[], [1]] }],
    [{}, [add('/a/b', 1)], { a: { b: 1 } }],
    [{ a: [1] }, [replace('/a/length', 0)], 'OP_INVALID'],
    [{ a: [1] }, [add('/a/2', 0)], 'POSITION_INVALID'],
  ])('%j takes %j', async (value, steps, expected) => {
    await begin(value)
    expect(outcome(await patch(steps))).toEqual(expected)
  })

  test('a merge patch removes a nested member', async () => {
    await begin({ a: { b: 1, c: { d: 2, e: 3 } } })
    expect(outcome(await post([{ type: 'merge', value: { a: { c: { d: null } } } }]))).toEqual({
      a: { b: 1, c: { e: 3 } },
    })
  })
})

describe.each(['alone', 'in a branch'])('with since, %s', (form) => {
  let requests = 0
  const branch = () => (form === 'alone' ? undefined : `branch ${requests++}`)
  const patch = (steps: object[], since = 0) => post([{ type: 'patch', patch: steps }], since, branch())

  const abc = { l: ['a', 'b', 'c'] }
  const rows = {
    l: [
      { id: 1, tags: ['x', 'y'] },
      { id: 2, tags: ['z', 'w'] },
    ],
  }
  test.each<[string, object, object[], object[], unknown]>([
    ['remove', abc, [remove('/l/0')], [remove('/l/1')], { l: ['c'] }],
    ['remove what is gone', abc, [remove('/l/0')], [remove('/l/0'), remove('/l/0')], { l: ['c'] }],
    ['add', abc, [remove('/l/0')], [add('/l/1', 'x'), add('/l/3', 'y')], { l: ['x', 'b', 'y', 'c'] }],
    ['append', abc, [add('/l/-', 'x')], [add('/l/-', 'y'), replace('/l/3', 'z')], { l: ['a', 'b', 'c', 'x', 'z'] }],
    ['move', abc, [add('/l/0', 'x')], [move('/l/0', '/l/1'), remove('/l/0')], { l: ['x', 'a', 'c'] }],
    ['assign twice', abc, [replace('/l/1', 'x')], [replace('/l/1', 'y'), remove('/l/0')], { l: ['y', 'c'] }],
    ['replace the array', abc, [add('/l/-', 'x')], [replace('/l', ['c', 'a']), remove('/l/0')], { l: ['a', 'x'] }],
    ['edit an own array', abc, [remove('/l/0')], [add('/m', [[1, 2]]), remove('/m/0/1')], { l: ['b', 'c'], m: [[1]] }],
    ['edit a nested array', rows, [remove('/l/0')], [remove('/l/1/tags/0')], { l: [{ id: 2, tags: ['w'] }] }],
    ['edit a deleted record', rows, [remove('/l/0')], [add('/l/0/done', true)], 'PRECONDITION_FAILED'],
    ['edit a replaced record', rows, [replace('/l/0', { id: 3 })], [add('/l/0/done', true)], 'PRECONDITION_FAILED'],
    [
      'test',
      abc,
      [remove('/l/0'), replace('/l/0', 'x')],
      [{ op: 'test', path: '/l/1', value: 'b' }],
      'PRECONDITION_FAILED',
    ],
  ])('%s', async (_, value, others, own, expected) => {
    await write(value)
    expect((await patch(others)).status).toBe(200)
    expect(outcome(await patch(own, 1))).toEqual(expected)
  })

  test('indices into an array of a PUT hold until others replace it, and are refused then', async () => {
    await put(abc)
    await patch([add('/n', 1)])
    expect(outcome(await patch([remove('/l/0'), remove('/l/0')], 1))).toEqual({ l: ['c'], n: 1 })
    expect(outcome(await patch([remove('/l/0')], 1))).toEqual({ l: ['c'], n: 1 })
    expect(outcome(await patch([add('/l/-', 'd')], 1))).toEqual({ l: ['c', 'd'], n: 1 })
    await patch([remove('/l')])
    await put({ l: ['x', 'y'] })
    expect(outcome(await patch([remove('/l/0')], 1))).toBe('PRECONDITION_FAILED')
  })

  test('PUT keeps the identity of elements that merge', async () => {
    await write(rows)
    await put({ l: [rows.l[1], { id: 3 }] })
    expect(outcome(await patch([add('/l/1/done', true)], 1))).toEqual({ l: [{ ...rows.l[1], done: true }, { id: 3 }] })
  })

  test('a merge patch removes a counter', async () => {
    await post([{ type: 'update', key: 'votes', of: 'pncounter', op: { type: 'increment' } }])
    await patch([add('/n', 1)])
    expect(outcome(await post([{ type: 'merge', value: { votes: null } }], 1))).toEqual({ n: 1 })
  })
})

describe('a member named __proto__', () => {
  const sent = JSON.parse('{"__proto__":{"b":1},"a":2}')

  test('is kept by a merge patch', async () => {
    expect(Object.entries(outcome(await post([{ type: 'merge', value: sent }])) as object)).toEqual(
      Object.entries(sent),
    )
  })

  test('is kept in the values of a record', async () => {
    const body = { type: 'rga', ops: [{ type: 'create', values: sent }] }
    const { json } = await at.call('POST', '/v1/docs/list/ops', { body })
    expect(Object.entries(json.snapshot[0])).toEqual(expect.arrayContaining(Object.entries(sent)))
  })
})

describe.each([undefined, 'queue'])('two first edits of a value from a PUT, with the branch %s', (branch) => {
  const value = { a: [{ n: 1 }, { n: 2 }, { n: 3 }], o: { x: 1, y: 2 } }
  const { a, o } = value

  test.each<[object, object, unknown]>([
    [add('/a/0', 0), add('/a/2', 9), { a: [0, a[0], a[1], 9, a[2]], o }],
    [remove('/a/0'), remove('/a/2'), { a: [a[1]], o }],
    [remove('/a/0'), replace('/a/1/n', 7), { a: [{ n: 7 }, a[2]], o }],
    [remove('/a/1'), replace('/a/1/n', 7), 'PRECONDITION_FAILED'],
    [remove('/o/x'), replace('/o/y', 7), { a, o: { y: 7 } }],
    [replace('/o/y', 7), remove('/o/x'), { a, o: { y: 7 } }],
  ])('%j and %j', async (first, second, expected) => {
    await put(value)
    await patch([first], 1)
    expect(outcome(await post([{ type: 'patch', patch: [second] }], 1, branch))).toEqual(expected)
  })
})

test('two requests that make the same correction leave one word', async () => {
  const send = (ops: object[], since: number) =>
    at.call('POST', '/v1/docs/t/ops', { body: { type: 'text', since, ops } })
  await send([{ type: 'insert', index: 0, text: 'a teh b' }], 0)
  const correction = [
    { type: 'delete', index: 2, count: 3 },
    { type: 'insert', index: 2, text: 'the' },
  ]
  await send(correction, 1)
  expect(outcome(await send(correction, 1))).toBe('a the b')
  expect(outcome(await send([{ type: 'delete', index: 2, count: 4 }], 0))).toBe('a b')
})
