import { Schema } from 'prosemirror-model'
import { expect, test } from 'vitest'
import { Repairs } from '../src/write/repairs.ts'
import { makeDoc, meet } from './editor.ts'

test('joins are forgotten after a reset to a text that never had their characters', () => {
  const schema = new Schema({ nodes: { doc: { content: 'text*' }, text: {} } })
  const [shown, reset, repairs] = [makeDoc('a'), makeDoc('b'), new Repairs()]
  shown.change(({ body }) => body.insert(0, 'onetwo'))
  meet(shown, reset)
  repairs.takeDue(shown.root.body, schema)
  shown.change(({ body }) => body.insert(3, 'X\n'))
  const noteJoins = repairs.joins.watch(shown.root.body, shown.root.body.blocks())
  shown.change(({ body }) => body.delete(4, 1))
  noteJoins()
  expect(repairs.takeDue(reset.root.body, schema)).toEqual([])
})
