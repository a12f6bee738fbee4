/** The names that other editors give to the nodes, marks and attributes of `prosemirror-schema-basic`. */

/** Maps each basic name to an editor's own. */
export interface NameTable {
  /** The names of nodes and marks. */
  readonly types: Readonly<Record<string, string>>
  readonly attributes: Readonly<Record<string, string>>
}

export const TIPTAP: NameTable = {
  types: {
    strong: 'bold',
    em: 'italic',
    bullet_list: 'bulletList',
    ordered_list: 'orderedList',
    list_item: 'listItem',
    task_list: 'taskList',
    task_item: 'taskItem',
    code_block: 'codeBlock',
    hard_break: 'hardBreak',
    horizontal_rule: 'horizontalRule',
    table_row: 'tableRow',
    table_header: 'tableHeader',
    table_cell: 'tableCell',
  },
  attributes: { order: 'start', params: 'language' },
}

export const MILKDOWN: NameTable = {
  types: {
    em: 'emphasis',
    code: 'inlineCode',
    strike: 'strike_through',
    hard_break: 'hardbreak',
    horizontal_rule: 'hr',
  },
  attributes: { params: 'language', align: 'alignment' },
}
