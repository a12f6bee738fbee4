/** Runs W3C tests through a second replica, and compares the datasets after canonicalization. */
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { Readable } from 'node:stream'
import { published } from '../lib/published.mjs'
import { reachFiles } from '../lib/reach-files.mjs'
import { load, open } from './open.mjs'

const { parseJsonLd, rdfStore, toJsonLd, toNQuads } = await published('joinery/json-ld')
const fromCore = createRequire(new URL('../../packages/core/', import.meta.url))
const [jsonld, { canonize, NQuads }] = ['jsonld', 'rdf-canonize'].map(fromCore)

const FORMAT = 'application/n-quads'
const canonical = (quads) => canonize(quads, { algorithm: 'RDFC-1.0', inputFormat: FORMAT, maxWorkFactor: 3 })

async function toRdf({ input, expect, url, option = {} }, documents) {
  const loadContext = async (at) => documents[at] && JSON.parse(documents[at])
  const value = await parseJsonLd(input, { base: option.base ?? url, loadContext, safe: false })
  const doc = open()
  doc.change((root) => root.data.set(value))
  const second = load(doc.snapshot())
  if (second.change((root) => root.data.set(value))) throw new Error('a second import changed the data')
  return [toNQuads(second.root.data, { safe: false, rdfDirection: option.rdfDirection }), expect]
}

async function fromRdf({ input, expect = '[]', option: { rdfDirection } = {} }) {
  const doc = open()
  await once(rdfStore(doc, (root) => root.data).import(Readable.from(NQuads.parse(input))), 'end')
  const both = [await toJsonLd(load(doc.snapshot()).root.data), JSON.parse(expect)]
  return Promise.all(both.map((json) => jsonld.toRDF(json, { format: FORMAT, rdfDirection })))
}

/** Returns why a test fails, or undefined if it passes. */
async function failure(run, test, documents) {
  try {
    const [actual, expected] = await run(test, documents)
    if (test.expectErrorCode) return `accepted, but expected "${test.expectErrorCode}"`
    return (await canonical(actual)) === (await canonical(expected)) ? undefined : 'another dataset'
  } catch (error) {
    return test.expectErrorCode && error.message.startsWith(test.expectErrorCode) ? undefined : error.message
  }
}

export async function w3c() {
  const [file] = reachFiles('jsonld.tar.gz', /w3c\.json$/)
  if (file === undefined) return []
  const suite = JSON.parse(file.text)
  const rows = []
  for (const [subject, run] of Object.entries({ toRdf, fromRdf })) {
    let value = 0
    for (const test of suite[subject]) {
      const reason = await failure(run, test, suite.documents)
      if (reason === undefined) value += 1
      else process.stderr.write(`${subject} ${test.id} (${test.name}): ${reason}\n`)
    }
    rows.push({ subject, metric: 'passed', value, unit: `of ${suite[subject].length}`, runs: 1 })
  }
  return rows
}
