/**
 * Replicas of ours, with the names that applications have: a UUID for the document, and a random device id for each
 * replica.
 */
import { randomBytes, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { FIELDS } from './fields.mjs'

class Replica {
  #doc
  #bundle
  #field

  constructor(doc, kind, bundle) {
    this.#doc = doc
    this.#bundle = bundle
    this.#field = doc.root[FIELDS[kind]]
  }

  get doc() {
    return this.#doc
  }

  change(mutate) {
    return this.#doc.change(mutate)
  }

  subscribe(listener) {
    this.#doc.subscribe(listener)
  }

  apply(update) {
    this.#doc.apply(update)
  }

  applyAll(updates) {
    this.#doc.apply(this.#bundle(updates))
  }

  encode() {
    return this.#doc.snapshot()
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
    this.#field.insert(index, ...values)
  }

  values() {
    return this.#field.toJSON()
  }

  set(key, value) {
    this.#field.setLww(key, value)
  }

  get(key) {
    return this.#field.getLww(key)
  }

  add(value) {
    this.#field.add(value)
  }

  has(value) {
    return this.#field.has(value)
  }

  size() {
    return this.#field.size
  }

  increment() {
    this.#field.increment()
  }

  count() {
    return this.#field.value
  }

  write(value) {
    this.#field.set(value)
  }

  value() {
    return this.#field.value
  }

  addNode(parent) {
    return this.#field.create(undefined, { parent }).id
  }

  moveNode(node, parent) {
    this.#field.move(node, { parent })
  }

  writeJson(value) {
    this.#field.set([], value)
  }

  readJson() {
    return this.#field.toJSON()
  }

  setAt(path, value) {
    this.#field.set(path, value)
  }

  topNodes() {
    return this.#field.children().length
  }
}

/** Passes records through short bundles, as the client SDK does. Older checkouts pass bytes. */
function connectionOf({ applyRecords, recordChange, ShortBundleReader, ShortBundleWriter }) {
  if (ShortBundleWriter === undefined) return undefined
  return ({ doc: from }, { doc: to }) => {
    const [writer, reader] = [new ShortBundleWriter(), new ShortBundleReader()]
    if (recordChange === undefined) {
      return {
        send: (mutate) => writer.write([from.change(mutate)]).bytes,
        receive: (message) => to.apply(reader.read(message)),
      }
    }
    return {
      send: (mutate) => writer.write([recordChange(from, mutate)]).bytes,
      receive: (message) => applyRecords(to, reader.readRecords(message)),
    }
  }
}

/** @param home the folder of a built core, in `lib` or `packages`. */
export async function joineryPeer(name, home) {
  const core = await import(new URL('dist/index.js', home).href)
  const { Doc, defineSchema, encodeBundle, json, list, lww, orMap, orSet, pnCounter, struct, text, tree } = core
  const { newActor } = await import(new URL('dist/system.js', home).href)
  const types = { register: lww(), text: text(), list: list(), map: orMap(lww()), set: orSet(), counter: pnCounter() }
  // Older checkouts have neither.
  if (json !== undefined) types.json = json()
  if (tree !== undefined) types.tree = tree(struct({ title: lww() }))
  const schema = defineSchema(Object.fromEntries(Object.entries(types).map(([kind, type]) => [FIELDS[kind], type])))
  const usual = randomUUID()
  const actor = () => newActor(randomBytes(12).toString('hex'))

  return {
    name,
    version: JSON.parse(readFileSync(new URL('package.json', home), 'utf8')).version,
    runs: 'js',
    history: 'dropped',
    kinds: Object.keys(types),
    objects: true,
    connect: connectionOf(core),
    open: (kind, _index, incarnation = usual) =>
      new Replica(new Doc({ schema, incarnation, actor: actor() }), kind, encodeBundle),
    load: (kind, bytes) => new Replica(Doc.load(bytes, { schema, actor: actor() }), kind, encodeBundle),
    weights: {
      core: "export * from './dist/index.js'; export { newActor } from './dist/system.js'",
      text: "export { Text } from './dist/types/text.js'; export { newActor } from './dist/system.js'",
      'text-document':
        "export { SchemaDoc, defineSchema, text } from './dist/index.js'; export { newActor } from './dist/system.js'",
      counter: "export { PnCounter } from './dist/types/pn-counter.js'; export { newActor } from './dist/system.js'",
    },
    home: fileURLToPath(home),
  }
}
