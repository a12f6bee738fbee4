// Release test: many random histories.
// @vitest-environment jsdom
/** Ben edits after Ann's provisional changes, which then disappear. Each typed character is unique. */
import { type Actor, Doc, defineSchema, type RichNode, richText } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { historyRuns, historySeed } from '@joinery/testing'
import { Image } from '@tiptap/extension-image'
import { TaskItem, TaskList } from '@tiptap/extension-list'
import { TableKit } from '@tiptap/extension-table'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { standIns } from '../../../core/src/stand-in/stand-ins.ts'
import { makeDoc, setContent } from '../editor.ts'
import { type Command, commands, edit } from './commands.ts'
import { type BoundEditor, behind, createEditor, node, p, type Shared, settled, table, type } from './editors.ts'

type Action = (editor: BoundEditor) => void

const schema = defineSchema({ body: richText() })
/** Names order concurrent insertions, so they make each run the same. Later actors sort first. */
let drawn = 999_999_999
const drawActor = () => newActor(`device-${drawn--}`)
const load = (parts: readonly Uint8Array[], actor: Actor) => Doc.load(parts, { actor, schema, copies: true })
const list = (...items: string[]) => node('bulletList', ...items.map((item) => node('listItem', p(item))))

/** Opens an editor, and returns its changes and what it shows in the end. */
async function session(parts: readonly Uint8Array[], act?: Action) {
  const shared = load(parts, drawActor())
  const changes: Uint8Array[] = []
  shared.subscribe(({ bytes }) => bytes && changes.push(bytes.slice()))
  const editor = createEditor(shared as Shared, { extensions: [Image, TableKit, TaskList, TaskItem] })
  await settled()
  act?.(editor)
  const shown = { html: editor.getHTML(), text: editor.state.doc.textContent }
  editor.destroy()
  expect(editor.errors).toEqual([])
  return { changes, ...shown }
}

async function afterLoss(content: RichNode[], byAnn: Action, byBen: Action) {
  const first = makeDoc('first')
  setContent(first, content)
  const base = first.snapshot()
  const ann = await session([base], byAnn)
  const seen = await session([base, ...ann.changes], byBen)
  const unsaved = [...ann.changes, ...seen.changes].map((bytes, i) => ({ bytes, isLost: i < ann.changes.length }))
  const made = standIns(load([base, ...ann.changes, ...seen.changes], drawActor()), unsaved, drawActor().id)
  const sent = unsaved.flatMap(({ bytes, isLost }, i) => [...(made[i] ?? []), ...(isLost ? [] : [bytes])])
  const target = load([base, ...sent], drawActor())
  return {
    seen,
    saved: await session([target.snapshot()]),
    merged: await session([target.snapshot(), ...ann.changes]),
  }
}

const writing =
  (word: string, text: string): Action =>
  (editor) => {
    editor.commands.setTextSelection(behind(editor, word))
    for (const key of text) {
      if (key === '\n') editor.commands.enter()
      else type(editor, key)
    }
  }

test.each([
  ['a lost item', '\nA', 'B\nC', '<ul><li><p>one</p></li><li><p>B</p></li><li><p>C</p></li></ul>'],
  ['a lost paragraph after a list', '\n\nA', 'B\nC', '<ul><li><p>one</p></li></ul><p>B</p><p>C</p>'],
  ['own paragraphs after a lost one', '\n\nA', '\nB\nC', '<ul><li><p>one</p></li></ul><p>B</p><p>C</p>'],
])('saves typing in %s', async (_, anns, bens, html) => {
  const { saved } = await afterLoss([list('one'), p('end')], writing('one', anns), writing('A', bens))
  expect(saved.html).toBe(`${html}<p>end</p>`)
})

test('puts a new block after the text that a lost edit had deleted before it', async () => {
  const { saved } = await afterLoss(
    [p('one two'), p('end')],
    (editor) => editor.commands.deleteRange({ from: 4, to: 8 }),
    (editor) => editor.commands.insertContentAt(5, { type: 'horizontalRule' }),
  )
  expect(saved.html).toBe('<p>one two</p><hr><p>end</p>')
})

