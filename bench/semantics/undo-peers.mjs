/** The replicas of `undo-model.mjs`. Each engine's undo manager records only the mistakes. */
import { createRequire } from 'node:module'
import { published } from '../lib/published.mjs'

const { actorId, Doc, defineSchema, HybridClock, list, lww, replicaId, struct, text } = await published('joinery')
const Y = createRequire(import.meta.url)('yjs')
const Loro = createRequire(import.meta.url)('loro-crdt')

const schema = defineSchema({ cards: list(struct({ name: lww(), notes: text() })) })

function joinery(id) {
  const actor = { id: actorId(replicaId(`p${id}`), new Uint8Array(12)), clock: new HybridClock(() => 1.8e12) }
  const doc = new Doc({ schema, actor, incarnation: 'board' })
  const [{ cards }, manager] = [doc.root, doc.undoManager({ groupMs: 0 })]
  return {
    doc,
    edit: (mutate, undo) => doc.change(mutate, { undo }),
    add: (name, notes) => cards.push({ name, notes }),
    list: cards,
    notes: (card) => cards.get(card).notes,
    undo: () => manager.undo(),
    receive: (other) => doc.apply(other.doc.changesSince(doc.version())),
  }
}

function yjs(id) {
  const doc = new Y.Doc()
  doc.clientID = id
  const cards = doc.getArray('cards')
  const manager = new Y.UndoManager(cards, { captureTimeout: 0, trackedOrigins: new Set(['mistake']) })
  return {
    doc,
    edit: (mutate, isMistake) => doc.transact(mutate, isMistake ? 'mistake' : 'meant'),
    add: (name, notes) => cards.push([new Y.Map(Object.entries({ name, notes: new Y.Text(notes) }))]),
    list: cards,
    notes: (card) => cards.get(card).get('notes'),
    undo: () => manager.undo(),
    receive: (other) => Y.applyUpdate(doc, Y.encodeStateAsUpdate(other.doc, Y.encodeStateVector(doc))),
  }
}

function loro(id) {
  const doc = new Loro.LoroDoc()
  doc.setPeerId(id)
  const cards = doc.getMovableList('cards')
  const manager = new Loro.UndoManager(doc, { mergeInterval: 0, excludeOriginPrefixes: ['meant'] })
  return {
    doc,
    edit(mutate, isMistake) {
      mutate()
      doc.commit({ origin: isMistake ? 'mistake' : 'meant' })
    },
    add(name, notes) {
      const card = cards.pushContainer(new Loro.LoroMap())
      card.set('name', name)
      card.setContainer('notes', new Loro.LoroText()).insert(0, notes)
    },
    list: cards,
    notes: (card) => cards.get(card).get('notes'),
    undo: () => manager.undo(),
    receive: (other) => doc.import(other.doc.export({ mode: 'update', from: doc.oplogVersion() })),
  }
}

const startWith = (open) => (cards) => {
  const engines = [1, 2, 3].map(open)
  const [first] = engines
  first.edit(() => cards.map(([name, notes]) => first.add(name, notes)), false)
  for (const engine of engines) engine.receive(first)
  return engines.map(({ doc, edit, list, notes, undo, receive }) => ({
    doc,
    undo,
    receive,
    cards: () => list.toJSON().map((card) => [card.name, card.notes ?? '']),
    remove: (card) => edit(() => list.delete(card, 1), true),
    move: list.move && ((from, to) => edit(() => list.move(from, to), false)),
    splice: (card, at, removed, inserted, isMistake) =>
      edit(() => (removed > 0 ? notes(card).delete(at, removed) : notes(card).insert(at, inserted)), isMistake),
  }))
}

export const undoEngines = {
  joinery: startWith(joinery),
  'yjs (no moves)': startWith(yjs),
  loro: startWith(loro),
}
