/** TipTap commands at arbitrary positions, for random histories. */
import type { ChainedCommands } from '@tiptap/core'
import { TextSelection } from 'prosemirror-state'
import type { BoundEditor } from './editors.ts'

export const commands = {
  splitBlock: [],
  joinBackward: [],
  joinForward: [],
  deleteSelection: [],
  toggleBold: [],
  toggleHeading: [{ level: 2 }],
  toggleCodeBlock: [],
  toggleBlockquote: [],
  toggleBulletList: [],
  toggleTaskList: [],
  splitListItem: ['listItem'],
  sinkListItem: ['listItem'],
  liftListItem: ['listItem'],
  setHorizontalRule: [],
  setHardBreak: [],
  setImage: [{ src: 'a.png' }],
  insertTable: [{ rows: 2, cols: 2 }],
  addRowAfter: [],
  addColumnBefore: [],
  deleteRow: [],
  deleteColumn: [],
} satisfies Partial<Record<keyof ChainedCommands, unknown[]>>

export interface Command {
  /** `type`, or a key of `commands`. */
  readonly does: string
  readonly at: number
  readonly size: number
}

export function edit(editor: BoundEditor, { does, at, size }: Command, letter: string): void {
  const { doc, tr } = editor.state
  const from = at % (doc.content.size + 1)
  editor.view.dispatch(
    tr.setSelection(TextSelection.between(doc.resolve(from), doc.resolve(Math.min(doc.content.size, from + size)))),
  )
  const chain = editor.chain()
  try {
    if (does === 'type') chain.command((props) => Boolean(props.tr.insertText(letter)))
    else Reflect.get(chain, does)?.(...Reflect.get(commands, does))
  } catch {
    // Some of TipTap's commands throw where they do not apply. Nothing has been dispatched.
    return
  }
  chain.run()
}
