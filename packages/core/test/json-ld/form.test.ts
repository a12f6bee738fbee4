/** The order and nesting of a file come back, and its next version finds its nodes. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { defineSeed } from '../../src/index.ts'
import { type LinkedData, parseJsonLd, toJsonLd } from '../../src/json-ld.ts'
import { INCARNATION } from '../fuzz/documents.ts'
import { context, EX, edit, file, nodeIn, open, type Replica, schema, send, set, sync } from './replicas.ts'

async function write(doc: Replica, method: keyof LinkedData & ('merge' | 'replace'), members: object) {
  const value = await file(members)
  return edit(doc, (data) => data[method](value))
}

/** Returns the nested export, without the context and the ids of blank nodes. */
async function nested(doc: Replica): Promise<unknown> {
  const json = JSON.stringify(await toJsonLd(doc.root.data, { nested: true }))
  return JSON.parse(json, (name, value) =>
    name === '@context' || `${name}${value}`.startsWith('@id_:') ? undefined : value,
  )
}

describe('order', () => {
  test('follows an array through any edits, undo and replication', async () => {
    const values = fc.uniqueArray(fc.constantFrom(...'abcdef'), { maxLength: 5 })
    const steps = fc.array(fc.tuple(fc.constantFrom('set', 'add', 'delete'), values, fc.nat(1)), { size: 'medium' })
    const property = fc.property(steps, (all) => {
      const [a, b] = [open('a'), open('b')]
      const undo = a.undoManager({ groupMs: 0 })
      const [node, states] = [nodeIn(a), [[] as string[]]]
      for (const [does, given, seconds] of all) {
        const before = states.at(-1) as string[]
        const rest = before.filter((each) => !given.includes(each))
        const after = { set: given, add: [...new Set([...before, ...given])], delete: rest }[does]
        const mutate = () => (does === 'add' ? node.add('tag', ...given) : node[does]('tag', given))
        if (a.change(mutate, { timeMicros: 1.6e15 + (states.length + seconds) * 1e6 })) states.push(after)
        expect(node.getAll('tag')).toEqual(after)
      }
      send(a, b)
      expect(nodeIn(b).getAll('tag')).toEqual(states.at(-1))
      for (const state of states.toReversed().slice(1)) {
        undo.undo()
        expect(node.getAll('tag')).toEqual(state)
      }
    })
    await fc.assert(property, { numRuns: 100 })
  })

  test('survives concurrent imports, a correction and concurrent additions', async () => {
    const [a, b] = [open('a'), open('b')]
    for (const doc of [a, b]) await set(doc, { tag: ['z', 'x', 'y'] })
    sync(a, b)
    expect((await toJsonLd(a.root.data)).tag).toEqual(['z', 'x', 'y'])
    await write(a, 'merge', { tag: ['y', 'z', 'x'] })
    expect(nodeIn(a).getAll('tag')).toEqual(['y', 'z', 'x'])
    await write(a, 'merge', { tag: ['y', 'w', 'z', 'x'] })
    b.change(() => nodeIn(b).add('tag', 'b').add('tag', 'c'))
    sync(a, b)
    expect(nodeIn(a).getAll('tag')).toEqual(['y', 'w', 'z', 'x', 'b', 'c'])
  })

  test('is no edit where an export groups values by language', async () => {
    const a = open('a')
    await set(a, { tag: ['en', 'de'].map((language) => ({ '@value': 'x', '@language': language })) })
    const byLanguage = { tag: { '@id': `${EX}tag`, '@container': '@language' } }
    const { '@graph': nodes } = await parseJsonLd(await toJsonLd(a.root.data, { context: byLanguage }))
    expect(edit(a, (data) => data.set({ '@graph': nodes }))).toBeUndefined()
  })

  test('is not stored by a seed, whose bytes must not change', async () => {
    const value = await file({ name: 'Oak', tag: ['z', 'x'], knows: { '@id': 'ex:b', name: 'Elm' } })
    const seed = defineSeed(schema, ({ data }) => {
      data.set(value)
      data.merge(value)
      data.delete(data.create({ name: 'Ash' }).id)
    })
    expect(seed.actor).toBe('joinery:seed~Cdi0dujxw2cbP5rM')
    const a = open('a')
    a.apply(seed.change(INCARNATION))
    expect(edit(a, (data) => data.set(value))).toBeUndefined()
  })
})

