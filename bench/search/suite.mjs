/** The suite `search`: searches of documents on a SQLite store. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { published } from '../lib/published.mjs'
import { runAndSave } from '../lib/saved-report.mjs'
import { issueOf } from './corpus.mjs'
import { caller, compareQueries } from './queries.mjs'
import { measureServed } from './served.mjs'

const { createSyncServer } = await published('joinery/server')

const WRITERS = 64

async function fill(documents, count) {
  const numbers = Array.from({ length: count }).keys()
  const write = async () => {
    for (const n of numbers) {
      const fields = Object.entries(issueOf(n)).map(([name, value]) => [name, { type: 'text', value }])
      await documents.put(caller, `issue/${n}`, { type: 'doc', value: Object.fromEntries(fields) })
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
}

const caseOf = (name, count) => ({
  name,
  title: `${count.toLocaleString('en')} documents of 2 kB`,
  async run(quick) {
    const directory = mkdtempSync(join(tmpdir(), 'joinery-search-'))
    const store = `sqlite:${join(directory, 'store')}`
    // Timers of the service do not keep the process alive.
    const alive = setInterval(() => {}, 1_000)
    try {
      const server = await createSyncServer({ store, authenticate: () => false })
      await fill(server.service, count)
      const rows = await compareQueries(server.service, {
        path: join(directory, 'fts'),
        count,
        runs: quick ? 20 : 60,
      })
      await server.close()
      return [...rows, ...(await measureServed(store, quick ? 1 : 8))]
    } finally {
      clearInterval(alive)
      rmSync(directory, { recursive: true })
    }
  },
})

const report = {
  suite: 'search',
  cases: [caseOf('10k', 10_000), caseOf('100k', 100_000)],
  page: 'search.md',
  title: 'Search',
  intro: [
    'Written by `npm run bench -- search --save`; do not edit. Times are medians within one process, for 50 ranked results with snippets and a count, once the indexes are combined. Each word is a prefix. FTS5 has a prefix index and a cache that holds all of it. For the CPU time, 20 people type five keys a second, beside a server that has no search. A search is open throughout.',
  ],
}

export const run = (options) => runAndSave(report, options)
