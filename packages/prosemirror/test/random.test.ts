// Integration test: many random inputs.
/**
 * Random commands of real editor packages on several editors: all show the same, as does a fresh one, and the schema
 * holds.
 */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Editor, makeDoc, meet } from './editor.ts'
import { expectSame, step, take } from './random-edits.ts'

test('all editors show what the document has', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
      const docs = ['a', 'b', 'c'].map(makeDoc)
      const editors = await Promise.all(docs.map((doc) => new Editor(doc).ready()))
      for (const each of steps) {
        const editor = editors[each.who] as Editor
        if (each.does === 'meet') editor.doc.apply((docs[(each.who + 1) % 3] as (typeof docs)[0]).snapshot())
        else take(editor, each)
        await expectSame(editor)
      }
      meet(...docs, ...docs)
      for (const editor of editors) await expectSame(editor)
      for (const { state } of editors) expect(state.doc.toJSON()).toEqual(editors[0]?.state.doc.toJSON())
      for (const editor of editors) editor.close()
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

test('the stored text is exactly what the commands of one user have made', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), async (steps) => {
      const editor = await new Editor(makeDoc('a')).ready()
      for (const each of steps.filter(({ does }) => does !== 'meet')) {
        take(editor, each)
        await expectSame(editor)
      }
      expect(editor.touched).toBe(0)
      editor.close()
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})
