// Release test: takes over ten seconds.
/** Documents with very many parts or actors: anything with quadratic cost would never end here. */
import { describe, expect, it } from 'vitest'
import { readWtf8, writeWtf8 } from '../../src/codec/wtf8.ts'
import { Doc, defineSchema, ewFlag, lww, mvRegister, orMap, orSet, pnCounter, struct, text } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const MANY = 40_000

describe('in little time', () => {
  it('one change writes to very many fields', () => {
    const doc = new Doc({ actor: testActor('a'), incarnation: 'first' })
    doc.change(() => {
      for (let turn = 0; turn < 2; turn += 1)
        for (let i = 0; i < 2 * MANY; i += 1) doc.field(`field ${i}`, lww()).set(i)
    })
    expect(Object.keys(doc.toJSON() as object)).toHaveLength(2 * MANY)
  })

  it('text of halves of surrogate pairs is read', () => {
    const text = '\ud800'.repeat(1_000_000)
    const bytes = new Uint8Array(3 * text.length)
    expect(readWtf8(bytes, 0, writeWtf8(text, bytes, 0))).toBe(text)
  })

  const schema = defineSchema({ flag: ewFlag(), choice: mvRegister<number>(), votes: orMap(pnCounter()), body: text() })
  it('very many replicas write at one place concurrently', () => {
    const writers = Array.from({ length: MANY / 4 }, (_, i) => {
      const doc = new Doc({ schema, actor: testActor(`w${i}`, i), incarnation: 'first' })
      return doc.change(({ flag, choice, votes }) => {
        flag.enable()
        choice.set(i)
        votes.open('k').increment()
      }) as Uint8Array
    })
    const doc = new Doc({ schema, actor: testActor('a'), incarnation: 'first' })
    for (const bytes of writers) doc.apply(bytes)
    expect(doc.root.choice.values).toHaveLength(writers.length)
    expect(doc.root.votes.toJSON()).toEqual({ k: writers.length })
  })
})

it('a counter takes memory only for the actors that counted in it', () => {
  const schema = defineSchema({ people: orSet<number>(), votes: orMap(pnCounter()) })
  const doc = new Doc({ schema, actor: testActor('a'), incarnation: 'first' })
  for (let i = 0; i < 4_000; i += 1) {
    const other = new Doc({ schema, actor: testActor(`w${i}`, i), incarnation: 'first' })
    doc.apply(other.change(({ people }) => people.add(i)) as Uint8Array)
  }
  const last = new Doc({ schema, actor: testActor('last'), incarnation: 'first' })
  const votes = last.change((root) => {
    for (let i = 0; i < MANY; i += 1) root.votes.open(`${i}`).increment()
  }) as Uint8Array
  // 40,000 counters of 4,000 numbers each would not fit into the memory of a process.
  doc.apply(votes)
  expect(doc.root.votes.size).toBe(MANY)
})

it('a record that holds nothing goes with its key, also where it was loaded', () => {
  const schema = defineSchema({ notes: orMap(struct({ tags: orSet<string>() })) })
  const doc = new Doc({ schema, actor: testActor('a'), incarnation: 'first' })
  doc.change(({ notes }) => notes.open('k').tags.add('x'))
  doc.change(({ notes }) => notes.open('k').tags.remove('x'))
  const loaded = Doc.load(doc.snapshot(), { schema, actor: testActor('b') })
  loaded.apply(doc.change(({ notes }) => notes.remove('k')) as Uint8Array)
  expect(loaded.snapshot()).toEqual(doc.snapshot())
})
