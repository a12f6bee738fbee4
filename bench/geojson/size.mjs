/** Prints the rows for a map with the given number of features: points, lines and polygons in turn. */
import { published } from '../lib/published.mjs'
import { megabytes, recorder } from '../lib/recorder.mjs'
import { imported, load, moveVertex } from './open.mjs'

const { parseGeoJson, stringifyGeoJson } = await published('joinery/geojson')

const count = Number(process.argv[2])
const { rows, report, timed } = recorder(`${count} features`)

function feature(_, id) {
  const at = (x, y) => [13 + (id % 317) / 997 + x / 2e3, 52 + id / 1e6 + y / 2e3].map((each) => Number(each.toFixed(6)))
  const geometry = [
    { type: 'Point', coordinates: at(0, 0) },
    { type: 'LineString', coordinates: [at(0, 0), at(1, 0), at(1, 1)] },
    { type: 'Polygon', coordinates: [[at(0, 0), at(1, 0), at(1, 1), at(0, 1), at(0, 0)]] },
  ][id % 3]
  return { type: 'Feature', id, properties: { name: `Object ${id}`, year: 1900 + (id % 120) }, geometry }
}

const file = JSON.stringify({ type: 'FeatureCollection', features: Array.from({ length: count }, feature) })
const collection = await timed('parse', () => parseGeoJson(file))
const snapshot = await timed('write', () => imported(collection))
report('file', file.length / 1e6, 'MB')
report('snapshot', snapshot.length / 1e6, 'MB')
const empty = megabytes()
const doc = await timed('load and read all', () => {
  const loaded = load(snapshot)
  loaded.root.map.toJSON()
  return loaded
})
report('memory', megabytes() - empty, 'MB')
const { map } = doc.root
await timed('export', () => stringifyGeoJson(map.toJSON()))
if (await timed('set again', () => doc.change(() => map.set(collection)))) throw new Error('the map changed')
await timed('first within', () => map.within([13, 52, 13.01, 52.01]))
const key = map.keyOf(2)
await timed('100 times: move a vertex, within', () => {
  for (let i = 0; i < 100; i += 1) {
    moveVertex(doc, key)
    map.within([13, 52, 13.01, 52.01])
  }
})
process.stdout.write(JSON.stringify(rows))
