/** The nodes and marks of the editors: the usual ones, tables, tasks, figures, footnotes, styles and comments. */
import { Schema } from 'prosemirror-model'
import { schema as basic } from 'prosemirror-schema-basic'
import { addListNodes } from 'prosemirror-schema-list'
import { tableNodes } from 'prosemirror-tables'

/** Comments may overlap. */
const marks = {
  colour: { attrs: { name: {} } },
  style: { attrs: { font: { default: null }, size: { default: null } } },
  comment: { attrs: { id: {} }, inclusive: false, excludes: '' },
}

const tables = tableNodes({
  tableGroup: 'block',
  cellContent: 'block+',
  cellAttributes: { fill: { default: null }, align: { default: null } },
})

const others = {
  task_list: { content: 'task_item+', group: 'block' },
  task_item: { content: 'paragraph block*', attrs: { checked: { default: false } } },
  figure: { group: 'block', attrs: { src: {} } },
  footnote: { content: 'text*', group: 'inline', inline: true },
}

export const schema = new Schema({
  nodes: addListNodes(basic.spec.nodes, 'paragraph block*', 'block').append(tables).append(others),
  marks: basic.spec.marks.append(marks),
})
