/** Builds the documents that cases begin with, and the cases. */
export const text = (content, ...marks) => ({ type: 'text', text: content, ...(marks.length > 0 && { marks }) })
export const block = (type, ...content) => ({ type, content })
export const p = (content) => (content === '' ? { type: 'paragraph' } : block('paragraph', text(content)))
export const list = (...items) => block('bullet_list', ...items.map((item) => block('list_item', p(item))))
export const table = (...rows) =>
  block('table', ...rows.map((row) => block('table_row', ...row.map((cell) => block('table_cell', p(cell))))))

export const row = (begin, does, one, other, ...meant) => ({ begin: block('doc', ...begin), does, one, other, meant })
