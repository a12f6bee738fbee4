import { historyRuns, historySeed, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { authors } from '../../src/authors.ts'
import { restampChanges, rewriteChange } from '../../src/document/restamp.ts'
import { defineSchema, type Json, type JsonValue, json, type OrMap, openChange, purge } from '../../src/index.ts'
import { team, transfers, type User } from '../revocable/users.ts'

const schema = defineSchema({ data: json() })
type Person = User<typeof schema.fields>

/** Writes a value whole, as a PUT does. */
const put = ({ doc }: Person, key: string, value: JsonValue) => doc.change(() => rootOf(doc).setLww(key, value))
const rootOf = (doc: Person['doc']) => doc.find(['data']) as OrMap

function holding(value: JsonValue, by?: (typeof transfers)[number]) {
  const people = team(schema, ({ data }) => data.set(['other'], 0), by)
  put(people.cem, 'it', value)
  people.sync()
  return { ...people, merged: () => people.sync().data?.it }
}

type Edit = (data: Json) => unknown
const rows = [{ id: 'a', tags: ['x'] }, { id: 'b', done: false }, [1, 2]]
const pairs: [name: string, value: JsonValue, Edit, Edit, both: JsonValue, second: JsonValue][] = [
  [
    'a string',
    'Water plants.',
    (data) => data.text(['it']).insert(0, 'Today: '),
    (data) => data.text(['it']).delete(5, 7),
    'Today: Water.',
    'Water.',
  ],
  ['an array', [1, 2, 3], (data) => data.delete(['it', 0]), (data) => data.push(['it'], 4), [2, 3, 4], [1, 2, 3, 4]],
  [
    'an array that is set',
    [1, 2],
    (data) => data.set(['it'], [0, 1, 2]),
    (data) => data.move(['it'], 0, 1),
    [0, 2, 1],
    [2, 1],
  ],
  [
    'an object',
    { a: 1, b: 2 },
    (data) => data.delete(['it', 'a']),
    (data) => data.set(['it', 'b'], 3),
    { b: 3 },
    { a: 1, b: 3 },
  ],
  [
    'a string in an object',
    { s: 'b' },
    (data) => data.text(['it', 's']).insert(0, 'a'),
    (data) => data.text(['it', 's']).append('c'),
    { s: 'abc' },
    { s: 'bc' },
  ],
  [
    'nested values',
    rows,
    (data) => [data.insert(['it', 0, 'tags'], 0, 'w'), data.delete(['it', 1, 'done']), data.delete(['it', 2, 0])],
    (data) => [data.push(['it', 0, 'tags'], 'y'), data.push(['it', 2], 3)],
    [{ id: 'a', tags: ['w', 'x', 'y'] }, { id: 'b' }, [2, 3]],
    [{ id: 'a', tags: ['x', 'y'] }, { id: 'b', done: false }, [1, 2, 3]],
  ],
]

describe.each(transfers)('by %s', (by) => {
  describe.each(pairs)('two first edits of %s', (_, value, first, second, both, onlySecond) => {
    function edited() {
      const people = holding(value, by)
      people.ann.edit(({ data }) => first(data))
      people.ben.edit(({ data }) => second(data))
      return people
    }

    test('merge, and each author can undo theirs', () => {
      const { ann, ben, merged } = edited()
      expect(merged()).toEqual(both)
      ann.restart()
      ann.undo()
      expect(merged()).toEqual(onlySecond)
      ben.undo()
      expect(merged()).toEqual(value)
      ben.redo()
      expect(merged()).toEqual(onlySecond)
      ann.redo()
      expect(merged()).toEqual(both)
    })

    test('merge, and either author can redo first', () => {
      const { ann, ben, merged } = edited()
      merged()
      for (const user of [ben, ann]) {
        user.undo()
        merged()
      }
      ben.redo()
      expect(merged()).toEqual(onlySecond)
      ann.redo()
      expect(merged()).toEqual(both)
      for (const user of [ann, ben]) {
        user.undo()
        merged()
      }
      expect(merged()).toEqual(value)
    })

    test('merge if one is undone before they meet', () => {
      const { ann, merged } = edited()
      ann.undo()
      expect(ann.doc.toJSON().data?.it).toEqual(value)
      expect(merged()).toEqual(onlySecond)
    })
  })

  test('a first edit that is undone and made again still merges', () => {
    const { ann, ben, merged } = holding('b', by)
    ann.edit(({ data }) => data.text(['it']).insert(0, 'x'))
    ann.undo()
    ann.edit(({ data }) => data.text(['it']).insert(0, 'a'))
    ben.edit(({ data }) => data.text(['it']).append('c'))
    expect(merged()).toBe('abc')
  })

  test('so does one in an object, also after redo', () => {
    const { ann, ben, merged } = holding({ s: 'b' }, by)
    ann.edit(({ data }) => data.text(['it', 's']).insert(0, 'x'))
    for (const action of ['undo', 'redo', 'undo'] as const) ann[action]()
    ann.edit(({ data }) => data.text(['it', 's']).insert(0, 'a'))
    ben.edit(({ data }) => data.text(['it', 's']).append('c'))
    expect(merged()).toEqual({ s: 'abc' })
  })

  test('an equal value that is written later is converted anew', () => {
    const { ann, ben, merged } = holding('ab', by)
    ann.edit(({ data }) => data.text(['it']).delete(0, 1))
    ann.edit(({ data }) => data.delete(['it']))
    ann.edit(({ data }) => data.set(['it'], 'ab'))
    merged()
    for (const user of [ann, ben]) user.edit(({ data }) => data.text(['it']).append('!'))
    expect(merged()).toBe('ab!!')
  })
})

test('a value that one change writes, converts and writes again is converted anew', () => {
  const { ann, merged } = holding(0)
  ann.edit(({ data }) => {
    data.set(['it'], 'ab')
    data.text(['it']).delete(0, 1)
    data.delete(['it'])
    data.set(['it'], 'ab')
  })
  ann.edit(({ data }) => data.text(['it']).append('!'))
  expect(merged()).toBe('ab!')
})

test('undo goes back beyond a conversion', () => {
  const { ann } = holding('old')
  ann.edit(({ data }) => data.set(['it'], 'new'))
  ann.edit(({ data }) => data.text(['it']).append('!'))
  expect([1, 2].map(() => ann.undo() && ann.doc.root.data.get(['it']))).toEqual(['new', 'old'])
})

test('a container that lost to a later plain value does not return with the next one', () => {
  const edits: [Edit, JsonValue][] = [
    [(data) => data.push(['it'], 3), [2, 3]],
    [(data) => [data.set(['it'], 0), data.set(['it'], [3])], [3]],
  ]
  for (const [edit, expected] of edits) {
    const { ann, ben, merged } = holding([])
    ann.edit(({ data }) => data.push(['it'], 1))
    put(ben, 'it', [2])
    expect(merged()).toEqual([2])
    ann.edit(({ data }) => edit(data))
    expect(merged()).toEqual(expected)
  }
})

test('a converted string keeps its author, and the version has only those who made changes', () => {
  const { ann, ben, merged } = holding('ab')
  ann.edit(({ data }) => data.text(['it']).append('c'))
  merged()
  expect(authors(ben.doc.root.data.text(['it'])).map(({ node, text }) => [node, text])).toEqual([
    ['cem', 'ab'],
    ['ann', 'c'],
  ])
  expect(ben.doc.version().size).toBe(2)
})

test('a conversion that fails leaves no trace, and one that is restamped still merges', () => {
  const { ann, ben, cem, merged } = holding({ a: 1, b: 2 })
  const failing = () =>
    cem.edit(({ data }) => {
      data.delete(['it', 'a'])
      throw new Error('no')
    })
  expect(failing).toThrow('no')
  expect(merged()).toEqual({ a: 1, b: 2 })
  const change = ann.edit(({ data }) => data.set(['it', 'c'], 3)) as Uint8Array
  const [earlier] = restampChanges([change], { timeMicros: (time) => time - 1 }) as [Uint8Array]
  cem.doc.apply(earlier)
  cem.doc.apply(ben.edit(({ data }) => data.set(['it', 'd'], 4)) as Uint8Array)
  ben.doc.apply(earlier)
  expect(ben.doc.snapshot()).toEqual(cem.doc.snapshot())
})

test('a derived actor cannot make changes', () => {
  const { ann, ben } = holding('ab')
  const change = ann.edit(({ data }) => data.text(['it']).append('c')) as Uint8Array
  const { actors, header, ...rest } = openChange(change)
  const derived = actors.filter((actor) => actor.startsWith('joinery:value:'))
  const authored = rewriteChange(
    { ...rest, header, actors: [...derived, ...actors.filter((actor) => actor !== derived[0])] },
    {},
  )
  expect(() => ben.doc.apply(authored)).toThrow('invalid actor id')
})

const seeds = Array.from({ length: historyRuns / 2 }, (_, i) => historySeed + i)

test('after random first edits, a value has what was added and lacks what was deleted', () => {
  for (const seed of seeds) {
    const { below } = seededRandom(seed)
    const original = [...'abcd']
    const members = Object.fromEntries(original.map((key) => [key, 1]))
    const { users, merged } = holding({ text: original.join(''), list: [original], map: members }, transfers[seed % 2])
    const expected = { text: new Set(original), list: new Set(original), map: new Set(original) }
    const partsOf = (it: JsonValue | undefined) => {
      const { text, list, map } = it as { text: string; list: string[][]; map: object }
      return { text: [...text], list: list[0] ?? [], map: Object.keys(map) }
    }
    for (const added of 'efghijklmnop') {
      const user = users[below(3)]!
      if (below(4) === 0) user.receive(users[below(3)]!, transfers[below(2)])
      if (below(6) === 0) user.restart()
      const kind = (['text', 'list', 'map'] as const)[below(3)]!
      const present = partsOf(user.doc.root.data.get(['it']))[kind]
      const at = below(present.length + 1)
      const deleted = below(2) ? present[at] : undefined
      if (deleted) expected[kind].delete(deleted)
      else expected[kind].add(added)
      user.edit(({ data }) => {
        if (kind === 'map') return deleted ? data.delete(['it', kind, deleted]) : data.set(['it', kind, added], 1)
        if (kind === 'list') return deleted ? data.delete(['it', kind, 0, at]) : data.insert(['it', kind, 0], at, added)
        return deleted ? data.text(['it', kind]).delete(at, 1) : data.text(['it', kind]).insert(at, added)
      })
    }
    for (const [kind, parts] of Object.entries(partsOf(merged())))
      expect(parts.toSorted(), `seed ${seed}, ${kind}`).toEqual([...expected[kind as 'text']].sort())
  }
})

test('replicas have the same bytes after random conversions, undo, purges and restarts', () => {
  const value = { s: 'ab', l: [{ s: 'c' }, 1, [2]], n: 1 }
  const edits: Edit[] = [
    (data) => data.text(['it', 's']).insert(0, 'x'),
    (data) => data.text(['it', 's']).set(''),
    (data) => data.set(['it', 'l'], [{ s: 'd' }, [2, 3]]),
    (data) => data.push(['it', 'l'], 5),
    (data) => data.delete(['it', 'l', 0]),
    (data) => data.delete(['it', 'n']),
    (data) => data.delete(['it', 'l']),
    (data) => data.delete(['it']),
    (data) => data.set(['it'], value),
  ]
  for (const seed of seeds) {
    const { below } = seededRandom(seed)
    const { users, sync } = holding(value, transfers[seed % 2])
    for (let step = 0; step < 30; step += 1) {
      const user = users[below(3)]!
      if (below(3) === 0) user.receive(users[below(3)]!, transfers[below(2)])
      const action = (['undo', 'undo', 'redo', 'restart', 'put', 'purge'] as const)[below(14)]
      if (action === 'put') put(user, 'it', value)
      else if (action === 'purge') user.edit((root) => purge(root))
      else if (action) user[action]()
      else user.edit(({ data }) => edits[below(edits.length)]?.(data))
    }
    sync()
  }
})
