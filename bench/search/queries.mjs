/** Times searches beside SQLite's FTS5 in one process. Each returns 50 ranked results with snippets and a count. */
import { DatabaseSync } from 'node:sqlite'
import { idle } from '../lib/idle.mjs'
import { percentile } from '../lib/statistics.mjs'
import { issueOf, searches } from './corpus.mjs'

export const caller = { tenant: 'bench', node: 'backend' }

function openFts(path, count) {
  const db = new DatabaseSync(path)
  db.exec("PRAGMA cache_size = -1000000; CREATE VIRTUAL TABLE issues USING fts5(title, body, prefix='3'); BEGIN")
  const add = db.prepare('INSERT INTO issues (rowid, title, body) VALUES (?, ?, ?)')
  for (let n = 0; n < count; n += 1) add.run(n, ...Object.values(issueOf(n)))
  db.exec("COMMIT; INSERT INTO issues (issues) VALUES ('optimize')")
  const best = db.prepare(
    "SELECT rowid, title, snippet(issues, -1, '[', ']', '…', 24) FROM issues(?) ORDER BY rank LIMIT 50",
  )
  const all = db.prepare('SELECT count(*) AS total FROM issues(?)')
  return {
    search(words) {
      const match = words.map((word) => `${word}*`).join(' ')
      return { items: best.all(match), ...all.get(match) }
    },
    close: () => db.close(),
  }
}

export async function compareQueries(documents, { path, count, runs }) {
  const fts = openFts(path, count)
  const own = (words) => {
    const query = { fields: { title: null }, search: { text: words.join(' '), in: ['title', 'body'] } }
    return documents.search.read(caller, { prefix: 'issue/', query })
  }
  await own(['first'])
  await idle([process.pid])
  const rows = []
  for (const [kind, wordsOf] of Object.entries(searches)) {
    const times = [[], []]
    for (let i = 0; i < runs; i += 1) {
      const totals = []
      for (const [side, search] of [own, fts.search].entries()) {
        const began = performance.now()
        totals.push((await search(wordsOf(i))).total)
        times[side].push(performance.now() - began)
      }
      if (totals[0] !== totals[1]) throw new Error(`"${wordsOf(i)}" has ${totals.join(' and ')} matches`)
    }
    const [ms, theirs] = times.map((each) => percentile(each, 0.5))
    const metric = `${kind}, ${ms.toFixed(2)} ms against ${theirs.toFixed(2)}`
    rows.push({ metric, value: ms / theirs, unit: '× FTS5', runs, atMost: 2 })
  }
  fts.close()
  return rows
}
