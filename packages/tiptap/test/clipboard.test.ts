// Integration test: loads jsdom and TipTap.
// @vitest-environment jsdom
import { suggestions } from '@joinery/core/suggestions'
import type { Editor } from '@tiptap/core'
import { Plugin } from 'prosemirror-state'
import { expect, test, vi } from 'vitest'
import { behind, settled, type } from '../../prosemirror/test/tiptap/editors.ts'
import { kitWithTables, open, pair, rangeOf } from './editors.ts'

async function suggestPrice(editor: Editor, html = '<p>Pay 100 now.</p><p>End:</p>') {
  editor.commands.setContent(html)
  await settled()
  editor.chain().setSuggesting(true).setTextSelection(rangeOf(editor, '100')).run()
  editor.view.dispatch(editor.state.tr.insertText('275'))
  await settled()
}

/** Ada suggests 275 instead of 100, and Ben has selected the text around it. */
async function prepared(html?: string) {
  const { ada, ben, sync } = await pair(kitWithTables)
  await suggestPrice(ada, html)
  await sync()
  selectSentence(ben)
  const outcome = async () => {
    await sync()
    const { body } = ada.doc.root
    return [`${body}`, ...suggestions(body).all.map(({ by, parts }) => `${by}: ${parts.map(({ text }) => text)}`)]
  }
  return { ada, ben, outcome }
}

const selectSentence = (editor: Editor) =>
  editor.commands.setTextSelection({ from: rangeOf(editor, 'Pay').from, to: behind(editor, 'now.') })

const copy = ({ view, state }: Editor) => view.serializeForClipboard(state.selection.content())

async function cut(editor: Editor) {
  const copied = copy(editor)
  editor.commands.deleteSelection()
  await settled()
  return copied
}

function paste(editor: Editor, { dom }: { dom: HTMLElement }) {
  editor.commands.setTextSelection(behind(editor, 'End:'))
  editor.view.pasteHTML(dom.innerHTML, new Event('paste') as ClipboardEvent)
}

test('the clipboard has the text as if it was accepted', async () => {
  const { dom, text } = copy((await prepared()).ben)
  expect([dom.textContent, text]).toEqual(['Pay 275 now.', 'Pay 275 now.'])
})

test('text that is suggested for deletion can be copied by itself', async () => {
  const { ben } = await prepared()
  ben.commands.setTextSelection(rangeOf(ben, '100'))
  expect(copy(ben).text).toBe('100')
})

test.each([
  ['a sentence', undefined, '\nEnd:Pay 100 now.'],
  ['paragraphs', '<p>Pay</p><p></p><p>😀 <b>100</b> now.</p><p>End:</p>', '\nEnd:Pay\n\n😀 100 now.'],
  ['a list', '<p>Pay</p><ul><li>100</li></ul><p>now.</p><p>End:</p>', '\nEnd:Pay\n100\nnow.'],
])('cutting and pasting %s moves its suggestion', async (_, html, moved) => {
  const { ben, outcome } = await prepared(html)
  paste(ben, await cut(ben))
  expect(await outcome()).toEqual([moved, 'ada: 100,275'])
  ben.commands.acceptAllSuggestions()
  expect(await outcome()).toEqual([moved.replace('100', '275')])
})

test('a pasted suggestion is undone with the paste, and does not extend to typing', async () => {
  const { ben, outcome } = await prepared()
  const before = await outcome()
  const copied = copy(ben)
  paste(ben, copied)
  await settled()
  ben.commands.undo()
  expect(await outcome()).toEqual(before)
  paste(ben, copied)
  type(ben, '!')
  expect(await outcome()).toEqual(['Pay 100 now.\nEnd:Pay 100 now.!', 'ada: 100,275', 'ada: 100,275'])
})

test('someone who suggests pastes only the new words', async () => {
  const { ben, outcome } = await prepared()
  ben.commands.setSuggesting(true)
  paste(ben, await cut(ben))
  await outcome()
  ben.commands.acceptAllSuggestions()
  expect(await outcome()).toEqual(['\nEnd:Pay 275 now.'])
})

test.each([
  ['text', selectSentence, 0, '\nEnd:Pay 100 now.'],
  ['a block', (editor: Editor) => editor.commands.setNodeSelection(0), 1, 'End:\nPay 100 now.'],
])('dragged %s has its suggestion once', async (_, select, offset, moved) => {
  const { ben, outcome } = await prepared()
  select(ben)
  ben.view.dragging = { slice: copy(ben).slice, move: true }
  ben.view.posAtCoords = () => ({ pos: behind(ben, 'End:') + offset, inside: -1 })
  ben.view.dom.dispatchEvent(Object.assign(new Event('drop'), { dataTransfer: { getData: () => '' } }))
  expect(await outcome()).toEqual([moved, 'ada: 100,275'])
})

test('copied cells keep the suggestions in their text', async () => {
  const { ben, outcome } = await prepared('<table><tr><td>Pay<td>End:<tr><td>100 now.<td>x</table><p>z</p>')
  const cellOf = (word: string) => ben.state.doc.resolve(behind(ben, word)).before(-1)
  ben.commands.setCellSelection({ anchorCell: cellOf('Pay'), headCell: cellOf('now.') })
  paste(ben, copy(ben))
  expect(await outcome()).toEqual(['Pay\nPay\n100 now.\n100 now.\nz', 'ada: 100,275', 'ada: 100,275'])
})

test.each([
  ['Pay', 'Transfer', 'Transfer 100 now.', 'Transfer 275 now.'],
  ['now.', '', 'Pay 100 ', 'Pay 275 '],
  ['10', '48', 'Pay 480 now.', 'Pay 275 now.'],
])('a paste keeps its suggestion if a plugin replaces "%s" with "%s"', async (word, by, rejected, accepted) => {
  const onError = vi.fn()
  const editor = open('ada', { onError })
  await settled()
  await suggestPrice(editor)
  editor.commands.setSuggesting(false)
  selectSentence(editor)
  editor.registerPlugin(
    new Plugin({
      appendTransaction: ([first], _, { tr, selection: { $to } }) => {
        const from = $to.start() + $to.parent.textContent.indexOf(word)
        return first?.getMeta('paste') ? tr.insertText(by, from, from + word.length) : undefined
      },
    }),
  )
  paste(editor, copy(editor))
  await settled()
  expect(onError).not.toHaveBeenCalled()
  expect(`${editor.doc.root.body}`).toBe(`Pay 100 now.\nEnd:${rejected}`)
  editor.commands.acceptAllSuggestions()
  expect(`${editor.doc.root.body}`).toBe(`Pay 275 now.\nEnd:${accepted}`)
})
