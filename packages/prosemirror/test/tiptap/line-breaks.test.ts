// @vitest-environment jsdom
/** TipTap replaces the line breaks of a paragraph that becomes a code block, and of the reverse. */
import { suggestions } from '@joinery/core/suggestions'
import { describe, expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { type BoundEditor, behind, exchange, node, p, pair, type } from './editors.ts'

const hardBreak = { type: 'hardBreak' }
const blocks = {
  paragraph: p('one', hardBreak, 'two', hardBreak, 'three'),
  'code block': node('codeBlock', 'one\ntwo\nthree'),
}

const linesOf = ({ state: { doc } }: BoundEditor): string => doc.textBetween(0, doc.content.size, '|', '\n')
const convert = (editor: BoundEditor): boolean => editor.chain().setTextSelection(2).toggleCodeBlock().run()

describe.each(Object.entries(blocks))('a %s that is converted', (kind, block) => {
  test.each([0, 1])('keeps concurrent typing at the ends of its lines, by editor %i', async (typist) => {
    const editors = await pair([block, p('end')])
    const [a, b] = typist === 0 ? editors : [editors[1], editors[0]]
    type(a, '1', 'one')
    type(a, '2', 'two')
    convert(b)
    await exchange(a, b)
    expect([a, b].map(linesOf)).toEqual(Array(2).fill('one1\ntwo2\nthree|end'))
  })

  test.each([
    ['accept', 'onetwo\nth\nree|end'],
    ['reject', 'one\ntwo\nthree|end'],
  ] as const)('keeps suggested line breaks and their deletions: %s', async (settle, lines) => {
    const [a, b] = await pair([block, p('end')])
    toggleSuggesting(a.state, a.view.dispatch)
    const at = behind(a, 'th')
    a.view.dispatch(a.state.tr.insert(at, kind === 'paragraph' ? a.schema.node('hardBreak') : a.schema.text('\n')))
    await exchange(a, b)
    a.commands.deleteRange({ from: 4, to: 5 })
    await exchange(a, b)
    convert(b)
    await exchange(a, b)
    expect(suggestions(b.shared.root.body).all).toHaveLength(2)
    b.shared.change(({ body }) => suggestions(body)[settle]())
    await exchange(a, b)
    expect([a, b].map(linesOf)).toEqual([lines, lines])
  })
})
