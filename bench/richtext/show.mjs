/** The nodes of an editor on one line: `h1(Title) p(the strong[fox] ran)`. */

const SHORT = {
  paragraph: 'p',
  heading: 'h',
  bullet_list: 'ul',
  ordered_list: 'ol',
  list_item: 'li',
  blockquote: 'quote',
  task_list: 'tasks',
  task_item: 'task',
  table_row: 'tr',
  table_cell: 'td',
}

/** The attributes that differ from their defaults. */
function shownAttributes({ type, attrs }) {
  const set = Object.entries(attrs).filter(([name, value]) => value !== type.spec.attrs[name].default)
  return set.length === 0 ? '' : `{${set.map((entry) => entry.join('=')).join(' ')}}`
}

const markName = (mark) =>
  mark.attrs.name ?? mark.attrs.id ?? mark.type.name + (mark.type.name === 'style' ? shownAttributes(mark) : '')

function shownText({ text, marks }) {
  return marks.length === 0 ? text : `${marks.map(markName).sort().join('+')}[${text}]`
}

export function show(node) {
  if (node.isText) return shownText(node)
  const children = node.children.map(show)
  if (node.type.name === 'doc') return children.join(' ')
  // An item or a cell begins with a paragraph, of which only the text is shown.
  if (/item|cell/.test(node.type.name)) children[0] = children[0]?.replace(/^p\((.*)\)$/, '$1')
  const name =
    (SHORT[node.type.name] ?? node.type.name) +
    (node.attrs.level ?? (/cell|task|figure|image/.test(node.type.name) ? shownAttributes(node) : ''))
  return `${name}(${children.join(node.inlineContent ? '' : ' ')})`
}
