/** Concurrent replacements of a word in a linked text. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { defineMigration, defineSchema, defineSeed, type Fields, openChange } from '../../src/index.ts'
import { team } from '../revocable/users.ts'
import { EX, field } from './replicas.ts'

const about = ({ data }: Fields<{ data: typeof field }>) => data.node(`${EX}a`).text('about')

/** Ann and Ben have each set the text, and have not synced. */
function replaced(first: string, one: string, other: string) {
  const { ann, ben, sync } = team(defineSchema({ data: field }), (root) => about(root).set(first))
  ann.edit((root) => about(root).set(one))
  ben.edit((root) => about(root).set(other))
  function merged(): string {
    sync()
    return `${about(ann.doc.root)}`
  }
  return { ann, ben, merged }
}

test.each([
  ['100', '300', '150', ['300 150', '150 300']],
  ['100', '300', '300', ['300']],
  ['Bring teh cake now', 'Bring the cake now', 'Bring the cake soon', ['Bring the cake soon']],
  ['(1.00)', '(3.00)', '(1.50)', ['(3.00 1.50)', '(1.50 3.00)']],
  ['We drink red wine', 'We drink beer', 'We drink red juice', ['We drink beer juice']],
])('"%s" is replaced with both "%s" and "%s"', (first, one, other, results) => {
  expect(results).toContain(replaced(first, one, other).merged())
})

test('a seed and a migration keep their bytes, whose hashes are in their actors', () => {
  const schema = defineSchema({ data: field })
  const seed = defineSeed(schema, (root) => {
    for (const text of ['It is 100 now', 'It is 300 now']) about(root).set(text)
  })
  const migration = defineMigration({ name: 'raise', from: schema, to: schema }, (root) => about(root).set('It is 300'))
  const { ann } = team(schema, (root) => about(root).set('It is 100'))
  // Release 0.4 gave this name to the migration of a document in format 2.
  const stored = ann.doc.snapshot().with(0, 0x24)
  expect([seed.actor, openChange(migration.change(stored)).header.actor]).toEqual([
    'joinery:seed~Ppc4tZ_eQQxo4Cgz',
    'joinery:migration:raise~3WDRCm7InnKlE-6r',
  ])
})

test('undo takes the space away with the word, and redo brings both back', () => {
  const { ann, merged } = replaced('It is 100 now', 'It is 300 now', 'It is 150 now')
  const both = merged()
  ann.undo()
  expect(merged()).toBe('It is 150 now')
  ann.redo()
  expect(merged()).toBe(both)
})

test('an equal correction outlasts the undo of the other one, and is deleted with it', () => {
  const { ann, ben, merged } = replaced('teh cake now', 'the cake now', 'the cake soon')
  merged()
  ann.undo()
  expect(merged()).toBe('the cake soon')
  ann.redo()
  merged()
  ben.edit((root) => about(root).delete(0, 4))
  expect(merged()).toBe('cake soon')
})

test('two first edits of a string that was set whole do not double it', () => {
  const { ann, ben, sync } = team(defineSchema({ data: field }), ({ data }) => data.node(`${EX}a`).set('about', 'b'))
  ann.edit((root) => about(root).insert(0, 'a'))
  ben.edit((root) => about(root).append('c'))
  sync()
  expect(`${about(ann.doc.root)}`).toBe('abc')
})

test('users who both type beside the space leave one space', () => {
  const { ann, ben, merged } = replaced('100', '300', '150')
  const both = merged()
  ann.edit((root) => about(root).insert(3, 'a'))
  ben.edit((root) => about(root).insert(4, 'b'))
  expect(merged()).toBe(both.replace(' ', 'a b'))
})

test('an edit gives exactly the text that was asked for, whatever has merged before', async () => {
  const inserted = fc.string({ unit: fc.constantFrom(...'12a .'), maxLength: 3 })
  const edit = fc.record({ by: fc.nat(1), at: fc.nat(), count: fc.nat(3), inserted, how: fc.nat(2) })
  const property = fc.property(fc.array(edit, { maxLength: 20, size: 'max' }), (edits) => {
    const { ann, ben, merged } = replaced('a 100 a', 'a 300 a', 'a 150 a')
    for (const { by, at, count, inserted, how } of edits) {
      if (how === 0) merged()
      const user = by === 0 ? ann : ben
      const before = `${about(user.doc.root)}`
      const from = at % (before.length + 1)
      const to = Math.min(from + count, before.length)
      const wanted = before.slice(0, from) + inserted + before.slice(to)
      user.edit((root) => {
        if (how === 1) return about(root).set(wanted)
        about(root).delete(from, to - from)
        about(root).insert(from, inserted)
      })
      expect(`${about(user.doc.root)}`).toBe(wanted)
    }
    merged()
  })
  await fc.assert(property, { numRuns: 200 })
})

test('a text that gets a language keeps earlier and concurrent edits, also after undo', () => {
  const { ann, ben, sync } = team(defineSchema({ data: field }), (root) => about(root).set('A gide'))
  const value = () => ben.doc.root.data.node(`${EX}a`).get('about')
  ann.edit((root) => about(root).insert(2, 'field '))
  sync()
  ann.edit(({ data }) => data.node(`${EX}a`).set('about', { '@value': 'A field gide', '@language': 'en' }))
  ben.edit((root) => about(root).insert(9, 'u'))
  sync()
  expect(value()).toEqual({ '@value': 'A field guide', '@language': 'en' })
  ann.undo()
  sync()
  expect(value()).toBe('A field guide')
})
