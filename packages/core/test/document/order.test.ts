/** Equal copies iterate alike. */
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { Doc, defineSchema, graph, gSet, lww, orMap, orSet, struct, twoPhaseSet } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const record = struct({ n: lww<number>() })
const schema = defineSchema({
  plain: orMap(),
  records: orMap(record),
  set: orSet<string>(),
  growing: gSet<string>(),
  final: twoPhaseSet<string>(),
  flow: graph({ node: record }),
})
type Board = Doc<typeof schema.fields>

const open = (name: string): Board => new Doc({ schema, actor: testActor(name), incarnation: 'first' })

function listed({ root: { plain, records, set, growing, final, flow } }: Board) {
  const edges = [...flow].flatMap(({ id }) => [flow.edgesFrom(id), flow.edgesTo(id)])
  const ids = [[...flow], flow.edges(), ...edges].map((each) => each.map(({ id }) => id))
  return [plain.keys(), records.keys(), [...set], [...growing], [...final], ids]
}

test('records and nodes keep the order of their creation, also within one change and after edits', () => {
  const [ann, ben] = [open('ann'), open('ben')]
  const ids = ['frame', 'box', 'arrow']
  ann.change(({ records, flow }) => {
    for (const id of ids) records.set(id, flow.create({ n: 0 }, { id }).toJSON())
  })
  ben.apply(ann.snapshot())
  ben.change(({ records, flow }) => [records.get('frame')?.n.set(1), flow.get('frame')?.n.set(1)])
  ann.apply(ben.snapshot())
  for (const { root } of [ann, ben])
    expect([root.records.keys(), [...root.flow].map(({ id }) => id)]).toEqual([ids, ids])
})

test('the order is the same whichever way the content has arrived', () => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const { below } = seededRandom(seed)
    const docs = ['ann', 'ben', 'cy'].map(open)
    for (let step = 0; step < 40; step += 1) {
      const [doc, key, other] = [docs[below(3)]!, `k${below(8)}`, `k${below(8)}`]
      const { plain, records, set, growing, final, flow } = doc.root
      const edits = [
        () => [plain.set(key, step), set.add(key), growing.add(key), final.add(key)],
        () => records.open(key).n.set(step),
        () => [plain.delete(key), records.delete(key), set.delete(key), flow.delete(other)],
        () => flow.has(key) || flow.create({}, { id: key }),
        () => flow.has(key) && flow.has(other) && flow.connect(key, other),
      ]
      doc.change(edits[below(edits.length)]!)
      if (below(3) === 0) docs[below(3)]!.apply(doc.snapshot())
    }
    for (const from of [...docs, ...docs]) for (const to of docs) to.apply(from.snapshot())
    const loaded = Doc.load(docs[0]!.snapshot(), { schema, actor: testActor('dan') })
    for (const doc of docs) expect(listed(doc), `seed ${seed}`).toEqual(listed(loaded))
  }
})
