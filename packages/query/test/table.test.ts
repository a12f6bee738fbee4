/**
 * The public table: conditions as plain objects, pages and refusals. The catalog's tests compare the language with an
 * oracle.
 */
import { expect, test } from 'vitest'
import { createTable, type TableQuery, type Where } from '../src/index.ts'

interface Task {
  readonly status: string
  readonly due?: string
  readonly size?: number
  readonly tags?: readonly string[]
}

function tasks() {
  const table = createTable<Task>({ indexed: ['status', 'due'] })
  table.set('1', { status: 'open', due: '2026-01-05', size: 3, tags: ['home', 'money'] })
  table.set('2', { status: 'Open', due: '2026-02-01T08:00:00Z', size: 10 })
  table.set('3', { status: 'done', due: '2026-01-01' })
  table.set('4', { status: 'waiting', tags: ['home'] })
  return table
}

function found(where: Where<Task>, more: TableQuery<Task> = {}): string {
  const { items } = tasks().query({ where, ...more })
  return items.map(({ id }) => id).join('')
}

test.each<[string, Where<Task>]>([
  ['1234', {}],
  ['12', { status: 'open' }],
  ['123', { status: ['open', 'done'] }],
  ['34', { status: { not: 'open' } }],
  ['4', { status: { not: ['open', 'done'] } }],
  ['13', { due: { before: '2026-02-01' } }],
  ['123', { due: { to: '2026-02-01' } }],
  ['2', { due: { after: '2026-01-05' } }],
  ['1', { due: { from: '2026-01-02', before: '2026-02' } }],
  ['3', { due: '2026-01-01' }],
  ['1', { size: { before: 10 } }],
  ['12', { size: { from: 3, to: 10 } }],
  ['2', { size: 10 }],
  ['14', { tags: 'home' }],
  ['1', { tags: 'home', status: 'open' }],
  ['4', { due: { exists: false } }],
  ['4', { status: { startsWith: 'w' } }],
  ['23', { id: { from: '2', to: '3' } }],
  ['14', { id: ['1', '4'] }],
  ['1234', { id: { exists: true } }],
  ['', { id: { exists: false } }],
  ['12', 'status:open'],
  ['1', [{ status: 'open' }, 'money']],
])('%s: %j', (ids, where) => {
  expect(found(where)).toBe(ids)
})

test('pages continue after the last entry, whatever has changed since', () => {
  const table = tasks()
  const request = { where: { status: 'open' }, sort: '-due', limit: 1 } as const
  const first = table.query(request)
  expect(first.items.map(({ id }) => id)).toEqual(['2'])
  table.delete('2')
  const second = table.query({ ...request, cursor: first.cursor })
  expect(second).toEqual({ items: [{ id: '1', fields: table.get('1') }] })
  expect(() => table.query({ ...request, sort: 'due', cursor: first.cursor })).toThrow('another query or order')
  expect(() => table.query({ cursor: 'x' })).toThrow(expect.objectContaining({ code: 'QUERY_CURSOR_INVALID' }))
})

test.each<[string, unknown]>([
  ['expected a string or an object', 7],
  ['unknown comparison "beneath"', { size: { beneath: 3 } }],
  ['before of size needs text or a number', { size: { before: null } }],
  ['can only be compared with', { size: [{}] }],
  ['more than 64 terms', Array.from({ length: 65 }, () => ({ size: 1 }))],
  ['a quotation mark is not closed, at character 1', '"open'],
])('refused: %s', (message, where) => {
  const query = (): unknown => tasks().query({ where: where as Where<Task> })
  expect(query).toThrow(message)
  expect(query).toThrow(expect.objectContaining({ code: 'QUERY_INVALID' }))
})