test('keeps lost text that arrives later out of the next new block', async () => {
  const addRule: Action = (editor) => editor.commands.insertContentAt(6, { type: 'horizontalRule' })
  const { merged } = await afterLoss([p('one'), p('end')], writing('one', 'A'), addRule)
  expect(merged.html).toBe('<p>oneA</p><hr><p>end</p>')
})

test.each([
  ['deleteColumn', 'addRowAfter'],
  ['deleteRow', 'addColumnAfter'],
] as const)('%s and its undo leave the table as it was after a lost %s', async (bens, anns) => {
  const inCell = (editor: BoundEditor) => editor.chain().setTextSelection(behind(editor, 'c'))
  const { saved } = await afterLoss(
    [p('top'), table(['a', 'b'], ['c', 'd']), p('end')],
    (editor) => inCell(editor)[anns]().run(),
    (editor) => {
      const undo = editor.shared.undoManager()
      inCell(editor)[bens]().run()
      undo.undo()
    },
  )
  expect([saved.text, saved.html.match(/<td/g)?.length]).toEqual(['topabcdend', 4])
})

test('keeps stored text out of a block that was inserted at a lost split', async () => {
  const addRule: Action = (editor) => editor.commands.insertContentAt(5, { type: 'horizontalRule' })
  const { saved, merged } = await afterLoss([p('onetwo')], writing('one', '\n'), addRule)
  for (const { html } of [saved, merged]) expect(html.replace('<p></p>', '')).toBe('<p>one</p><hr><p>two</p>')
})

test('saves typing in a paragraph that had replaced a stored rule', async () => {
  const replace: Action = (editor) => editor.commands.insertContentAt({ from: 5, to: 6 }, '<p>A</p>')
  const { saved } = await afterLoss([p('one'), { type: 'horizontalRule' }, p('end')], replace, writing('A', 'B'))
  expect(saved.html).toBe('<p>one</p><p>B</p><p>end</p>')
})

const start = [p('ab'), { type: 'image', attrs: { src: 'stored' } }, p('cd'), list('ef', 'gh'), node('heading', 'ij')]
const sorted = (text: string): string => [...text.replace(/[\sA-Z]/g, '')].sort().join('')
const play =
  (steps: readonly Command[], letters: string): Action =>
  (editor) => {
    for (const [i, step] of steps.entries()) {
      edit(editor, step, '')
      if (step.at % 3 > 0) type(editor, letters.charAt(i))
    }
  }

test.each([false, true])('keeps stored and own content; tables: %s', { timeout: 1_200_000 }, async (hasTables) => {
  const names = Object.keys(commands).filter((name) => hasTables || !/Table|Row|Column/.test(name))
  const does = fc.constantFrom('nothing', 'nothing', 'nothing', 'splitBlock', ...names)
  const step = fc.record({ does, at: fc.nat({ max: 200 }), size: fc.constantFrom(0, 0, 0, 0, 2, 6) })
  const steps = fc.array(step, { minLength: 1, maxLength: 6 })
  const content = [...start, ...(hasTables ? [table(['k', 'l'], ['m', 'n'])] : []), p('op')]
  const property = fc.property(steps, steps, async (anns, bens) => {
    const { seen, saved, merged } = await afterLoss(content, play(anns, 'ABCDEF'), play(bens, '123456'))
    const story = [seen, saved, merged].map(({ html }) => html).join('\n')
    const kept = [...sorted(seen.text)]
    expect([...saved.text], story).toEqual(expect.arrayContaining(kept))
    expect(merged.html, story).toBe(seen.html)
    if (seen.html.includes('stored')) expect(saved.html, story).toContain('stored')
  })
  await fc.assert(property, { numRuns: Math.ceil(historyRuns / 10), seed: historySeed })
})
