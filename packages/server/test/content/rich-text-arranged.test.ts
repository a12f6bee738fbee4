/** Requests for a table that shows differently from how it is stored, after concurrent edits in editors. */
import { Doc, type Struct } from '@joinery/core'
import { addColumnAfter, addRowAfter, moveTableColumn } from '@tiptap/pm/tables'
import { expect, test } from 'vitest'
import { at, merged, open } from '../../../prosemirror/test/merging/edits.ts'
import { table } from '../../../prosemirror/test/tiptap/editors.ts'
import { readRichText, writeRichText } from '../../src/content/rich-text/converters.ts'
import { actor } from './direct.ts'

const commands = { added: addColumnAfter, moved: moveTableColumn({ from: 0, to: 1 }) }

test.each([
  ['added', true],
  ['added', false],
  ['moved', true],
  ['moved', false],
] as const)('a column was %s beside a new row; from a past version: %s', async (name, isPast) => {
  const [a, b] = await open([table(['a', 'b'], ['c', 'e'])])
  at('a', commands[name])(a)
  at('a', addRowAfter, 'xy')(b)
  await merged(a, b)
  const [server, past] = ['server', 'past'].map((id) => Doc.load([a.doc.snapshot()], { actor: actor(id) })) as [
    Doc,
    Doc,
  ]
  const body = (doc: Doc) => doc.find(['body']) as Struct
  const read = `${readRichText(body(server), 'markdown')}`
  expect(read).toMatch(name === 'added' ? /x \| +\| y/ : /y \| x/)
  const markdown = read
    .replace(/x \| +\|/, 'x | new |')
    .replace('x', 'x one')
    .replace('y', 'y two')
  server.change(() => writeRichText(body(server), body(isPast ? past : server), { markdown }))
  expect(readRichText(body(server), 'markdown')).toBe(markdown)
})
