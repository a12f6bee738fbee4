import { describe, expect, test } from 'vitest'
import { jsonLdImport, pastFor, runImport, withOrigin } from '../../src/formats.ts'
import { Doc, defineSchema } from '../../src/index.ts'
import { type LinkedData, linkedData, parseJsonLd, toJsonLd } from '../../src/json-ld.ts'
import { testActor } from '../fuzz/actors.ts'
import { INCARNATION } from '../fuzz/documents.ts'

const context = {
  '@vocab': 'https://schema.org/',
  name: { '@container': '@language' },
  description: { '@container': '@language' },
  author: { '@container': '@list' },
  keywords: { '@container': '@set' },
}
const data = linkedData({ context, perLanguage: ['name', 'description'], text: ['description'], single: ['sku'] })

interface Product {
  '@id'?: string
  sku?: unknown
  name?: Record<string, string>
  description?: Record<string, string>
  keywords?: string[]
  author?: unknown[]
  offers?: object
}
type Edit = (oak: Product, all: Product[]) => unknown

const product = (id: string): Product => ({
  '@id': id,
  sku: 'old',
  name: { en: 'Oak', de: 'Eihce' },
  description: { en: 'A tall tree' },
  keywords: ['a', 'b'],
  author: ['Ana'],
  offers: { price: 5 },
})
const warning = (kind: string, text: string) => ({ kind, message: expect.stringContaining(text) })
const assign = (values: Product) => (oak: Product) => Object.assign(oak, values)
const adding =
  (...records: Product[]): Edit =>
  (_, all) =>
    all.push(...records)
const OAK = 'urn:a'
const UNCHANGED = { changes: 0, warnings: [] }

async function catalog(history: string) {
  const schema = defineSchema({ data })
  const app = new Doc({ schema, actor: testActor('app'), incarnation: INCARNATION })
  const change = (edit: (data: LinkedData) => unknown) => app.change((root) => edit(root.data as LinkedData))
  const first = await parseJsonLd({ '@context': context, '@graph': [product(OAK), product('urn:b')] })
  change((data) => data.set(first))
  let copies = 0
  const load = (bytes: Uint8Array) => Doc.load(bytes, { actor: testActor(`host${copies++}`, 0, 18e11 + copies * 1000) })
  const base = app.snapshot()
  const nested = () => toJsonLd(app.root.data, { nested: true })
  const exported = JSON.stringify(withOrigin(await nested(), load(base), 'data', { version: 1, nonce: 'first' }))
  /** Imports a copy of the export with some edits, deleting what it lacks. */
  const send = async (...edits: Edit[]) => {
    const json = JSON.parse(exported)
    for (const edit of edits) edit(json['@graph'][0], json['@graph'])
    const present = load(app.snapshot())
    const file = await jsonLdImport(present, new TextEncoder().encode(JSON.stringify(json)), { replace: true })
    const past = await pastFor(file, present, async () => (history === 'kept' ? load(base) : undefined))
    const branch = past && {
      doc: past,
      change(edit: () => void) {
        const made = past.change(edit)
        if (made) present.apply(made)
        return made
      },
    }
    const run = runImport(file, present, branch)
    for (let step = run.next(); ; step = run.next()) {
      if (step.done) return step.value
      app.apply(step.value)
    }
  }
  const all = async () => (await nested())['@graph'] as Product[]
  const read = async (id = OAK) => (await all()).find((each) => each['@id'] === id)
  const prices = () =>
    app.root.data
      .nodes()
      .flatMap((node) => node.get('price') ?? [])
      .sort()
  return { change, send, read, all, prices }
}

