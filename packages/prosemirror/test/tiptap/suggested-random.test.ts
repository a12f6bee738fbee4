// Release test: its random histories are slow.
// @vitest-environment jsdom

/** Random sequences of suggestions by one person. `suggestAndAccept` checks that they leave the text as it is. */
import { historyRuns, historySeed } from '@joinery/testing'
import type { Editor } from '@tiptap/core'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { behind, node, p, table } from './editors.ts'
import { type EditName, editDirectly, edits, type Sequence, suggestAndAccept } from './suggesting.ts'

const parameters = { seed: historySeed, numRuns: Math.ceil(historyRuns / 2) }

const list = node('bulletList', node('listItem', p('one')), node('listItem', p('word')))
const surroundings = [
  p('word'),
  list,
  node('bulletList', node('listItem', p('outer'), list)),
  node('taskList', node('taskItem', p('word')), node('taskItem', p('two'))),
  node('blockquote', p('word')),
  table(['word', 'b'], ['c', 'd']),
]

interface Choices {
  readonly around: typeof surroundings
  /** Selections in "word". */
  readonly ranges: readonly (readonly [from: number, to: number])[]
  readonly names: readonly EditName[]
}

const sequences = ({ around, ranges, names }: Choices): fc.Arbitrary<Sequence> =>
  fc
    .tuple(
      fc.constantFrom(...around),
      fc.constantFrom(...ranges),
      fc.array(fc.constantFrom(...names), { minLength: 2, maxLength: 5 }),
    )
    .map(([middle, [from, to], steps]) => ({
      content: [p('top'), middle, p('end')],
      select(editor: Editor) {
        const start = behind(editor, 'word') - 'word'.length
        return { from: start + from, to: start + to }
      },
      steps,
    }))

/** The effect of these commands does not depend on suggestions that the editor only marks. */
test.each<[string, Choices]>([
  [
    'formatting',
    {
      around: [p('word')],
      ranges: [
        [0, 4],
        [1, 3],
      ],
      names: ['bold', 'red', 'blue', 'large', 'h1', 'h2', 'centre'],
    },
  ],
  [
    'writing',
    {
      around: surroundings,
      ranges: [
        [2, 2],
        [4, 4],
      ],
      names: ['type', 'enter', 'paste', 'bold', 'red'],
    },
  ],
])('accepted %s equals direct editing', async (_, choices) => {
  const property = fc.property(sequences(choices), async (sequence) => {
    const { accepted, refusedAt } = await suggestAndAccept(sequence)
    expect(accepted).toBe(await editDirectly({ ...sequence, steps: sequence.steps.slice(0, refusedAt) }))
  })
  await fc.assert(property, parameters)
})

test('any commands leave the text as it is, and give a valid document when accepted', async () => {
  const names = Object.keys(edits) as EditName[]
  const ranges = [
    [0, 0],
    [2, 2],
    [4, 4],
    [0, 4],
  ] as const
  const property = fc.property(sequences({ around: surroundings, ranges, names }), async (sequence) => {
    await suggestAndAccept(sequence)
  })
  await fc.assert(property, parameters)
})
