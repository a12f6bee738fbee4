/** Runs public files through a second replica. Each must come back equal, or be refused if it is invalid. */
import { isDeepStrictEqual } from 'node:util'
import { published } from '../lib/published.mjs'
import { reachFiles } from '../lib/reach-files.mjs'
import { imported, load, moveVertex } from './open.mjs'

const { parseGeoJson, stringifyGeoJson } = await published('joinery/geojson')

const INVALID = /invalid_structure|crs_defined|unclosed|less_three|incorrect_geometry/
/** Files that other validators refuse, some by rules that RFC 7946 does not have. */
const STRICTER = /\/(bad|invalid)\//

/** Returns a collection without boxes, and with each ring in the direction that sorts first. */
function comparable(text) {
  const unwound = (rings) => rings.map((ring) => [ring, ring.toReversed()].sort()[0])
  const value = JSON.parse(text, (name, member) => {
    if (member?.type === 'Polygon') return { ...member, coordinates: unwound(member.coordinates) }
    if (member?.type === 'MultiPolygon') return { ...member, coordinates: member.coordinates.map(unwound) }
    return name === 'bbox' ? undefined : member
  })
  if (value.type === 'FeatureCollection') return value
  const feature = value.type === 'Feature' ? value : { type: 'Feature', properties: {}, geometry: value }
  return { type: 'FeatureCollection', features: [feature] }
}

function outcomeOf(text) {
  try {
    const exported = stringifyGeoJson(load(imported(parseGeoJson(text))).root.map.toJSON())
    return isDeepStrictEqual(comparable(exported), comparable(text)) ? 'equal' : 'different'
  } catch (error) {
    if (error.code === 'CORE_VALUE_INVALID') return 'refused'
    throw error
  }
}

export function files() {
  const all = reachFiles('geojson.tar.gz', /\.(geo)?json$/).filter(({ name }) => !STRICTER.test(name))
  if (all.length === 0) return []
  const counts = ['equal', 'refused'].map((metric) => {
    const expected = all.filter(({ name }) => INVALID.test(name) === (metric === 'refused'))
    const failed = expected.filter(({ text }) => outcomeOf(text) !== metric)
    for (const { name } of failed) process.stderr.write(`${name} is not ${metric}\n`)
    return {
      subject: 'public files',
      metric,
      value: expected.length - failed.length,
      unit: `of ${expected.length}`,
      runs: 1,
    }
  })
  const countries = all.find(({ name }) => name.includes('countries'))
  return [...counts, ...(countries ? sizes('countries', countries.text) : [])]
}

/** Returns the size of a file's snapshot, and the largest change that moves a vertex, before and after a drag. */
export function sizes(subject, text) {
  const snapshot = imported(parseGeoJson(text))
  const doc = load(snapshot)
  const keys = doc.root.map.keys()
  const largestMove = () => Math.max(...keys.map((key) => moveVertex(doc, key)))
  const row = (metric, value, unit) => ({ subject, metric, value, unit, runs: 1 })
  const rows = [
    row('snapshot', (100 * snapshot.length) / Buffer.byteLength(text), '% of the file'),
    row('move a vertex', largestMove(), 'B'),
  ]
  for (const key of keys) doc.change(({ map }) => map.translate(key, [0.1, 0.1]))
  return [...rows, row('move a vertex after a drag', largestMove(), 'B')]
}
