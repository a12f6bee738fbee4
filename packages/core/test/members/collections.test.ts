/** The methods that types share with arrays, maps and sets, compared with the originals. */
import { Mirror } from '@joinery/testing'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as core from '../../src/index.ts'
import { refusal } from '../fuzz/harness.ts'
import { documentOf, subjects } from './subjects.ts'

const { json, list, lww, orMap, orSet, pnCounter, struct, text, tree } = core
const card = struct({ title: lww<string>(), steps: list(struct({ name: lww<string>() })), tags: list<string>() })

/** A field, and a function that edits it and returns the result of the edit. */
function field<H>(spec: core.Spec<H>) {
  const doc = documentOf(spec, 'ann')
  const edit = <R>(task: (value: H) => R): R => doc.change(({ value }) => task(value), { result: true })
  return { doc, value: doc.root.value, edit }
}

function exchange(...docs: core.SchemaDoc<core.FieldSpecs, core.JsonValue>[]): void {
  for (const from of docs) for (const to of docs) to.apply(from.changesSince(to.version()) as Uint8Array)
}

describe('a list', () => {
  const index = fc.oneof(fc.integer({ min: -6, max: 6 }), fc.constantFrom(1.5, -0.5, Number.NaN, Infinity, undefined))
  const isOdd = (n: number, i: number): boolean => (n + i) % 2 === 1
  const call = fc.oneof(
    fc.tuple(fc.constantFrom('at', 'slice', 'splice', 'includes'), fc.array(index, { maxLength: 2 })),
    fc.tuple(fc.constant('splice'), fc.tuple(index, index, fc.nat(9), fc.nat(9))),
    fc.tuple(fc.constantFrom('pop', 'shift', 'unshift', 'join'), fc.array(fc.nat(9), { maxLength: 2 })),
    fc.tuple(fc.constantFrom('map', 'filter', 'find', 'findIndex', 'some', 'every'), fc.constant([isOdd])),
    fc.constant(['reduce', [(sum: number, n: number, i: number) => 2 * sum + n + i, 1]] as const),
  )

  it('returns and does what an array does', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(9), { maxLength: 5 }), fc.array(call), (array, calls) => {
        const { value, edit } = field(list<number>())
        edit(() => value.insertAll(0, array))
        for (const [name, args] of calls) {
          // Unlike an array, a list does not take a missing index for 0.
          if (args[0] === undefined && (name === 'at' || name === 'splice')) continue
          const apply = (to: object): unknown => Reflect.apply(Reflect.get(to, name), to, args)
          expect([edit(apply), [...value.entries()]]).toEqual([apply(array), [...array.entries()]])
        }
      }),
      { seed: 1, numRuns: 150 },
    )
  })

  it('gives callbacks the handles of records, and returns deleted ones as plain data', () => {
    const { value, edit } = field(list(card))
    edit(() => value.push({ title: 'a' }, { title: 'b', tags: ['x'] }))
    edit(() => value.forEach(({ title }, i) => void title.set(`${title.value}${i}`)))
    expect(value.find(({ title }) => title.value === 'b1')).toBe(value.at(-1))
    expect(edit(() => value.splice(1, 1, { title: 'c' }))).toEqual([{ title: 'b1', tags: ['x'] }])
    expect(value.map(({ title }) => title.value)).toEqual(['a0', 'c'])
  })

  it('has ids in its JSON on request', () => {
    const { value, edit } = field(list(card))
    const made = edit(() => value.create({ title: 'a', steps: [{ name: 'b' }], tags: ['c'] }))
    const steps = [{ id: made.steps.at(0)?.id, name: 'b' }]
    expect(value.toJSON({ ids: true })).toEqual([{ id: made.id, title: 'a', steps, tags: ['c'] }])
    expect(made.tags.toJSON({ ids: true })).toEqual([{ id: made.tags.idAt(0), value: 'c' }])
    expect(JSON.stringify(value)).not.toContain(made.id)
  })
})

