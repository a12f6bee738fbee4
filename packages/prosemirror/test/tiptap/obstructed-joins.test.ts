// @vitest-environment jsdom

import type { RichNode } from '@joinery/core'
import Image from '@tiptap/extension-image'
import { TableKit } from '@tiptap/extension-table'
import { describe, expect, test } from 'vitest'
import { type BoundEditor, behind, exchange, node, p, pair, table } from './editors.ts'

const open = () => pair([p('one'), node('heading', 'two'), p('end')], { extensions: [Image, TableKit] })
const join = (editor: BoundEditor) =>
  editor
    .chain()
    .setTextSelection(behind(editor, 'two') - 3)
    .joinBackward()
    .run()

describe.each<RichNode>([{ type: 'image', attrs: { src: '/x' } }, { type: 'horizontalRule' }, table(['10', '20'])])(
  'a concurrent $type',
  (obstacle) => {
    async function collide() {
      const [a, b] = await open()
      const undo = a.shared.undoManager()
      join(a)
      expect(a.getText()).toContain('onetwo')
      b.commands.insertContentAt(5, obstacle as never)
      const wanted = b.getHTML()
      await exchange(a, b)
      return { a, b, undo, wanted }
    }

    test('takes back a join, whose undo then changes nothing', async () => {
      const { a, b, undo, wanted } = await collide()
      expect([a.getHTML(), b.getHTML()]).toEqual([wanted, wanted])
      undo.undo()
      await exchange(a, b)
      expect(b.getHTML()).toBe(wanted)
    })

    test('can be deleted, and the blocks joined again', async () => {
      const { a, b } = await collide()
      a.view.dispatch(a.state.tr.delete(5, 5 + a.state.doc.child(1).nodeSize))
      join(a)
      await exchange(a, b)
      expect(b.getHTML()).toBe('<p>onetwo</p><p>end</p>')
    })

    test('adds no block if it is inserted at the place of a known join', async () => {
      const [a, b] = await open()
      join(a)
      await exchange(a, b)
      b.commands.insertContentAt(behind(b, 'one'), obstacle as never)
      const wanted = b.getHTML()
      await exchange(a, b)
      expect(a.getHTML()).toBe(wanted)
    })
  },
)
