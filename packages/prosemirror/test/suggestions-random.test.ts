// Integration test: many random histories.
/** Random commands on editors of which some suggest: that changes no text, and all show the same. */
import { suggestions } from '@joinery/core/suggestions'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { suggestionsPlugin } from '../src/suggestions.ts'
import { Editor, makeDoc, meet, nodes } from './editor.ts'
import { expectSame, step, take } from './random-edits.ts'

const shown = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** The block that is left is the other one for the text than for the editor. */
const removed = ['copyLast', 'heading', 'remove'].map((does) => ({ who: 1, does, at: 0, size: 3, text: 'a' }))
/** Suggestions in a line that a rule replaces. */
const replaced = [['type'], ['heading'], ['type', 'numbers']].map((suggested): [typeof removed] => [
  ['rule', ...suggested].map((does, i) => ({ who: Math.min(i, 1), does, at: 0, size: 0, text: 'a' })),
])
/** Suggestions for a first line that another user's first key hides. */
const hidden = ['quote', 'type', 'type', 'rule'].map((does, i) => ({
  who: i === 2 ? 0 : 2,
  does,
  at: 0,
  size: 0,
  text: 'a',
}))

test('edits of who suggests change nothing until they are accepted', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
      const docs = ['a', 'b', 'c'].map(makeDoc)
      const editors = await Promise.all(
        docs.map((doc, i) => new Editor(doc, nodes, [suggestionsPlugin(doc, { by: `${i}`, isOn: i > 0 })]).ready()),
      )
      for (const each of steps) {
        const editor = editors[each.who] as Editor
        if (each.does === 'meet') editor.doc.apply((docs[(each.who + 1) % 3] as (typeof docs)[0]).snapshot())
        else {
          const before = editor.doc.root.body.toJSON()
          take(editor, each)
          await shown()
          if (each.who > 0) expect(editor.doc.root.body.toJSON()).toEqual(before)
        }
        await shown()
        await expectSame(editor)
      }
      meet(...docs, ...docs)
      await shown()
      for (const editor of editors) await expectSame(editor)
      const [{ root }] = docs as [(typeof docs)[0]]
      const [accepted, rejected] = [suggestions(root.body).toJSON(), root.body.toJSON()]
      docs[0]?.change(({ body }) => suggestions(body).accept())
      docs[1]?.change(({ body }) => suggestions(body).reject())
      expect(root.body.toJSON()).toEqual(accepted)
      expect(docs[1]?.root.body.toJSON()).toEqual(rejected)
      await shown()
      for (const editor of editors) await expectSame(editor)
      for (const editor of editors) editor.close()
    }),
    { seed: historySeed, numRuns: historyRuns, examples: [[removed], [hidden], ...replaced] },
  )
})
