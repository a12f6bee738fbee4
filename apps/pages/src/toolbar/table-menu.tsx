import type { Editor } from '@tiptap/core'
import type { ReactElement } from 'react'
import { Menu } from '../../../todo/src/ui/menu.tsx'
import { insertTable, perform } from '../editor/actions.ts'
import { useEditorValue } from '../editor/use-editor-value.ts'

const COMMANDS = [
  ['Add row above', 'addRowBefore'],
  ['Add row below', 'addRowAfter'],
  ['Add column left', 'addColumnBefore'],
  ['Add column right', 'addColumnAfter'],
  ['Delete row', 'deleteRow'],
  ['Delete column', 'deleteColumn'],
  ['Delete table', 'deleteTable'],
] as const

export function TableMenu({ editor }: { readonly editor: Editor }): ReactElement {
  const isInTable = useEditorValue(editor, () => editor.can().deleteTable())
  const insert = { label: 'Insert table', off: isInTable, run: () => perform(editor, insertTable.apply) }
  const edits = COMMANDS.map(([label, command]) => ({
    label,
    off: !isInTable,
    run: () => perform(editor, (chain) => chain[command]()),
  }))
  return <Menu label="Table" icon="table" entries={[insert, ...edits]} />
}
