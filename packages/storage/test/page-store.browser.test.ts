/** The store of clients, which several pages have open at once. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Commit, Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { memoryStore } from '../src/memory.ts'
import { storePages } from './indexeddb/browser.ts'
import { type Dump, dump, restore } from './indexeddb/raw.ts'
import { openIn } from './indexeddb/remote-store.ts'
import type { StorePage } from './indexeddb/store-page.ts'

const { newPage, newServer } = storePages()
const key = { tenant: 'tenant', id: 'dóc' }
const all = { after: 0, limit: 100 }
const snapshot = { version: 2, incarnation: 'one', bytes: new Uint8Array(100).fill(7), attributes: 'at 2' }
const goldenFile = new URL('golden/indexeddb-format-5.golden.json', import.meta.url)
const format5 = (): Dump => JSON.parse(readFileSync(goldenFile, 'utf8'))
/** Format 6 has the rows of format 5. */
const golden = (): Dump => ({ ...format5(), version: 6 })

function commit(expectedVersion: number, count = 1): Commit {
  const entries = Array.from({ length: count }, (_, i) => ({
    change: Uint8Array.of(expectedVersion, i),
    attributes: `${i}`,
  }))
  return { key, expectedVersion, kind: expectedVersion === 0 ? 'begin' : 'append', incarnation: 'one', entries }
}

async function fill(store: Omit<Store, 'lost'>): Promise<void> {
  for (const each of [commit(0), commit(1, 3), commit(4), commit(5, 2)]) await store.commit(each)
  await store.compact(key, snapshot, 2)
  for (const name of ['a', 'a/1', 'a/2', 'a/é', 'b']) await store.setValue(name, `of ${name}`)
  await store.setValue('a/2', undefined)
}

function contents(store: Omit<Store, 'lost'>): Promise<unknown[]> {
  const logs = [0, 3, 5, 7, 9].flatMap((after) => [1, 2, 100].map((limit) => store.log(key, { after, limit })))
  return Promise.all([store.head(key), store.snapshot(key), store.values('a/'), store.value('b'), ...logs])
}

async function open(name: string, from?: Dump, compress = false) {
  const page = await newPage()
  if (from) await restore(page, `joinery-6:${name}`, from)
  return { page, store: await openIn(page, { name, compress }) }
}

test.each([false, true])('another page reads what a memory store would have (compress: %s)', async (compress) => {
  const [one, two] = await Promise.all([open(`${compress}`, undefined, compress), open(`${compress}`)])
  const model = memoryStore()
  expect(two.store.identity).toEqual({ storeId: one.store.identity.storeId, continuous: true })
  for (const store of [one.store, model]) await fill(store)
  expect(await contents(two.store)).toEqual(await contents(model))
  const log = async () => (await dump(one.page, `joinery-6:${compress}`)).stores.log!.entries
  expect(JSON.stringify(await log()).includes('07'.repeat(100))).toBe(!compress)
  for (const store of [one.store, model]) await store.commit({ ...commit(7), kind: 'end' })
  expect(await contents(two.store)).toEqual(await contents(model))
  expect(await log()).toEqual([])
})

test('of two pages that commit the same version, one gets a conflict', async () => {
  const pages = [await open('race'), await open('race')]
  const outcomes = pages.map(({ store }) =>
    store.commit(commit(0)).then(
      () => 'stored',
      ({ code }) => code,
    ),
  )
  expect((await Promise.all(outcomes)).sort()).toEqual(['STORE_CONFLICT', 'stored'])
})

test('writes and reads format 6', async () => {
  const { page, store } = await open('written')
  await fill(store)
  const text = JSON.stringify(await dump(page, 'joinery-6:written'), null, 2).replace(store.identity.storeId, 'id')
  expect(JSON.parse(text)).toEqual(golden())
  expect(await contents((await open('read', golden())).store)).toEqual(await contents(store))
})