describe('a map', () => {
  it('returns and does what a Map does', async () => {
    const key = fc.constantFrom('a', 'b', '', '__proto__')
    const call = fc.tuple(fc.constantFrom('get', 'has', 'set', 'set', 'delete', 'clear'), key, fc.option(fc.nat(9)))
    await fc.assert(
      fc.property(fc.array(call), (calls) => {
        const { value, edit } = field(orMap(lww<number | null>()))
        const map = new Map()
        for (const [name, ...args] of calls) {
          const apply = (to: object): unknown => {
            const result: unknown = Reflect.apply(Reflect.get(to, name), to, args)
            return result === to ? 'itself' : result
          }
          expect([edit(apply), new Map(value), value.size]).toEqual([apply(map), map, map.size])
          expect([...value.entries()]).toEqual(value.keys().map((each) => [each, map.get(each)]))
        }
      }),
      { seed: 1, numRuns: 50 },
    )
  })

  it('replaces a record with `set`, as one step of undo, and returns its handle from `get`', () => {
    const { doc, value, edit } = field(orMap(card))
    edit(() => value.set('a', { title: 'old', tags: ['x'] }))
    const undo = doc.undoManager()
    edit(() => value.set('a', { title: 'new' }))
    expect([value.get('a')?.title.value, value.get('b')]).toEqual(['new', undefined])
    expect(value.toJSON()).toEqual({ a: { title: 'new', tags: [] } })
    undo.undo()
    expect(value.toJSON()).toEqual({ a: { title: 'old', tags: ['x'] } })
  })

  it('replaces counters, texts and trees', () => {
    const { value, edit } = field(orMap(struct({ n: pnCounter(), t: text(), pages: tree(struct({ n: lww() })) })))
    const data = (n: number) => ({ n, t: `${n}`, pages: [{ id: `${n}`, n, children: [] }] })
    for (const n of [5, 2]) {
      edit(() => value.set('a', data(n)))
      expect(value.get('a')?.toJSON()).toEqual(data(n))
    }
  })

  it('leaves no container behind a plain value', () => {
    const { value, edit } = field(orMap())
    edit(() => value.open('a', text()).insert(0, 'text'))
    expect(value.get('a')).toBe('text')
    edit(() => value.set('a', 1))
    expect([value.get('a'), value.conflicts('a')]).toEqual([1, []])
  })
})

it('a set deletes and iterates as a Set does', () => {
  const { value, edit } = field(orSet<string>())
  edit(() => ['a', 'b'].map((elem) => value.add(elem)))
  expect(edit(() => [value.delete('a'), value.delete('a')])).toEqual([true, false])
  const seen: string[] = []
  value.forEach((elem) => void seen.push(elem))
  expect([seen, [...value.keys()]]).toEqual([['b'], ['b']])
})

it('`set` of a text writes the difference, so that what others type elsewhere stays', () => {
  const [ann, bob] = [documentOf(text(), 'ann'), documentOf(text(), 'bob')]
  ann.change(({ value }) => value.append('one 😀 three'))
  exchange(ann, bob)
  ann.change(({ value }) => value.set('one 😁 three'))
  bob.change(({ value }) => value.insert(1, '!'))
  exchange(ann, bob)
  expect(`${bob.root.value}`).toBe('o!ne 😁 three')
})

