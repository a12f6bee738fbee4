// Release test: its random histories are slow.
// @vitest-environment jsdom

/** Transactions that change several places are suggested without the text between these. */
import type { RichNode } from '@joinery/core'
import { suggestions } from '@joinery/core/suggestions'
import { historyRuns, historySeed } from '@joinery/testing'
import type { Editor } from '@tiptap/core'
import Image from '@tiptap/extension-image'
import { TableKit } from '@tiptap/extension-table'
import { CellSelection, cellAround, deleteCellSelection, moveTableRow } from '@tiptap/pm/tables'
import * as fc from 'fast-check'
import type { ResolvedPos } from 'prosemirror-model'
import type { Transaction } from 'prosemirror-state'
import { describe, expect, test } from 'vitest'
import { refusedSuggestion, toggleSuggesting } from '../../src/suggestions.ts'
import { behind, exchange, node, p, pair, settled, table } from './editors.ts'

const setup = { extensions: [TableKit, Image], kit: { trailingNode: false as const } }
const item = (text: string): RichNode => node('listItem', p(text))

type Edit = (editor: Editor) => unknown

const rangeOf = (tr: Transaction, word: string): [number, number] => {
  const to = behind({ state: tr } as never, word)
  return [to - word.length, to]
}
const transaction =
  (make: (tr: Transaction) => unknown): Edit =>
  ({ state: { tr }, view }) => {
    make(tr)
    view.dispatch(tr)
  }
const replacing = (...pairs: [string, string][]): Edit =>
  transaction((tr) => pairs.map(([word, text]) => tr.insertText(text, ...rangeOf(tr, word))))
const dragging = (word: string, target: string): Edit =>
  transaction((tr) => tr.delete(...rangeOf(tr, word)).insertText(word, rangeOf(tr, target)[1]))
/** @param up how many levels the moved node is above the text. */
const moving = (word: string, target: string, up = 0): Edit =>
  transaction((tr) => {
    const $from = tr.doc.resolve(rangeOf(tr, word)[0])
    const depth = $from.depth - up
    tr.delete($from.before(depth), $from.after(depth))
    tr.insert(tr.doc.resolve(rangeOf(tr, target)[0]).after(depth), $from.node(depth))
  })
const clearing =
  (first: string, last: string): Edit =>
  (editor) => {
    const cell = (word: string) => cellAround(editor.state.doc.resolve(behind(editor, word))) as ResolvedPos
    editor.view.dispatch(editor.state.tr.setSelection(new CellSelection(cell(first), cell(last))))
    deleteCellSelection(editor.state, editor.view.dispatch)
  }
const settingContent: Edit = (editor) =>
  editor.commands.setContent(editor.getHTML().replace('first', 'Top').replace('last', 'Bottom'))

const lines = [p('first line'), p('one two'), p('last line')]
const line = [p('first one two three last')]
const broken = [p('first', { type: 'hardBreak' }, 'one two', { type: 'hardBreak' }, 'last')]
const cells = [table(['first', 'one two'], ['last', 'd']), p('end')]

/** None of them touches "one two". */
const CASES: [name: string, content: RichNode[], edit: Edit][] = [
  ['replacing in two blocks', lines, replacing(['last', 'x'], ['first', 'y'])],
  ['replacing twice in a block', line, replacing(['first', 'x'], ['last', 'y'])],
  ['dragging a word to another block', lines, dragging('first', 'last')],
  ['dragging a word in its block', line, dragging('last', 'first')],
  ['moving a paragraph down', lines, moving('first', 'last')],
  ['moving a paragraph up', [p('top'), ...lines], moving('last', 'top')],
  ['moving an item', [node('bulletList', item('first'), item('one two'), item('last'))], moving('first', 'last', 1)],
  ['splitting two blocks', lines, transaction((tr) => tr.split(rangeOf(tr, 'last')[1]).split(rangeOf(tr, 'first')[1]))],
  ['setContent', lines, settingContent],
  ['setContent in a block', line, settingContent],
  ['making a code block', broken, (editor) => editor.chain().setTextSelection(1).toggleCodeBlock().run()],
  ['clearing a column', cells, clearing('first', 'last')],
]

/** The documents after an edit that is made directly, and after the same one is suggested and all is accepted. */
async function bothWays(content: RichNode[], play: (ada: Editor, edit: () => void) => Promise<unknown>) {
  const results = []
  for (const suggests of [false, true]) {
    const [ada] = await pair(content, setup)
    await play(ada, () => suggests && toggleSuggesting(ada.state, ada.view.dispatch))
    await settled()
    expect(refusedSuggestion(ada.state)).toBeUndefined()
    ada.shared.change(({ body }) => suggestions(body).accept())
    await settled()
    results.push(`${ada.state.doc}`)
  }
  return results
}

