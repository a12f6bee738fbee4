// Integration test: many random histories.
// @vitest-environment jsdom

import type { RichNode } from '@joinery/core'
import type { Editor } from '@tiptap/core'
import Mention from '@tiptap/extension-mention'
import { expect, test } from 'vitest'
import { refusedSuggestion, toggleSuggesting } from '../../src/suggestions.ts'
import { behind, node, p, pair, settled, table } from './editors.ts'
import { type EditName, editDirectly, type Sequence, suggestAndAccept } from './suggesting.ts'

const item = (...content: RichNode[]): RichNode => node('listItem', ...content)
const caret = (word: string) => (editor: Editor) => ({ from: behind(editor, word), to: behind(editor, word) })
const lines = [p('top'), p('word'), p('end')]
const list = [node('bulletList', item(p('one')), item(p('word'))), p('end')]

const places = {
  'a paragraph': { content: lines, select: caret('word') },
  'the first paragraph': { content: lines, select: caret('top') },
  'the middle of a word': { content: lines, select: caret('wo') },
  'a selected word': { content: lines, select: () => ({ from: 6, to: 10 }) },
  'an empty line': { content: [p('top'), p(), p('end')], select: () => ({ from: 6, to: 6 }) },
  'a heading': { content: [{ ...node('heading', 'word'), attrs: { level: 2 } }], select: caret('word') },
  'a list': { content: list, select: caret('word') },
  'the middle of an item': { content: list, select: caret('wo') },
  'a quote': { content: [p('top'), node('blockquote', p('word'))], select: caret('word') },
  'a task': { content: [node('taskList', node('taskItem', p('word')))], select: caret('word') },
  'the last cell': { content: [table(['a', 'word']), p('end')], select: caret('word') },
  'a cell': { content: [table(['word', 'b']), p('end')], select: caret('wo') },
  'two rows': { content: [table(['word', 'b'], ['c', 'd']), p('end')], select: caret('wo') },
  'an empty first line': { content: [p(), p('end')], select: () => ({ from: 1, to: 1 }) },
  'an empty text': { content: [p()], select: () => ({ from: 1, to: 1 }) },
  'a mention': { content: [p('a', { type: 'mention', attrs: { id: 'm' } }, 'b')], select: () => ({ from: 2, to: 3 }) },
} satisfies Record<string, Omit<Sequence, 'steps'>>

type Case = [place: keyof typeof places, steps: EditName[]]

test.each<Case>([
  ['a paragraph', ['h1', 'centre']],
  ['a paragraph', ['centre', 'h2']],
  ['a paragraph', ['h2', 'centre', 'h1']],
  ['a paragraph', ['h2', 'centre', 'h2']],
  ['a heading', ['h1', 'centre']],
  ['a selected word', ['red', 'large']],
  ['a selected word', ['red', 'large', 'blue']],
  ['a selected word', ['red', 'red']],
  ['a selected word', ['bold', 'bold']],
  ['a selected word', ['bold', 'bold', 'bold']],
  ['a cell', ['header', 'width']],
  ['a cell', ['width', 'header']],
  ['a cell', ['enter', 'table']],
  ['the last cell', ['header', 'details']],
  ['two rows', ['deleteRow', 'type']],
  ['an empty line', ['table', 'type', 'tab', 'type']],
  ['an empty line', ['rule', 'type']],
  ['a selected word', ['table', 'tab', 'type']],
  ['a paragraph', ['h2', 'bullets']],
  ['a paragraph', ['bullets', 'h2']],
  ['a paragraph', ['quote', 'table', 'type']],
  ['the middle of a word', ['quote', 'table']],
  ['a list', ['numbers', 'table']],
  ['the middle of an item', ['h2', 'rule']],
  ['the middle of a word', ['h2', 'paste']],
  ['the middle of a word', ['bullets', 'paste']],
  ['a task', ['tick', 'numbers']],
  ['a task', ['tick', 'tick']],
  ['a mention', ['rename']],
  ['a paragraph', ['details', 'type']],
  ['the first paragraph', ['details', 'type']],
  ['a paragraph', ['bullets', 'bullets']],
  ['a paragraph', ['bullets', 'numbers']],
  ['a paragraph', ['bullets', 'enter', 'type']],
  ['a paragraph', ['quote', 'bullets']],
  ['a paragraph', ['quote', 'enter', 'type']],
  ['the middle of a word', ['table', 'type']],
  ['the middle of a word', ['h1', 'table']],
  ['the middle of a word', ['h1', 'enter', 'h2']],
  ['a list', ['numbers', 'enter', 'type']],
  ['a list', ['numbers', 'enter', 'tab', 'type']],
  ['a list', ['numbers', 'enter', 'enter', 'type']],
  ['a list', ['numbers', 'tab']],
  ['a list', ['tab', 'enter', 'type']],
  ['the middle of an item', ['numbers', 'enter']],
  ['a paragraph', ['bullets', 'image']],
  ['a paragraph', ['tasks', 'image']],
  ['a paragraph', ['tasks', 'table']],
  ['a list', ['tab', 'tab']],
  ['a list', ['tab', 'h1']],
  ['a list', ['h1', 'bullets']],
])('in %s, accepting %j gives the same as editing directly', async (place, steps) => {
  const sequence = { ...places[place], steps }
  expect(await suggestAndAccept(sequence)).toEqual({ accepted: await editDirectly(sequence) })
})

test.each<Case>([
  ['a list', ['tasks', 'rule']],
  ['an empty text', ['image', 'type']],
  ['an empty text', ['table', 'table']],
  ['a quote', ['details', 'h2']],
  ['a paragraph', ['details', 'unwrapDetails']],
  ['a paragraph', ['quote', 'table', 'addRow']],
])('in %s, the last of %j is refused, and the others stay suggested', async (place, steps) => {
  const accepted = await editDirectly({ ...places[place], steps: steps.slice(0, -1) })
  expect(await suggestAndAccept({ ...places[place], steps })).toEqual({ accepted, refusedAt: steps.length - 1 })
})

test.each<Case>([
  ['a list', ['h1', 'numbers']],
  ['a list', ['tab', 'shiftTab']],
  ['a list', ['shiftTab', 'tab']],
  ['a paragraph', ['bullets', 'quote']],
])('in %s, the last of %j replaces the first', async (place, steps) => {
  const accepted = await editDirectly({ ...places[place], steps: steps.slice(-1) })
  expect(await suggestAndAccept({ ...places[place], steps })).toEqual({ accepted })
})

test('text does not join an image when the suggestion to delete the border between them is accepted', async () => {
  const { accepted } = await suggestAndAccept({ ...places['an empty first line'], steps: ['delete', 'image'] })
  expect(accepted).toContain('image[["src","/y.png"]] paragraph(end)')
})

test('an inline node that is suggested for deletion is not changed again', async () => {
  const [editor] = await pair(places['a mention'].content, { extensions: [Mention] })
  toggleSuggesting(editor.state, editor.view.dispatch)
  for (const label of ['First', 'Second']) {
    editor.chain().setNodeSelection(2).updateAttributes('mention', { label }).run()
    await settled()
  }
  expect(refusedSuggestion(editor.state)).toBe('Content suggested for deletion cannot be changed.')
  expect(editor.getText()).toBe('a@m@Firstb')
})
