import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  allTypes,
  defineMigration,
  defineSchema,
  isMigration,
  isSeed,
  list,
  lww,
  openChange,
  orMap,
  richText,
  SchemaDoc,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { refusal } from '../fuzz/harness.ts'
import { keepFormat1 } from '../migrations/format-1.ts'

const first = defineSchema({ title: lww<string>(), people: list(struct({ name: lww<string>() })) })
const second = defineSchema({
  title: text(),
  people: list(struct({ given: lww<string>(), family: lww<string>() })),
})

const split = defineMigration({ name: 'names', from: first, to: second }, (root, before) => {
  root.title.insert(0, before.title.value ?? '')
  for (const { id, name } of before.people) {
    const [given = '', family = ''] = (name.value ?? '').split(' ')
    const person = root.people.byId(id)
    person?.given.set(given)
    person?.family.set(family)
  }
})

function old(name = 'old'): SchemaDoc<typeof first.fields> {
  const doc = new SchemaDoc({ schema: first, actor: testActor(name), incarnation: 'here', types: allTypes })
  doc.change((root) => {
    root.title.set('Plan')
    root.people.create({ name: 'Ada Lovelace' })
    root.people.create({ name: 'Alan Turing' })
  })
  return doc
}

const open = (bytes: Uint8Array, name = 'new'): SchemaDoc<typeof second.fields> =>
  SchemaDoc.load<typeof second.fields>(bytes, { schema: second, actor: testActor(name), types: allTypes })

