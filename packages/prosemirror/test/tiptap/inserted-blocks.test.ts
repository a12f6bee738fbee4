// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
/** An image or rule that is inserted in blocks whose type another person changes. */
import { suggestions } from '@joinery/core/suggestions'
import type { ChainedCommands } from '@tiptap/core'
import { Image } from '@tiptap/extension-image'
import { describe, expect, test } from 'vitest'
import { toggleSuggesting } from '../../src/suggestions.ts'
import { type BoundEditor, exchange, p, pair } from './editors.ts'

const image = { type: 'image', attrs: { src: 'a.png' } }
const rule = { type: 'horizontalRule' }
const insertions = { 'an image': [image], 'two images': [image, image], 'a rule': [rule] }
const changes = {
  heading: (chain: ChainedCommands) => chain.setHeading({ level: 2 }),
  codeBlock: (chain: ChainedCommands) => chain.setCodeBlock({ language: 'js' }),
}

const open = () => pair([p('top'), p('abcd'), p('ef'), p('end')], { extensions: [Image] })
const selected = (editor: BoundEditor) => editor.chain().setTextSelection({ from: 7, to: 13 })
const contentOf = ({ shared }: BoundEditor) => shared.root.body.toJSON().content.slice(1, -1)

describe.each(Object.entries(insertions))('%s', (_, inserted) => {
  describe.each(Object.entries(changes))('in blocks that become a %s', (type, change) => {
    const retyped = expect.objectContaining({ type })
    const places = [
      [8, [retyped, ...inserted, retyped, retyped]],
      [11, [retyped, ...inserted, retyped]],
    ] as const

    test.each(places)('stays at %i if that is concurrent, in either order', async (at, expected) => {
      for (const isLater of [false, true]) {
        const [one, other] = await open()
        const [a, b] = isLater ? [other, one] : [one, other]
        const edits = [() => a.commands.insertContentAt(at, inserted), () => change(selected(b)).run()]
        for (const edit of isLater ? edits.reverse() : edits) edit()
        await exchange(a, b)
        expect([a, b].map(contentOf)).toMatchObject([expected, expected])
      }
    })

    test.each(places)('stays at %i if that is suggested', async (at, expected) => {
      const [a, b] = await open()
      toggleSuggesting(b.state, b.view.dispatch)
      change(selected(b)).run()
      await exchange(a, b)
      a.commands.insertContentAt(at, inserted)
      await exchange(a, b)
      expect(suggestions(a.shared.root.body).toJSON().content.slice(1, -1)).toEqual(expected)
      a.shared.change(({ body }) => suggestions(body).accept())
      expect(contentOf(a)).toEqual(expected)
    })
  })
})

test('an empty block takes the type that a range gives it knowingly, and undo restores its own', async () => {
  const [a, b] = await pair([p('top'), p('ab'), { type: 'codeBlock' }, p('cd'), p('end')])
  const undo = b.shared.undoManager()
  const types = () => contentOf(a).map(({ type }) => type)
  b.chain().setTextSelection({ from: 7, to: 13 }).setHeading({ level: 2 }).run()
  await exchange(a, b)
  expect(types()).toEqual(['heading', 'heading', 'heading'])
  undo.undo()
  await exchange(a, b)
  expect(types()).toEqual(['paragraph', 'codeBlock', 'paragraph'])
})
