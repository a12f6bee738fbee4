import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { wordChanges } from '../../src/diff/words.ts'
import { Doc, defineSchema, richText } from '../../src/index.ts'
import { newActor } from '../../src/system.ts'

const unit = fc.constantFrom('one ', 'two ', 'six', '1.5', '电', '😀', '😁', ' ', '\n', '\n')
const paragraph = (text: string) => ({ type: 'paragraph', content: text ? [{ type: 'text', text }] : [] })

test('set() ends with each of several similar texts, and undo returns to each', async () => {
  const texts = fc.array(fc.string({ unit, minLength: 4, maxLength: 20, size: 'max' }), { maxLength: 5 })
  await fc.assert(
    fc.property(texts, (all) => {
      const doc = new Doc({ schema: defineSchema({ body: richText() }), actor: newActor('a'), incarnation: 'test' })
      const undo = doc.undoManager({ groupMs: 0 })
      const distinct = [...new Set(all)]
      for (const text of distinct) {
        doc.change(({ body }) => body.set({ content: text.split('\n').map(paragraph) }))
        expect(`${doc.root.body}`).toBe(text)
      }
      for (const text of distinct.reverse().slice(1)) {
        undo.undo()
        expect(`${doc.root.body}`).toBe(text)
      }
    }),
    { seed: historySeed, numRuns: 5 * historyRuns },
  )
})

test('an unrelated sentence is replaced whole, although it shares a word', () => {
  const [old, inserted] = ['Boats leave the harbour', 'Nobody ordered the soup']
  expect(wordChanges(old, inserted)).toEqual([{ at: 0, count: old.length, inserted }])
})