describe('nesting', () => {
  const page = (n: number) => ({ '@id': `ex:page${n}`, name: `${n}`, note: { target: { '@id': `ex:page${n}` } } })

  test.each([
    { '@id': 'ex:a', author: [{ name: 'Zoe', home: { city: 'Oslo' } }, { name: 'Ann' }], steps: [{ tool: 'can' }] },
    { '@id': 'ex:z', first: { '@id': 'ex:page2' }, pages: [page(2), page(1)] },
    { '@id': 'ex:z', part: { '@id': 'ex:b', part: { '@id': 'ex:z' } } },
    {
      '@graph': [
        { '@id': 'ex:a', author: { '@id': 'ex:b' } },
        { '@id': 'ex:b', home: { city: 'Oslo' } },
      ],
    },
    { '@id': 'ex:g', '@graph': [{ '@id': 'ex:a', author: { '@id': 'ex:b', name: 'Ann' } }] },
  ])('comes back as in %j', async (json) => {
    const [a, b, value] = [open('a'), open('b'), await parseJsonLd({ '@context': context, ...json })]
    edit(a, (data) => data.set(value))
    send(a, b)
    expect(await nested(b)).toEqual(json)
    const again = await parseJsonLd(await toJsonLd(b.root.data, { nested: true }))
    expect(edit(b, (data) => data.set(again))).toBeUndefined()
  })

  test('keeps every node of a long cycle of blank nodes', async () => {
    const a = open('a')
    const ring = Array.from({ length: 3_000 }, (_, i) => ({ '@id': `_:n${i}`, knows: `_:n${(i + 1) % 3_000}` }))
    const value = await parseJsonLd({ '@context': context, '@graph': ring })
    edit(a, (data) => data.set(value))
    const again = await parseJsonLd(await toJsonLd(a.root.data, { nested: true }))
    expect(edit(a, (data) => data.set(again))).toBeUndefined()
  })
})

describe('the next version of a file', () => {
  const office = { name: 'Office', home: { geo: { datum: { code: { value: 1 } } } } }

  test('doubles no unchanged node when it is merged, and joins no different ones', async () => {
    const a = open('a')
    await write(a, 'merge', { author: office, steps: [{ tool: 'can' }] })
    await write(a, 'merge', { author: office, steps: [{ tool: 'can' }, 'dig'], isbn: '0' })
    expect(a.root.data.nodes()).toHaveLength(7)
    const other = { name: 'Office', home: { geo: { datum: { code: { value: 2 } } } } }
    await write(a, 'merge', { author: other })
    expect(await nested(a)).toMatchObject({ author: [office, other], isbn: '0' })
  })

  test('replaces only its subjects, and keeps a concurrent edit of a nested node', async () => {
    const [a, b] = [open('a'), open('b')]
    const others = [
      { '@id': 'ex:b', author: { name: 'Ben' } },
      { '@id': 'ex:press', city: 'Oslo', name: 'Press' },
    ]
    await write(a, 'merge', { '@included': others, tag: 'x', author: { name: 'Ann', age: 1 }, owner: office })
    sync(a, b)
    const { '@id': ann } = nodeIn(b).get('author') as { '@id': string }
    edit(b, (data) => data.node(ann).set('mail', 'a@b'))
    const next = { author: { name: 'Ann', age: 2 }, publisher: { '@id': 'ex:press', name: 'The Press' } }
    await write(a, 'replace', next)
    expect(await write(a, 'replace', next)).toBeUndefined()
    sync(a, b)
    expect(await nested(a)).toEqual({
      '@graph': [
        { '@id': 'ex:a', author: { name: 'Ann', age: 2, mail: 'a@b' }, publisher: { '@id': 'ex:press' } },
        others[0],
        { ...others[1], name: 'The Press' },
      ],
    })
  })

  test.each([{ tag: 'x' }, { home: { name: 'Oslo', zip: 2 } }])(
    'leaves a shared blank node alone: %j',
    async (next) => {
      const a = open('a')
      const home = { '@id': '_:h', name: 'Oslo', zip: 1, geo: { lat: 59 } }
      await write(a, 'merge', { home, '@included': { '@id': 'ex:b', home: { '@id': '_:h' } } })
      const { '@id': id } = nodeIn(a).get('home') as { '@id': string }
      const before = a.root.data.toJSON()['@graph'].filter((node) => node['@id'] !== `${EX}a`)
      await write(a, 'replace', next)
      expect(a.root.data.toJSON()['@graph']).toEqual(expect.arrayContaining(before))
      expect(nodeIn(a).getAll('home')).not.toContainEqual({ '@id': id })
    },
  )
})
