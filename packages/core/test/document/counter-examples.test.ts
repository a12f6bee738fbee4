/** Small histories that each made a rule necessary: documents. */
import {
  boundedCounter,
  type CoreError,
  Doc,
  defineSchema,
  type FieldSpecs,
  gCounter,
  gSet,
  limits,
  list,
  lww,
  mvRegister,
  type OrMap,
  orMap,
  orSet,
  pnCounter,
  purge,
  type Rga,
  type Schema,
  type Spec,
  struct,
  text,
  twoPhaseSet,
} from '@joinery/core'
import { testActor } from '@joinery/testing'
import { describe, expect, test } from 'vitest'

const refused = (code: CoreError['code']) => expect.objectContaining({ code })

/** Replicas `a`, `b`, … of one document. */
function replicas<S extends FieldSpecs>(count: number, schema: Schema<S>): Doc<S>[] {
  return Array.from(
    { length: count },
    (_, i) => new Doc({ schema, incarnation: 'first', actor: testActor(String.fromCharCode(97 + i)) }),
  )
}

function sync(from: Doc<never>, to: Doc<never>): void {
  to.apply(from.changesSince(to.version()) ?? from.snapshot())
}

/** Everyone gets everything, by bundles and by snapshots; all must end equal. */
function converge<S extends FieldSpecs>(docs: readonly Doc<S>[]): void {
  for (const from of docs) for (const to of docs) sync(from as Doc<never>, to as Doc<never>)
  for (const from of docs) for (const to of docs) to.apply(from.snapshot())
  for (const doc of docs) {
    expect(doc.snapshot()).toEqual(docs[0]?.snapshot())
    expect(doc.versionHash()).toBe(docs[0]?.versionHash())
    expect(doc.toJSON()).toEqual(docs[0]?.toJSON())
  }
}

describe('below a removable key', () => {
  test('the write that lost by time is kept: its winner may be removed', () => {
    const [a, b, c] = replicas(3, defineSchema({ map: orMap(lww<string>()) })) as [Doc, Doc, Doc]
    const map = (doc: Doc) => doc.root.map as OrMap<{ set(value: string): void }>
    const loser = a.change(() => map(a).open('k').set('loser'), { timeMicros: 10 }) as Uint8Array
    const winner = b.change(() => map(b).open('k').set('winner'), { timeMicros: 20 }) as Uint8Array
    c.apply(winner)
    const removal = c.change(() => map(c).remove('k')) as Uint8Array
    // One replica drops the loser in favour of a winner that is then removed; the other never sees them side by side.
    a.apply(winner)
    a.apply(removal)
    c.apply(loser)
    expect([a.toJSON(), c.toJSON()]).toEqual([{ map: { k: 'loser' } }, { map: { k: 'loser' } }])
    expect(a.snapshot()).toEqual(c.snapshot())
  })

  test('a removed counter returns whole for a concurrent increment, and starts again otherwise', () => {
    const [a, b] = replicas(2, defineSchema({ map: orMap(pnCounter()) }))
    a!.change(({ map }) => map.open('k').increment(5))
    sync(a as never, b as never)
    b!.change(({ map }) => map.open('k').increment(2))
    a!.change(({ map }) => map.remove('k'))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ map: { k: 7 } })
    b!.change(({ map }) => map.remove('k'))
    b!.change(({ map }) => map.open('k').decrement(1))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ map: { k: -1 } })
  })

  test('two purges that saw different sums remove the larger one once', () => {
    const [a, b, c] = replicas(3, defineSchema({ map: orMap(gCounter()) }))
    a!.change(({ map }) => map.open('k').increment(1))
    sync(a as never, b as never)
    a!.change(({ map }) => map.open('k').increment(2))
    sync(a as never, c as never)
    for (const doc of [b!, c!]) doc.change(({ map }) => [map.remove('k'), purge(map)])
    converge([a!, b!, c!])
    a!.change(({ map }) => map.open('k').increment(4))
    converge([a!, b!, c!])
    expect(a!.toJSON()).toEqual({ map: { k: 4 } })
  })

  test('a removal below a key refreshes the existence of the key', () => {
    const [a, b] = replicas(2, defineSchema({ map: orMap(orSet<string>()) }))
    a!.change(({ map }) => map.open('k').add('x'))
    sync(a as never, b as never)
    a!.change(({ map }) => map.remove('k'))
    b!.change(({ map }) => map.open('k').remove('x'))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ map: { k: [] } })
  })

  test('an update that is concurrent with a removal brings back the whole record', () => {
    const [a, b] = replicas(2, defineSchema({ map: orMap(struct({ title: lww<string>(), tags: orSet<string>() })) }))
    a!.change(({ map }) => {
      map.open('k').title.set('old')
      map.open('k').tags.add('old')
    })
    sync(a as never, b as never)
    a!.change(({ map }) => map.remove('k'))
    b!.change(({ map }) => map.open('k').tags.add('new'))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ map: { k: { title: 'old', tags: expect.arrayContaining(['old', 'new']) } } })
  })

  test('one key with two types has both values: the later one shows, the other keeps its edits', () => {
    const [a, b] = replicas(2, defineSchema({ map: orMap() }))
    a!.change(({ map }) => map.open('k', gCounter()).increment(), { timeMicros: 10 })
    b!.change(({ map }) => map.open('k', orSet<string>()).add('x'), { timeMicros: 20 })
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ map: { k: ['x'] } })
    expect(a!.root.map.conflicts('k')).toEqual([1])
    a!.change(({ map }) => map.open('k', gCounter()).increment(), { timeMicros: 30 })
    converge([a!, b!])
    expect(b!.toJSON()).toEqual({ map: { k: 2 } })
    expect(b!.root.map.conflicts('k')).toEqual([['x']])
  })

  test('a removed text comes back with concurrent insertions in place', () => {
    const [a, b, c] = replicas(3, defineSchema({ map: orMap(text()) }))
    a!.change(({ map }) => map.open('k').insert(0, 'hello'))
    sync(a as never, b as never)
    sync(a as never, c as never)
    a!.change(({ map }) => map.remove('k'))
    expect(a!.toJSON()).toEqual({ map: {} })
    b!.change(({ map }) => map.open('k').insert(5, '!'))
    c!.change(({ map }) => map.open('k').insert(0, '>'))
    converge([a!, b!, c!])
    expect(a!.toJSON()).toEqual({ map: { k: '>hello!' } })
  })

  test('types that cannot be reset are refused, at any depth and from any side', () => {
    for (const type of [gSet(), twoPhaseSet(), boundedCounter()]) {
      expect(() => orMap(type as Spec)).toThrow(refused('CORE_SCHEMA_INVALID'))
      expect(() => orMap(struct({ deep: struct({ type }) }) as Spec)).toThrow(refused('CORE_SCHEMA_INVALID'))
      const [doc] = replicas(1, defineSchema({ map: orMap() }))
      expect(() => doc!.change(({ map }) => map.open('k', type))).toThrow(refused('CORE_SCHEMA_INVALID'))
    }
  })
})

