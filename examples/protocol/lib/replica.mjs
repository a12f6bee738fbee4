/** One replica of a text document: docs/protocol/format.md, section 4, and docs/protocol/format-3.md. */
import { murmur3, Reader, Writer } from './bytes.mjs'
import { compareActors, Sequence } from './sequence.mjs'
import { applyBody, bodyOf } from './text-body.mjs'

/** The first bytes in format 3. Seeds and stored documents may have format 1 or 2, which are subsets of it. */
const CHANGE = 0x33
const CHANGES = [CHANGE, 0x23, 0x13]
const SNAPSHOTS = [0x34, 0x24, 0x14]
const BUNDLE = 0x15
/** A document of type "text" has one root field of this name, of type Text. */
const FIELD = 'value'
const TEXT = 13

export function bundleOf(changes) {
  const bundle = new Writer().byte(BUNDLE).varint(changes.length)
  for (const { bytes } of changes) bundle.block(bytes)
  return bundle.finish()
}

export class Replica {
  /** Chosen by the first writer of the document. */
  incarnation = ''
  /** For each actor its latest dot, and the checksum of the change that ends with it. */
  version = new Map()
  #sequence = new Sequence()
  /** The actors whose latest change is not a dependency of another change. */
  #heads = new Set()
  #timeMicros = 0
  #newIncarnation

  constructor(newIncarnation) {
    this.#newIncarnation = newIncarnation
  }

  get text() {
    return this.#sequence.toString()
  }

  /** Applies the payload of an `update`. Ignores changes that are already known. */
  apply(payload) {
    const reader = new Reader(payload)
    const kind = reader.byte()
    if (SNAPSHOTS.includes(kind)) this.#load(reader)
    else if (kind === BUNDLE) for (const change of reader.many(() => reader.block())) this.#applyChange(change)
    else throw new Error(`unknown payload ${kind}`)
  }

  #applyChange(bytes) {
    const reader = new Reader(bytes)
    if (!CHANGES.includes(reader.byte())) throw new Error('not a change')
    const flags = reader.varint()
    if (flags >= 256) throw new Error('the change uses an unknown feature')
    const incarnation = reader.string()
    // The first change of a new document.
    if (this.incarnation === '') this.incarnation = incarnation
    if (incarnation !== this.incarnation) throw new Error('a change of another incarnation')
    const actors = reader.many(() => reader.string())
    const [first, length] = [reader.varint(), reader.varint()]
    const [previous, time] = [reader.uint32(), reader.varint()]
    const deps = reader.many(() => ({ actor: actors[reader.varint()], counter: reader.varint() }))
    for (const flag of [1, 2]) if (flags & flag) reader.block()
    if (flags & 4) reader.varint()
    if (flags & 8) reader.block()
    const { counter: known = 0, check = 0 } = this.version.get(actors[0]) ?? {}
    if (first + length - 1 <= known) return
    const isMissing = deps.some(({ actor, counter }) => (this.version.get(actor)?.counter ?? 0) < counter)
    // In this case an update was lost: subscribe again with the vector.
    if (first !== known + 1 || previous !== check || isMissing) throw new Error('an earlier change is missing')
    this.#applyRoot(reader, { actors, isState: false })
    this.#record(actors[0], { counter: first + length - 1, check: murmur3(bytes) }, deps)
    this.#timeMicros = Math.max(this.#timeMicros, time)
  }

  #applyRoot(reader, options) {
    for (const [name, tag, body] of reader.many(() => [reader.string(), reader.byte(), reader.block()])) {
      if (name !== FIELD || tag !== TEXT) throw new Error('not a document of type text')
      applyBody(new Reader(body), { ...options, sequence: this.#sequence })
    }
  }

  #record(actor, last, deps) {
    this.version.set(actor, last)
    for (const dep of deps) if (this.version.get(dep.actor).counter === dep.counter) this.#heads.delete(dep.actor)
    this.#heads.add(actor)
  }

  /** Replaces everything by a snapshot. Changes that the server lacks have to be applied again. */
  #load(reader) {
    reader.varint()
    const check = reader.uint32()
    const content = reader.rest()
    if (murmur3(content) !== check) throw new Error('the snapshot is damaged')
    const inside = new Reader(content)
    this.incarnation = inside.string()
    const actors = inside.many(() => inside.string())
    this.version = new Map(actors.map((actor) => [actor, { counter: inside.varint(), check: inside.uint32() }]))
    this.#timeMicros = inside.varint()
    this.#heads = new Set(inside.many(() => actors[inside.varint()]))
    this.#sequence = new Sequence()
    this.#applyRoot(inside, { actors, isState: true })
  }

  /** Encodes an edit, `{ index, text }` or `{ index, count }`, and applies it in the same way as those of others. */
  edit(actor, edit, nowMicros) {
    const plan = this.#sequence.plan(actor, edit)
    // A deletion may create no ids, but every change has at least one dot.
    const length = Math.max(
      1,
      plan.runs.reduce((sum, { size }) => sum + size, 0),
    )
    if (this.incarnation === '') this.incarnation = this.#newIncarnation()
    const { counter = 0, check = 0 } = this.version.get(actor) ?? {}
    const deps = [...this.#heads].filter((head) => head !== actor).sort(compareActors)
    const actors = [actor, ...deps]
    const indexOf = (name) => (actors.includes(name) ? actors.indexOf(name) : actors.push(name) - 1)
    const body = bodyOf(plan, { author: actor, first: counter + 1, indexOf })
    // The time is later than that of every known change.
    const time = Math.max(nowMicros, this.#timeMicros + 1)
    const change = new Writer().byte(CHANGE).varint(0).string(this.incarnation).varint(actors.length)
    for (const name of actors) change.string(name)
    change
      .varint(counter + 1)
      .varint(length)
      .uint32(check)
      .varint(time)
      .varint(deps.length)
    for (const dep of deps) change.varint(indexOf(dep)).varint(this.version.get(dep).counter)
    change.varint(1).string(FIELD).byte(TEXT).block(body)
    const bytes = change.finish()
    this.#applyChange(bytes)
    return { bytes, first: counter + 1, last: counter + length }
  }
}
