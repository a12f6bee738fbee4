/**
 * Random histories of rich text: replicas agree with each other and with a fresh one, nothing that was typed is lost,
 * and what was set is there.
 */

import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Doc, defineSchema, type RichNode, type RichText, richText } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const schema = defineSchema({ body: richText({ marks: { comment: 'overlaps' } }) })
const open = (name: string) => new Doc({ schema, actor: testActor(name), incarnation: INCARNATION })
type TestDoc = ReturnType<typeof open>

const words = fc.stringMatching(/^[ab😀]{1,4}$/u)
const marks = fc.subarray(['bold', 'italic', 'link'], { maxLength: 2 })
const run = fc.record({ words, marks }).map(
  ({ words: text, marks: names }): RichNode => ({
    type: 'text',
    text,
    ...(names.length > 0 && {
      marks: names.sort().map((type) => (type === 'link' ? { type, attrs: { href: 'u' } } : { type })),
    }),
  }),
)
const image: RichNode = { type: 'image', attrs: { src: 'x' } }
const head = fc.constantFrom<RichNode>(
  { type: 'paragraph' },
  { type: 'paragraph' },
  { type: 'heading', attrs: { level: 2 } },
  { type: 'code' },
)
const block = fc
  .tuple(
    head,
    fc.array(fc.oneof({ weight: 5, arbitrary: run }, { weight: 1, arbitrary: fc.constant(image) }), { maxLength: 3 }),
  )
  .map(([node, content]): RichNode => ({ ...node, ...(content.length > 0 && { content: joined(content) }) }))
const { node: anyNode } = fc.letrec<{ node: RichNode }>((tie) => ({
  node: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    { weight: 4, arbitrary: block },
    {
      weight: 1,
      arbitrary: fc
        .tuple(
          fc.constantFrom('quote', 'bullet_list', 'list_item'),
          fc.array(tie('node'), { minLength: 1, maxLength: 3 }),
        )
        .map(([type, content]): RichNode => ({ type, content })),
    },
  ),
}))
const trees = fc.array(anyNode, { minLength: 1, maxLength: 5 })

/** Neighbours with the same marks are one text. */
function joined(nodes: readonly RichNode[]): RichNode[] {
  const result: RichNode[] = []
  for (const node of nodes) {
    const last = result.at(-1)
    if (last?.type === 'text' && node.type === 'text' && JSON.stringify(last.marks) === JSON.stringify(node.marks)) {
      result[result.length - 1] = { ...last, text: `${last.text}${node.text}` }
    } else result.push(node)
  }
  return result
}

test('what was set is there, whatever was there before, and is not written again', async () => {
  await fc.assert(
    fc.property(fc.array(trees, { minLength: 1, maxLength: 4 }), (contents) => {
      const doc = open('a')
      for (const content of contents) {
        doc.change(({ body }) => body.set({ content }))
        expect(doc.root.body.toJSON().content).toEqual(content)
        expect(doc.change(({ body }) => body.set({ content }))).toBeUndefined()
      }
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

const step = fc.record({
  who: fc.nat({ max: 2 }),
  does: fc.constantFrom(
    ...(['type', 'type', 'type', 'enter', 'delete', 'mark', 'unmark', 'heading', 'wrap', 'unwrap'] as const),
    ...(['remove', 'move', 'set', 'undo', 'redo', 'meet', 'meet'] as const),
  ),
  at: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
  size: fc.nat({ max: 4 }),
  content: trees,
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

const unitsOf = (body: RichText): string[] =>
  body.blocks().flatMap(({ runs: parts }) => parts.flatMap(({ text }) => [...text]))

function edit(body: RichText, { does, at, size, content }: Step, typed: string): void {
  const from = Math.floor(at * (body.length + 1))
  const to = Math.min(body.length, from + size)
  if (does === 'type') body.insert(from, typed)
  if (does === 'enter') body.insert(from, '\n')
  if (does === 'delete') body.delete(from, to - from)
  if (does === 'mark') body.mark(from, to, 'bold')
  if (does === 'unmark') body.mark(from, to, 'bold', null)
  if (does === 'heading') body.setBlocks(from, to, { type: 'heading', attrs: { level: size } })
  if (does === 'wrap') body.wrap(from, to, { type: 'bullet_list' }, { type: 'list_item' })
  if (does === 'unwrap') body.unwrap(from, to, 2)
  if (does === 'remove') body.deleteBlocks(from, to)
  if (does === 'set') body.set({ content })
  if (does === 'move') {
    const { content: nodes } = body.toJSON()
    const moved = nodes[Math.floor(at * nodes.length)] as RichNode
    const rest = nodes.filter((node) => node !== moved)
    body.set({ content: [...rest.slice(0, size), moved, ...rest.slice(size)] })
  }
}

test('replicas agree, with a fresh one too, and lose nothing that nobody deleted', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
      const docs = ['a', 'b', 'c'].map(open)
      const undos = docs.map((doc) => doc.undoManager())
      const typed = new Map<string, boolean>()
      for (const [i, each] of steps.entries()) {
        const doc = docs[each.who] as TestDoc
        const before = unitsOf(doc.root.body)
        if (each.does === 'meet') doc.apply((docs[(each.who + 1) % 3] as TestDoc).snapshot())
        else if (each.does === 'undo') undos[each.who]?.undo()
        else if (each.does === 'redo') undos[each.who]?.redo()
        else {
          const letter = String.fromCodePoint(0x4e00 + i)
          try {
            doc.change(({ body }) => edit(body, each, letter))
          } catch (error) {
            // Positions inside a surrogate pair.
            expect((error as Error).message).toMatch('surrogate pair')
          }
          if (each.does === 'type') typed.set(letter, true)
        }
        const after = new Set(unitsOf(doc.root.body))
        for (const unit of before) if (!after.has(unit)) typed.set(unit, false)
        const shown = unitsOf(doc.root.body).sort()
        expect(shown, 'all of the text shows, once').toEqual([...rawText(doc)].sort())
      }
      for (const doc of [...docs, ...docs]) for (const other of docs) doc.apply(other.snapshot())
      const trees_ = docs.map(({ root }) => root.body.toJSON())
      const fresh = open('d')
      fresh.apply((docs[0] as TestDoc).snapshot())
      for (const tree of trees_) expect(tree).toEqual(fresh.root.body.toJSON())
      if (steps.every(({ does }) => does !== 'undo' && does !== 'redo')) {
        const left = new Set(unitsOf(fresh.root.body))
        for (const [letter, isKept] of typed) if (isKept) expect(left).toContain(letter)
      }
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

/** The stored text, as a document without a schema has it. */
function rawText(doc: TestDoc): string {
  const plain = new Doc({ actor: testActor('raw'), incarnation: INCARNATION })
  plain.apply(doc.snapshot())
  const stored = (plain.toJSON() as { body?: { text?: string } }).body?.text ?? ''
  return stored.replaceAll('\n', '')
}
