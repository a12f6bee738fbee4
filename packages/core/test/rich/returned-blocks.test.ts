import { expect, test } from 'vitest'
import { Doc, defineSchema, type RichTextOptions, richText } from '../../src/index.ts'
import { newActor } from '../../src/system.ts'

function page(options?: RichTextOptions) {
  const doc = new Doc({ schema: defineSchema({ body: richText(options) }), actor: newActor('ann'), incarnation: 'one' })
  doc.change(({ body }) => body.insert(0, 'one\ntwo', { strong: true }))
  return doc
}

function overwrite(value: unknown): void {
  if (typeof value !== 'object' || value === null) return
  for (const member of Object.values(value)) overwrite(member)
  Object.assign(value, Array.isArray(value) ? { length: 0 } : { text: 'changed', type: 'changed' })
}

test('a caller may modify the blocks that it gets, which does not affect the document', () => {
  const doc = page()
  doc.change(({ body }) => {
    body.embed(1, { type: 'image', attrs: { src: 'a.png' } })
    body.setBlocks(0, 1, { type: 'heading', attrs: { level: 2 } })
    body.wrap(0, 1, { type: 'blockquote' })
  })
  const { body } = doc.root
  const before = structuredClone(body.blocks())
  overwrite([body.blocks(), body.slice(0, 1), body.toJSON()])
  expect(body.blocks()).toEqual(before)
})

test.each([
  ['overlaps', ['strong']],
  ['ends', ['comment/1', 'strong']],
] as const)('removing a mark of the kind "%s" by its type leaves %j', (comment, left) => {
  const doc = page({ marks: { comment } })
  doc.change(({ body }) => {
    for (const name of ['comment', 'comment/1']) body.mark(0, 3, name)
    body.mark(0, 3, 'comment', null)
  })
  expect(Object.keys(doc.root.body.blocks()[0]?.runs[0]?.marks ?? {}).sort()).toEqual(left)
})
