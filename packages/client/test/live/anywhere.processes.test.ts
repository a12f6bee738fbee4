/**
 * The built client where there is only ECMAScript, timers, text coders and what the application passes: React Native
 * has little more.
 */
import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { createContext, runInContext } from 'node:vm'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import * as Core from '../../../core/src/index.ts'
import type * as KeyValue from '../../../storage/src/key-value.ts'
import type * as Sdk from '../../src/index.ts'
import { openSocket } from '../../src/node.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { client } from './support.ts'

/** Globals and methods that V8 has and other engines may lack. */
const YOUNG = ['WeakRef', 'FinalizationRegistry', 'SharedArrayBuffer', 'Atomics', 'WebAssembly', 'console', 'Intl']

let server: ServerProcess
let bundle: string

beforeAll(async () => {
  const contents = `export * from '@joinery/client'; export { defineSchema, list, orMap, text } from '@joinery/core'
    export { keyValueStore } from '@joinery/storage/key-value'`
  const [built] = await Promise.all([
    build({
      stdin: { contents, resolveDir: fileURLToPath(new URL('../../', import.meta.url)) },
      bundle: true,
      write: false,
      format: 'iife',
      globalName: 'joinery',
    }),
    startServer().then((started) => {
      server = started
    }),
  ])
  bundle = built.outputFiles[0]?.text ?? ''
})
afterAll(() => server.stop())

type Bundle = typeof Sdk & typeof Core & typeof KeyValue

function load(): Bundle {
  const context = createContext({ setTimeout, clearTimeout, TextDecoder, TextEncoder })
  for (const name of YOUNG) runInContext(`delete globalThis.${name}`, context)
  runInContext(bundle, context)
  return runInContext('joinery', context) as Bundle
}

it('refuses the schema of a bundle outside it, and the reverse', () => {
  const bundled = load()
  const bare = bundled.createClient({ url: server.url, tenant: 'acme', nodeId: 'mixed', openSocket, randomBytes })
  onTestFinished(() => bare.close())
  const refusal = expect.objectContaining({ code: 'CORE_SCHEMA_INVALID' })
  expect(() => bare.open('mixed', Core.defineSchema({ notes: Core.text() }))).toThrow(refusal)
  expect(() => client(server.url, 'mixed').open('mixed', bundled.defineSchema({ notes: bundled.text() }))).toThrow(
    refusal,
  )
})

it('syncs a document in a bare context', async () => {
  const schemaOf = ({ defineSchema, list, orMap, text }: typeof Core) =>
    defineSchema({ steps: list<string>(), notes: text(), people: orMap(text()) })
  const bundled = load()
  const bare = bundled.createClient({ url: server.url, tenant: 'acme', nodeId: 'bare', openSocket, randomBytes })
  const doc = bare.open('recipe', schemaOf(bundled))
  await doc.ready
  doc.change(({ steps, notes, people }) => {
    steps.push('Mischen', 'Backen')
    notes.insert(0, 'Süß 🍰 '.repeat(100))
    people.open('ben').insert(0, 'b')
  })
  doc.change(({ people }) => people.remove('ben'))
  doc.change(({ people }) => people.open('ben').insert(0, 'again'))
  await doc.saved()

  const other = client(server.url, 'other').open('recipe', schemaOf(Core))
  await other.loaded
  expect(other.toJSON()).toEqual(JSON.parse(JSON.stringify(doc.toJSON())))
  expect(other.toJSON().notes).toBe('Süß 🍰 '.repeat(100))
  other.change(({ steps }) => steps.push('Essen'))
  await other.saved()
  await new Promise<void>((resolve) => {
    const isThere = () => doc.root.steps.length === 3 && resolve()
    doc.subscribe(isThere)
    isThere()
  })
  await bare.close()
})

it('keeps unsent edits in the storage that the application passes', async () => {
  const { createClient, defineSchema, keyValueStore, list } = load()
  const schema = defineSchema({ steps: list<string>() })
  const map = new Map<string, string>()
  const values = {
    get: async (key: string) => map.get(key),
    put: async (key: string, value: string) => map.set(key, value),
    list: async () => map.keys(),
    remove: async (key: string) => map.delete(key),
  }
  const start = (url: string) => {
    const storage = keyValueStore(values, { randomBytes })
    return createClient({ url, tenant: 'acme', nodeId: 'phone', openSocket, randomBytes, storage })
  }
  const offline = start(closedUrl)
  const before = offline.open('offline', schema)
  await before.ready
  before.change(({ steps }) => steps.push('Mischen'))
  await offline.close()

  const online = start(server.url)
  const after = online.open('offline', schema)
  await after.ready
  expect([JSON.stringify(after.toJSON()), after.status.pending]).toEqual(['{"steps":["Mischen"]}', 1])
  await after.saved()
  await online.close()
  await expect(keyValueStore(values)).rejects.toThrow('this platform has no crypto: pass `randomBytes`')
})

it('names the option for what is missing', () => {
  const { createClient } = load()
  const options = { url: server.url, tenant: 'acme', nodeId: 'bare' }
  expect(() => createClient({ ...options, randomBytes })).toThrow('this platform has no WebSocket: pass `openSocket`')
  expect(() => createClient({ ...options, openSocket })).toThrow('this platform has no crypto: pass `randomBytes`')
})
