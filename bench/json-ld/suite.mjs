/** The suite `json-ld`: time and memory of large datasets, the size of the bundle, and the W3C tests. */
import { fileURLToPath } from 'node:url'
import { rowsOf } from '../lib/recorder.mjs'
import { runRows } from '../lib/rows.mjs'
import { weigh } from '../lib/weigh.mjs'
import { w3c } from './w3c.mjs'

const sized = (triples) => rowsOf(new URL('size.mjs', import.meta.url), triples)

async function weight() {
  const home = fileURLToPath(new URL('../../', import.meta.url))
  const doc = "export { Doc, defineSchema } from 'joinery'"
  const sources = {
    Doc: doc,
    'with linkedData': `${doc}\nexport { linkedData } from 'joinery/json-ld'`,
    'with everything and jsonld': `${doc}\nexport * from 'joinery/json-ld'`,
  }
  const rowOf = async ([subject, source]) => {
    const { gzip } = await weigh(source, { home })
    return { subject, metric: 'gzip', value: gzip / 1_000, unit: 'kB', runs: 1 }
  }
  return Promise.all(Object.entries(sources).map(rowOf))
}

const cases = [
  { name: 'small', run: (quick) => sized(quick ? 5_000 : 50_000) },
  { name: 'large', run: (quick) => sized(quick ? 50_000 : 500_000) },
  { name: 'weight', run: weight },
  { name: 'w3c', run: w3c },
]

export const run = (options) => runRows('json-ld', cases, options)
