// Integration test: runs editors in jsdom.
// @vitest-environment jsdom

import type { RichNode } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import type { ChainedCommands } from '@tiptap/core'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import { expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { behind, exchange, node, p, pair, table } from './editors.ts'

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

async function expectSuggested(
  content: RichNode[],
  word: string,
  edit: (chain: ChainedCommands) => ChainedCommands,
): Promise<void> {
  const [a, b] = await pair(content, { extensions: [TableKit, TaskList, TaskItem] })
  const original = a.getJSON()
  toggleSuggesting(a.state, a.view.dispatch)
  edit(a.chain().setTextSelection(behind(a, word))).run()
  const meant = a.getJSON()
  expect(meant).not.toEqual(original)
  await exchange(a, b)
  expect(a.getJSON()).toEqual(b.getJSON())
  a.shared.change(({ body }) => suggestions(body).reject())
  b.shared.change(({ body }) => suggestions(body).accept())
  expect([a.getJSON(), b.getJSON()]).toEqual([original, meant])
}

test.each(cases)('$command at $cell, below $above paragraphs', async ({ command, cell, above }) => {
  const content = [...Array.from({ length: above }, () => p('top')), table(['aa', 'bb'], ['cc', 'dd']), p('end')]
  await expectSuggested(content, cell, (chain) => chain[command]())
})

const lists = [
  node(
    'bulletList',
    node('listItem', p('one'), node('bulletList', node('listItem', p('inner')))),
    node('listItem', p('two')),
  ),
  node('taskList', node('taskItem', p('task'))),
  p('end'),
]

test.each<[string, string, (chain: ChainedCommands) => ChainedCommands]>([
  ['indenting', 'two', (chain) => chain.sinkListItem('listItem')],
  ['outdenting', 'inner', (chain) => chain.liftListItem('listItem')],
  ['numbering', 'two', (chain) => chain.toggleOrderedList()],
  ['ticking', 'task', (chain) => chain.updateAttributes('taskItem', { checked: true })],
])('%s an item', (_, word, edit) => expectSuggested(lists, word, edit))
