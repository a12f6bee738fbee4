// Release test: many random histories.
/** Random edits, merges and malformed data. */
import * as fc from 'fast-check'
import { Parser } from 'n3'
import { expect, test } from 'vitest'
import { type JsonValue, list, type OrMap, orMap } from '../../src/index.ts'
import { rdfStore, toJsonLd, toNQuads } from '../../src/json-ld.ts'
import { EX, edit, file, host, nodeIn, open, type Replica, send, sync } from './replicas.ts'

const runs = { seed: 45, numRuns: process.env.JOINERY_SOAK ? 3_000 : 40 }
const start = await file({ name: 'Oak', about: 'An oak', steps: [1, 2, 3], home: { city: 'Oslo' } })
const step = fc.record({ who: fc.nat(2), does: fc.nat(12), x: fc.nat(20), y: fc.nat(20) })
const steps = fc.array(step, { minLength: 5, maxLength: 30, size: 'max' })

/** Makes an edit, and checks its local effect against arrays and strings. */
function act(doc: Replica, does: number, x: number, y: number) {
  const node = nodeIn(doc)
  const [items, text] = [node.list('steps'), node.text('about')]
  const [array, string] = [[...items], `${text}`]
  const [from, to, at] = [x % array.length || 0, y % array.length || 0, x % (string.length + 1)]
  const shuffled = [...array.slice(to), y % 3, ...array.slice(0, from)]
  const edits: [() => unknown, (unknown[] | string)?][] = [
    [() => items.insert(from, y), array.toSpliced(from, 0, y)],
    [() => array.length > 1 && items.delete(from), array.length > 1 ? array.toSpliced(from, 1) : array],
    [
      () => from !== to && items.move(from, to),
      array.toSpliced(from, 1).toSpliced(to, 0, ...array.slice(from, from + 1)),
    ],
    [() => node.set('steps', shuffled), shuffled],
    [() => text.insert(at, `${y}`), string.slice(0, at) + y + string.slice(at)],
    [() => node.set('about', string.slice(0, at) + y), string.slice(0, at) + y],
    [() => node.set('name', `name ${y}`)],
    [() => node.delete(['name', 'about', 'steps'][x % 3] as string)],
    [() => doc.root.data.delete(node.id)],
    [() => doc.root.data.set(start), [1, 2, 3]],
  ]
  const [mutate, expected] = edits[does % edits.length]!
  const change = doc.change(mutate)
  if (expected) expect((typeof expected === 'string' ? text : items).toJSON()).toEqual(expected)
  return change
}

function expectValid(doc: Replica): void {
  const quads = new Parser({ format: 'N-Quads' }).parse(toNQuads(doc.root.data))
  expect(rdfStore(doc, (root) => root.data).countQuads()).toBe(quads.length)
  const having = (name: string) => quads.filter(({ predicate }) => predicate.value.endsWith(name))
  for (const name of ['name', 'about']) expect(having(name).length).toBeLessThan(2)
  const links = [...having('steps'), ...having('#rest')].map(({ object }) => object.value)
  const cells = [...new Set(links)].filter((id) => !id.endsWith('#nil')).sort()
  for (const name of ['#first', '#rest'])
    expect(
      having(name)
        .map(({ subject }) => subject.value)
        .sort(),
    ).toEqual(cells)
}

test('concurrent edits and undo converge on whole lists and single values', async () => {
  const property = fc.property(steps, (all) => {
    const docs = ['a', 'b', 'c'].map((name) => open(name))
    const undos = docs.map((doc) => doc.undoManager({ groupMs: 0 }))
    for (const doc of docs) edit(doc, (data) => data.set(start))
    for (const { who, does, x, y } of all) {
      const doc = docs[who]!
      if (does > 10) send(docs[x % 3]!, doc)
      else if (does === 10) undos[who]?.undo()
      else act(doc, does, x, y)
      expectValid(doc)
    }
    const bare = host()
    sync(...docs, bare)
    for (const doc of [docs[0]!, bare]) {
      expectValid(doc)
      expect(edit(doc, (data) => data.set(data.toJSON()))).toBeUndefined()
      edit(doc, (data) => data.set(start))
      expect(nodeIn(doc).getAll('steps')).toEqual([1, 2, 3])
      expect(edit(doc, (data) => data.set(start))).toBeUndefined()
    }
  })
  await fc.assert(property, runs)
})

test('undo and redo pass through every earlier state', async () => {
  const property = fc.property(steps, (all) => {
    const doc = open('a')
    edit(doc, (data) => data.set(start))
    const undo = doc.undoManager({ groupMs: 0 })
    const states = [doc.root.data.toJSON()]
    for (const { does, x, y } of all) if (act(doc, does, x, y)) states.push(doc.root.data.toJSON())
    for (const [direction, expected] of [
      ['undo', states.toReversed()],
      ['redo', states],
    ] as const) {
      for (const state of expected.slice(1)) {
        undo[direction]()
        expect(doc.root.data.toJSON()).toEqual(state)
      }
    }
  })
  await fc.assert(property, runs)
})

test('malformed stored values never make reading throw', async () => {
  const term = fc.constantFrom('', '<', '<@id', '<_: ', '"x', '^\t', '^x:<\t', '@\t\t', '@e n\t\t', '@\trtl\t')
  const value = fc.oneof(
    term,
    fc.array(term),
    fc.record({ text: term }),
    fc.record({ v: term }),
    fc.jsonValue({ maxDepth: 2 }),
  )
  const key = fc.tuple(
    fc.constantFrom(`${EX}about`, `${EX}steps`, 'http://www.w3.org/1999/02/22-rdf-syntax-ns#type', '@id', 'ex:p'),
    fc.constantFrom('', '\tn', '\t[n'),
    fc.constantFrom('', '\t0', '\t999999999', '\t9-1', '\t0-999999999', '\tx'),
  )
  const property = fc.property(fc.array(fc.tuple(key, value, fc.nat(3))), async (writes) => {
    const [doc, bare] = [open('a'), host()]
    edit(doc, (data) => {
      data.set(start)
      const map = doc.find(['data', 'rdf1']) as OrMap
      const node = map.open(`\t${EX}a`, orMap())
      for (const [parts, json, place] of writes as [string[], JsonValue, number][]) {
        if (place === 0) for (const name of ['@context', parts.join('')]) map.setLww(name, json)
        else if (place === 1) node.open(parts.join(''), list()).push(json)
        else node.setLww(parts.join(''), json)
      }
    })
    send(doc, bare)
    for (const { data } of [doc.root, bare.root]) {
      JSON.stringify([data, data.nodes(), data.conflicts(), data.graphs(), nodeIn(doc).text('about')])
      new Parser({ format: 'N-Quads' }).parse(toNQuads(data, { base: EX }))
      await toJsonLd(data)
    }
  })
  await fc.assert(property, runs)
})
