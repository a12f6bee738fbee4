/** New blocks show where they were written, also beside blocks that are stored elsewhere than they show. */
import { expect, test } from 'vitest'
import { actorId, type Block, Doc, defineSchema, HybridClock, replicaId, richText } from '../../src/index.ts'
import type { PlannedWrite } from '../../src/internal.ts'

const blockOf = (text: string, inside: Block['inside'] = []): Block => ({
  type: 'paragraph',
  inside,
  runs: text === '' ? [] : [{ text, marks: {} }],
})

function docWith(blocks: readonly Block[]) {
  const actor = { id: actorId(replicaId('ann'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
  const doc = new Doc({ schema: defineSchema({ body: richText() }), actor, incarnation: 'one' })
  doc.change(({ body }) => body.replace(0, 1, blocks))
  return doc
}

test.each([
  ['p,a,,c,q', { first: 2, blocks: [3] }, 'P,a,c,,,q,Q'],
  ['o,p,a,,,q', { first: 2, blocks: [3, 4] }, 'O,p,,,x,a,q,Q'],
])('%s, moved by %j, can become %s', (texts, move, wanted) => {
  const doc = docWith(texts.split(',').map((text) => blockOf(text)))
  const moving: PlannedWrite = { plan: { gaps: [], moves: [move] } }
  doc.change(({ body }) => body.replace(0, body.versions.length, [], moving))
  const blocks = wanted.split(',').map((text) => blockOf(text))
  doc.change(({ body }) => body.replace(0, body.versions.length, blocks))
  expect(`${doc.root.body}`.split('\n').join()).toBe(wanted)
})

test('rows that are added behind deleted text get containers of their own', () => {
  const rowIn = (table: Block['inside'][0]) => [table, { type: 'table_row', ref: {} }, { type: 'table_cell', ref: {} }]
  const doc = docWith([blockOf('top'), blockOf('ab', rowIn({ type: 'table', ref: {} }))])
  doc.change(({ body }) => {
    body.delete(body.length - 1, 1)
    for (const at of [2, 3]) body.replace(at, at, [blockOf('new', rowIn(body.blocks()[1]!.inside[0]!))])
  })
  expect(new Set(doc.root.body.slice(1, 4).map(({ inside }) => inside[1]?.ref)).size).toBe(3)
})
