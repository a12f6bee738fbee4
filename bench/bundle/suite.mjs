/**
 * The suite `bundle`: what a local-first page loads before its own code, ours and others', bundled the same way:
 * documents, a client that connects by WebSocket, and persistence in IndexedDB.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { pack } from '../../scripts/package/pack.mjs'
import { figure, markdown, plain } from '../lib/format.mjs'
import { dateAndCommit } from '../lib/machine.mjs'
import { weigh } from '../lib/weigh.mjs'
import { measureInstalls } from './installs.mjs'
import { measurePages } from './pages.mjs'

const REPORT = new URL('../results/bundle.md', import.meta.url)
const OURS = fileURLToPath(new URL('../../lib', import.meta.url))
const versionOf = (name) =>
  JSON.parse(readFileSync(new URL(`../node_modules/${name}/package.json`, import.meta.url), 'utf8')).version

const ours = (types) => `
  export { defineSchema, ${types} } from '${OURS}/core/dist/index.js'
  export { createClient } from '${OURS}/client/dist/index.js'`
const ALL_TYPES = 'list, lww, orMap, orSet, pnCounter, struct, text, ewFlag, mvRegister'

/** What brings what: `has` says what a page can do with it. */
const bundles = [
  {
    subject: 'joinery',
    has: 'sets, maps, lists, registers and counters; IndexedDB shared by all tabs, saved(), refused edits, presence, undo',
    source: ours('list, lww, orMap, orSet, pnCounter, struct'),
  },
  { subject: 'joinery', has: 'the same with text', source: ours(ALL_TYPES) },
  {
    subject: `yjs ${versionOf('yjs')}`,
    has: 'y-websocket, y-indexeddb, undo; a connection per document and tab',
    source: `
      export { Doc, UndoManager } from 'yjs'
      export { WebsocketProvider } from 'y-websocket'
      export { IndexeddbPersistence } from 'y-indexeddb'`,
  },
  {
    subject: `tinybase ${versionOf('tinybase')}`,
    has: 'mergeable store, WebSocket synchronizer, IndexedDB; no text, no lists',
    source: `
      export { createMergeableStore } from 'tinybase'
      export { createWsSynchronizer } from 'tinybase/synchronizers/synchronizer-ws-client'
      export { createIndexedDbPersister } from 'tinybase/persisters/persister-indexed-db'`,
  },
  {
    subject: `automerge-repo ${versionOf('@automerge/automerge-repo')}`,
    has: 'WebSocket, IndexedDB; whole history; WebAssembly',
    source: `
      export { Repo } from '@automerge/automerge-repo'
      export { BrowserWebSocketClientAdapter } from '@automerge/automerge-repo-network-websocket'
      export { IndexedDBStorageAdapter } from '@automerge/automerge-repo-storage-indexeddb'`,
    wasm: ['@automerge/automerge/dist/mjs/wasm_bindgen_output/bundler/automerge_wasm_bg.wasm'],
  },
  {
    subject: `loro ${versionOf('loro-crdt')}`,
    has: 'documents and undo, without connection and storage; WebAssembly',
    source: `export { LoroDoc, UndoManager } from 'loro-crdt'`,
    wasm: ['loro-crdt/browser/loro_wasm_bg.wasm'],
  },
]

const at = (name) => `${name}@${versionOf(name)}`
const installed = () => {
  const [whole, web] = pack()
  const what = [whole]
  return [
    { subject: 'joinery', has: 'library, client, hooks, sync server with SQLite and LevelDB, catalog, cluster', what },
    { subject: 'joinery', has: 'the same without the stores', what, flags: ['--omit=optional'] },
    { subject: '@joinery/web', has: 'library, client, hooks and editor bindings', what: [`joinery@file:${web}`] },
    { subject: 'yjs', has: 'with y-websocket and y-indexeddb', what: ['yjs', 'y-websocket', 'y-indexeddb'].map(at) },
    { subject: 'tinybase', has: 'everything except peer dependencies', what: [at('tinybase')] },
    { subject: 'automerge-repo', has: 'without connection and storage', what: [at('@automerge/automerge-repo')] },
  ]
}

const kB = (bytes) => `${figure(bytes / 1000)} kB`

function reportOf(table, pages, installs) {
  return `# Size of a page's JavaScript

Written by \`npm run bench -- bundle\`; do not edit. Bundled and minified by esbuild, compressed with gzip (level 9), including
WebAssembly. The column "with" lists the functions, which differ.

${markdown(table)}

## Small pages, split into chunks

First load / all files, from the packed package, each file compressed by itself. A page shows stored content and takes edits after
its first load.

${markdown(pages)}

## Size of an installation

\`npm install\` into an empty folder with a warm cache, median of three.

${markdown(installs)}

${dateAndCommit()}.
`
}

async function pagesTable() {
  const rows = await measurePages()
  const cell = ({ first, all }) => `${kB(first)} / ${kB(all)}`
  const lines = rows.map(({ subject, has, weights }) => [subject, has, ...Object.values(weights).map(cell)])
  return { head: ['subject', 'with', ...Object.keys(rows[0].weights)], lines }
}

function installsTable() {
  const lines = measureInstalls(installed()).map(({ subject, has, bytes, packages, ms }) => [
    subject,
    has,
    `${figure(bytes / 1e6)} MB`,
    `${packages}`,
    `${figure(ms / 1000)} s`,
  ])
  return { head: ['subject', 'with', 'installed', 'packages', 'time'], lines }
}

export async function run({ flags, fail }) {
  const rows = []
  for (const { subject, has, source, wasm } of bundles) {
    const { gzip, raw } = await weigh(source, { wasm }).catch((error) => fail(`${subject}: ${error.message}`))
    rows.push({ subject, has, gzip, raw })
    for (const [metric, value] of Object.entries({ gzip, raw })) {
      const row = { suite: 'bundle', case: has, subject, metric, value, unit: 'bytes', runs: 1, min: value, max: value }
      if (flags.json) process.stdout.write(`${JSON.stringify(row)}\n`)
    }
  }
  const lines = rows.map(({ subject, has, gzip, raw }) => [subject, has, kB(gzip), kB(raw)])
  const table = { head: ['subject', 'with', 'gzip', 'minified'], lines }
  const out = flags.json ? process.stderr : process.stdout
  out.write(`${plain(table)}\n`)
  const pages = await pagesTable()
  out.write(`${plain(pages)}\n`)
  const installs = installsTable()
  out.write(`${plain(installs)}\n`)
  writeFileSync(REPORT, reportOf(table, pages, installs))
}