describe('clear', () => {
  interface Clearable {
    clear(): void
    toJSON(): unknown
  }
  /** By type, an edit that adds the text "new". */
  const additions: Record<string, (value: never) => unknown> = {
    list: (value: core.Rga) => value.insert(1, 'new'),
    'list of records': (value: core.Rga) => value.push({ title: 'new' }),
    map: (value: core.OrMap) => value.set('a', 'new'),
    'map of records': (value: core.OrMap) => value.set('c', { title: 'new' }),
    text: (value: core.Text) => value.insert(1, 'new'),
    orSet: (value: core.OrSet) => value.add('new'),
    tree: (value: core.Tree) => value.create(undefined, { id: 'new' }),
    graph: (value: core.Graph<unknown, unknown>) => value.create(undefined, { id: 'new' }),
    json: (value: core.Json) => value.set(['c'], 'new'),
    richText: (value: core.RichText) => value.insert(1, 'new'),
  }
  const clearable = subjects.filter(({ spec }) => {
    const { clear } = documentOf(spec, 'ann').root.value as Partial<Clearable>
    return clear !== undefined && clear !== core.Container.prototype.clear
  })

  it('is `observedReset` on other types', () => {
    const counter = field(pnCounter())
    counter.edit((value) => value.increment(2))
    expect(refusal(() => counter.edit((value) => value.clear()))?.code).toBe('CORE_PRECONDITION_FAILED')
    const [ann, bob] = [documentOf(orMap(pnCounter()), 'ann'), documentOf(orMap(pnCounter()), 'bob')]
    ann.change(({ value }) => value.open('a').increment(2))
    exchange(ann, bob)
    ann.change(({ value }) => value.open('a').clear())
    exchange(ann, bob)
    expect([counter.value.value, bob.root.value.toJSON()]).toEqual([2, { a: 0 }])
  })

  describe.each(clearable)('of $name', ({ name, spec, fill }) => {
    const open = (actor: string) => documentOf(spec as core.Spec<Clearable>, actor)
    const empty = open('ann').root.value.toJSON()
    function filled() {
      const [ann, bob] = [open('ann'), open('bob')]
      ann.change(({ value }) => fill(value))
      exchange(ann, bob)
      return [ann, bob] as const
    }

    it('replicates, and can be undone', () => {
      const [ann, bob] = filled()
      const full = bob.root.value.toJSON()
      const undo = ann.undoManager()
      ann.change(({ value }) => value.clear())
      exchange(ann, bob)
      expect(bob.root.value.toJSON()).toEqual(empty)
      undo.undo()
      exchange(ann, bob)
      const restored = bob.root.value.toJSON()
      expect(name === 'orSet' ? (restored as string[]).sort() : restored).toEqual(full)
    })

    it('emits patches', () => {
      const [ann] = filled()
      // Patches describe the stored form, which a schema may show differently.
      const stored = ann.find(['value']) as core.Container
      const mirror = new Mirror({ value: stored.toJSON() })
      ann.subscribe(({ patches }) => mirror.apply(patches))
      ann.change(({ value }) => value.clear())
      expect(mirror.toJSON()).toMatchObject({ value: stored.toJSON() })
      expect(JSON.stringify(mirror)).not.toMatch(/"a"|abc/)
    })

    it('keeps what others add at the same time, and nothing else', () => {
      const [ann, bob] = filled()
      ann.change(({ value }) => value.clear())
      bob.change(({ value }) => additions[name]?.(value as never))
      exchange(ann, bob)
      expect(ann.toJSON()).toEqual(bob.toJSON())
      expect(JSON.stringify(ann)).toContain('"new"')
      expect(JSON.stringify(ann)).not.toMatch(/"b"|bc/)
    })

    it('is refused outside a change, and is no change where there is nothing', () => {
      expect(refusal(() => filled()[0].root.value.clear())?.code).toBe('CORE_NOT_IN_CHANGE')
      expect(open('ann').change(({ value }) => value.clear())).toBeUndefined()
    })
  })

  it('is offered by the types that can lose all of their content', () => {
    expect(clearable.map(({ name }) => name)).toEqual(Object.keys(additions))
  })
})

it('`change` returns the result of its function on request, and else the bytes', () => {
  const { doc, value } = field(json())
  expect(doc.change(() => value.has(['a']), { result: true })).toBe(false)
  expect(doc.change(() => [value.set(['a'], 1)])).toBeInstanceOf(Uint8Array)
  expect(doc.change(() => [value.set(['a'], 2)].length, { result: true })).toBe(1)
})
