import { expect, test } from 'vitest'
import { formattingName } from '../src/suggestions/names.ts'

test.each([
  ['bullet list', [{ type: 'bulletList' }, { type: 'listItem' }]],
  ['task list', [{ type: 'task_list' }, { type: 'task_item' }]],
  ['completed task', [{ type: 'taskList' }, { type: 'taskItem', attrs: { checked: true } }]],
  ['merged cell, 2 high and 1 wide', [{ type: 'tableCell', attrs: { rowspan: 2 } }]],
])('suggested containers are called "%s"', (name, inside) => {
  expect(formattingName({ kind: 'formatting', text: '', inside })).toBe(name)
})
