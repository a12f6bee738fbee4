// Release test: its random histories are slow.
/** Marks inherit attributes from older ones, which must never change what their author sees. */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { makeDoc, meet } from '../editor.ts'

const stylesOf = ({ root }: ReturnType<typeof makeDoc>): unknown[] =>
  root.body
    .blocks()
    .flatMap(({ runs }) => runs.flatMap(({ text, marks }) => Array.from(text, () => marks.style ?? null)))

test('a mark shows as it was written, and undo restores what showed before', async () => {
  const style = fc.option(
    fc.dictionary(fc.constantFrom('font', 'size', 'color'), fc.nat(1), { minKeys: 1, noNullPrototype: true }),
  )
  const step = fc.tuple(fc.boolean(), fc.constantFrom('keep', 'meet', 'undo'), fc.nat(1), fc.nat(2), style)
  const property = fc.property(fc.array(step, { maxLength: 15, size: 'max' }), (steps) => {
    const [a, b] = [makeDoc('a'), makeDoc('b')]
    a.change(({ body }) => body.insert(0, 'word'))
    meet(a, b)
    const [first, second] = [a.undoManager({ groupMs: 0 }), b.undoManager({ groupMs: 0 })]
    for (const [isFirst, then, from, more, value] of steps) {
      const [doc, history] = isFirst ? [a, first] : [b, second]
      const [before, to] = [stylesOf(doc), from + more + 1]
      history.clear()
      doc.change(({ body }) => body.mark(from, to, 'style', value))
      expect(stylesOf(doc)).toEqual([...before].fill(value, from, to))
      if (then === 'meet') meet(a, b)
      if (then !== 'undo') continue
      history.undo()
      expect(stylesOf(doc)).toEqual(before)
    }
  })
  await fc.assert(property, { seed: historySeed, numRuns: historyRuns })
})