describe('a migration', () => {
  it('turns a value into a text, and splits the fields of records', () => {
    const doc = open(old().snapshot())
    expect(split.isDone(doc)).toBe(false)
    doc.apply(split.change(doc.snapshot()))
    expect(split.isDone(doc)).toBe(true)
    expect(doc.root.title.toString()).toBe('Plan')
    const names = [...doc.root.people].map(({ given, family }) => [given.value, family.value])
    expect(names).toEqual([
      ['Ada', 'Lovelace'],
      ['Alan', 'Turing'],
    ])
  })

  it('happens once, however many replicas take it at the same version', () => {
    const replicas = ['a', 'b', 'c'].map((name) => open(old().snapshot(), name))
    for (const doc of replicas) doc.apply(split.change(doc.snapshot()))
    for (const [i, doc] of replicas.entries()) doc.change(({ title }) => title.insert(title.length, `${i}`))
    for (const doc of replicas) for (const other of replicas) doc.apply(other.snapshot())
    for (const doc of replicas) {
      expect(doc.root.title.toString()).toMatch(/^Plan[012]{3}$/)
      expect(doc.snapshot()).toEqual(replicas[0]?.snapshot())
    }
  })

  it('is the same change, whatever order the snapshot was put together in', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray(['a', 'b', 'c', 'd'], { minLength: 4 }), (order) => {
        const start = old()
        const changes = new Map(
          ['a', 'b', 'c', 'd'].map((name) => {
            const doc = SchemaDoc.load<typeof first.fields>(start.snapshot(), { schema: first, actor: testActor(name) })
            return [name, doc.change(({ people }) => people.create({ name }))] as const
          }),
        )
        const [one, other] = [open(start.snapshot()), open(start.snapshot())]
        for (const name of order) one.apply(changes.get(name) as Uint8Array)
        for (const change of changes.values()) other.apply(change)
        expect(split.change(one.snapshot())).toEqual(split.change(other.snapshot()))
      }),
      { numRuns: 24 },
    )
  })

  it('loses to edits that others make meanwhile, even by a clock that is far behind', () => {
    const rename = defineMigration({ name: 'capitals', from: first, to: first }, ({ title }, before) => {
      title.set(before.title.value?.toUpperCase() ?? '')
    })
    const doc = old()
    const late = SchemaDoc.load<typeof first.fields>(doc.snapshot(), { schema: first, actor: testActor('late', 0, 0) })
    const migration = rename.change(doc.snapshot())
    const edit = late.change(({ title }) => title.set('Mine')) as Uint8Array
    doc.apply(migration)
    expect(doc.root.title.value).toBe('PLAN')
    doc.apply(edit)
    expect(doc.root.title.value).toBe('Mine')
  })

  it('leaves values that were written with the new schema, as in documents that began with it', () => {
    const before = defineSchema({ ...first.fields, owner: lww<string>() })
    const after = defineSchema({ ...second.fields, given: lww<string>(), settings: struct({ size: lww<number>() }) })
    const naive = defineMigration({ name: 'naive', from: before, to: after }, (root, old) => {
      root.given.set(old.owner.value ?? '')
      root.settings.size.set(1)
      for (const { given, family } of root.people) for (const name of [given, family]) name.set('')
    })
    const doc = new SchemaDoc({ schema: after, actor: testActor('new'), incarnation: 'here', types: allTypes })
    doc.change((root) => {
      root.given.set('Ada')
      root.settings.size.set(3)
      root.people.create({ given: 'Grace' })
    })
    doc.apply(naive.change(doc.snapshot(), allTypes))
    expect(doc.toJSON()).toEqual({ given: 'Ada', settings: { size: 3 }, people: [{ given: 'Grace', family: '' }] })
    const loaded = SchemaDoc.load<typeof after.fields>(doc.snapshot(), { schema: after, actor: testActor('other') })
    expect(loaded.toJSON()).toEqual(doc.toJSON())
  })

  it('counts as done where there was nothing to do', () => {
    const none = defineMigration({ name: 'none', from: second, to: second }, () => {})
    const doc = open(old().snapshot())
    const change = none.change(doc.snapshot(), allTypes)
    doc.apply(change)
    expect(none.isDone(doc)).toBe(true)
    expect(split.isDone(doc)).toBe(false)
    expect(change.length).toBeLessThan(120)
  })

  it('makes nodes, keys and formatted text that can be edited like all others', () => {
    const third = defineSchema({ outline: tree(struct({ title: lww<string>() })), body: richText(), by: orMap(text()) })
    const outline = defineMigration({ name: 'outline', from: first, to: third }, (root, before) => {
      const top = root.outline.create({ title: before.title.value ?? '' })
      for (const { name } of before.people) root.outline.create({ title: name.value ?? '' }, { parent: top.id })
      root.body.insert(0, 'Plan')
      root.body.mark(0, 4, 'bold')
      root.by.open('Ada').insert(0, 'Hello')
    })
    const bytes = old().snapshot()
    const doc = SchemaDoc.load<typeof third.fields>(bytes, { schema: third, actor: testActor('new'), types: allTypes })
    doc.apply(outline.change(bytes))
    doc.change(({ outline: nodes, body }) => {
      const [top] = nodes.children()
      nodes.create({ title: 'Grace Hopper' }, { parent: top?.id ?? '' })
      body.insert(4, 's')
    })
    expect(doc.toJSON().outline).toMatchObject([
      { title: 'Plan', children: [{ title: 'Ada Lovelace' }, { title: 'Alan Turing' }, { title: 'Grace Hopper' }] },
    ])
    expect(JSON.stringify(doc.toJSON().body)).toContain('"Plans"')
    expect(doc.toJSON().by?.Ada).toBe('Hello')
  })

  it('changes nothing where the step throws', () => {
    const broken = defineMigration({ name: 'broken', from: first, to: second }, (root) => {
      root.title.insert(0, 'half')
      throw new TypeError('no name')
    })
    const doc = open(old().snapshot())
    expect(() => broken.change(doc.snapshot())).toThrow('no name')
    expect(doc.root.title.length).toBe(0)
  })

  it('is told from other changes under its name', () => {
    const doc = old()
    const change = openChange(split.change(doc.snapshot()))
    expect(isMigration(change)).toBe(true)
    expect(isSeed(change)).toBe(false)
    const other = defineMigration({ name: 'names', from: first, to: second }, ({ title }) => title.insert(0, 'Other'))
    const otherChange = openChange(other.change(doc.snapshot()))
    expect(otherChange.header.actor).not.toBe(change.header.actor)
    const forged = doc.change(({ title }) => title.set('Forged')) as Uint8Array
    expect(isMigration(openChange(forged))).toBe(false)
  })

  it('of a document of format 1 has the author under which earlier releases stored it', () => {
    keepFormat1()
    expect(openChange(split.change(old().snapshot())).header.actor).toMatchInlineSnapshot(
      `"joinery:migration:names~hNUC3DABlIwH8dJB"`,
    )
  })

  it('refuses names that are too long', () => {
    const name = 'n'.repeat(111)
    expect(refusal(() => defineMigration({ name, from: first, to: second }, () => {}))?.code).toBe('CORE_ID_INVALID')
  })
})
