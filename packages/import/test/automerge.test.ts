import * as A from '@automerge/automerge'
import { defineSchema, list, orMap, pnCounter, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { fromAutomerge } from '../src/index.ts'
import { automergeSource } from '../src/internal.ts'
import { importer } from './importer.ts'

test('converts the values that JSON lacks, and lists them with hidden conflicts', () => {
  const base = A.from({
    at: new Date(0),
    bytes: Uint8Array.of(1),
    code: new A.ImmutableString('x1'),
    depth: Number.NaN,
    size: 1,
    votes: new A.Counter(3),
  })
  const sized = (size: number) => A.change(A.clone(base), (doc) => Object.assign(doc, { size }))
  const merged = A.merge(sized(2), sized(3))
  const { value, losses, schemaCode } = fromAutomerge(A, merged)
  const at = '1970-01-01T00:00:00.000Z'
  expect(value).toEqual({ at, bytes: 'AQ==', code: 'x1', depth: null, size: merged.size, votes: 3 })
  expect(losses.flatMap(({ path }) => path)).toEqual(['at', 'bytes', 'depth', 'size'])
  expect(schemaCode).toContain('votes: pnCounter()')
})

test('converts blocks and marks to rich text', () => {
  const block = (type: string, parents: string[] = [], attrs = {}): A.Span => ({
    type: 'block',
    value: { type: new A.ImmutableString(type), parents: parents.map((name) => new A.ImmutableString(name)), attrs },
  })
  const old = A.change(A.from({ body: '' }), (doc) => {
    const blocks = [block('heading', [], { level: 2 }), block('ordered-list-item')]
    blocks.push(block('unordered-list-item', ['ordered-list-item']), block('ordered-list-item'))
    const spans = blocks.flatMap((marker, i): A.Span[] => [marker, { type: 'text', value: `${i}` }])
    A.updateSpans(doc, ['body'], spans)
    A.mark(doc, ['body'], { start: 1, end: 2, expand: 'none' }, 'link', '{"href":"/log"}')
  })
  const node = (type: string, ...content: object[]) => ({ type, content })
  const item = (text: string, ...rest: object[]) =>
    node('list_item', node('paragraph', { type: 'text', text }), ...rest)
  const link = { type: 'text', text: '0', marks: [{ type: 'link', attrs: { href: '/log' } }] }
  const items = node('ordered_list', item('1', node('bullet_list', item('2'))), item('3'))
  expect(fromAutomerge(A, old).value.body).toEqual(
    node('doc', { ...node('heading', link), attrs: { level: 2 } }, items),
  )
  expect(fromAutomerge(A, old, { roots: { body: 'text' } })).toMatchObject({
    value: { body: '0\n1\n2\n3' },
    losses: [{ path: ['body'] }],
  })
})

test('refuses truncated, changed and incomplete data', () => {
  const first = A.from({ size: 1 })
  const saved = A.save(first)
  const change = A.getLastLocalChange(A.change(first, (doc) => Object.assign(doc, { size: 2 }))) as Uint8Array
  const whole = Uint8Array.of(...saved, ...change)
  expect(fromAutomerge(A, [change, saved]).value).toEqual({ size: 2 })
  for (const [at, byte] of whole.entries()) {
    if (at !== saved.length) expect(() => fromAutomerge(A, whole.subarray(0, at))).toThrow(/Automerge/)
    expect(() => fromAutomerge(A, whole.with(at, byte ^ 1))).toThrow(/Automerge/)
  }
  expect(() => fromAutomerge(A, change)).toThrow(/missing/)
})

test('a later import adds to counters, and empties a deleted root', () => {
  const { live, run } = importer(automergeSource(A), defineSchema({ title: text(), polls: list(orMap(pnCounter())) }))
  const first = A.from<{ title?: string; polls: [{ votes: A.Counter }] }>({
    title: 'Log',
    polls: [{ votes: new A.Counter(3) }],
  })
  const saved = A.save(first)
  run(saved)
  live.change(({ polls }) => polls.get(0)?.get('votes')?.increment(10))
  const second = A.change(first, (doc) => {
    doc.polls[0].votes.decrement(1)
    delete doc.title
  })
  expect([run(A.save(second)), run(saved)]).toEqual([1, 0])
  expect([`${live.root.title}`, live.toJSON().polls]).toEqual(['', [{ votes: 12 }]])
  expect(() => run(A.save(A.from({ title: 'Other' })))).toThrow(/shares no history/)
})
