import { expect, test } from 'vitest'
import { formattingName } from '../src/suggestions/names.ts'

test.each([
  ['bullet list', [{ type: 'bulletList' }, { type: 'listItem' }]],
  ['task list', [{ type: 'task_list' }, { type: 'task_item' }]],
  ['completed task', [{ type: 'taskList' }, { type: 'taskItem', attrs: { checked: true } }]],
])('suggested containers are called "%s"', (name, inside) => {
  expect(formattingName({ kind: 'formatting', text: '', inside })).toBe(name)
})
