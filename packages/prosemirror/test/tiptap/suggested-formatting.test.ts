// @vitest-environment jsdom

import { suggestions } from '@joinery/core/suggestions'
import type { ChainedCommands } from '@tiptap/core'
import { expect, test } from 'vitest'
import { shownSuggestions, toggleSuggesting } from '../../src/suggestions.ts'
import { p, pair, settled } from './editors.ts'

const mixed = p('one ', { type: 'text', text: 'two', marks: [{ type: 'bold' }] }, ' three')

test.each<[string, number, (chain: ChainedCommands) => ChainedCommands]>([
  ['a mark', 3, (chain) => chain.toggleItalic()],
  ['headings', 3, (chain) => chain.toggleHeading({ level: 2 })],
  ['a mark and a quote', 6, (chain) => chain.toggleItalic().toggleBlockquote()],
])('%s over three paragraphs is one suggestion of %i parts', async (_, count, format) => {
  const [author, direct] = await pair([mixed, mixed, mixed], { kit: { trailingNode: false } })
  toggleSuggesting(author.state, author.view.dispatch)
  for (const editor of [author, direct])
    format(editor.chain().setTextSelection({ from: 1, to: editor.state.doc.content.size - 1 })).run()
  await settled()
  const shown = shownSuggestions(author.state)
  expect(shown.map(({ parts }) => parts.length)).toEqual([count])
  author.shared.change(({ body }) => suggestions(body).accept(shown[0]?.id))
  await settled()
  expect(author.getHTML()).toBe(direct.getHTML())
  expect(author.view.dom.querySelector('.suggested-formatting')).toBeNull()
})
