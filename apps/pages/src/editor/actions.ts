/** What the toolbar and the slash menu can do. */
import type { ChainedCommands, Editor } from '@tiptap/core'
import {
  AtSign,
  Bold,
  Code,
  Heading1,
  Heading2,
  Heading3,
  Image,
  IndentDecrease,
  IndentIncrease,
  Italic,
  List,
  ListOrdered,
  ListTodo,
  type LucideIcon,
  Minus,
  Redo2,
  SquareCode,
  Strikethrough,
  Table,
  TextQuote,
  Type,
  Undo2,
} from 'lucide-react'

export interface Action {
  readonly label: string
  readonly icon: LucideIcon
  /** Shown beside the label in a menu, such as the Markdown that does the same. */
  readonly hint?: string
  readonly apply: (chain: ChainedCommands) => ChainedCommands
  /** The arguments of `editor.isActive`, for an action that toggles. */
  readonly active?: readonly [name: string, attributes?: object]
}

export function perform(editor: Editor, apply: Action['apply']): void {
  editor.view.focus()
  apply(editor.chain()).scrollIntoView().run()
}

export const canPerform = (editor: Editor, apply: Action['apply']): boolean => apply(editor.can().chain()).run()

export const undoActions: readonly Action[] = [
  { label: 'Undo', icon: Undo2, apply: (chain) => chain.undo() },
  { label: 'Redo', icon: Redo2, apply: (chain) => chain.redo() },
]

const mark = (label: string, icon: LucideIcon, name: string): Action => ({
  label,
  icon,
  apply: (chain) => chain.toggleMark(name),
  active: [name],
})

export const markActions: readonly Action[] = [
  mark('Bold', Bold, 'strong'),
  mark('Italic', Italic, 'em'),
  mark('Strikethrough', Strikethrough, 'strike'),
  mark('Code', Code, 'code'),
]

const heading = (level: 1 | 2 | 3, icon: LucideIcon): Action => ({
  label: `Heading ${level}`,
  icon,
  hint: '#'.repeat(level),
  apply: (chain) => chain.toggleHeading({ level }),
  active: ['heading', { level }],
})

export const headingActions: readonly Action[] = [heading(1, Heading1), heading(2, Heading2)]

export const listActions: readonly Action[] = [
  { label: 'List', icon: List, hint: '-', apply: (chain) => chain.toggleBulletList(), active: ['bullet_list'] },
  {
    label: 'Numbered list',
    icon: ListOrdered,
    hint: '1.',
    apply: (chain) => chain.toggleOrderedList(),
    active: ['ordered_list'],
  },
  { label: 'Task list', icon: ListTodo, hint: '[ ]', apply: (chain) => chain.toggleTaskList(), active: ['task_list'] },
]

const onItem =
  (command: 'sinkListItem' | 'liftListItem'): Action['apply'] =>
  (chain) =>
    chain.command(({ commands, tr: { selection } }) => {
      const item = selection.$from.depth > 1 && selection.$from.node(-1).type
      return item !== false && item.name.endsWith('_item') && commands[command](item)
    })

export const indentActions: readonly Action[] = [
  { label: 'Outdent', icon: IndentDecrease, apply: onItem('liftListItem') },
  { label: 'Indent', icon: IndentIncrease, apply: onItem('sinkListItem') },
]

export const insertTable: Action = { label: 'Table', icon: Table, apply: (chain) => chain.insertTable() }

/** The menu of mentions opens only at the start of a word. */
const startMention: Action['apply'] = (chain) =>
  chain.command(({ tr, commands }) => {
    const isInWord = /\S$/.test(tr.selection.$from.nodeBefore?.text ?? '')
    return commands.insertContent({ type: 'text', text: isInWord ? ' @' : '@' })
  })

export const insertActions: readonly Action[] = [
  { label: 'Picture', icon: Image, apply: (chain) => chain.pickPicture() },
  { label: 'Quote', icon: TextQuote, hint: '>', apply: (chain) => chain.toggleBlockquote() },
  { label: 'Code block', icon: SquareCode, hint: '```', apply: (chain) => chain.toggleCodeBlock() },
  { label: 'Divider', icon: Minus, hint: '---', apply: (chain) => chain.setHorizontalRule() },
  { label: 'Mention', icon: AtSign, hint: '@', apply: startMention },
]

export const slashActions: readonly Action[] = [
  { label: 'Text', icon: Type, apply: (chain) => chain.setParagraph() },
  ...headingActions,
  heading(3, Heading3),
  ...listActions,
  insertTable,
  ...insertActions,
]
