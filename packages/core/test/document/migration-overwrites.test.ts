// Integration test: many random inputs.
/** A migration has the effect of an ordinary change, whoever wrote what it overwrites. */
import { expect, test } from 'vitest'
import {
  allTypes,
  Doc,
  defineMigration,
  defineSchema,
  defineSeed,
  type LwwRegister,
  lww,
  richText,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { kinds, randomEdits, schemaOf } from './seeded-kinds.ts'

const RUNS = 4

// Of values of several types under one key the one with the latest time shows, which is not that of a migration.
const overwritable = kinds.filter(({ name }) => !name.includes('mixedMap'))

test.each(overwritable)('$name: migrations overwrite a seed, edits and each other', (kind) => {
  const schema = schemaOf(kind)
  // Without the part of an edge's id that its author draws.
  const read = (value: unknown): string => JSON.stringify(kind.read(value)).replace(/\/\w+\.\w+/g, '')
  for (let run = 0; run < RUNS; run += 1) {
    const doc = new Doc({ schema, actor: testActor('ann'), incarnation: 'here' })
    const seed = defineSeed(schema, (root) => {
      ;(root.release as LwwRegister).set(run)
      randomEdits(kind, run, 0, 8)(root)
    })
    doc.apply(seed.change('here'))
    if (run % 3 === 0) doc.change(randomEdits(kind, run, 1, 4))
    // The later migration has the smaller name.
    for (const [i, name] of ['second', 'first'].entries()) {
      const snapshot = doc.snapshot()
      const step = randomEdits(kind, run, 2 + i, 4)
      const ordinary = Doc.load(snapshot, { schema, actor: testActor('bob') })
      ordinary.change(step)
      // The second call, for deleted nodes, would edit other nodes.
      let calls = 0
      const migration = defineMigration({ name, from: schema, to: schema }, (root) => void (calls++ || step(root)))
      doc.apply(migration.change(snapshot, allTypes))
      expect(read(doc.root.value), `run ${run}, ${name}`).toBe(read(ordinary.root.value))
    }
  }
})

test('a write that wins already keeps its time, so earlier releases make the same migration', () => {
  const schema = defineSchema({ x: lww<string>() })
  const doc = new Doc({ schema, actor: testActor('ann'), incarnation: 'here' })
  doc.change(({ x }) => x.set('old'), { timeMicros: 0 })
  for (const name of ['a', 'b']) {
    doc.apply(defineMigration({ name, from: schema, to: schema }, ({ x }) => x.set(name)).change(doc.snapshot()))
    expect([doc.root.x.value, doc.root.x.timeMicros]).toEqual([name, 1])
  }
})

test.each([1, 1_700_000_000_000_000])('a migration clears a part of a mark from the time %d', (timeMicros) => {
  const schema = defineSchema({ body: richText() })
  const marked = (to: number): Doc<typeof schema.fields> => {
    const doc = new Doc({ schema, actor: testActor('zoe'), incarnation: 'here' })
    doc.change(({ body }) => body.insert(0, 'Hello'))
    doc.change(({ body }) => body.mark(0, to, 'bold'), { timeMicros })
    return doc
  }
  const doc = marked(5)
  const clear = defineMigration({ name: 'a', from: schema, to: schema }, ({ body }) => body.mark(2, 5, 'bold', null))
  doc.apply(clear.change(doc.snapshot()))
  expect(doc.toJSON()).toEqual(marked(2).toJSON())
})
