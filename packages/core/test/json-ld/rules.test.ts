/** One value per language, and hosts that follow the rules of the application. */
import { QueryEngine } from '@comunica/query-sparql-rdfjs-lite'
import type { Store } from '@rdfjs/types'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { reviewImport } from '../../src/formats/json-ld/hosts.ts'
import { hostedLinkedData } from '../../src/formats/json-ld/linked-data.ts'
import { linkedData, rdfStore } from '../../src/json-ld.ts'
import { context, EX, edit, file, host, nodeIn, open, send, set, sync } from './replicas.ts'

const translated = linkedData({ context, text: ['about'], perLanguage: ['name', 'about'] })
const later = { timeMicros: 1_700_000_001_000_000 }
const labels = (texts: Record<string, string>) =>
  Object.entries(texts).map(([language, text]) => ({ '@value': text, '@language': language }))

async function shared() {
  const [a, b, server] = [open('a', translated), open('b', translated), open('server', hostedLinkedData())]
  await set(a, { name: labels({ en: 'Oka', de: 'Eiche' }), about: labels({ en: 'A tree', de: 'Ein Baum' }) })
  sync(a, b, server)
  return { a, b, server, one: nodeIn(a), other: nodeIn(b) }
}

test('two corrections of one language conflict, and other languages leave that alone', async () => {
  const { a, b, server, one, other } = await shared()
  a.change(() => one.add('name', ...labels({ en: 'Oak', fr: 'Chêne' })))
  b.change(() => other.add('name', ...labels({ en: 'Oaks' })), later)
  sync(a, b, server)
  a.change(() => one.add('name', ...labels({ de: 'Eichen' })))
  expect(one.toJSON().name).toEqual(labels({ en: 'Oaks', de: 'Eichen', fr: 'Chêne' }))
  expect(one.conflicts('name')).toEqual(labels({ en: 'Oak' }))
  a.change(() => one.set('name', one.getAll('name')))
  expect(a.root.data.conflicts()).toEqual([])
})

test('each language is a text of its own, which typing and imports edit', async () => {
  const { a, b, server, one, other } = await shared()
  const undo = b.undoManager({ groupMs: 0 })
  a.change(() => one.text('about', 'EN').append('!'))
  a.change(() => one.text('about', 'fr').append('Un arbre'))
  b.change(() => other.add('about', ...labels({ de: 'Ein alter Baum' })))
  await set(server, { about: labels({ en: 'A tall tree', de: 'Ein Baum.' }) })
  sync(a, b, server)
  expect(one.getAll('about')).toEqual(labels({ en: 'A tall tree!', de: 'Ein alter Baum.', fr: 'Un arbre' }))
  expect([`${one.text('about')}`, a.root.data.conflicts()]).toEqual(['', []])
  undo.undo()
  expect(`${other.text('about', 'de')}`).toBe('Ein Baum.')
  // A program without the option sees every translation too.
  sync(a, b, host())
})

test('a translation that is deleted while it is edited goes', async () => {
  const { a, b, one, other } = await shared()
  a.change(() => one.delete('about', labels({ de: 'Ein Baum' })))
  b.change(() => other.text('about', 'de').append('!'))
  sync(a, b)
  expect(one.getAll('about')).toEqual(labels({ en: 'A tree' }))
})

test('an edit changes only its language, and replicas converge on one value for each', async () => {
  const language = fc.constantFrom('en', 'de', 'fr')
  const step = fc.tuple(fc.nat(1), fc.nat(5), fc.constantFrom('name', 'about'), language, fc.constantFrom('x', 'y z'))
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), async (steps) => {
    const { a, b, server } = await shared()
    const undos = [a, b].map((doc) => doc.undoManager({ groupMs: 0 }))
    for (const [who, does, name, tag, text] of steps) {
      const [doc, other] = who === 0 ? [a, b] : [b, a]
      const node = nodeIn(doc)
      const values = () => node.getAll(name) as ReturnType<typeof labels>
      const read = () => Object.fromEntries(values().map((value) => [value['@language'], value['@value']]))
      const before = read()
      const edits: [() => unknown, string | undefined][] = [
        [() => node.add(name, ...labels({ [tag]: text })), text],
        [() => node.delete(name, labels({ [tag]: before[tag] ?? '' })), undefined],
        [() => node.text(name, tag).append(text), (before[tag] ?? '') + text],
      ]
      const [mutate, expected] = edits.slice(0, name === 'about' ? 3 : 2)[does] ?? []
      if (mutate) {
        doc.change(mutate)
        expect(read()).toEqual({ ...before, [tag]: expected })
      } else if (does === 3) undos[who]?.undo()
      else send(other, doc)
      expect(values()).toHaveLength(Object.keys(read()).length)
    }
    sync(a, b, server)
  })
  await fc.assert(property, { numRuns: 50 })
})

test('SPARQL replaces only the language that it inserts', async () => {
  const { a, one } = await shared()
  const update = `PREFIX : <${EX}> INSERT DATA { :a :name "Eichen"@de }; INSERT { :a :copy ?o } WHERE { :a :name ?o }`
  await rdfStore(a, (root) => root.data).transaction((to: Store) =>
    new QueryEngine().queryVoid(update, { sources: [to] }),
  )
  expect(one.getAll('name')).toEqual(labels({ en: 'Oka', de: 'Eichen' }))
  expect(new Set(one.getAll('copy'))).toEqual(new Set(one.getAll('name')))
})

test('refuses what a rule does not allow, and names the option', async () => {
  const { a, one } = await shared()
  const twice = [...labels({ en: 'Oak' }), ...labels({ en: 'Elm' })]
  expect(() => a.change(() => one.add('name', ...twice))).toThrow('one value per language')
  expect(() => one.text('about', 'e n')).toThrow('invalid language tag')
  await expect(set(open('c'), { name: labels({ en: 'Oak', de: 'Eiche' }) })).rejects.toThrow('perLanguage')
  expect(() => nodeIn(open('c')).text('about', 'en')).toThrow('perLanguage')
})

test('a host merges by the rules of the application, and reports what breaks them', async () => {
  const [a, server] = [open('a'), open('server', hostedLinkedData())]
  a.change(({ data }) => data.create({ tag: 'x' }))
  sync(a, server)
  const merge = async (members: object) => {
    const value = await file(members)
    const warnings = reviewImport(server.root.data, value, true)
    edit(server, (data) => data.merge(value))
    sync(a, server)
    expect(edit(server, (data) => data.merge(value))).toBeUndefined()
    return warnings
  }
  expect([await merge({ name: 'Oka', tag: 'x' }), await merge({ name: 'Oak' })]).toEqual([[], []])
  expect([nodeIn(a).get('name'), a.root.data.conflicts()]).toEqual(['Oak', []])
  expect(await merge({ name: ['Ash', 'Elm'], tag: 'y' })).toEqual([
    expect.stringContaining(`shows only one: ${EX}name of ${EX}a`),
    expect.stringContaining(`replace its subjects: ${EX}tag of ${EX}a`),
  ])
  expect([nodeIn(a).get('name'), ...nodeIn(a).conflicts('name')].sort()).toEqual(['Ash', 'Elm'])
})

test('a host drops a rule once an application writes the property as a set', async () => {
  const [a, next, server] = [open('a'), open('next', linkedData({ context })), open('server', hostedLinkedData())]
  await set(a, { name: 'Oak' })
  sync(a, next)
  next.change(() => nodeIn(next).add('name', 'Elm'))
  sync(next, server)
  expect(nodeIn(server).getAll(`${EX}name`)).toEqual(['Oak', 'Elm'])
})
