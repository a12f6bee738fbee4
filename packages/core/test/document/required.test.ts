import { describe, expect, it } from 'vitest'
import {
  Doc,
  defineSchema,
  ewFlag,
  type FieldSpecs,
  graph,
  lww,
  orMap,
  type Schema,
  struct,
  text,
} from '../../src/index.ts'
import { fromJsonSchema, toJsonSchema } from '../../src/json-schema.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'
import { keepFormat1 } from '../migrations/format-1.ts'

const person = struct({ name: lww<string>(), notes: text(), isHere: ewFlag() }, { required: ['name'] })

/** Two replicas with the same content. They write format 1, in which a concurrent deletion leaves a fragment. */
function two<S extends FieldSpecs>(schema: Schema<S>, fill: (root: Doc<S>['root']) => void): [Doc<S>, Doc<S>] {
  keepFormat1()
  const a = new Doc<S>({ schema, actor: testActor('a'), incarnation: 'here' })
  a.change((root) => void fill(root))
  return [a, Doc.load<S>(a.snapshot(), { schema, actor: testActor('b') }) as Doc<S>]
}

function merge(a: Doc, b: Doc): void {
  const [fromA, fromB] = [a.snapshot(), b.snapshot()]
  a.apply(fromB)
  b.apply(fromA)
}

describe('a record without a required value', () => {
  const schema = defineSchema({ people: orMap(person) })
  const make = (): [Doc<typeof schema.fields>, Doc<typeof schema.fields>] =>
    two(schema, ({ people }) => {
      people.open('ann').name.set('Ann')
      people.open('ben').name.set('Ben')
    })

  it('is hidden if it was deleted while somebody else edited it', () => {
    const [a, b] = make()
    a.change(({ people }) => people.remove('ann'))
    b.change(({ people }) => people.open('ann').isHere.enable())
    merge(a, b)
    for (const doc of [a, b]) {
      const { people } = doc.root
      expect(people.has('ann')).toBe(false)
      expect(people.keys()).toEqual(['ben'])
      expect(people.size).toBe(1)
      expect(doc.toJSON()).toEqual({ people: { ben: { name: 'Ben' } } })
    }
    expect(a.snapshot()).toEqual(b.snapshot())
  })

  it('shows, with what others wrote in it, when it gets the value again', () => {
    const [a, b] = make()
    a.change(({ people }) => people.remove('ann'))
    b.change(({ people }) => people.open('ann').isHere.enable())
    merge(a, b)
    a.change(({ people }) => people.open('ann').name.set('Anna'))
    expect(a.toJSON().people).toEqual({ ann: { name: 'Anna', isHere: true }, ben: { name: 'Ben' } })
  })

  it('can be removed for good', () => {
    const [a, b] = make()
    a.change(({ people }) => people.remove('ann'))
    b.change(({ people }) => people.open('ann').isHere.enable())
    merge(a, b)
    a.change(({ people }) => people.remove('ann'))
    a.change(({ people }) => people.open('ann').name.set('Anna'))
    expect(a.toJSON().people?.ann).toEqual({ name: 'Anna' })
  })

  it('is no node of a graph, and its edges are hidden until it is one again', () => {
    const plan = defineSchema({ tasks: graph({ node: person }, { acyclic: true }) })
    const [a, b] = two(plan, ({ tasks }) => {
      for (const id of ['one', 'other', 'third']) tasks.create({ name: id }, { id })
      tasks.connect('one', 'other')
    })
    a.change(({ tasks }) => tasks.delete('one'))
    b.change(({ tasks }) => {
      tasks.byId('one')?.isHere.enable()
      tasks.connect('third', 'one')
    })
    merge(a, b)
    for (const doc of [a, b]) {
      expect(doc.root.tasks.has('one')).toBe(false)
      expect(doc.root.tasks.edges()).toEqual([])
    }
    a.change(({ tasks }) => tasks.create({ name: 'One' }, { id: 'one' }))
    expect(a.root.tasks.edgesTo('one')).toHaveLength(1)
  })
})

it('a node that comes back step by step closes no circle', () => {
  const plan = defineSchema({ tasks: graph({ node: person }, { acyclic: true }) })
  const [a, b] = two(plan, ({ tasks }) => {
    for (const id of ['one', 'other']) tasks.create({ name: id }, { id })
  })
  const c = Doc.load<typeof plan.fields>(a.snapshot(), { schema: plan, actor: testActor('c') })
  a.change(({ tasks }) => tasks.delete('one'))
  b.change(({ tasks }) => tasks.connect('one', 'other'))
  c.change(({ tasks }) => tasks.connect('other', 'one'))
  for (const doc of [b, c]) a.apply(doc.snapshot())
  a.change(({ tasks }) => {
    const one = tasks.create(undefined, { id: 'one' })
    expect(tasks.edges()).toEqual([])
    one.name.set('One')
  })
  expect(a.root.tasks.edges()).toHaveLength(1)
})

it('only values can be required, since others are empty as well when somebody clears them', () => {
  expect(refusal(() => struct({ notes: text() }, { required: ['notes'] }))?.code).toBe('CORE_SCHEMA_INVALID')
})

it('JSON Schema requires the same', () => {
  const json = {
    properties: {
      people: {
        type: 'object',
        additionalProperties: {
          type: 'object',
          properties: { name: { type: 'string' }, tags: { type: 'array', uniqueItems: true } },
          required: ['name', 'tags'],
        },
      },
    },
  } as const
  const [a, b] = two(fromJsonSchema(json), ({ people }) => people.open('ann').name.set('Ann'))
  a.change(({ people }) => people.remove('ann'))
  b.change(({ people }) => people.open('ann').tags.add('here'))
  merge(a, b)
  expect(a.toJSON()).toEqual({ people: {} })
  expect(toJsonSchema(person)).toMatchObject({ required: ['name'] })
})
