// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
/** Undo and redo restore the selection, as they do in an editor with its own history. */
import type { ChainedCommands } from '@tiptap/core'
import { describe, expect, test, vi } from 'vitest'
import { type BoundEditor, behind, exchange, node, p, pair, type } from './editors.ts'

interface Case {
  /** Anchor and head, counted from the start of the second block. */
  readonly select: readonly [number, number]
  readonly edit: (chain: ChainedCommands, caret: number) => ChainedCommands
}

const cases: Record<string, Case> = {
  'a quote': { select: [2, 2], edit: (chain) => chain.toggleBlockquote() },
  'a list': { select: [2, 2], edit: (chain) => chain.toggleBulletList() },
  'a heading': { select: [2, 2], edit: (chain) => chain.toggleHeading({ level: 2 }) },
  'a split': { select: [2, 2], edit: (chain) => chain.splitBlock() },
  'a join': { select: [0, 0], edit: (chain) => chain.joinBackward() },
  'a forward join': { select: [11, 11], edit: (chain) => chain.joinForward() },
  Backspace: { select: [2, 2], edit: (chain, caret) => chain.deleteRange({ from: caret - 1, to: caret }) },
  Delete: { select: [2, 2], edit: (chain, caret) => chain.deleteRange({ from: caret, to: caret + 1 }) },
  'a deleted word': { select: [0, 6], edit: (chain) => chain.deleteSelection() },
  'a word selected backwards and replaced': { select: [11, 7], edit: (chain) => chain.insertContent('X') },
  'a deletion across blocks': { select: [7, 15], edit: (chain) => chain.deleteSelection() },
  'bold text': { select: [0, 6], edit: (chain) => chain.toggleBold() },
}

/** Counted from the end of the first block, in which the other person types. */
function selectionOf(editor: BoundEditor): number[] {
  const { anchor, head } = editor.state.selection
  return [anchor, head].map((position) => position - behind(editor, 'first'))
}

describe.each([false, true])('while another person types: %s', (isShared) => {
  test.each(Object.entries(cases))('%s', async (_, { select, edit }) => {
    const [a, b] = await pair([p('first'), p('second line'), node('heading', 'third'), p('end')])
    vi.spyOn(a.view, 'hasFocus').mockReturnValue(true)
    const undo = a.shared.undoManager()
    a.commands.setTextSelection({ from: 8 + select[0], to: 8 + select[1] })
    const before = selectionOf(a)
    edit(a.chain(), a.state.selection.head).run()
    const after = selectionOf(a)
    await exchange(a, b)
    if (isShared) type(b, 'the ', 1)
    await exchange(a, b)
    undo.undo()
    expect(selectionOf(a)).toEqual(before)
    undo.redo()
    expect(selectionOf(a)).toEqual(after)
    undo.undo()
    expect(selectionOf(a)).toEqual(before)
  })
})

test('undo of typing does not return to an earlier selection in the same block', async () => {
  const [a] = await pair([p('one two three')])
  vi.spyOn(a.view, 'hasFocus').mockReturnValue(true)
  const undo = a.shared.undoManager({ groupMs: 0 })
  a.commands.setTextSelection({ from: 1, to: 4 })
  a.commands.toggleBold()
  a.commands.toggleBold()
  type(a, '!', 'three')
  undo.undo()
  expect([a.state.selection.anchor, a.state.selection.head]).toEqual([14, 14])
})
