/** Prints the rows for a dataset of the given number of triples, ten per node. Times are CPU time. */
import { published } from '../lib/published.mjs'
import { megabytes, recorder } from '../lib/recorder.mjs'
import { load, open } from './open.mjs'

const { parseJsonLd, rdfStore, splitJsonLd, toNQuads } = await published('joinery/json-ld')

const triples = Number(process.argv[2])
const { rows, report, timed } = recorder(`${triples} triples`)

const product = (_, i) => ({
  '@id': `https://example.org/products/${i}`,
  '@type': 'Product',
  name: `Product ${i}`,
  description: `The description of product ${i}`,
  sku: `SKU-${i}`,
  weight: i % 977,
  keywords: [`colour ${i % 13}`, `size ${i % 7}`, `range ${i % 101}`],
  brand: { '@id': `https://example.org/brands/${i % 50}` },
  isRelatedTo: { '@id': `https://example.org/products/${i + 1}` },
})

async function imported() {
  const nodes = Array.from({ length: triples / 10 }, product)
  const file = JSON.stringify({ '@context': { '@vocab': 'https://schema.org/' }, '@graph': nodes })
  report('file', file.length / 1e6, 'MB')
  const value = await timed('parse', () => parseJsonLd(file))
  const doc = open()
  await timed('write', () => {
    for (const part of splitJsonLd(value)) doc.change((root) => root.data.merge(part))
  })
  if (await timed('set again', () => doc.change((root) => root.data.set(value)))) throw new Error('the data changed')
  return doc.snapshot()
}

const snapshot = await imported()
report('snapshot', snapshot.length / 1e6, 'MB')
await new Promise(setImmediate)
const empty = megabytes()
const doc = await timed('load and read a node', () => {
  const loaded = load(snapshot)
  loaded.root.data.node('https://example.org/products/7').get('name')
  return loaded
})
await timed('N-Quads', () => toNQuads(doc.root.data).length)
report('memory, all read', megabytes() - empty, 'MB')
const store = rdfStore(doc, (root) => root.data)
await timed('index', () => store.countQuads())
report('memory with index', megabytes() - empty, 'MB')
if (store.countQuads() !== triples) throw new Error('triples are missing')
process.stdout.write(JSON.stringify(rows))
