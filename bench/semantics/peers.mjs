/**
 * Two people who begin with the same document, change it at the same time, and then have each other's changes. Each
 * engine offers `merge(begin, one, other, isSwapped)`, which answers what both end with, and its own way to write the
 * edits.
 */
import { createRequire } from 'node:module'
import { published } from '../lib/published.mjs'

const core = await published('joinery')
const Y = createRequire(import.meta.url)('yjs')
const Automerge = createRequire(import.meta.url)('@automerge/automerge')
const { LoroDoc, LoroList, LoroMap, LoroMovableList } = createRequire(import.meta.url)('loro-crdt')

const NOTHING = () => undefined

export const joinery = {
  merge(begin, one, other, isSwapped) {
    const { actorId, Doc, defineSchema, HybridClock, json, lww, replicaId, struct, tree } = core
    const schema = defineSchema({ data: json(), pages: tree(struct({ title: lww() })) })
    const open = (name) => {
      const clock = new HybridClock(() => 1_800_000_000_000)
      return new Doc({ schema, incarnation: 'one', actor: { id: actorId(replicaId(name), new Uint8Array(12)), clock } })
    }
    const first = open('a')
    first.change(({ data, pages }) => {
      data.set(['begun'], true)
      begin(data, pages)
    })
    const docs = (isSwapped ? [other, one] : [one, other]).map((edit, i) => {
      const doc = open(`b${i}`)
      doc.apply(first.snapshot())
      doc.change(({ data, pages }) => void edit(data, pages))
      return doc
    })
    for (const doc of docs) for (const each of docs) doc.apply(each.snapshot())
    const { begun: _, ...value } = docs[0].root.data.toJSON()
    return docs[0].root.pages.size > 0 ? docs[0].root.pages.toJSON() : value
  },
}

export const yjs = {
  map: (members) => new Y.Map(Object.entries(members)),
  list: (items) => Y.Array.from(items),
  merge(begin, one, other, isSwapped) {
    const first = new Y.Doc()
    first.clientID = 7
    begin(first.getMap('data'))
    const docs = [one, other].map((edit, i) => {
      const doc = new Y.Doc()
      doc.clientID = isSwapped ? 2 - i : i + 1
      Y.applyUpdate(doc, Y.encodeStateAsUpdate(first))
      edit(doc.getMap('data'))
      return doc
    })
    Y.applyUpdate(docs[0], Y.encodeStateAsUpdate(docs[1]))
    return docs[0].getMap('data').toJSON()
  },
}

export const automerge = {
  merge(begin, one, other, isSwapped) {
    const actor = (number) => number.toString(16).padStart(2, '0').repeat(16)
    const first = Automerge.change(Automerge.init({ actor: actor(7) }), (data) => {
      data.begun = true
      begin(data)
    })
    const [a, b] = [one, other].map((edit, i) => {
      return Automerge.change(
        Automerge.clone(first, { actor: actor(isSwapped ? 2 - i : i + 1) }),
        (data) => void edit(data),
      )
    })
    const { begun: _, ...value } = Automerge.toJS(Automerge.merge(Automerge.clone(a), b))
    return value
  },
}

export const loro = {
  map: () => new LoroMap(),
  list: () => new LoroList(),
  movable: () => new LoroMovableList(),
  merge(begin, one, other, isSwapped) {
    const first = new LoroDoc()
    first.setPeerId(7n)
    begin(first.getMap('data'), first.getTree('pages'))
    first.commit()
    const docs = [one, other].map((edit, i) => {
      const doc = new LoroDoc()
      doc.import(first.export({ mode: 'snapshot' }))
      doc.setPeerId(isSwapped ? BigInt(2 - i) : BigInt(i + 1))
      edit(doc.getMap('data'), doc.getTree('pages'))
      doc.commit()
      return doc
    })
    docs[0].import(docs[1].export({ mode: 'update' }))
    const outline = (nodes) =>
      nodes.map((node) => ({ title: node.data.get('title'), children: outline(node.children() ?? []) }))
    const pages = outline(docs[0].getTree('pages').roots())
    return pages.length > 0 ? pages : docs[0].getMap('data').toJSON()
  },
}

export const engines = { joinery, yjs, automerge, loro }
export { NOTHING }