test('reads format 5 for its import', async () => {
  const page = await newPage()
  await restore(page, 'joinery-pages:earlier', format5())
  const model = memoryStore()
  await fill(model)
  const found = await page.evaluate(() =>
    (globalThis as unknown as { storePage: StorePage }).storePage.read('earlier', 5),
  )
  expect(found).toEqual({
    values: await model.values(''),
    contents: [
      {
        head: await model.head(key),
        snapshot: await model.snapshot(key),
        log: await model.log(key, { ...all, after: 2 }),
      },
    ],
  })
})

test('reports altered and missing rows', async () => {
  const edits = [
    ['"0400"', '"0401"'],
    ['0707', '0708'],
    ['at 2', 'at 3'],
    ['deleted', 'deletes'],
  ] as const
  const altered = edits.map(([from, to]): Dump => JSON.parse(JSON.stringify(golden()).replace(from, to)))
  const { version, stores } = golden()
  const missing = stores.log!.entries.map((_, i, rows) => {
    return { version, stores: { ...stores, log: { ...stores.log!, entries: rows.toSpliced(i, 1) } } }
  })
  const page = await newPage()
  for (const [i, damaged] of [...altered, ...missing].entries()) {
    await restore(page, `joinery-6:damaged ${i}`, damaged)
    const store = await openIn(page, { name: `damaged ${i}` })
    await expect(store.snapshot(key).then(() => store.log(key, all))).rejects.toMatchObject({ code: 'STORE_DAMAGED' })
  }
})

test('refuses a newer format', async () => {
  await expect(open('newer', { ...golden(), version: 7 })).rejects.toMatchObject({ code: 'STORE_FORMAT' })
})

test('is lost with its database, and then opens as another store', async () => {
  const { page, store } = await open('gone')
  await page.evaluate(() => void indexedDB.deleteDatabase('joinery-6:gone'))
  expect(await store.lost()).toBe('STORE_GONE')
  await expect(store.commit(commit(0))).rejects.toMatchObject({ code: 'STORE_GONE' })
  expect((await open('gone')).store.identity.storeId).not.toBe(store.identity.storeId)
})

test('stores nothing of a commit that exceeds the quota', async () => {
  const { url } = await newServer()
  const page = await newPage({ url })
  const session = await page.context().newCDPSession(page)
  await session.send('Storage.overrideQuotaForOrigin', { origin: new URL(url).origin, quotaSize: 600_000 })
  const store = await openIn(page, { name: 'full' })
  const entries = [{ change: new Uint8Array(randomBytes(1_000_000)), attributes: '' }]
  await expect(store.commit({ ...commit(0), entries })).rejects.toMatchObject({ code: 'STORE_FULL' })
  expect(await store.commit(commit(0))).toEqual(await store.log(key, all))
})

test.each([
  [{}, 1],
  [{ persist: false }, 0],
])('with the options %j, asks %i times to keep the data', async (options, count) => {
  const page = await newPage()
  await page.evaluate('globalThis.asked = 0; navigator.storage.persist = async () => void (asked += 1); undefined')
  await openIn(page, { name: 'persistent', ...options })
  expect(await page.evaluate('asked')).toBe(count)
})

test.each([1, 2, 3, 4])('format %i is read whole for an import, and stays unchanged', async (format) => {
  const [page, name] = [await newPage(), `format ${format}`]
  const json = (file: string) => JSON.parse(readFileSync(new URL(file, goldenFile), 'utf8'))
  await restore(page, name, json(`indexeddb-format-${format}.golden.json`))
  const before = await dump(page, name)
  const found = await page.evaluate(
    (of) => (globalThis as unknown as { storePage: StorePage }).storePage.read(of),
    name,
  )
  expect(await dump(page, name)).toEqual(before)
  const inHex = JSON.stringify(found, (_, value) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value,
  )
  // What the store that wrote these formats read from them.
  expect(JSON.parse(inHex)).toEqual(json('indexeddb-contents.golden.json')[format])
})