describe.each(CASES)('%s', (_, content, edit) => {
  test('keeps what another person types and suggests in between', async () => {
    const [ada, ben] = await pair(content, setup)
    const original = ada.shared.root.body.toString()
    toggleSuggesting(ben.state, ben.view.dispatch)
    replacing(['two', 'NEW'])(ben)
    await exchange(ada, ben)
    toggleSuggesting(ben.state, ben.view.dispatch)
    replacing(['one', 'one!'])(ben)
    toggleSuggesting(ada.state, ada.view.dispatch)
    edit(ada)
    await exchange(ada, ben)
    expect(ada.shared.root.body.toString()).toBe(original.replace('one', 'one!'))
    const open = () => suggestions(ada.shared.root.body).all
    for (const { id, by } of open())
      if (by === ada.shared.actor.id) ada.shared.change(({ body }) => suggestions(body).accept(id))
    expect(ada.shared.root.body.toString()).toContain('one! two')
    expect(open().map(({ parts }) => parts.map(({ text }) => text).sort())).toEqual([['NEW', 'two']])
  })

  test('is one suggestion, which gives the same as the direct edit', async () => {
    const [direct, accepted] = await bothWays(content, async (ada, begin) => {
      begin()
      edit(ada)
      await settled()
      const { all } = suggestions((ada as Awaited<ReturnType<typeof pair>>[0]).shared.root.body)
      expect(all.filter(({ parts }) => parts.some(({ kind }) => kind !== 'formatting')).length).toBeLessThan(2)
    })
    expect(accepted).toBe(direct)
  })
})

test.each<[string, RichNode[], Edit]>([
  ['paragraph', lines, moving('one', 'last')],
  [
    'row',
    cells,
    (ada) => ada.commands.setTextSelection(4) && moveTableRow({ from: 0, to: 1 })(ada.state, ada.view.dispatch),
  ],
])('the copy of a moved %s lacks what is suggested for deletion', async (_, content, edit) => {
  const [direct, accepted] = await bothWays(content, async (ada, begin) => {
    begin()
    replacing(['two', 'NEW'])(ada)
    await settled()
    edit(ada)
  })
  expect(accepted).toBe(direct)
})

test.each([
  [4, 23],
  [18, 22],
])('dragging %i to %i, with a part of a list, to the start gives the direct result', async (from, to) => {
  const content = [p('aa ab'), node('heading', 'ba b'), node('bulletList', item('ab'), item('a b a'), item('c'))]
  const [direct, accepted] = await bothWays(content, async (ada, begin) => {
    begin()
    transaction((tr) => tr.delete(from, to).replaceRange(1, 1, tr.before.slice(from, to)))(ada)
  })
  expect(accepted).toBe(direct)
})

test.each([
  ['one', 'first', 'last'],
  ['x', 'first', 'last'],
  ['y', 'first', 'last'],
  ['end', 'first', 'last'],
  ['top', 'first', 'last'],
])('the caret stays behind "%s"', async (word, one, other) => {
  const [ada] = await pair([p('top'), ...lines, p('end')], setup)
  toggleSuggesting(ada.state, ada.view.dispatch)
  ada
    .chain()
    .command(({ tr }) => !!tr.insertText('x', ...rangeOf(tr, one)).insertText('y', ...rangeOf(tr, other)))
    .command(({ tr, commands }) => commands.setTextSelection(rangeOf(tr, word)[1]))
    .run()
  await settled()
  expect(ada.state.selection.head).toBe(behind(ada, word))
})

test('random transactions leave the text as it is, and give the direct result when accepted', async () => {
  const content = [
    p('aa ab'),
    node('heading', 'ba b'),
    node('bulletList', item('ab'), item('a b a')),
    { type: 'image', attrs: { src: '/x.png' } },
    p(),
    table(['a', 'bb'], ['', 'ab']),
    node('blockquote', p('b a'), p('aa')),
  ]
  const step = fc.tuple(
    fc.constantFrom('replace', 'split', 'bold'),
    fc.nat(99),
    fc.nat(3),
    fc.constantFrom('', 'a', 'b a'),
  )
  const property = fc.property(fc.array(step, { minLength: 2, maxLength: 5 }), async (steps) => {
    const edit = transaction((tr) => {
      for (const [does, at, length, text] of steps) {
        const places: number[] = []
        for (let i = 0; i < tr.doc.content.size; i += 1) if (tr.doc.resolve(i).parent.inlineContent) places.push(i)
        const from = places[at % places.length] as number
        const joined = places[(at % places.length) + length] ?? from
        const to = tr.doc.resolve(joined).node(-1) === tr.doc.resolve(from).node(-1) ? joined : from
        if (does === 'split') tr.split(from)
        else if (does === 'bold') tr.addMark(from, to, tr.doc.type.schema.mark('bold'))
        else tr.replaceWith(from, to, text ? tr.doc.type.schema.text(text) : [])
      }
    })
    const [direct, accepted] = await bothWays(content, async (ada, begin) => {
      begin()
      edit(ada)
    })
    expect(accepted).toBe(direct)
  })
  await fc.assert(property, { seed: historySeed, numRuns: historyRuns })
})
