/** A request with `since` has the same result whether or not its record was deleted and brought back meanwhile. */
import { list, lww, orMap, orSet, pnCounter, richText, struct, text } from '@joinery/core'
import { fromMarkdown } from '@joinery/prosemirror/markdown'
import type { Operation } from '@joinery/sync'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { note, op, Requests, set } from './requests.ts'

const record = struct({
  t: text(),
  p: list<string>(),
  r: richText(),
  rows: list(struct({ x: lww<number>() })),
  tags: orSet<string>(),
  n: pnCounter(),
})
const markdown = fc.constantFrom(
  'Price is 100',
  '**Price** is 200',
  'Price is 100\n\nthree four',
  '- Price is\n- three five',
)
const index = fc.nat(2)
type Path = [string, string | number]
const edit = fc.oneof(
  index.map((index) => (at: Path) => op([...at, 't'], 'text', 'insert', { index, text: 'X' })),
  index.map((index) => (at: Path) => op([...at, 't'], 'text', 'delete', { index })),
  index.map((index) => (at: Path) => op([...at, 'p'], 'rga', 'insert', { index, values: ['X'] })),
  index.map((index) => (at: Path) => op([...at, 'p'], 'rga', 'delete', { index })),
  index.map((index) => (at: Path) => op([...at, 'rows'], 'rga', 'delete', { index })),
  index.map((index) => (at: Path) => set([...at, 'rows', index], { x: 9 })),
  markdown.map((value) => (at: Path) => note([...at, 'r'], value)),
  markdown.map((value) => (at: Path) => set(at, { r: { markdown: value }, t: 'abc defg', p: [...'bacdefg'], n: 5 })),
)

async function outcome(how: string, notes: string, ops: readonly Operation[]) {
  const rows = [1, 2, 3, 4, 5, 6].map((x) => ({ x }))
  const values = { t: 'abcdef', p: [...'abcdef'], r: fromMarkdown(notes), rows, tags: ['a'], n: 2 }
  const at = new Requests({ m: orMap(record), l: list(record) }, ({ m, l }) => {
    m.set('k', values)
    l.push(values)
  })
  const clear = ({ m, l }: typeof at.device.root): void => {
    m.clear()
    l.clear()
  }
  if (how === 'undo') at.editAndUndo(clear)
  if (how === 'restore') {
    at.edit(clear)
    at.restore(1)
  }
  await at.send([...ops], 1)
  return at.device.toJSON()
}

test.each<[string, Path]>([
  ['undo', ['m', 'k']],
  ['restore', ['m', 'k']],
  ['undo', ['l', 0]],
  ['restore', ['l', 0]],
])('after %s of %j', async (how, path) => {
  const requests = fc.array(
    edit.map((make) => make(path)),
    { minLength: 1, maxLength: 4 },
  )
  await fc.assert(
    fc.property(markdown, requests, async (notes, ops) => {
      expect(await outcome(how, notes, ops)).toEqual(await outcome('nothing', notes, ops))
    }),
    { numRuns: Math.ceil(historyRuns / 8), seed: historySeed },
  )
})
