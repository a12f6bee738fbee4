import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type ActorId,
  defineSchema,
  defineSeed,
  isSeed,
  isSeedActor,
  list,
  lww,
  openChange,
  orMap,
  orSet,
  restampChanges,
  SchemaDoc,
  struct,
  text,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'

const schema = defineSchema({
  title: lww<string>(),
  about: text(),
  labels: orSet<string>(),
  columns: list(struct({ name: lww<string>(), cards: list(lww<string>()) })),
  settings: orMap(lww<string>()),
})

const seed = defineSeed(schema, (root) => {
  root.title.set('Board')
  root.about.insert(0, 'Ours')
  root.labels.add('urgent')
  for (const name of ['To do', 'Doing', 'Done']) root.columns.create({ name })
  root.settings.open('colour').set('blue')
})

function seeded(name: string, incarnation = 'here', by = seed): SchemaDoc<typeof schema.fields> {
  const doc = new SchemaDoc({ schema, actor: testActor(name), incarnation })
  doc.apply(by.change(incarnation))
  return doc
}

describe('a seed', () => {
  it('is there once, however many replicas begin with it and edit it before they meet', async () => {
    await fc.assert(
      fc.property(fc.array(fc.array(fc.nat(2), { maxLength: 4 }), { minLength: 2, maxLength: 3 }), (edits) => {
        const docs = edits.map((columns, i) => {
          const doc = seeded(`replica ${i}`)
          for (const column of columns) doc.change((root) => void root.columns.get(column)?.cards.create().set(`${i}`))
          return doc
        })
        for (const doc of docs) for (const other of docs) doc.apply(other.snapshot())
        for (const doc of docs) {
          expect(doc.snapshot()).toEqual(docs[0]?.snapshot())
          expect(doc.toJSON().columns).toHaveLength(3)
          expect(doc.toJSON().about).toBe('Ours')
        }
      }),
    )
  })

  it('loses to every edit, even one of a clock that is far behind', () => {
    const doc = new SchemaDoc({ schema, actor: testActor('a', 0, 0), incarnation: 'here' })
    doc.change((root) => root.title.set('Mine'))
    doc.apply(seed.change('here'))
    expect(doc.root.title.value).toBe('Mine')
  })

  it('has the same bytes for an incarnation, also where it is rewritten from another', () => {
    expect(seed.change('here')).toEqual(seed.change('here'))
    expect(restampChanges([seed.change('there')], { incarnation: 'here' })).toEqual([seed.change('here')])
  })

  it('has the author that it always had: devices with other releases make the same', () => {
    expect(seed.actor).toMatchInlineSnapshot(`"joinery:seed~bI3YL-KN1K3VLOyC"`)
  })

  it('with other content has another author, so that both are there', () => {
    const other = defineSeed(schema, (root) => void root.columns.create({ name: 'Later' }))
    expect(other.actor).not.toBe(seed.actor)
    const doc = seeded('a')
    doc.apply(other.change('here'))
    expect(doc.toJSON().columns).toHaveLength(4)
  })

  it('is refused where it would be another on each device, or is nothing', () => {
    const code = 'CORE_PRECONDITION_FAILED'
    expect(refusal(() => defineSeed(schema, (root) => root.title.set(`${Math.random()}`)))).toMatchObject({ code })
    expect(refusal(() => defineSeed(schema, () => {}))).toMatchObject({ code })
  })
})

describe('isSeed', () => {
  const change = openChange(seed.change('here'))

  it('accepts seeds, and no change of anybody else', () => {
    expect(isSeed(change)).toBe(true)
    expect(isSeedActor(seed.actor)).toBe(true)
    const bytes = seeded('a').change((root) => root.title.set('Mine')) as Uint8Array
    expect(isSeed(openChange(bytes))).toBe(false)
    expect(isSeedActor(openChange(bytes).header.actor)).toBe(false)
  })

  it.each([
    ['a later change of its author', { first: change.header.length + 1 }],
    ['another time', { timeMicros: 2 }],
    ['a name in it', { author: 'user:ben' }],
    ['a message', { message: 'hello' }],
    ['a signature', { signature: new Uint8Array(4) }],
    ['another length', { length: change.header.length + 1 }],
    ['the author of another seed', { actor: `${seed.actor.slice(0, -1)}0` as ActorId }],
  ])('refuses %s', (_, header) => {
    expect(isSeed({ ...change, header: { ...change.header, ...header } })).toBe(false)
  })

  it('refuses other content under its name', async () => {
    await fc.assert(
      fc.property(fc.nat(change.bytes.length - change.payloadAt - 1), fc.integer({ min: 1, max: 255 }), (at, by) => {
        const bytes = change.bytes.slice()
        bytes[change.payloadAt + at] = (bytes[change.payloadAt + at] as number) ^ by
        expect(isSeed({ ...change, bytes })).toBe(false)
      }),
    )
  })
})
