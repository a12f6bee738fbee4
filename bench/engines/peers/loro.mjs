/**
 * Loro, compiled to WebAssembly. Recorded texts are stored with their history, and other data as a shallow snapshot.
 * Updates come from its own hook for local updates. Sets are keys of a map.
 */
import { createRequire } from 'node:module'
import { FIELDS } from './fields.mjs'
import { versionOf } from './version.mjs'

const { LoroDoc, LoroList, LoroMap } = createRequire(import.meta.url)('loro-crdt')

const roots = {
  text: (doc, field) => doc.getText(field),
  list: (doc, field) => doc.getList(field),
  map: (doc, field) => doc.getMap(field),
  set: (doc, field) => doc.getMap(field),
  counter: (doc, field) => doc.getCounter(field),
  register: (doc, field) => doc.getMap(field),
  tree: (doc, field) => doc.getTree(field),
  json: (doc, field) => doc.getMap(field),
}

class Replica {
  #doc
  #field
  #listens = false
  #update

  constructor(doc, kind, index) {
    this.#doc = doc
    doc.setPeerId(String(index + 1))
    this.#field = roots[kind](doc, FIELDS[kind])
  }

  change(mutate) {
    if (!this.#listens) this.#listen()
    mutate()
    this.#doc.commit()
    return this.#update
  }

  #listen() {
    this.#listens = true
    this.#doc.subscribeLocalUpdates((update) => {
      this.#update = update
    })
  }

  subscribe(listener) {
    this.#doc.subscribe(listener)
  }

  apply(update) {
    this.#doc.import(update)
  }

  applyAll(updates) {
    this.#doc.importBatch(updates)
  }

  encode() {
    return this.#doc.export({ mode: 'shallow-snapshot', frontiers: this.#doc.frontiers() })
  }

  /** What is loaded from a shallow snapshot takes nothing that was written beside it. */
  archive() {
    return this.#doc.export({ mode: 'snapshot' })
  }

  /** A replica that is not empty takes no shallow snapshot. */
  whole() {
    return this.#doc.export({ mode: 'update' })
  }

  insert(position, string) {
    this.#field.insert(position, string)
  }

  remove(position, count) {
    this.#field.delete(position, count)
  }

  read() {
    return this.#field.toString()
  }

  insertValues(index, values) {
    values.forEach((value, i) => {
      this.#field.insert(index + i, value)
    })
  }

  values() {
    return this.#field.toJSON()
  }

  set(key, value) {
    this.#field.set(key, value)
  }

  get(key) {
    return this.#field.get(key)
  }

  add(value) {
    this.#field.set(value, true)
  }

  has(value) {
    return this.#field.get(value) === true
  }

  size() {
    return this.#field.size
  }

  increment() {
    this.#field.increment(1)
  }

  count() {
    return this.#field.value
  }

  write(value) {
    this.#field.set('value', value)
  }

  value() {
    return this.#field.get('value')
  }

  addNode(parent) {
    return this.#field.createNode(parent).id
  }

  moveNode(node, parent) {
    this.#field.move(node, parent)
  }

  topNodes() {
    return this.#field.roots().length
  }

  writeJson(value) {
    for (const [key, each] of Object.entries(value)) write(this.#field, key, each)
  }

  readJson() {
    return this.#field.toJSON()
  }

  setAt(path, value) {
    let at = this.#field
    for (const key of path.slice(0, -1)) at = at.get(key)
    at.set(path.at(-1), value)
  }

  free() {
    this.#doc.free()
  }
}

/** Writes a value with containers of its own, so that all of it merges. */
function write(parent, key, value) {
  const isList = Array.isArray(value)
  if (typeof value !== 'object' || value === null) {
    if (parent.kind() === 'List') parent.push(value)
    else parent.set(key, value)
    return
  }
  const made = isList ? new LoroList() : new LoroMap()
  const container = parent.kind() === 'List' ? parent.pushContainer(made) : parent.setContainer(key, made)
  for (const [name, each] of Object.entries(value)) write(container, name, each)
}

export const peer = {
  name: 'loro',
  version: versionOf('loro-crdt'),
  runs: 'wasm',
  history: 'kept',
  compresses: true,
  kinds: Object.keys(roots),
  objects: true,
  open: (kind, index) => new Replica(new LoroDoc(), kind, index),
  load: (kind, bytes, index) => {
    const doc = new LoroDoc()
    doc.import(bytes)
    return new Replica(doc, kind, index)
  },
  weights: { core: "export { LoroDoc } from 'loro-crdt'" },
  wasm: ['loro-crdt/browser/loro_wasm_bg.wasm'],
}
