/** The suite `geojson`: time and memory of large maps, sizes of snapshots, changes and the bundle, and public files. */
import { fileURLToPath } from 'node:url'
import { rowsOf } from '../lib/recorder.mjs'
import { runRows } from '../lib/rows.mjs'
import { weigh } from '../lib/weigh.mjs'
import { files, sizes } from './files.mjs'
import { track } from './track.mjs'

const sized = (count) => rowsOf(new URL('size.mjs', import.meta.url), count)

function circle(vertices) {
  const at = (angle) => [Math.cos(angle), Math.sin(angle)].map((each) => Number((40 + 9 * each).toFixed(6)))
  const ring = Array.from({ length: vertices }, (_, i) => at((2 * Math.PI * i) / vertices))
  return sizes(`${vertices} vertices`, JSON.stringify({ type: 'MultiPolygon', coordinates: [[[...ring, ring[0]]]] }))
}

async function weight() {
  const home = fileURLToPath(new URL('../../', import.meta.url))
  const doc = "export { Doc, defineSchema, orMap } from 'joinery'"
  const [base, all] = await Promise.all(
    [doc, `${doc}\nexport * from 'joinery/geojson'`].map((source) => weigh(source, { home })),
  )
  return [
    { subject: 'beside Doc and orMap', metric: 'gzip', value: (all.gzip - base.gzip) / 1_000, unit: 'kB', runs: 1 },
  ]
}

const cases = [
  { name: 'small', run: (quick) => sized(quick ? 1_000 : 10_000) },
  { name: 'large', run: (quick) => sized(quick ? 10_000 : 100_000) },
  { name: 'shape', run: (quick) => circle(quick ? 1_000 : 100_000) },
  { name: 'track', run: (quick) => track(quick ? [1_000, 2_000] : [2_000, 10_000, 50_000]) },
  { name: 'weight', run: weight },
  { name: 'files', run: files },
]

export const run = (options) => runRows('geojson', cases, options)
