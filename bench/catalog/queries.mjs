import { entryOf, metadataOf } from './stage.mjs'

const MATCHES = 'n IN (SELECT rowid FROM words WHERE words MATCH ?)'

/** Spreads the runs over the first 100,000 entries, so that they do not all read the same memory. */
const spread = (i) => (i * 7_331) % 100_000

/** A full-text query that is written the same way for FTS5. */
function text(queryOf, sort) {
  return { request: (i) => ({ q: queryOf(i), sort }), sql: (i) => [MATCHES, queryOf(i)], aimMs: 150 }
}

/**
 * Queries by what they look for. For run `i`, `request` returns the catalog's query, and `sql` the equivalent condition
 * with its parameters. `aimMs` is the aim for the 99th percentile with a million entries.
 */
export const queries = {
  'by id': {
    request: (i) => ({ q: `id:${entryOf(spread(i)).id}` }),
    sql: (i) => ['id = ?', entryOf(spread(i)).id],
    aimMs: 20,
  },
  'by an indexed field': { request: () => ({ q: 'status:failed' }), sql: () => ['status = ?', 'failed'], aimMs: 20 },
  'by a range': {
    request: (i) => ({ q: `size:${spread(i)}..${spread(i) + 500}`, sort: 'created_at' }),
    sql: (i) => ['size BETWEEN ? AND ?', spread(i), spread(i) + 500],
    aimMs: 20,
  },
  'by three indexed fields': {
    request: () => ({ q: 'status:failed AND pool:pool-1 AND size>90000', sort: '-created_at' }),
    sql: () => ['status = ? AND pool = ? AND size > ?', 'failed', 'pool-1', 90_000],
    aimMs: 20,
  },
  'by a word in every entry': text(() => 'nightly'),
  'by a word in every entry, latest first': text(() => 'nightly', '-created_at'),
  'by three words': text((i) => `nightly web ${i % 97}`),
  'by a rare word': text((i) => `snap ${spread(i)}`),
  'by a prefix': text(() => 'night*'),
  'by a field without index': {
    request: () => ({ q: 'owner:nobody' }),
    sql: () => ["metadata ->> 'owner' = ?", 'nobody'],
  },
  'by a phrase': text((i) => `"backup ${i % 97} of"`),
  'by a rare value': { request: (i) => ({ q: `size:${spread(i)}` }), sql: (i) => ['size = ?', spread(i)] },
  'by an id prefix': {
    request: (i) => ({ q: `id:vm-${i % 5_000}-*` }),
    sql: (i) => ['id >= ? AND id < ?', `vm-${i % 5_000}-`, `vm-${i % 5_000}.`],
  },
  'since a date, oldest first': {
    request: (i) => ({ q: `created_at>${metadataOf(spread(i)).created_at}`, sort: 'created_at' }),
    sql: (i) => ['created_at > ?', metadataOf(spread(i)).created_at],
  },
  'by either of two values': {
    request: () => ({ q: 'status:failed OR status:queued' }),
    sql: () => ['status IN (?, ?)', 'failed', 'queued'],
  },
  'by a negation': { request: () => ({ q: 'status!=failed' }), sql: () => ['status != ?', 'failed'] },
  'by having a field': { request: () => ({ q: 'pool:*' }), sql: () => ['pool IS NOT NULL'] },
  'all, latest first': { request: () => ({ sort: '-created_at' }), sql: () => ['true'] },
}
