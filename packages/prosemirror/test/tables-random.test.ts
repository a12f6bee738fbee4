/** Random edits in the schema of TipTap, with tables, by the commands that its buttons call. */
import { historyRuns, historySeed } from '@joinery/testing'
import { getSchema } from '@tiptap/core'
import { TableKit } from '@tiptap/extension-table'
import { lift, setBlockType, splitBlock, toggleMark } from '@tiptap/pm/commands'
import type { MarkType, NodeType } from '@tiptap/pm/model'
import { splitListItem, wrapInList } from '@tiptap/pm/schema-list'
import { type Command, TextSelection } from '@tiptap/pm/state'
import {
  addColumnAfter,
  addColumnBefore,
  addRowAfter,
  addRowBefore,
  deleteColumn,
  deleteRow,
  deleteTable,
  fixTables,
  toggleHeaderRow,
} from '@tiptap/pm/tables'
import StarterKit from '@tiptap/starter-kit'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Editor, makeDoc, meet } from './editor.ts'

const schema = getSchema([StarterKit, TableKit])
const node = (name: string): NodeType => schema.nodes[name] as NodeType
const mark = (name: string): MarkType => schema.marks[name] as MarkType

const insertTable: Command = (state, dispatch) => {
  const cells = [0, 1].map(() => node('tableCell').createAndFill())
  const rows = [0, 1].map(() =>
    node('tableRow').create(
      null,
      cells.filter((cell) => cell !== null),
    ),
  )
  dispatch?.(state.tr.replaceSelectionWith(node('table').create(null, rows)))
  return true
}

const commands: Readonly<Record<string, Command>> = {
  insertTable,
  addColumnAfter,
  addColumnBefore,
  addRowAfter,
  addRowBefore,
  deleteColumn,
  deleteRow,
  deleteTable,
  toggleHeaderRow,
  split: splitBlock,
  lift,
  heading: setBlockType(node('heading'), { level: 2 }),
  bold: toggleMark(mark('bold')),
  bullets: wrapInList(node('bulletList')),
  splitItem: splitListItem(node('listItem')),
}

const step = fc.record({
  who: fc.nat({ max: 1 }),
  does: fc.constantFrom('type', 'type', 'meet', 'meet', 'insertTable', ...Object.keys(commands)),
  at: fc.double({ min: 0, max: 1, noNaN: true }),
})

test('both editors show the same, and their tables are whole', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
      const docs = ['a', 'b'].map(makeDoc)
      const editors = await Promise.all(docs.map((doc) => new Editor(doc, schema).ready()))
      for (const { who, does, at } of steps) {
        const [editor, other] = [editors[who] as Editor, editors[1 - who] as Editor]
        const { doc } = editor.state
        const caret = TextSelection.near(doc.resolve(Math.round(at * doc.content.size)))
        editor.view.dispatch(editor.state.tr.setSelection(caret))
        if (does === 'meet') editor.doc.apply(other.doc.snapshot())
        else if (does === 'type') editor.type('a')
        else editor.run(commands[does] as Command)
        await editor.ready()
        editor.state.doc.check()
      }
      meet(...docs, ...docs)
      for (const editor of editors) await editor.ready()
      const [first, second] = editors.map(({ state }) => state.doc.toJSON())
      expect(second).toEqual(first)
      for (const { state } of editors) {
        state.doc.check()
        // What the plugin of `prosemirror-tables` would do after each change.
        expect(fixTables(state)?.docChanged ?? false, `${state.doc}`).toBe(false)
      }
      for (const editor of editors) editor.close()
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})
