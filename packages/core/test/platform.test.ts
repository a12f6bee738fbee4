/** Values from another realm, and the limits of engines. */
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { Doc, defineSchema, list, lww } from '../src/index.ts'
import { testActor } from './fuzz/actors.ts'

it('loads bytes that another realm made', () => {
  const schema = defineSchema({ title: lww<string>() })
  const doc = new Doc({ schema, incarnation: 'first', actor: testActor('a') })
  doc.change(({ title }) => title.set('x'))
  const bytes = runInNewContext('Uint8Array.from(bytes)', { bytes: [...doc.snapshot()] }) as Uint8Array
  expect(bytes instanceof Uint8Array).toBe(false)
  expect(Doc.load(bytes, { schema, actor: testActor('b') }).toJSON()).toEqual({ title: 'x' })
  expect(Doc.load([bytes], { schema, actor: testActor('b') }).toJSON()).toEqual({ title: 'x' })
})

it('accepts as many elements as an engine allows arguments, and any number in an array', () => {
  const doc = new Doc({ schema: defineSchema({ items: list<number>() }), incarnation: 'first', actor: testActor('a') })
  const many = Array.from({ length: 100_000 }, (_, i) => i)
  doc.change(({ items }) => items.push(...many))
  doc.change(({ items }) => items.insertAll(0, [...many, ...many, ...many]))
  doc.change(({ items }) => items.insertAllAfter(items.idAt(0), many))
  expect(doc.root.items.length).toBe(500_000)
  expect([doc.root.items.get(1), doc.root.items.get(100_001)]).toEqual([0, 1])
})
