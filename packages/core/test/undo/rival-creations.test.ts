/** Two users create a record under one id. Once one of them has undone that, the values of the other show. */
import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { defineSchema, dwFlag, ewFlag, graph, json, lww, mvRegister, orMap, struct, tree } from '../../src/index.ts'
import { pair, sync } from './people.ts'

const inner = struct({ name: lww<string>() })
const card = struct({
  name: lww<string>(),
  choice: mvRegister<string>(),
  enabled: ewFlag(),
  allowed: dwFlag(),
  inner,
  plain: orMap(),
  records: orMap(inner),
  outline: tree(inner),
  data: json(),
})
const schema = defineSchema({ map: orMap(card), graph: graph({ node: card }), tree: tree(card) })

/** Ann's flags are those that would win. */
const valuesOf = (name: 'Ann' | 'Ben') => ({
  name,
  choice: [name],
  enabled: name === 'Ann',
  allowed: name !== 'Ann',
  inner: { name },
  plain: { name },
  records: { a: { name } },
  outline: [{ id: 'a', name, children: [] }],
  data: { name, inner: { name } },
})

const kinds = {
  map: ({ map }, values) => map.set('a', values),
  graph: ({ graph }, values) => graph.create(values, { id: 'a' }),
  tree: ({ tree }, values, parent) => tree.create(values, { id: 'a', parent }),
}

const LATER = { timeMicros: 1_700_000_001_000_000 }

test.each(Object.entries(kinds))('in a %s, an undone creation replaces nothing of a concurrent one', (_, create) => {
  for (let seed = historySeed; seed < historySeed + historyRuns; seed += 1) {
    const { below } = seededRandom(seed)
    const [ann, ben] = pair(schema)
    const sometimes = (action: () => unknown) => below(2) === 0 && action()
    ann.doc.change(({ tree }) => tree.create({}, { id: 'folder' }))
    sync(ann, ben)
    const [later, hers] = [below(4) > 0 ? ann : ben, below(2)]
    const some = Object.fromEntries(Object.entries(valuesOf('Ann')).filter(() => below(3) > 0))
    ben.doc.change((root) => create(root, valuesOf('Ben'), hers ? undefined : 'folder'), later === ben ? LATER : {})
    const expected = ben.doc.toJSON()
    ann.doc.change((root) => create(root, some, hers ? 'folder' : undefined), later === ann ? LATER : {})
    sometimes(() => ben.receive(ann))
    sometimes(() => ann.receive(ben))
    sometimes(() => ann.restart())
    ann.undo.undo()
    sync(ann, ben)
    expect(ben.doc.toJSON(), `seed ${seed}`).toEqual(expected)
  }
})

test.each(Object.entries(kinds))('in a %s, a record is gone once both have undone its creation', (_, create) => {
  const [ann, ben] = pair(schema)
  ann.doc.change((root) => create(root, { name: 'Ann' }))
  ben.doc.change((root) => create(root, { name: 'Ben' }))
  for (const { undo } of [ann, ben]) {
    undo.undo()
    sync(ann, ben)
  }
  expect(JSON.stringify(ben.doc)).not.toMatch(/Ann|Ben/)
})
