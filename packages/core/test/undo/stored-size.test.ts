import { expect, test } from 'vitest'
import { defineSchema, list, text } from '../../src/index.ts'
import { Person } from './people.ts'

test('stored steps leave out the copies that were made before them', () => {
  const ann = new Person('ann', defineSchema({ lines: list(text()) }))
  ann.doc.change(({ lines }) => lines.push(...new Array<string>(200).fill('line')))
  ann.doc.change(({ lines }) => lines.forEach((line) => void line.insert(2, '-')))
  ann.doc.change(({ lines }) => lines.clear())
  ann.undo.undo()
  ann.doc.change(({ lines }) => lines.get(0)?.append('!'))
  expect(JSON.stringify(ann.undo.steps(1)).length).toBeLessThan(500)
  ann.restart()
  ann.undo.undo()
  ann.undo.undo()
  expect(new Set(ann.doc.root.lines.toJSON())).toEqual(new Set(['line']))
})
