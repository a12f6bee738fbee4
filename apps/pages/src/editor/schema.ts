/**
 * What a page can contain. Pages are stored with the names of `prosemirror-schema-basic`, so TipTap's nodes and marks
 * are renamed. A stored name must never change.
 */
import type { FileValue } from '@joinery/client/files'
import { type Extensions, Node, wrappingInputRule } from '@tiptap/core'
import { Bold } from '@tiptap/extension-bold'
import { Code } from '@tiptap/extension-code'
import { CodeBlock } from '@tiptap/extension-code-block'
import { HardBreak } from '@tiptap/extension-hard-break'
import { HorizontalRule } from '@tiptap/extension-horizontal-rule'
import { Italic } from '@tiptap/extension-italic'
import { Link } from '@tiptap/extension-link'
import { BulletList, ListItem, OrderedList, TaskItem, TaskList } from '@tiptap/extension-list'
import { Mention } from '@tiptap/extension-mention'
import { Table, TableCell, TableHeader, TableRow } from '@tiptap/extension-table'
import StarterKit from '@tiptap/starter-kit'

const kit = StarterKit.configure({
  bold: false,
  italic: false,
  code: false,
  link: false,
  underline: false,
  codeBlock: false,
  hardBreak: false,
  horizontalRule: false,
  bulletList: false,
  orderedList: false,
  listItem: false,
  undoRedo: false,
  listKeymap: {
    listTypes: [
      { itemName: 'list_item', wrapperNames: ['bullet_list', 'ordered_list'] },
      { itemName: 'task_item', wrapperNames: ['task_list'] },
    ],
  },
  // Enter leads out of these.
  trailingNode: { notAfter: ['heading', 'blockquote', 'bullet_list', 'ordered_list', 'task_list'] },
})

const marks = [
  Bold.extend({ name: 'strong' }),
  Italic.extend({ name: 'em' }),
  // Code may also be bold, a link or commented.
  Code.extend({ excludes: 'code' }),
  Link.extend({ inclusive: false, addAttributes: () => ({ href: {}, title: {} }) }).configure({
    openOnClick: false,
    defaultProtocol: 'https',
  }),
]

/** Its first number is stored as `order`. */
const NumberedList = OrderedList.extend({
  name: 'ordered_list',
  addAttributes: () => ({
    order: {
      default: 1,
      parseHTML: (list) => (list as HTMLOListElement).start,
      renderHTML: ({ order }) => ({ start: order }),
    },
  }),
  addInputRules() {
    return [
      wrappingInputRule({
        find: /^(\d{1,3})\.\s$/,
        type: this.type,
        getAttributes: ([, typed]) => ({ order: Number(typed) }),
        joinPredicate: ([, typed], list) => Number(typed) === list.attrs.order + list.childCount,
      }),
    ]
  },
})

const Task = TaskItem.extend({
  name: 'task_item',
  // For earlier versions and the clipboard. The editor has a node view.
  renderHTML: ({ node, HTMLAttributes }) => [
    'li',
    { ...HTMLAttributes, 'data-type': 'task_item' },
    [
      'label',
      ['input', { type: 'checkbox', disabled: '', 'aria-label': 'Done', checked: node.attrs.checked ? '' : null }],
    ],
    ['div', 0],
  ],
})

const lists = [
  BulletList.extend({ name: 'bullet_list' }).configure({ itemTypeName: 'list_item' }),
  NumberedList.configure({ itemTypeName: 'list_item' }),
  ListItem.extend({ name: 'list_item' }).configure({
    bulletListTypeName: 'bullet_list',
    orderedListTypeName: 'ordered_list',
  }),
  TaskList.extend({ name: 'task_list' }).configure({ itemTypeName: 'task_item' }),
  Task.configure({
    nested: true,
    taskListTypeName: 'task_list',
    a11y: { checkboxLabel: (task) => `Done: ${task.firstChild?.textContent}` },
  }),
]

const tables = [
  Table.extend({ content: 'table_row+' }).configure({ cellMinWidth: 96, renderWrapper: true }),
  TableRow.extend({ name: 'table_row', content: '(table_cell | table_header)*' }),
  TableHeader.extend({ name: 'table_header' }),
  TableCell.extend({ name: 'table_cell' }),
]

/** A file of the document. `pictures.ts` shows it. */
const Picture = Node.create({
  name: 'picture',
  inline: true,
  group: 'inline',
  draggable: true,
  addAttributes: () => ({ file: { rendered: false } }),
  renderHTML: ({ node }) => ['span', { class: 'picture' }, (node.attrs.file as FileValue | null)?.name ?? ''],
})

export const content: Extensions = [
  kit,
  ...marks,
  ...tables,
  ...lists,
  CodeBlock.extend({ name: 'code_block' }),
  HardBreak.extend({ name: 'hard_break' }),
  HorizontalRule.extend({ name: 'horizontal_rule' }),
  // `mentions.ts` has the menu, which offers pages as well.
  Mention.extend({ addProseMirrorPlugins: () => [] }),
  Picture,
]