describe.each(['kept', 'compacted'])('if the version is %s', (history) => {
  const start = () => catalog(history)
  const elm = (price: number): Product => ({ '@id': 'urn:elm', sku: 'elm', offers: { price } })

  test('the same file does not revert later edits', async () => {
    const { change, send, read } = await start()
    const edit = assign({ sku: 'new', name: { de: 'Eiche' }, keywords: ['a', 'c'], author: ['Zoe', 'Ana'] })
    expect(await send(edit)).toMatchObject({ updated: 1, warnings: [] })
    change((data) => {
      const oak = data.node(OAK)
      oak.set('sku', 'later')
      oak.add('name', { '@value': 'Roteiche', '@language': 'de' }, { '@value': 'Oak', '@language': 'en' })
      oak.set('keywords', ['a', 'b'])
      oak.list('author').push('Ben')
    })
    const before = await read()
    expect(await send(edit)).toMatchObject(UNCHANGED)
    expect(await read()).toEqual(before)
  })

  test('an edit that the document already had is not repeated later', async () => {
    const { change, send } = await start()
    change((data) => data.node(OAK).set('sku', 'new'))
    await send(assign({ sku: 'new' }))
    change((data) => data.node(OAK).set('sku', 'old'))
    expect(await send(assign({ sku: 'new' }))).toMatchObject(UNCHANGED)
  })

  test('new records get their blank nodes once, even equal ones', async () => {
    const { send, prices } = await start()
    const edit = adding(elm(1), { '@id': 'urn:yew', offers: [{ price: 1 }, { price: 1 }] }, { sku: 'no id' })
    expect(await send(edit)).toMatchObject({ added: 6, warnings: [] })
    expect(await send(edit)).toMatchObject(UNCHANGED)
    expect(await send(edit, assign({ sku: 'new' }))).toMatchObject({ added: 0, updated: 1, warnings: [] })
    expect(prices()).toEqual([1, 1, 1, 5, 5])
  })

  test('a record that was deleted after its import stays deleted', async () => {
    const { change, send, read } = await start()
    await send(adding(elm(1)))
    change((data) => data.delete('urn:elm'))
    expect(await send(adding(elm(1)))).toMatchObject(UNCHANGED)
    const { warnings } = await send(adding({ ...elm(1), keywords: ['x'] }))
    expect(warnings).toContainEqual(warning('not-imported', 'export again'))
    expect(await read('urn:elm')).toBeUndefined()
  })

  test('a record that was restored after its deletion stays', async () => {
    const { change, send, read } = await start()
    const edit: Edit = (_, all) => all.pop()
    const saved = await parseJsonLd({ '@context': context, ...(await read('urn:b')) })
    expect(await send(edit)).toMatchObject({ deleted: 2 })
    change((data) => data.merge(saved))
    expect(await send(edit)).toMatchObject(UNCHANGED)
  })

  test('another version replaces the first if nobody has changed it', async () => {
    const { send, read, prices } = await start()
    const first = assign({ description: { en: 'A very tall tree' }, author: ['Zoe', 'Ana'], sku: 'new' })
    const second = { description: { en: 'A very tall old tree' }, author: ['Yan', 'Zoe', 'Ana'] }
    await send(first, adding(elm(1)))
    const further = [first, assign(second), (oak: Product) => delete oak.sku, adding(elm(2))]
    const report = await send(...further)
    expect(report).toMatchObject({ base: 1, changes: 1 })
    expect(report.warnings.map(({ kind }) => kind)).toEqual(Array(4).fill('overwritten'))
    expect(await read()).toMatchObject(second)
    expect([(await read())?.sku, prices()]).toEqual([undefined, [2, 5, 5]])
    expect(await send(...further)).toMatchObject(UNCHANGED)
    expect(await send(first, adding(elm(1)))).toMatchObject(UNCHANGED)
  })

  test('another version is left out, with its blank nodes, if somebody has changed the first', async () => {
    const { change, send, read, prices } = await start()
    await send(assign({ description: { en: 'A very tall tree' }, author: ['Zoe', 'Ana'] }))
    change((data) => {
      data.node(OAK).text('description', 'en').append(' of parks')
      data.node(OAK).list('author').push('Ben')
    })
    const { warnings } = await send(
      assign({ description: { en: 'A very tall old tree' }, author: [{ price: 9 }, 'Zoe', 'Ana'], sku: 'new' }),
    )
    expect(warnings).toEqual(Array(2).fill(warning('not-imported', 'export again')))
    expect(await read()).toMatchObject({
      description: { en: 'A very tall tree of parks' },
      author: ['Zoe', 'Ana', 'Ben'],
      sku: 'new',
    })
    expect(prices()).toEqual([5, 5])
  })

  test("two people's copies do not revert each other", async () => {
    const { send, read, prices } = await start()
    const ann = { sku: 'new', name: { en: 'Oak', de: 'Eiche', fr: 'Chêne' }, keywords: ['b', 'x'] }
    await send(assign(ann), adding(elm(1)))
    await send(assign({ name: { en: 'Red oak', de: 'Eihce' }, keywords: ['a', 'b', 'y'] }))
    expect(await send()).toMatchObject(UNCHANGED)
    const oak = await read()
    expect(oak).toMatchObject({ sku: 'new', name: { en: 'Red oak', de: 'Eiche', fr: 'Chêne' } })
    expect([oak?.keywords?.sort(), prices()]).toEqual([
      ['b', 'x', 'y'],
      [1, 5, 5],
    ])
  })

  test('an edited blank node that nothing refers to is reported', async () => {
    const { send } = await start()
    await send(adding({ sku: 'one' }))
    expect((await send(adding({ sku: 'two' }))).warnings).toEqual([warning('not-deleted', 'earlier import')])
  })

  test('languages merge separately', async () => {
    const { change, send, read } = await start()
    change((data) =>
      data.node(OAK).add('name', { '@value': 'Chêne', '@language': 'fr' }, { '@value': 'Red oak', '@language': 'en' }),
    )
    expect(await send(assign({ name: { en: 'Oak', de: 'Eiche' } }))).toMatchObject({ updated: 1, warnings: [] })
    expect((await read())?.name).toEqual({ en: 'Red oak', de: 'Eiche', fr: 'Chêne' })
  })

  test('the languages of a single value compete', async () => {
    const { change, send } = await start()
    change((data) => data.node(OAK).set('sku', { '@value': 'neu', '@language': 'de' }))
    const { warnings } = await send(assign({ sku: 'new' }))
    expect(warnings).toEqual([warning(history === 'kept' ? 'conflict' : 'not-imported', 'sku')])
  })

  test('blank nodes that an editor has relabelled are recognized', async () => {
    const { send } = await start()
    expect(await send(assign({ offers: { price: 5 } }))).toMatchObject(UNCHANGED)
  })

  test('blank nodes in a cycle are imported once', async () => {
    const { send } = await start()
    const edit = adding({ '@id': '_:x', offers: { '@id': '_:y', offers: { '@id': '_:x' } } })
    expect(await send(edit)).toMatchObject({ added: 2 })
    expect(await send(edit)).toMatchObject(UNCHANGED)
  })
})
