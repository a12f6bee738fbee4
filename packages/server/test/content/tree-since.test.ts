/** A node that a request places gets the parent that it would get on a device that went offline at `since`. */

import { Doc, defineSchema, lww, type NodePlace, openChange, type SchemaDoc, struct, tree } from '@joinery/core'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { entriesOf } from '../../src/content/entries.ts'
import { prepare } from '../../src/content/prepare.ts'
import { loadConverters } from '../../src/content/rich-text/load.ts'
import { Arrivals } from '../../src/documents/arrivals.ts'
import type { ExistingDocument } from '../../src/documents/loaded-document.ts'
import type { Operation, OpsRequest } from '../../src/types.ts'
import { actor, caller, moment } from './direct.ts'

const SEEDS = process.env.JOINERY_SOAK ? 10_000 : 100
const IDS = ['a', 'b', 'c', 'd', 'e']

const schema = defineSchema({ nodes: tree(struct({ title: lww<number>() })) })
type Device = SchemaDoc<(typeof schema)['fields']>
type Nodes = Device['root']['nodes']

/** A valid place for a node, named by a parent, a sibling, or both. */
function placeFor(nodes: Nodes, id: string, random: SeededRandom): NodePlace {
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)]
  const others = [...nodes].filter((node) => nodes.pathTo(node.id).every((above) => above.id !== id))
  const parent = pick([undefined, ...others])?.id
  const before = pick([undefined, ...nodes.children(parent).filter((node) => node.id !== id)])?.id
  const namesParent = parent !== undefined && (before === undefined || random.below(2) === 0)
  return { ...(namesParent && { parent }), ...(before !== undefined && { before }) }
}

/** Applies an operation with `since` 1 to a server that has two changes. */
async function send(changes: readonly [Uint8Array, Uint8Array], op: Operation): Promise<Uint8Array[]> {
  const arrivals = new Arrivals()
  for (const [index, change] of changes.entries()) {
    const { actor: id, first, length } = openChange(change).header
    arrivals.add(id, { first, last: first + length - 1, version: index + 1 })
  }
  const [doc, past] = [Doc.load(changes, { actor: actor('server') }), Doc.load(changes[0], { actor: actor('past') })]
  const sources = { loadConverters, pasts: { at: async () => ({ doc: past }) } } as never
  const existing = { head: { version: 2, attributes: '{}' }, doc, arrivals } as ExistingDocument
  const view = await prepare(sources, existing, { type: 'doc', ops: [op], since: { version: 1 } } as OpsRequest)
  return entriesOf(caller, doc, { type: 'doc', op, view }, moment).map(({ change }) => change)
}

const parentsIn = ({ root: { nodes } }: Device) => new Map([...nodes].map(({ id }) => [id, nodes.parent(id)?.id]))

test.each(['create', 'move'] as const)('%s beside a node that others have moved', async (type) => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const random = seededRandom(seed)
    const device: Device = new Doc({ schema, actor: actor('device'), incarnation: 'one' })
    const first = device.change(({ nodes }) => {
      for (const id of IDS) nodes.create({}, { id, ...placeFor(nodes, id, random) })
    })!
    const author: Device = Doc.load(first, { schema, actor: actor('author') })
    const moved = IDS[random.below(IDS.length)]!
    const concurrent = device.change(({ nodes }) => nodes.move(moved, placeFor(nodes, moved, random)))
    if (concurrent === undefined) continue
    const id = type === 'create' ? 'new' : IDS[random.below(IDS.length)]!
    const place = placeFor(author.root.nodes, id, random)
    author.change(({ nodes }) => (type === 'create' ? nodes.create({}, { id, ...place }) : nodes.move(id, place)))
    author.apply(concurrent)

    const op = { path: ['nodes'], of: 'tree', type, id, ...place } as Operation
    for (const change of await send([first, concurrent], op)) device.apply(change)
    expect(parentsIn(device), `seed ${seed}`).toEqual(parentsIn(author))
  }
})
