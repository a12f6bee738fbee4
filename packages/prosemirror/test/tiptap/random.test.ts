// Release test: its random histories are slow.
// @vitest-environment jsdom
/**
 * Random commands in TipTap editors with different extensions. Each typed character is unique, so none is lost
 * unnoticed.
 */
import { suggestions } from '@joinery/core/suggestions'
import { historyRuns, historySeed } from '@joinery/testing'
import { Image } from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import { UniqueID } from '@tiptap/extension-unique-id'
import { CharacterCount } from '@tiptap/extensions'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { isSuggesting, toggleSuggesting } from '../../src/suggestions.ts'
import { makeDoc, meet, setContent } from '../editor.ts'
import { commands, edit } from './commands.ts'
import {
  type BoundEditor,
  Callout,
  createEditor,
  exchange,
  node,
  p,
  type Setup,
  settled,
  table,
  withTop,
} from './editors.ts'

const rich = [TableKit, TaskList, TaskItem, Image, Callout]
const setups = {
  rich: { extensions: rich },
  ids: { extensions: [...rich, UniqueID.configure({ types: ['paragraph', 'listItem'] })] },
  limited: { extensions: [TableKit, Image.configure({ inline: true }), CharacterCount.configure({ limit: 24 })] },
  titled: {
    ...withTop({ content: 'heading block*' }, ...rich),
    kit: { document: false, trailingNode: { node: 'paragraph' } },
  },
  older: { kit: { heading: false, blockquote: false, bold: false } },
} satisfies Record<string, Setup>
type Name = keyof typeof setups

const step = fc.record({
  who: fc.nat({ max: 2 }),
  does: fc.oneof(
    fc.constantFrom('type', 'type', 'type', 'receive', 'receive', 'receive', 'undo', 'suggest', 'accept'),
    fc.constantFrom(...Object.keys(commands)),
  ),
  at: fc.nat({ max: 200 }),
  size: fc.constantFrom(0, 0, 0, 1, 3, 7),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

const start = [
  p('ab', { type: 'image', attrs: { src: 'b.png' } }, 'cd'),
  node('bulletList', node('listItem', p('ef')), node('listItem', p('gh'))),
  table(['ij', 'kl'], ['mn', '']),
  node('heading', 'op'),
]

const letters = (text: string): string => text.replace(/\P{L}/gu, '')
const shown = ({ state }: BoundEditor): string => letters(state.doc.textContent)
const stored = ({ shared }: BoundEditor): string =>
  letters(
    shared.root.body
      .blocks()
      .flatMap(({ runs }) => runs.map(({ text }) => text))
      .join(''),
  )

/** An editor's nodes, marks and text, without the paragraph that TipTap keeps at the end. */
const outline = ({ state }: BoundEditor): string => `${state.doc}`.replace(/(, paragraph)+\)$/, ')')

async function expectLikeFresh(editor: BoundEditor, name: Name): Promise<void> {
  const copy = makeDoc('fresh')
  copy.apply(editor.shared.snapshot())
  const fresh = createEditor(copy, setups[name])
  await settled()
  const [expected, text] = [outline(fresh), stored(fresh)]
  fresh.destroy()
  expect(outline(editor)).toBe(expected)
  expect(text).toBe(stored(editor))
}

async function play(editors: readonly BoundEditor[], steps: readonly Step[]): Promise<void> {
  const undos = editors.map(({ shared }) => shared.undoManager({ groupMs: 0 }))
  const [written, deleted] = [new Set<string>(), new Set<string>()]
  for (const [i, each] of steps.entries()) {
    const { who, does } = each
    const editor = editors[who] as BoundEditor
    const before = shown(editor)
    if (does === 'receive') editor.shared.apply((editors[(who + 1) % 3] as BoundEditor).shared.snapshot())
    else if (does === 'undo') undos[who]?.undo()
    else if (does === 'suggest') toggleSuggesting(editor.state, editor.view.dispatch)
    else if (does === 'accept') editor.shared.change(({ body }) => suggestions(body).accept())
    else edit(editor, each, String.fromCodePoint(0x4e00 + i))
    const intended = shown(editor)
    await settled()
    expect(editor.errors).toEqual([])
    expect(shown(editor)).toBe(stored(editor))
    if (!isSuggesting(editor.state)) expect(shown(editor)).toBe(intended)
    if (does !== 'receive') for (const letter of before) if (!intended.includes(letter)) deleted.add(letter)
    for (const letter of before + shown(editor)) written.add(letter)
  }
  await exchange(...editors)
  const text = stored(editors[0] as BoundEditor)
  expect([...written].filter((letter) => !deleted.has(letter) && !text.includes(letter))).toEqual([])
}

test('only commands delete characters, and every editor equals a fresh one', async () => {
  const names = fc.array(fc.constantFrom(...(Object.keys(setups) as Name[])), { minLength: 3, maxLength: 3 })
  const steps = fc.array(step, { maxLength: 30, size: 'max' })
  await fc.assert(
    fc.property(names, fc.boolean(), steps, async (chosen, isNew, history) => {
      const docs = ['a', 'b', 'c'].map(makeDoc)
      if (!isNew) setContent(docs[0] as (typeof docs)[0], start)
      meet(...docs)
      const editors = docs.map((doc, i) => createEditor(doc, setups[chosen[i] as Name]))
      try {
        await Promise.all(editors.map((editor) => new Promise((resolve) => editor.on('create', resolve))))
        await play(editors, history)
        for (const [i, editor] of editors.entries()) await expectLikeFresh(editor, chosen[i] as Name)
      } finally {
        for (const editor of editors) editor.destroy()
      }
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})
