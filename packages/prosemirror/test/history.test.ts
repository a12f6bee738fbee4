/** What the history of a text shows. */
import { expect, test } from 'vitest'
import { richTextSchema as schema } from '../src/editing/schema.ts'
import type { PastChange } from '../src/history/past-document.ts'
import { differences, documentOf } from '../src/history/past-text.ts'
import { namesOf, rowsOf } from '../src/history/rows.ts'
import { describe, joinSessions } from '../src/history/sessions.ts'

const MINUTE = 60_000

const entry = (version: number, minute: number, more: Partial<PastChange> = {}): PastChange => ({
  version,
  changes: 1,
  who: undefined,
  node: 'ann',
  madeAtMs: minute * MINUTE,
  message: undefined,
  patches: [{ type: 'insert', path: ['body'], index: 0, value: `${version} ` }],
  ...more,
})

test('what somebody writes within a few minutes is one entry, unless it has a name', () => {
  const shown = joinSessions([
    entry(7, 21),
    entry(6, 20, { message: 'Sent to the printer' }),
    entry(5, 19),
    entry(4, 18, { node: 'ben' }),
    entry(3, 12),
    entry(2, 10),
    entry(1, 2),
  ])
  expect(shown.map(({ version, changes }) => [version, changes])).toEqual([
    [7, 1],
    [6, 1],
    [5, 1],
    [4, 1],
    [3, 2],
    [1, 1],
  ])
  expect([shown[1], shown[4]].map((each) => describe(each as PastChange, 'body'))).toEqual([
    'Sent to the printer',
    '“2 3”',
  ])
})

const page = (...lines: string[]) =>
  schema.nodeFromJSON({
    type: 'doc',
    content: lines.map((text) => ({ type: 'paragraph', content: [{ type: 'text', text }] })),
  })

test('an earlier text shows with a schema that does not know all of it', () => {
  const words = { type: 'paragraph', content: [{ type: 'text', text: 'Sail', marks: [{ type: 'glow' }] }] }
  const then = { type: 'doc', content: [{ type: 'callout', content: [words] }] } as const
  expect(documentOf(schema, then).toJSON()).toEqual(page('Sail').toJSON())
})

test('an earlier text has marks where words were deleted or inserted since', () => {
  const marked = (then: string[], now: string[]) =>
    differences(page(...then), page(...now)).map(({ from, to }) => page(...then).textBetween(from, to, '|'))
  expect(marked(['Sail on Friday'], ['Sail on Friday'])).toEqual([])
  expect(marked(['Sail on Friday'], ['Sail on Sunday'])).toEqual(['Friday', ''])
  expect(marked(['Sail on Friday', 'Bring bread'], ['Sail on Friday'])).toEqual(['Bring bread'])
  expect(marked(['Sail'], ['Sail', 'Bring bread'])).toEqual([''])
})

test('named versions stand among the changes, and checkpoints follow the oldest change', () => {
  const entries = [entry(12, 3), entry(11, 2), entry(10, 1)]
  const authors = [{ node: 'ann' }, { node: 'ben' }]
  const kept = (version: number, name?: string) => ({ version, storedAtMs: 0, authors, ...(name && { name }) })
  const versions = [kept(11, 'Sent'), kept(10), kept(7), kept(3, 'Draft')]
  const shown = (next?: number) => rowsOf({ entries, next }, versions).map(({ kind, version }) => `${kind} ${version}`)
  expect(shown()).toEqual(['change 12', 'named 11', 'change 11', 'checkpoint 7', 'named 3'])
  expect(shown(10)).toEqual(['change 12', 'named 11', 'change 11', 'named 3'])
  const rows = rowsOf({ entries: [], next: undefined }, [kept(7)])
  expect(rows.map((row) => namesOf(row, ({ node }) => node))).toEqual(['ann, ben'])
})
