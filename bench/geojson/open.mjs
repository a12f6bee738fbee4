import { published } from '../lib/published.mjs'

const { Doc, defineSchema } = await published('joinery')
const { newActor } = await published('joinery/system')
const { features } = await published('joinery/geojson')

const schema = defineSchema({ map: features() })

/** Returns the snapshot of a map with these features. */
export function imported(collection) {
  const doc = new Doc({ schema, actor: newActor('first'), incarnation: crypto.randomUUID() })
  for (const step of doc.root.map.steps('set', collection)) doc.change((root) => step(root.map))
  return doc.snapshot()
}

export const load = (snapshot) => Doc.load(snapshot, { schema, actor: newActor('second') })

/** Moves the second vertex of a feature's last part, and returns the size of the change. */
export function moveVertex(doc, key) {
  const geometry = structuredClone(doc.root.map.get(key).geometry)
  let items = geometry.coordinates
  while (Array.isArray(items[0])) items = Array.isArray(items[0][0]) ? items.at(-1) : items[1]
  items[0] += 0.000123
  return doc.change(({ map }) => map.update(key, { geometry })).length
}
