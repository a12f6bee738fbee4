/** A block that one person has added, and another has typed in, is undone or rejected. */
import type { RichNode } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import { describe, expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { behind, node, p, table } from '../tiptap/editors.ts'
import { change, merged, open, schema, stored, typing } from './edits.ts'

const BEFORE: Record<string, RichNode> = {
  'an image': { type: 'image', attrs: { src: '/photo.png' } },
  'a rule': { type: 'horizontalRule' },
  'a table': table(['a', 'b']),
}

async function typedInNewBlock(before: RichNode, suggests: boolean) {
  const [a, b] = await open([p('top'), before, p('end')])
  const steps = a.doc.undoManager()
  if (suggests) a.run(toggleSuggesting)
  change((tr) => tr.insert(behind(a, 'end') - 4, schema.nodeFromJSON(p('mine'))))(a)
  await merged(a, b)
  typing('mine', '!')(b)
  await merged(a, b)
  const expected = `${schema.nodeFromJSON(node('doc', p('top'), before, p('!'), p('end')))}`
  return { a, b, steps, expected }
}

test.each(Object.entries({ ...BEFORE, code: node('codeBlock', 'code') }))(
  'undo keeps their text in a paragraph behind %s',
  async (_, before) => {
    const { a, b, steps, expected } = await typedInNewBlock(before, false)
    steps.undo()
    expect([await merged(a, b), stored(a)].map(String)).toEqual([expected, expected])
    steps.redo()
    expect(`${await merged(a, b)}`).toBe(expected.replace('!', 'mine!'))
  },
)

describe.each(Object.entries(BEFORE))('behind %s', (_, before) => {
  test('their text is a paragraph while the block is suggested, and after it is rejected', async () => {
    const { a, b, expected } = await typedInNewBlock(before, true)
    expect(`${stored(a)}`).toBe(expected)
    b.doc.change(({ body }) => suggestions(body).reject())
    expect([await merged(a, b), stored(a)].map(String)).toEqual([expected, expected])
    expect(suggestions(a.doc.root.body).all).toEqual([])
  })

  test('text typed in a paragraph that is suggested for deletion stays one', async () => {
    const [a, b] = await open([p('top'), before, p('old'), p('end')])
    a.run(toggleSuggesting)
    change((tr) => tr.delete(behind(a, 'old') - 4, behind(a, 'old') + 1))(a)
    await merged(a, b)
    typing('ol', '!')(b)
    const preview = schema.nodeFromJSON(suggestions(b.doc.root.body).toJSON())
    b.doc.change(({ body }) => suggestions(body).accept())
    const expected = `${schema.nodeFromJSON(node('doc', p('top'), before, p('!'), p('end')))}`
    expect([await merged(a, b), preview].map(String)).toEqual([expected, expected])
  })
})
