// Release test: its random histories are slow.
/** Three people change one table. Each letter is unique, so its row and column can be followed. */
import { suggestions } from '@joinery/core/suggestions'
import { historyRuns, historySeed } from '@joinery/testing'
import * as tables from '@tiptap/pm/tables'
import * as fc from 'fast-check'
import { splitBlock } from 'prosemirror-commands'
import type { Node } from 'prosemirror-model'
import { type Command, EditorState } from 'prosemirror-state'
import { expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { type Editor, setContent } from '../editor.ts'
import { p, table } from '../tiptap/editors.ts'
import { merged, open, outline, schema, stored } from './edits.ts'

const LINES = [
  'addRowAfter',
  'addRowBefore',
  'addColumnAfter',
  'addColumnBefore',
  'deleteRow',
  'deleteColumn',
  'moveRow',
  'moveColumn',
] as const
const OTHERS = ['mergeCells', 'splitCell', 'splitBlock', 'clear', 'undo'] as const
const clear: Command = ({ tr, selection: { $head } }, dispatch) => {
  dispatch?.(tr.delete($head.start(), $head.end()))
  return true
}
const COMMANDS = { ...tables, splitBlock, clear }
type Action = (typeof LINES | typeof OTHERS)[number] | 'type' | 'receive'
type Step = readonly [who: number, does: Action, at: number, other: number]

function commandFor({ state }: Editor, does: Exclude<Action, 'type' | 'receive' | 'undo'>, other: number): Command {
  const { map, top, left } = tables.selectedRect(state)
  const isPlain = new Set(map.map).size === map.map.length
  // These commands can break a table with merged cells by themselves.
  if (does === 'moveRow') return isPlain ? tables.moveTableRow({ from: top, to: other % map.height }) : () => false
  if (does === 'moveColumn')
    return isPlain ? tables.moveTableColumn({ from: left, to: other % map.width }) : () => false
  return COMMANDS[does]
}

function edit(editor: Editor, [, does, at, other]: Step, letter: string): void {
  const { doc } = editor.state
  const cells: number[] = []
  doc.descendants(({ type }, pos) => void (type.name === 'tableCell' && cells.push(pos)))
  const cell = cells[at % cells.length]
  if (cell === undefined || does === 'receive' || does === 'undo') return
  editor.select(cell + (doc.nodeAt(cell) as Node).nodeSize - 2)
  const corner = cells[other % cells.length] as number
  if (does === 'mergeCells' && tables.inSameTable(doc.resolve(cell), doc.resolve(corner)))
    editor.view.dispatch(editor.state.tr.setSelection(tables.CellSelection.create(doc, cell, corner)))
  if (does === 'type') editor.type(letter)
  else editor.run(unlessItBreaks(commandFor(editor, does, other)))
}

/** `addRow` of prosemirror-tables can omit cells beside a merged one. */
const unlessItBreaks =
  (command: Command): Command =>
  (state, dispatch) =>
    command(state, (tr) => {
      if (!tables.fixTables(EditorState.create({ doc: tr.doc }))) dispatch?.(tr)
    })

/** Two letters that were once seen in one row or column, or in different ones, must stay so. */
function expectSameLines(doc: Node, known: Map<string, string>): void {
  const rows = doc.children.flatMap((node) => (node.isTextblock ? [] : node.children))
  const letters = rows.flatMap((row, y) =>
    row.children.flatMap((cell, x) => Array.from(cell.textContent, (letter) => ({ letter, x, y }))),
  )
  for (const a of letters) {
    for (const b of letters) {
      const [pair, relation] = [a.letter + b.letter, `${a.x === b.x} ${a.y === b.y}`]
      if ((known.get(pair) ?? relation) !== relation) expect.fail(`${pair} have changed lines in ${outline(doc)}`)
      known.set(pair, relation)
    }
  }
}

async function play(steps: readonly Step[], isFirst: boolean, keepsLines: boolean): Promise<void> {
  const grid = table(['a', 'b', 'c'], ['d', '', 'f'], ['g', 'h', ''])
  const editors = await open([...(isFirst ? [] : [p('<')]), grid, p('>')], 'abz')
  const undos = editors.map(({ doc }) => doc.undoManager({ groupMs: 0 }))
  const [written, deleted, relations] = [new Set<string>(), new Set<string>(), new Map<string, string>()]
  for (const [i, step] of steps.entries()) {
    const [who, does, at] = step
    const editor = editors[who] as Editor
    const before = editor.state.doc.textContent
    if (does === 'receive') editor.doc.apply((editors[(who + 1 + (at % 2)) % 3] as Editor).doc.snapshot())
    else if (does === 'undo') undos[who]?.undo()
    else edit(editor, step, String.fromCodePoint(0x410 + i))
    const intended = editor.state.doc
    await editor.ready()
    expect(outline(editor.state.doc)).toBe(outline(intended))
    for (const letter of before) if (does !== 'receive' && !intended.textContent.includes(letter)) deleted.add(letter)
    for (const letter of intended.textContent) written.add(letter)
    if (keepsLines) expectSameLines(intended, relations)
  }
  const doc = await merged(...editors)
  expect([...written].filter((letter) => !deleted.has(letter) && !doc.textContent.includes(letter))).toEqual([])
  expect(outline(stored(editors[0]))).toBe(outline(doc))
  expect(tables.fixTables(editors[0].state), outline(doc)).toBeUndefined()
  expect(doc.children.filter(({ isTextblock }) => !isTextblock).length, outline(doc)).toBeLessThan(2)
  if (keepsLines) expectSameLines(doc, relations)
}

test.each<[string, readonly Action[]]>([
  ['text stays in its row and column', LINES],
  ['merged cells and undo lose nothing, and leave one whole table', [...LINES, ...OTHERS, ...OTHERS]],
])('%s', async (_, actions) => {
  const does = fc.oneof(fc.constantFrom<Action>('type', 'receive'), fc.constantFrom(...actions))
  const steps = fc.array(fc.tuple(fc.nat(2), does, fc.nat(30), fc.nat(30)), { maxLength: 25, size: 'max' })
  const property = fc.property(steps, fc.boolean(), (history, isFirst) => play(history, isFirst, actions === LINES))
  await fc.assert(property, { seed: historySeed, numRuns: historyRuns })
})

test('a first row without its first cell moves behind two concurrent rows', () =>
  play(
    [
      [1, 'addRowAfter', 0, 0],
      [0, 'addRowAfter', 0, 0],
      [0, 'deleteColumn', 0, 0],
      [1, 'receive', 1, 0],
      [1, 'moveRow', 0, 2],
    ],
    true,
    true,
  ))

test('set() restores any earlier table, and accepted merges equal their preview', async () => {
  const does = fc.constantFrom<Action>(...LINES, ...OTHERS, 'type', 'moveRow', 'moveColumn', 'mergeCells')
  const steps = fc.array(fc.tuple(fc.nat(1), does, fc.nat(30), fc.nat(30)), { maxLength: 8 })
  const property = fc.property(steps, async (history) => {
    const [editor] = await open([table(['a', 'b', 'c'], ['d', '', 'f'], ['g', 'h', '']), p('>')], 'a')
    const { doc } = editor
    const versions = []
    for (const step of history) {
      versions.push(doc.root.body.toJSON())
      const suggests = step[0] === 1 && /Cell/.test(step[1])
      if (suggests) editor.run(toggleSuggesting)
      edit(editor, step, 'x')
      if (suggests) editor.run(toggleSuggesting)
      const preview = suggestions(doc.root.body).toJSON()
      doc.change(({ body }) => suggestions(body).accept())
      expect(doc.root.body.toJSON()).toEqual(preview)
      await editor.ready()
    }
    for (const version of versions) {
      setContent(doc, version.content)
      expect(outline(await merged(editor))).toBe(outline(schema.nodeFromJSON(version)))
    }
  })
  await fc.assert(property, { seed: historySeed, numRuns: historyRuns })
})
