// Release test: needs Firefox and WebKit.
/**
 * The store in Firefox and WebKit: what depends on how a browser orders and keeps keys. Chromium runs the whole
 * contract.
 */
import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Engine, startEngine } from '../../../scripts/browser/engines.ts'
import type { CaseRunner } from '../../../scripts/browser/page-cases.ts'
import { type PageServer, servePage } from '../../../scripts/browser/page-server.ts'
import { casesInPage } from '../../../scripts/browser/remote-cases.ts'
import { testStore } from '../src/testing.ts'
import { type Dump, dump, restore } from './indexeddb/raw.ts'
import type { StorePage } from './indexeddb/store-page.ts'
import { suiteOptions } from './indexeddb/suite-options.ts'

const groups = ['logs', 'listings', 'compaction', 'reopening']

/** Leaves out the other groups of the contract, and its random runs. */
function selected({ describe: group, test: one }: CaseRunner): CaseRunner {
  return {
    describe: (name, define) => (name.startsWith('store contract') || groups.includes(name) ? group(name, define) : 0),
    test: Object.assign((name: string, run: () => Promise<void>) => (name.includes('random') ? 0 : one(name, run)), {
      skip: one.skip,
    }),
  }
}

const golden = (format: number): Dump =>
  JSON.parse(readFileSync(new URL(`golden/indexeddb-format-${format}.golden.json`, import.meta.url), 'utf8'))

describe.each(['firefox', 'webkit'] as const)('%s', (name) => {
  let engine: Engine
  let suite: PageServer
  let stores: PageServer
  const page = () => engine as unknown as Page

  beforeAll(async () => {
    suite = await servePage(new URL('indexeddb/suite-page.ts', import.meta.url))
    stores = await servePage(new URL('indexeddb/store-page.ts', import.meta.url))
    engine = await startEngine(name)
    await engine.goto(suite.url)
  })

  afterAll(async () => {
    await engine?.remove()
    await suite?.close()
    await stores?.close()
  })

  testStore({
    ...suiteOptions(false),
    runner: selected(casesInPage({ runner: { describe, test }, page, server: () => suite })),
    open: () => Promise.reject(new Error('the store is in the page')),
  })

  test('a database of format 1 can be imported, and becomes format 2', async () => {
    await engine.goto(stores.url)
    await restore(page(), 'old', golden(1))
    // So that it comes from the disk.
    await engine.restart()
    await engine.goto(stores.url)
    await restore(page(), 'new', golden(2))
    const read = (database: string) =>
      engine
        .evaluate(
          (of) => (globalThis as unknown as { storePage: StorePage }).storePage.read(of).then(JSON.stringify),
          database,
        )
        .then(JSON.parse)
    expect(await read('old')).toEqual(await read('new'))
    const isOpen = await engine.evaluate(async () => {
      const { storePage } = globalThis as unknown as { storePage: StorePage }
      const opened = await storePage.open({ name: 'old' })
      return opened.ok && (await storePage.call(opened.value.handle, 'close', [])).ok
    })
    expect(isOpen).toBe(true)
    const { stores: found } = await dump(page(), 'old')
    const { mark: _, ...expected } = golden(2).stores
    expect(found).toMatchObject(expected)
  })
})
