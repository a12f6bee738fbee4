/** Derives queries of all common kinds from one entry. */
import type { QueryRequest } from './query.ts'
import type { Entry } from './table.ts'

const FIELDS_MAX = 8
/** Other names and words would need quoting, and run the same code. */
const PLAIN_NAME = /^[a-z]\w*$/i
const PLAIN_WORDS = /[a-z\d]+/g

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`

export function* sampleQueries({ id, metadata }: Entry): Generator<QueryRequest> {
  yield { q: `id:${quoted(id)}` }
  for (const [start] of id.matchAll(/^\w[\w-]*(?=\w)/g)) yield { q: `id:${start}*` }
  yield* byWords(id)
  let before = { field: 'id', condition: `id>=${quoted(id)}` }
  for (const [field, value] of Object.entries(metadata).slice(0, FIELDS_MAX)) {
    if (!PLAIN_NAME.test(field) || (typeof value !== 'string' && typeof value !== 'number')) continue
    const literal = typeof value === 'string' ? quoted(value) : String(value)
    const condition = `${field}:${literal}`
    for (const q of [condition, `${field}!=${literal}`, `${field}:*`]) yield { q }
    yield { sort: `-${field}` }
    yield { q: `${field}>${literal}`, sort: field }
    yield { q: `${condition} OR ${before.condition}` }
    yield { q: `${field}>=${literal} AND ${before.condition}`, sort: `-${before.field}` }
    if (typeof value === 'string') yield* byWords(value)
    else yield { q: `${field}:[${value} TO ${value + 100}]`, sort: before.field }
    before = { field, condition }
  }
}

function* byWords(text: string): Generator<QueryRequest> {
  const words = (text.toLowerCase().match(PLAIN_WORDS) ?? []).slice(0, 4)
  if (words.length < 2) return
  yield { q: words.join(' ') }
  yield { q: `${words[0]}*` }
  yield { q: quoted(text) }
}
