// @vitest-environment jsdom
import { suggestions } from '@joinery/core/suggestions'
import { TableKit } from '@tiptap/extension-table'
import { expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { behind, exchange, p, pair, table } from './editors.ts'

const commands = [
  'deleteRow',
  'addRowBefore',
  'addRowAfter',
  'deleteTable',
  'deleteColumn',
  'addColumnBefore',
  'addColumnAfter',
] as const
const cases = commands.flatMap((command) =>
  ['aa', 'dd'].flatMap((cell) => [0, 1].map((above) => ({ command, cell, above }))),
)

test.each(cases)('$command at $cell, below $above paragraphs', async ({ command, cell, above }) => {
  const content = [...Array.from({ length: above }, () => p('top')), table(['aa', 'bb'], ['cc', 'dd']), p('end')]
  const [a, b] = await pair(content, { extensions: [TableKit] })
  const original = `${a.state.doc}`
  toggleSuggesting(a.state, a.view.dispatch)
  a.chain().setTextSelection(behind(a, cell))[command]().run()
  const meant = `${a.state.doc}`
  await exchange(a, b)
  a.shared.change(({ body }) => suggestions(body).reject())
  b.shared.change(({ body }) => suggestions(body).accept())
  expect([`${a.state.doc}`, `${b.state.doc}`]).toEqual([original, meant])
})
