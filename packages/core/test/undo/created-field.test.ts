/** Undo of the first edit of a map's value, after somebody else has added to it. */
import { expect, test } from 'vitest'
import { defineSchema, list, orMap, orSet, richText, text } from '../../src/index.ts'
import { pair, sync } from './people.ts'

const schema = defineSchema({
  text: orMap(text()),
  rich: orMap(richText()),
  list: orMap(list<string>()),
  set: orMap(orSet<string>()),
})
type Root = ReturnType<typeof pair<typeof schema.fields>>[0]['doc']['root']

const kinds: Record<string, [add: (root: Root, word: string) => unknown, read: (root: Root) => string]> = {
  text: [({ text }, word) => text.open('k').append(word), ({ text }) => `${text.get('k')}`],
  'rich text': [({ rich }, word) => rich.open('k').insert(0, word), ({ rich }) => `${rich.get('k')}`],
  list: [({ list }, word) => list.open('k').push(word), ({ list }) => `${list.get('k')?.toJSON()}`],
  set: [({ set }, word) => set.open('k').add(word), ({ set }) => `${set.get('k')?.toJSON()}`],
}

test.each(Object.entries(kinds))('%s: her part goes and returns, and his stays', (_, [add, read]) => {
  const [ann, ben] = pair(schema)
  ann.doc.change((root) => add(root, 'hers'))
  sync(ann, ben)
  ben.doc.change((root) => add(root, 'his'))
  sync(ann, ben)
  const both = read(ann.doc.root)
  ann.undo.undo()
  sync(ann, ben)
  expect(read(ben.doc.root).trim()).toBe('his')
  ann.undo.redo()
  sync(ann, ben)
  expect(read(ben.doc.root)).toBe(both)
})
