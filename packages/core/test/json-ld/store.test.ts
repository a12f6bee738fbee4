/** The RDF/JS store, with Comunica. */
import { QueryEngine } from '@comunica/query-sparql-rdfjs-lite'
import type { Store } from '@rdfjs/types'
import { expect, test } from 'vitest'
import { rdfStore } from '../../src/json-ld.ts'
import { EX, edit, nodeIn, open, set, sync } from './replicas.ts'

const engine = new QueryEngine()
const PREFIXES = `PREFIX : <${EX}> PREFIX rdf: <http://www.w3.org/1999/02/22-rdf-syntax-ns#> `

async function prepared() {
  const doc = open('a')
  await set(doc, { name: 'Oak', about: 'An oak', steps: [1, 2, 3], home: { city: 'Oslo' } })
  const store = rdfStore(doc, (root) => root.data)
  const update = (text: string) =>
    store.transaction((to: Store) => engine.queryVoid(PREFIXES + text, { sources: [to] }))
  const select = async (where: string) => {
    const rows = await engine.queryBindings(`${PREFIXES} SELECT ?x { ${where} }`, { sources: [store] })
    return (await rows.toArray()).map((row) => row.get('x')?.value).sort()
  }
  return { doc, store, update, select }
}

test('an update is one change and one undo step', async () => {
  const { doc, update, select } = await prepared()
  const [undo, before] = [doc.undoManager({ groupMs: 0 }), doc.toJSON()]
  const events: unknown[] = []
  doc.subscribe((event) => events.push(event))
  await update(`DELETE { ?h :city ?c } INSERT { ?h :city "Rome" } WHERE { :a :home ?h . ?h :city ?c };
    INSERT { :a :name ?c } WHERE { ?h :city ?c }`)
  expect(await select(':a :home/:city|:name ?x')).toEqual(['Rome', 'Rome'])
  expect(events).toHaveLength(1)
  undo.undo()
  expect(doc.toJSON()).toEqual(before)
})

test('updates of texts and lists merge with concurrent edits', async () => {
  const { doc, update, select } = await prepared()
  const other = open('b')
  sync(doc, other)
  other.change(() => nodeIn(other).add('steps', 4).text('about').append('!'))
  await update('DELETE { ?c rdf:first 2 } INSERT { ?c rdf:first 7 . :a :about "An old oak" } WHERE { ?c rdf:first 2 }')
  sync(doc, other)
  expect(nodeIn(doc).toJSON()).toMatchObject({ about: 'An old oak!', steps: [1, 7, 3, 4] })
  expect(await select(':a :steps/rdf:rest*/rdf:first ?x')).toEqual(['1', '3', '4', '7'])
})

test.each([
  ['DELETE WHERE { ?c rdf:first 2 }', 'break'],
  ['INSERT { ?c rdf:first 9 } WHERE { ?c rdf:first 2 }', 'break'],
  ['INSERT DATA { :a :name "x", "y" }', 'one value'],
])('refuses %s', async (text, message) => {
  const { doc, update } = await prepared()
  const before = doc.toJSON()
  await expect(update(`INSERT DATA { :b :p 1 }; ${text}`)).rejects.toThrow(message)
  expect(doc.toJSON()).toEqual(before)
})

test('creates and drops lists, blank nodes and graphs', async () => {
  const { doc, store, update, select } = await prepared()
  await update('INSERT DATA { GRAPH :g { :b :steps (1 (2) ()) ; :home [ :city "Bern"@de ] } }')
  expect(doc.root.data.node('ex:b', { graph: 'ex:g' }).getAll('steps')).toEqual([1, { '@list': [2] }, { '@list': [] }])
  expect(await select('GRAPH ?x { :b :home/:city "Bern"@de }')).toEqual([`${EX}g`])
  await update('DELETE WHERE { :a :steps ?list }')
  expect(await select('?c rdf:first ?x')).toEqual([])
  await engine.queryVoid('DROP ALL', { sources: [store] })
  expect([...store.match()]).toEqual([])
})

test('follows snapshots and rollbacks', async () => {
  const { doc, store } = await prepared()
  const other = open('b')
  const second = rdfStore(other, (root) => root.data)
  expect(second.countQuads()).toBe(0)
  for (const property of ['name', 'steps']) {
    doc.change(() => nodeIn(doc).delete(property))
    other.apply(doc.snapshot())
    expect([...second.match()]).toHaveLength(store.countQuads())
  }
  const failing = () =>
    edit(doc, (data) => {
      data.delete('ex:a')
      throw new Error(`${store.countQuads()} left`)
    })
  expect(failing).toThrow('1 left')
  expect(store.countQuads()).toBe(3)
})

test('a transaction does not overwrite typing that arrives while it runs', async () => {
  const { doc, store, select } = await prepared()
  const update = 'DELETE { :a :about ?o } INSERT { :a :about ?n } WHERE { :a :about ?o BIND(UCASE(?o) AS ?n) }'
  const transaction = store.transaction(async (to: Store) => {
    await engine.queryVoid(PREFIXES + update, { sources: [to] })
    doc.change(() => nodeIn(doc).text('about').append('!'))
  })
  await expect(transaction).rejects.toMatchObject({ code: 'CORE_PRECONDITION_FAILED' })
  expect(await select(':a :about ?x')).toEqual(['An oak!'])
})

test.each(['about', 'name'])('a transaction does not overwrite the %s that it found absent', async (name) => {
  const { doc, store, select } = await prepared()
  doc.change(() => nodeIn(doc).delete(name))
  const update = `INSERT { :a :${name} "default" } WHERE { FILTER NOT EXISTS { :a :${name} ?x } }`
  const transaction = store.transaction(async (to: Store) => {
    await engine.queryVoid(PREFIXES + update, { sources: [to] })
    doc.change(() => nodeIn(doc).set(name, 'typed'))
  })
  await expect(transaction).rejects.toMatchObject({ code: 'CORE_PRECONDITION_FAILED' })
  expect(await select(`:a :${name} ?x`)).toEqual(['typed'])
})

test('a transaction does not see a single value that it has replaced', async () => {
  const { update, select } = await prepared()
  await update(`INSERT DATA { :a :name "Ash" }; INSERT DATA { :a :name "Elm" };
    INSERT { :a :copy ?o } WHERE { :a :name ?o }`)
  expect(await select(':a :name|:copy ?x')).toEqual(['Elm', 'Elm'])
})