describe('sequences', () => {
  test('an insertion into text that is deleted concurrently survives', () => {
    const [a, b] = replicas(2, defineSchema({ notes: text() }))
    a!.change(({ notes }) => notes.insert(0, 'abcd'))
    sync(a as never, b as never)
    a!.change(({ notes }) => notes.delete(0, 4))
    b!.change(({ notes }) => notes.insert(2, 'X'))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ notes: 'X' })
  })

  test('runs written at one place at one time are not interleaved, forwards or backwards', () => {
    const [a, b] = replicas(2, defineSchema({ forwards: text(), backwards: text() }))
    for (const [doc, letters] of [[a!, 'abc'] as const, [b!, 'xyz'] as const]) {
      for (const [i, letter] of [...letters].entries()) {
        doc.change(({ forwards, backwards }) => {
          forwards.insert(i, letter)
          backwards.insert(0, letter)
        })
      }
    }
    converge([a!, b!])
    expect(a!.root.forwards.toString()).toBe('abcxyz')
    expect(['cbazyx', 'zyxcba']).toContain(a!.root.backwards.toString())
  })

  test('deleting an element of a list wins over concurrent edits inside it', () => {
    const [a, b] = replicas(2, defineSchema({ items: list(struct({ title: lww<string>(), tags: orSet<string>() })) }))
    a!.change(({ items }) => items.create().title.set('x'))
    sync(a as never, b as never)
    a!.change(({ items }) => items.delete(0))
    b!.change(({ items }) => items.get(0)?.tags.add('y'))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ items: [] })
  })

  test('a list at the largest depth refuses a nested one, and stays as it is', () => {
    const [a] = replicas(1, defineSchema({ items: list() }))
    a!.change(({ items }) => {
      let at: Rga<unknown> = items
      for (let depth = 1; depth < limits.containerDepthMax; depth += 1) at = at.create(0, list())
      expect(() => at.create(0, list())).toThrow(refused('CORE_LIMIT_EXCEEDED'))
      expect(at.length).toBe(0)
    })
    expect(Doc.load(a!.snapshot(), { actor: testActor('b') }).toJSON()).toEqual(a!.toJSON())
  })

  test('writing through the handle of a deleted element is refused', () => {
    const [a] = replicas(1, defineSchema({ items: list(struct({ title: lww<string>() })) }))
    a!.change(({ items }) => items.create())
    const item = a!.root.items.get(0)
    a!.change(({ items }) => items.delete(0))
    expect(() => a!.change(() => item?.title.set('late'))).toThrow(refused('CORE_PRECONDITION_FAILED'))
  })
})

