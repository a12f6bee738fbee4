// Release test: many random histories.
// @vitest-environment jsdom

/** Suggested rows and columns through merged cells, compared with the same commands without suggesting. */
import type { RichNode } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import { historyRuns, historySeed } from '@joinery/testing'
import { TableKit } from '@tiptap/extension-table'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { refusedSuggestion, toggleSuggesting } from '../../src/suggestions.ts'
import { type BoundEditor, behind, exchange, node, p, pair, settled, type } from './editors.ts'

const COMMANDS = [
  'addRowBefore',
  'addRowAfter',
  'addColumnBefore',
  'addColumnAfter',
  'deleteRow',
  'deleteColumn',
] as const
type Step = readonly [cell: string, command: (typeof COMMANDS)[number] | 'deleteTable']

/** From `A`, `A:COLSPAN` or `A:COLSPAN:ROWSPAN`. An underscore is an empty cell. */
function cellOf(written: string, hasWidths: boolean): RichNode {
  const [text = '', ...spans] = written.split(':')
  const [colspan = 1, rowspan = 1] = spans.map(Number)
  const attrs = {
    ...(colspan > 1 && { colspan }),
    ...(rowspan > 1 && { rowspan }),
    ...(hasWidths && { colwidth: Array(colspan).fill(80) }),
  }
  return { ...node('tableCell', text === '_' ? p() : p(text)), attrs }
}

function open(table: string, hasWidths = false): ReturnType<typeof pair> {
  const rows = table.split('/').map((row) => (row.match(/\S+/g) ?? []).map((cell) => cellOf(cell, hasWidths)))
  const content = [p('top'), node('table', ...rows.map((cells) => node('tableRow', ...cells))), p('end')]
  return pair(content, { extensions: [TableKit] })
}

function outline({ type, text, attrs, content = [] }: RichNode): string {
  const { colspan = 1, rowspan = 1, colwidth } = attrs ?? {}
  const inner = text ?? content.map(outline).join(type === 'table' ? '/' : ' ')
  return type === 'tableCell' ? `${inner || '_'}:${colspan}:${rowspan}${colwidth ? `[${colwidth}]` : ''}` : inner
}

const stored = ({ shared }: BoundEditor): string => outline(shared.root.body.toJSON())

async function run(editor: BoundEditor, [cell, command]: Step): Promise<void> {
  editor.commands.setTextSelection(behind(editor, cell))
  editor.commands[command]()
  await settled()
}

/** Returns the number of refused steps. */
async function compare(table: string, steps: readonly Step[], hasWidths = false): Promise<number> {
  const [[direct], [author, reviewer]] = [await open(table, hasWidths), await open(table, hasWidths)]
  const original = stored(author)
  let refused = 0
  toggleSuggesting(author.state, author.view.dispatch)
  for (const step of steps) {
    if (!direct.getText().includes(step[0])) continue
    await run(author, step)
    if (refusedSuggestion(author.state)) refused += 1
    else await run(direct, step)
    expect(stored(author), 'while open').toBe(original)
  }
  await exchange(author, reviewer)
  expect(outline(suggestions(author.shared.root.body).toJSON()), 'preview').toBe(stored(direct))
  author.shared.change(({ body }) => suggestions(body).accept())
  reviewer.shared.change(({ body }) => suggestions(body).reject())
  await settled()
  expect(stored(author), 'accepted').toBe(stored(direct))
  expect(stored(reviewer), 'rejected').toBe(original)
  for (const editor of [author, reviewer]) expect(outline(editor.state.doc.toJSON()), 'shown').toBe(stored(editor))
  return refused
}

test.each<[string, ...Step[]]>([
  ['A:1:2 B C/D E', ['B', 'addRowAfter'], ['B', 'deleteColumn']],
  ['A:1:2 B C/D E', ['B', 'addRowAfter'], ['B', 'addColumnBefore']],
  ['A:1:2 B C/D E', ['B', 'deleteRow'], ['E', 'deleteColumn']],
  ['A:2 B/C D E', ['C', 'addColumnAfter'], ['B', 'deleteColumn']],
  ['A:1:2 B/C', ['B', 'addRowAfter'], ['B', 'addRowAfter']],
  ['A:3/B C D', ['B', 'addColumnAfter'], ['C', 'addColumnAfter']],
  ['A:3/B C D', ['B', 'deleteColumn'], ['C', 'deleteColumn']],
  ['A:3/B C D', ['D', 'deleteColumn'], ['B', 'deleteRow']],
  ['A:2:2 B:1:2//C D E', ['C', 'addColumnAfter'], ['B', 'deleteTable']],
  ['_:1:2 B/C/D E', ['B', 'deleteRow'], ['C', 'addColumnBefore']],
])('%s: %j, then %j', async (table, ...steps) => {
  for (const hasWidths of [false, true]) expect(await compare(table, steps, hasWidths)).toBe(0)
})

test('random insertions and a deletion end as they do without suggesting', async () => {
  const step = (commands: readonly Step[1][]) => fc.tuple(fc.constantFrom(...'ABCD'), fc.constantFrom(...commands))
  const tables = fc.constantFrom('A:1:2 B C/D E', 'A:2 B/C D E', 'A B C D/E F:2:2 G/H I', 'A _:1:2 B/C D')
  const insertions = fc.array(step(COMMANDS.slice(0, 4)), { maxLength: 3 })
  await fc.assert(
    fc.property(tables, insertions, step(COMMANDS), fc.boolean(), async (table, steps, last, hasWidths) => {
      expect(await compare(table, [...steps, last], hasWidths)).toBe(0)
    }),
    { seed: historySeed, numRuns: Math.ceil(historyRuns / 10) },
  )
})

test.each([
  ['addRowAfter', 'reject'],
  ['addColumnAfter', 'reject'],
  ['deleteRow', 'accept'],
  ['deleteColumn', 'accept'],
] as const)('%s: undo of %s restores the span after another edit', async (command, settle) => {
  const [author, other] = await open('A:2:2 B/C/D E F')
  toggleSuggesting(author.state, author.view.dispatch)
  await run(author, [command.includes('Row') ? 'B' : 'D', command])
  const shown = outline(author.state.doc.toJSON())
  await exchange(author, other)
  const undo = other.shared.undoManager()
  other.shared.change(({ body }) => suggestions(body)[settle]())
  await exchange(author, other)
  type(author, '!', 'end')
  await exchange(author, other)
  undo.undo()
  await exchange(author, other)
  expect(outline(author.state.doc.toJSON())).toBe(`${shown}!`)
})

test('another person deletes the column that they see beside a suggested row', async () => {
  const [author, other] = await open('A:1:2 B C/D E')
  toggleSuggesting(author.state, author.view.dispatch)
  await run(author, ['B', 'addRowAfter'])
  await exchange(author, other)
  await run(other, ['D', 'deleteColumn'])
  other.shared.change(({ body }) => suggestions(body).reject())
  expect(stored(other)).toBe('top A:1:2 C:1:1/E:1:1 end')
})

test('refuses to change the columns of a table that a suggested range has shifted', async () => {
  expect(
    await compare('A:2:2 B:1:2//C D E', [
      ['C', 'addColumnAfter'],
      ['B', 'deleteColumn'],
    ]),
  ).toBe(1)
})
