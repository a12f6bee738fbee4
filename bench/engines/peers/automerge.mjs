/**
 * Automerge, compiled to WebAssembly: documents that are immutable values, with their whole history. All replicas begin
 * with one change of a common author, which makes the fields. Sets are keys of an object.
 */
import * as A from '@automerge/automerge'
import { FIELDS } from './fields.mjs'
import { versionOf } from './version.mjs'

const ORIGIN = 'ff'.repeat(16)
const actorOf = (index) => (index + 1).toString(16).padStart(32, '0')

class Replica {
  #doc
  #field
  #draft

  constructor(doc, kind) {
    this.#doc = doc
    this.#field = FIELDS[kind]
  }

  change(mutate) {
    this.#doc = A.change(this.#doc, (draft) => {
      this.#draft = draft
      mutate()
    })
    return A.getLastLocalChange(this.#doc)
  }

  apply(update) {
    this.applyAll([update])
  }

  applyAll(updates) {
    this.#doc = A.applyChanges(this.#doc, updates)[0]
  }

  encode() {
    return A.save(this.#doc)
  }

  /** Takes the place of `apply` for whole documents, which are not changes. */
  merge(bytes) {
    this.#doc = A.loadIncremental(this.#doc, bytes)
  }

  insert(position, string) {
    A.splice(this.#draft, [this.#field], position, 0, string)
  }

  remove(position, count) {
    A.splice(this.#draft, [this.#field], position, count)
  }

  read() {
    return this.#doc[this.#field]
  }

  insertValues(index, values) {
    this.#draft[this.#field].insertAt(index, ...values)
  }

  values() {
    return [...this.#doc[this.#field]]
  }

  set(key, value) {
    this.#draft[this.#field][key] = value
  }

  get(key) {
    return this.#doc[this.#field][key]
  }

  add(value) {
    this.#draft[this.#field][value] = true
  }

  has(value) {
    return value in this.#doc[this.#field]
  }

  size() {
    return Object.keys(this.#doc[this.#field]).length
  }

  increment() {
    this.#draft[this.#field].increment(1)
  }

  count() {
    return this.#doc[this.#field].value
  }

  write(value) {
    this.#draft[this.#field] = value
  }

  value() {
    return this.#doc[this.#field]
  }

  writeJson(value) {
    Object.assign(this.#draft[this.#field], value)
  }

  readJson() {
    return A.toJS(this.#doc)[this.#field]
  }

  setAt(path, value) {
    let at = this.#draft[this.#field]
    for (const key of path.slice(0, -1)) at = at[key]
    at[path.at(-1)] = value
  }

  free() {
    A.free(this.#doc)
  }
}

const kinds = Object.keys(FIELDS).filter((kind) => kind !== 'tree')
const beginning = A.save(
  A.from(
    { title: '', body: '', items: [], labels: {}, tags: {}, votes: new A.Counter(0), data: {} },
    { actor: ORIGIN },
  ),
)

export const peer = {
  name: 'automerge',
  version: versionOf('@automerge/automerge'),
  runs: 'wasm',
  history: 'kept',
  compresses: true,
  kinds,
  objects: true,
  open: (kind, index) => new Replica(A.load(beginning, { actor: actorOf(index) }), kind),
  load: (kind, bytes, index) => new Replica(A.load(bytes, { actor: actorOf(index) }), kind),
  weights: {
    core: "export { applyChanges, change, from, getLastLocalChange, load, save, splice } from '@automerge/automerge'",
  },
  wasm: ['@automerge/automerge/dist/mjs/wasm_bindgen_output/bundler/automerge_wasm_bg.wasm'],
}