describe('documents', () => {
  test('fields that a schema does not know survive its edits', () => {
    const [a] = replicas(1, defineSchema({ title: lww<string>(), votes: gCounter() }))
    const old = new Doc({
      schema: defineSchema({ title: lww<string>() }),
      incarnation: 'first',
      actor: testActor('old'),
    })
    a!.change(({ votes }) => votes.increment(3))
    sync(a as never, old as never)
    old.change(({ title }) => title.set('x'))
    const reloaded = Doc.load(old.snapshot(), { actor: old.actor })
    sync(reloaded as never, a as never)
    expect(a!.toJSON()).toEqual({ title: 'x', votes: 3 })
  })

  test('a field with a new type shows that type once it is not empty, at any depth', () => {
    const all = <S extends FieldSpecs>(fields: S) =>
      defineSchema({ ...fields, items: list(struct(fields)), map: orMap(struct(fields)) })
    const [old] = replicas(1, all({ title: text() }))
    old!.change(({ title, items, map }) => {
      for (const each of [title, items.create().title, map.open('k').title]) each.insert(0, 'old')
    })
    const doc = Doc.load(old!.snapshot(), { schema: all({ title: lww<string>() }), actor: testActor('b') })
    const places = [['title'], ['items', 0, 'title'], ['map', 'k', 'title']]
    const found = (from: Doc) => places.map((path) => from.find(path)?.toJSON())
    expect(found(doc as never)).toEqual(['old', 'old', 'old'])
    doc.change(({ title, items, map }) => {
      for (const each of [title, items.get(0)!.title, map.open('k').title]) each.set('new')
    })
    const again = Doc.load(doc.snapshot(), { schema: all({ title: lww<string>() }), actor: testActor('c') })
    const value = { title: 'new', items: [{ title: 'new' }], map: { k: { title: 'new' } } }
    expect([again.toJSON(), found(again as never)]).toEqual([value, ['new', 'new', 'new']])
    const unaware = Doc.load(doc.snapshot(), { actor: testActor('d') })
    const former = { title: 'old', items: [{ title: 'old' }], map: { k: { title: 'old' } } }
    expect([unaware.toJSON(), found(unaware)]).toEqual([former, ['old', 'old', 'old']])
    expect(again.snapshot()).toEqual(unaware.snapshot())
  })

  test('a document without an incarnation cannot be changed before it has received one', () => {
    const [a] = replicas(1, defineSchema({ votes: gCounter() }))
    const doc = new Doc({ schema: defineSchema({ votes: gCounter() }), incarnation: '', actor: testActor('b') })
    const vote = () => doc.change(({ votes }) => votes.increment())
    expect(vote).toThrow(refused('CORE_ID_INVALID'))
    doc.apply(a!.change(({ votes }) => votes.increment()) as Uint8Array)
    a!.apply(vote() as Uint8Array)
    expect(a!.toJSON()).toEqual({ votes: 2 })
  })

  test('two valid halves may exceed any limit together', () => {
    const [a, b] = replicas(2, defineSchema({ total: gCounter() }))
    for (const doc of [a!, b!]) doc.change(({ total }) => total.increment(Number.MAX_SAFE_INTEGER))
    converge([a!, b!])
    expect(a!.toJSON()).toEqual({ total: '18014398509481982' })
    expect(() => a!.change(({ total }) => total.increment())).toThrow(refused('CORE_LIMIT_EXCEEDED'))
  })

  test('handles stay valid after a failed change', () => {
    const [a, b] = replicas(2, defineSchema({ items: list(struct({ title: lww<string>() })) }))
    a!.change(({ items }) => items.create().title.set('before'))
    const item = a!.root.items.get(0)
    const fail = () =>
      a!.change(({ items }) => {
        items.create(0).title.set('never')
        throw new Error('changed my mind')
      })
    expect(fail).toThrow('changed my mind')
    a!.change(() => item?.title.set('after'))
    expect(a!.toJSON()).toEqual({ items: [{ title: 'after' }] })
    converge([a!, b!])
  })

  test('a failed change leaves no trace of the actors that it referred to', () => {
    const [a] = replicas(1, defineSchema({ credit: boundedCounter() }))
    a!.change(({ credit }) => credit.increment(5))
    const before = a!.snapshot()
    const fail = () =>
      a!.change(({ credit }) => {
        credit.transfer(testActor('zoe').id, 1)
        throw new Error('changed my mind')
      })
    expect(fail).toThrow('changed my mind')
    expect(a!.snapshot()).toEqual(before)
  })

  test('operations that have nothing to do make no change', () => {
    const [a] = replicas(1, defineSchema({ map: orMap(orSet<string>()), notes: text(), value: mvRegister() }))
    const bytes = a!.change(({ map, notes }) => {
      map.remove('k')
      map.open('k').remove('x')
      notes.insert(0, '')
    })
    expect([bytes, a!.toJSON()]).toEqual([undefined, {}])
  })
})
