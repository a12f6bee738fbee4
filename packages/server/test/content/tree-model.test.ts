// Release test: many random histories.
/** One restore, PUT or `set` gives a tree the wanted value, whatever its history. */
import { Doc, defineSchema, type JsonValue, list, lww, orMap, type SchemaDoc, struct, tree } from '@joinery/core'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { put } from '../../src/content/records/operations.ts'
import { restoreDocument } from '../../src/content/records/restore.ts'
import { actor, request } from './direct.ts'

const SEEDS = process.env.JOINERY_SOAK ? 5000 : 100
const IDS = ['a', 'b', 'c', 'd', 'e']

const nodes = tree(struct({ title: lww<number>() }))
const schema = defineSchema({
  top: nodes,
  named: orMap(struct({ nodes })),
  rows: list(struct({ nodes })),
  outer: tree(struct({ nodes })),
})
type Device = SchemaDoc<(typeof schema)['fields']>
type Nodes = Device['root']['top']

const PLACES: Record<string, (root: Device['root']) => Nodes> = {
  'at the top': ({ top }) => top,
  'in a map': ({ named }) => named.get('key')!.nodes,
  'in a list': ({ rows }) => rows.get(0)!.nodes,
  'in a tree': ({ outer }) => outer.byId('node')!.nodes,
}

/** @param seen nodes that were edited before. Their handles still edit them after they were deleted. */
function edit(target: Nodes, random: SeededRandom, seen: Map<string, { title: { set(value: number): void } }>): void {
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)]
  const id = pick(IDS)!
  const others = [...target].filter((node) => !target.pathTo(node.id).some((above) => above.id === id))
  const parent = pick([undefined, ...others])?.id
  const place = { parent, before: pick([undefined, ...target.children(parent)])?.id }
  const kind = random.below(6)
  if (target.has(id)) {
    if (kind < 3) target.move(id, place)
    else if (kind < 4) seen.set(id, target.byId(id)!).get(id)!.title.set(random.below(100))
    else target.delete(id)
    if (kind === 5) target.purge(id)
  } else if (kind < 1) target.restore(id)
  else if (kind < 2) seen.get(id)?.title.set(random.below(100))
  else target.create(kind < 4 ? {} : { title: kind }, { id, ...place })
}

/** Two devices edit one tree and sometimes sync. Returns the first with all edits, and some of its earlier versions. */
function history(seed: number, treeIn: (root: Device['root']) => Nodes) {
  const random = seededRandom(seed)
  const ann: Device = new Doc({ schema, actor: actor('ann'), incarnation: 'one' })
  ann.change((root) => {
    root.named.set('key', {})
    root.rows.create()
    root.outer.create({}, { id: 'node' })
    for (const [i, id] of IDS.entries()) {
      treeIn(root).create(i % 2 ? {} : { title: i }, { id, parent: IDS.slice(0, i)[random.below(i + 2)] })
    }
  })
  const bob: Device = Doc.load(ann.snapshot(), { schema, actor: actor('bob') })
  const sides = [ann, bob].map((doc) => ({ doc, seen: new Map(), unsent: [] as Uint8Array[] }))
  const versions = [ann.snapshot()]
  const sync = () => {
    for (const [i, { unsent }] of sides.entries())
      for (const change of unsent.splice(0)) sides[1 - i]!.doc.apply(change)
  }
  for (let steps = 3 + random.below(14); steps > 0; steps -= 1) {
    const { doc, seen, unsent } = sides[random.below(2)]!
    const change = doc.change((root) => edit(treeIn(root), random, seen))
    if (change !== undefined) unsent.push(change)
    if (random.below(5) > 0) continue
    sync()
    versions.push(ann.snapshot())
  }
  sync()
  return { ann, earlier: versions[random.below(versions.length)]! }
}

const untyped = (bytes: Uint8Array, name: string): Doc => Doc.load(bytes, { actor: actor(name) })

test.each(Object.keys(PLACES))('a restore gives a tree %s the value of the version', (place) => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const { ann, earlier } = history(seed * 4 + Object.keys(PLACES).indexOf(place), PLACES[place]!)
    const [server, past] = [untyped(ann.snapshot(), 'server'), untyped(earlier, 'past')]
    ann.apply(request(server, (context) => restoreDocument(server, past, context)))
    const values = [server, untyped(ann.snapshot(), 'reader')].map((doc) => doc.toJSON())
    expect(values, `seed ${seed}`).toEqual([past.toJSON(), past.toJSON()])
  }
})

test('PUT and the `set` of a device give a tree their value', () => {
  for (let seed = 0; seed < SEEDS * 2; seed += 1) {
    const { ann, earlier } = history(seed, PLACES['in a map']!)
    const server = untyped(ann.snapshot(), 'server')
    const wanted = Doc.load(earlier, { schema, actor: actor('past') }).root.named.toJSON()
    const value = { named: { type: 'ormap', value: wanted } } as JsonValue
    request(server, (context) => put(server, 'doc', value, context))
    expect(server.find(['named'])?.toJSON(), `PUT, seed ${seed}`).toEqual(wanted)
    ann.change(({ named }) => named.set('key', wanted.key!))
    expect(ann.root.named.toJSON(), `set, seed ${seed}`).toEqual(wanted)
  }
})
