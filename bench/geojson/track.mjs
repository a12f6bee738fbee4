/** Measures what one more GPS fix costs its author and a viewer, at several lengths of the track. */
import { published } from '../lib/published.mjs'

const { Doc, defineSchema } = await published('joinery')
const { features } = await published('joinery/geojson')
const { newActor } = await published('joinery/system')

const schema = defineSchema({ map: features() })
const SAMPLE = 500

const fix = (n) => [8.5 + n / 1e5, 47.3 + Math.sin(n) / 1e3].map((degrees) => Number(degrees.toFixed(6)))

function microseconds(run) {
  const before = process.cpuUsage()
  run()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / SAMPLE
}

export function track(lengths) {
  const [author, viewer] = ['ann', 'ben'].map((name) => new Doc({ schema, actor: newActor(name), incarnation: 'run' }))
  const geometry = { type: 'LineString', coordinates: [fix(0), fix(1)] }
  viewer.apply(author.change(({ map }) => map.add({ id: 'run', geometry })))
  let length = 2
  const append = () => author.change(({ map }) => map.appendVertices('run', [fix(length++)]))
  const show = (change) => {
    viewer.apply(change)
    viewer.root.map.get('run')
  }
  return lengths.flatMap((wanted) => {
    while (length < wanted) show(append())
    const changes = []
    const write = microseconds(() => changes.push(...Array.from({ length: SAMPLE }, append)))
    const read = microseconds(() => changes.forEach(show))
    const row = (metric, value) => ({ subject: `${wanted} vertices`, metric, value, unit: 'µs', runs: SAMPLE })
    return [row('append a vertex', write), row('apply it, and get the feature', read)]
  })
}
