// Release test: needs Firefox and WebKit.
/** Firefox and WebKit order and keep keys in their own ways. */
import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Engine, startEngine } from '../../../scripts/browser/engines.ts'
import { type PageServer, servePage } from '../../../scripts/browser/page-server.ts'
import { type Dump, restore } from './indexeddb/raw.ts'
import type { StorePage } from './indexeddb/store-page.ts'

const golden = (format: number): Dump =>
  JSON.parse(readFileSync(new URL(`golden/indexeddb-format-${format}.golden.json`, import.meta.url), 'utf8'))

describe.each(['firefox', 'webkit'] as const)('%s', (name) => {
  let engine: Engine
  let stores: PageServer
  const page = () => engine as unknown as Page

  beforeAll(async () => {
    stores = await servePage(new URL('indexeddb/store-page.ts', import.meta.url))
    engine = await startEngine(name)
  })

  afterAll(async () => {
    await engine?.remove()
    await stores?.close()
  })

  test('a database of format 1 can be imported', async () => {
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
  })
})
