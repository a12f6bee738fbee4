/** Undo of a record's creation, while somebody else edits the record. */
import { describe, expect, test } from 'vitest'
import { defineSchema, graph, lww, orMap, struct, text, tree } from '../../src/index.ts'
import { pair, sync } from './people.ts'

const card = struct({ name: lww<string>(), notes: text() })
const schema = defineSchema({ map: orMap(card), graph: graph({ node: card }), tree: tree(card) })

const kinds = {
  map: [({ map }, values) => map.set('k', values), ({ map }) => map.get('k')],
  graph: [({ graph }, values) => graph.create(values, { id: 'k' }), ({ graph }) => graph.get('k')],
  tree: [({ tree }, values) => tree.create(values, { id: 'k' }), ({ tree }) => tree.byId('k')],
}

const MORE = [{}, { notes: 'first' }]

describe.each(Object.entries(kinds))('in a %s', (_, [create, find]) => {
  const read = ({ doc }) => find(doc.root) && [find(doc.root).name.value, `${find(doc.root).notes}`]

  test.each(MORE)('a concurrent edit keeps the whole record (%j)', (more) => {
    const [ann, ben] = pair(schema)
    ann.doc.change((root) => create(root, { name: 'Plan', ...more }))
    sync(ann, ben)
    ann.undo.undo()
    expect(read(ann)).toBeUndefined()
    ben.doc.change((root) => find(root).notes.append(' second'))
    sync(ann, ben)
    const whole = ['Plan', `${more.notes ?? ''} second`]
    expect(read(ben)).toEqual(whole)
    ann.undo.redo()
    expect(read(ann)).toEqual(whole)
  })
})
