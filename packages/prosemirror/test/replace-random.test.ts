// Release test: random histories take long.
/**
 * Pastes and replacements of the whole content, among many equal and empty blocks, which are the hardest to tell apart.
 */
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { Fragment, type Node, Slice } from 'prosemirror-model'
import { expect, test } from 'vitest'
import { Editor, makeDoc, nodes } from './editor.ts'

const textblock = fc
  .tuple(fc.constantFrom('paragraph', 'paragraph', 'heading'), fc.constantFrom('', '', 'a', 'b', 'c', 'ab'))
  .map(([type, text]) => nodes.node(type, null, text === '' ? [] : nodes.text(text)))
const some = (each: fc.Arbitrary<Node>) => fc.array(each, { minLength: 1, maxLength: 4 })
const quote = some(textblock).map((content) => nodes.node('blockquote', null, content))
const content = some(fc.oneof(textblock, textblock, textblock, quote, fc.constant(nodes.node('horizontal_rule'))))

const replacement = fc.record({
  how: fc.constantFrom('all', 'blocks', 'paste'),
  content,
  at: fc.nat(50),
  size: fc.nat(8),
})
const transactions = fc.array(fc.array(replacement, { minLength: 1, maxLength: 2 }), { maxLength: 8 })

const p = (text?: string): Node => nodes.node('paragraph', null, text ? nodes.text(text) : [])
const q = (...blocks: Node[]): Node => nodes.node('blockquote', null, blocks)
const rule = nodes.node('horizontal_rule')
const put = (how: 'all' | 'blocks' | 'paste', blocks: Node[], at = 0, size = 0) => ({ how, content: blocks, at, size })

/** Histories that chance finds once in thousands. */
const examples = [
  // A block moves behind one of several that share a slot.
  [
    [put('all', [q(p()), rule])],
    [put('paste', [q(p('a'), p(), p('ab')), p()])],
    [put('all', [p(), q(p('a'), p('ab'), p()), p()])],
  ],
  // A block goes before a first one that was moved.
  [
    [put('all', [q(p()), p()])],
    [put('paste', [rule, q(p())])],
    [put('blocks', [q(p()), p()], 50, 1)],
    [put('paste', [p()], 0, 3)],
    [put('all', [p()])],
    [put('all', [p('ab'), p(), p()])],
  ],
  // Empty blocks are added behind an empty one.
  [
    [put('blocks', [rule], 9)],
    [put('all', [rule, q(p())]), put('paste', [q(p(), p('b'), p())], 6, 2)],
    [put('blocks', [p()], 38), put('blocks', [p('c'), rule, rule], 1, 4)],
  ],
]

test('what is stored is what the user has made', async () => {
  const property = fc.property(transactions, async (history) => {
    const editor = await new Editor(makeDoc('a')).ready()
    for (const replacements of history) {
      const { tr } = editor.state
      for (const { how, content: blocks, at, size } of replacements) {
        const end = tr.doc.content.size
        const [from, to] = how === 'all' ? [0, end] : [at % end, Math.min(end, (at % end) + size)]
        if (how === 'paste') tr.replaceRange(from, to, Slice.maxOpen(Fragment.from(blocks)))
        else tr.replaceWith(from, to, blocks)
      }
      editor.view.dispatch(tr)
      await editor.ready()
      const stored = nodes.nodeFromJSON(editor.doc.root.body.toJSON())
      expect([`${stored}`, `${editor.state.doc}`], `from ${tr.before}`).toEqual([`${tr.doc}`, `${tr.doc}`])
    }
    editor.close()
  })
  await fc.assert(property, {
    seed: historySeed,
    numRuns: 5 * historyRuns,
    examples: examples.map((history) => [history]),
  })
})
