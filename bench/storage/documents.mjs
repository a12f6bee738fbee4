/** The same documents as snapshots of Joinery and of Loro, both without their history. */
import { LoroDoc } from 'loro-crdt'
import { below, randomOf } from '../engines/random.mjs'
import { edit, isRecorded, sequentialTrace, traceNames } from '../engines/traces.mjs'
import { published } from '../lib/published.mjs'

const { Doc, defineSchema, lww, struct, text, tree } = await published('joinery')
const { newActor } = await published('joinery/system')

function snapshots(name, field, write) {
  const doc = new Doc({ schema: defineSchema({ field }), incarnation: crypto.randomUUID(), actor: newActor('bench') })
  const loro = new LoroDoc()
  write((change) => doc.change((root) => void change(root.field)), loro)
  loro.commit()
  return { name, ours: doc.snapshot(), theirs: loro.export({ mode: 'shallow-snapshot', frontiers: loro.frontiers() }) }
}

const editable = (body) => ({ insert: body.insert.bind(body), remove: body.delete.bind(body) })

function typed(name) {
  const trace = sequentialTrace(name)
  return snapshots(name, text(), (change, loro) => {
    const theirs = editable(loro.getText('field'))
    for (let i = 0; i < trace.count; i += 1) {
      change((body) => edit(editable(body), trace, i))
      edit(theirs, trace, i)
    }
  })
}

function grown(count, moves) {
  const random = randomOf(1)
  return snapshots(`tree of ${count}, ${moves} moves`, tree(struct({ title: lww() })), (change, loro) => {
    const theirs = loro.getTree('field')
    const nodes = []
    const anyNode = () => nodes[below(random, nodes.length)]
    while (nodes.length < count) {
      const parent = nodes.length < 10 ? undefined : anyNode()
      const loroId = theirs.createNode(parent?.loroId).id
      change((ours) => nodes.push({ parent, loroId, id: ours.create(undefined, { parent: parent?.id }).id }))
    }
    for (let i = 0; i < moves; i += 1) {
      const [node, parent] = [anyNode(), anyNode()]
      if (isWithin(parent, node)) continue
      node.parent = parent
      theirs.move(node.loroId, parent.loroId)
      change((ours) => ours.move(node.id, { parent: parent.id }))
    }
  })
}

const isWithin = (node, ancestor) => node !== undefined && (node === ancestor || isWithin(node.parent, ancestor))

export function* documents() {
  for (const name of new Set([...traceNames, ...['sveltecomponent'].filter(isRecorded)])) yield typed(name)
  yield grown(20_000, 0)
  yield grown(1_000, 10_000)
}
