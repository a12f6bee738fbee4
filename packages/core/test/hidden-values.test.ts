import { expect, test } from 'vitest'
import { hiddenValues } from '../src/hidden-values.ts'
import { Doc, defineSchema, list, lww, struct, text, tree } from '../src/index.ts'
import { newActor } from '../src/system.ts'

const hiddenIn = (doc: Pick<Doc, 'snapshot'>): string =>
  JSON.stringify(hiddenValues(Doc.load(doc.snapshot(), { actor: newActor('reader') })))

test('a deleted node is found at any depth, until it is purged', () => {
  const page = struct({ notes: tree(struct({ title: lww<string>() })) })
  const schema = defineSchema({ books: list(struct({ pages: tree(page) })) })
  const doc = new Doc({ schema, actor: newActor('ann'), incarnation: 'life' })
  doc.change(({ books }) => {
    const { notes } = books.create().pages.create(undefined, { id: 'page' })
    notes.create({ title: 'secret' }, { id: 'note' })
  })
  const notes = () => doc.root.books.get(0)?.pages.byId('page')?.notes
  expect(hiddenIn(doc)).toBe('[]')
  doc.change(() => notes()?.delete('note'))
  expect(hiddenIn(doc)).toContain('secret')
  doc.change(() => notes()?.purge('note'))
  expect(hiddenIn(doc)).not.toContain('secret')
})

test('of two fields with one name, the one that does not show is found', () => {
  const doc = new Doc({ actor: newActor('ann'), incarnation: 'life' })
  doc.change(() => {
    doc.field('cover', lww<string>()).set('first')
    doc.field('cover', text()).insert(0, 'second')
  })
  expect([doc.toJSON(), hiddenIn(doc)]).toEqual([{ cover: 'second' }, '["first"]'])
})
