/** New blocks show where they were written, also beside blocks that are stored elsewhere than they show. */
import { expect, test } from 'vitest'
import { actorId, type Block, Doc, defineSchema, HybridClock, replicaId, richText } from '../../src/index.ts'
import type { MatchedWrite } from '../../src/internal.ts'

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
  ['p,a,,c,q', [0, 1, 3, 2, 4], 'P,a,c,,,q,Q'],
  ['o,p,a,,,q', [0, 1, 3, 4, 2, 5], 'O,p,,,x,a,q,Q'],
])('%s, in the order %j, can become %s', (texts, order, wanted) => {
  const doc = docWith(texts.split(',').map((text) => blockOf(text)))
  const moving: MatchedWrite = {
    match: { origins: order.map((i) => [i]), staying: new Set([0, 1, 2, order.length - 1]) },
  }
  doc.change(({ body }) =>
    body.replace(
      0,
      body.versions.length,
      order.map((i) => body.blocks()[i]!),
      moving,
    ),
  )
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
