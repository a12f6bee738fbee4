/** How consoles and reactive frameworks see documents, fields and records. */
import { inspect } from 'node:util'
import { expect, it } from 'vitest'
import { list, lww, struct } from '../../src/index.ts'
import { documentOf, subjects } from './subjects.ts'

function board() {
  const doc = documentOf(list(struct({ title: lww<string>() })), 'ann')
  return { doc, card: doc.change(({ value }) => value.create({ title: 'Soup' }), { result: true }) }
}

it.each(subjects)('$name prints its data, and is no plain object to Vue', ({ spec, fill }) => {
  const doc = documentOf(spec, 'ann')
  doc.change(({ value }) => fill(value))
  for (const held of [doc, doc.root, doc.root.value] as { toJSON(): unknown }[]) {
    expect(inspect(held).replace(/^\w+ /, '')).toBe(inspect(held.toJSON()))
    expect(Object.prototype.toString.call(held)).not.toBe('[object Object]')
    expect(Object.keys(held)).toEqual([])
  }
})

it('prints the type, and keeps to the depth that was asked for', () => {
  const { doc, card } = board()
  expect(inspect({ title: card.title })).toBe("{ title: LwwRegister 'Soup' }")
  expect(inspect(doc, { depth: 1 })).toBe('Doc { value: [ [Object] ] }')
})

it('a record works behind a proxy', () => {
  const { doc, card } = board()
  const proxy = new Proxy(card, {})
  doc.change(() => proxy.title.set('Bread'))
  expect([proxy.id, proxy.toJSON()]).toEqual([card.id, { title: 'Bread' }])
})
