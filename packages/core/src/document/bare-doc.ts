/**
 * A document: the unit of replication, storage, permissions and versioning. `change` makes local changes, and `apply`
 * applies remote ones. Replicas with the same changes are equal, regardless of delivery order or duplicates.
 *
 * Bundlers cannot drop methods, so this class has only those that every page needs. The rest are functions over it,
 * and methods of `SchemaDoc`.
 *
 * `change` and `apply` take time proportional to the data changed; `snapshot` and `load` are O(document).
 */

import { withoutBudget } from '../budget.ts'
import type { Actor, ActorId } from '../causality/actor.ts'
import { dotActor, dotCounter } from '../causality/dot.ts'
import { isReservedActor, isSeedActor } from '../causality/reserved-actors.ts'
import { includes, type VersionVector } from '../causality/version-vector.ts'
import type { JsonValue } from '../codec/json.ts'
import { plainBytes } from '../codec/reader.ts'
import { refuse } from '../errors.ts'
import { reusedActor } from '../kernel/codec.ts'
import { type Container, type ContainerSite, collectionsOf, type Effect } from '../kernel/container.ts'
import { FORMAT } from '../kernel/frame.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import { SELF } from '../kernel/site.ts'
import { jsonBy } from '../kernel/spec.ts'
import { explain } from '../platform/platform.ts'
import { thisCopy } from '../platform/uses.ts'
import { type ChangeRecord, checkIncarnation, checkNote, copyOf } from './change.ts'
import { ChangeWriter, NO_NOTE } from './change-writer.ts'
import type {
  ApplyOptions,
  ApplyResult,
  ChangeOptions,
  DocEvent,
  DocOptions,
  NewDocOptions,
  Observed,
} from './doc-types.ts'
import { findContainer } from './find.ts'
import { PAST_ACTOR, patchesOf, replay } from './history.ts'
import { Replica } from './replica.ts'
import { type FieldSpecs, type Fields, type JsonOf, recordSpec, type Schema, typesIn } from './schema.ts'
import { encodeSnapshot } from './snapshot.ts'

/** The base class of `SchemaDoc`: a document that can be edited, merged and stored, without undo. */
export class BareDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends Handle {
  // Copied from the options object, whose hidden class can vary between documents and would deoptimize `change`.
  readonly #schema: Schema<S> | undefined
  readonly #replica: Replica
  readonly #site: ContainerSite
  #writer: ChangeWriter | undefined
  #fields: Fields<S> | undefined

  constructor(options: NewDocOptions<S>) {
    super()
    const { schema, incarnation, types = typesIn(schema) } = options
    checkIncarnation(incarnation)
    if (schema && schema[$.madeBy] !== thisCopy) refuse('CORE_SCHEMA_INVALID', 'the page has two copies of Joinery')
    this.#schema = schema
    this.#replica = new Replica(options, types, schema)
    this.#site = this.#replica.site
  }

  /** Loads stored parts into a new document. @internal */
  resume(parts: Uint8Array | readonly Uint8Array[]): this {
    const site = this.#site
    site.resuming = true
    for (const part of !parts || 'byteLength' in parts ? [parts] : parts) this.apply(part)
    // Refuse to load while local changes are buffered, because new changes would reuse their dots.
    if (this.#replica.buffer.holds(this.actor.id)) {
      refuse('CORE_PRECONDITION_FAILED', explain('cannot load: local changes lack dependencies'))
    }
    site.resuming = false
    site.resumeAfter(this.#replica.past.context.prefix(SELF))
    if (this.incarnation === '') refuse('CORE_PRECONDITION_FAILED', explain('no snapshot or changes to load'))
    return this
  }

  /** Identifies one lifetime of the document. A document that is deleted and created again has a new incarnation. */
  get incarnation(): string {
    return this.#replica.incarnation
  }

  /** The identity and clock with which local changes are made. */
  get actor(): Actor {
    return this.#replica.actor
  }

  /** The root fields. They can be read at any time, and modified only inside `change`. */
  get root(): Fields<S> {
    this.#fields ??= (this.#schema ?? (recordSpec({}) as unknown as Schema<S>)).handle(this.#replica.root)
    return this.#fields
  }

  /** Returns the container at a path of field names, map keys and list indices, or undefined if there is none. */
  find(path: Path): Container | undefined {
    return findContainer(this.#replica.root, path, this.#schema)
  }

  /** Makes one atomic change, and returns what `mutate` returned, such as the id of a new record. */
  change<R>(mutate: (root: Fields<S>) => R, options: ChangeOptions & { readonly result: true }): R
  /**
   * Makes one atomic change and returns its bytes, or undefined if `mutate` changed nothing. If `mutate` throws, the
   * change is rolled back. Throws `CORE_LIMIT_EXCEEDED` if the change exceeds `limits.changeBytesMax`. The change ends
   * when `mutate` returns: edits after an `await` throw `CORE_NOT_IN_CHANGE`.
   */
  change<R>(mutate: (root: Fields<S>) => R, options?: ChangeOptions): Uint8Array | undefined
  change(mutate: (root: Fields<S>) => unknown, options: ChangeOptions & { readonly result?: true } = NO_NOTE): unknown {
    return options.result ? this.#resultOf(mutate, options) : this[$.transact](mutate, options)?.bytes
  }

  #resultOf(mutate: (root: Fields<S>) => unknown, options: ChangeOptions): unknown {
    let result: unknown
    this[$.transact]((root) => {
      result = mutate(root)
    }, options)
    return result
  }

  /** @internal */
  [$.transact](mutate: (root: Fields<S>) => unknown, options: ChangeOptions): ChangeRecord | undefined {
    const site = this.#site
    if (site.open) refuse('CORE_PRECONDITION_FAILED', explain('doc.change() cannot be nested'))
    if (site.reserved?.has(site.first)) reusedActor()
    if (options !== NO_NOTE) {
      checkNote(options)
      if (options.observed !== undefined) observe(site, options.observed)
    }
    // Created on the first change, because many documents are only read.
    this.#writer ??= new ChangeWriter(this.#replica)
    const writer = this.#writer
    const patches = this.#replica.events.record(site)
    let record: ChangeRecord | undefined
    const effects: Effect[] | undefined = this.#replica.undo && []
    site.inverses = effects
    site.touched = false
    const { format } = site
    // Seeds and migrations are named by their hash, so they keep the format of what they are written on.
    if (format < FORMAT && !isReservedActor(this.actor.id)) site.format = FORMAT
    try {
      if (options.timeMicros !== undefined) site.startAt(options.timeMicros)
      site.open = true
      mutate(this.root)
      if (options.evenIfEmpty) site.mark()
      if (site.last >= site.first) record = writer.write(options)
    } catch (error) {
      // A rollback rebuilds the whole document. It must complete even if the error was an exhausted budget.
      if (site.touched || site.last >= site.first)
        withoutBudget(() => this.#replica.rollBack(this.#replica.history.log.count))
      else this.#endEmpty(writer, format)
      throw error
    } finally {
      site.open = false
      site.inverses = undefined
      site.observes = undefined
      site.twin = undefined
      site.patches = undefined
    }
    if (record) {
      if (effects && options.undo !== false) this.#replica.undo?.note(effects)
      if (this.#replica.copies) record = copyOf(record)
      this.#commit(record, patches)
    } else this.#endEmpty(writer, format)
    return record
  }

  #endEmpty(writer: ChangeWriter, format: number): void {
    this.#site.format = format
    writer.drop()
    this.#site.next()
  }

  /** Finishes a local change that is already in the log, and notifies subscribers. */
  #commit(record: ChangeRecord, patches: readonly Patch[]): void {
    const site = this.#site
    const { events } = this.#replica
    this.#replica.actorsKept = site.actors.ids.length
    site.next()
    if (events.heard) events.changed('local', record, patches)
    this.#replica.boundLog()
  }

  /** Applies a change, bundle or snapshot, as `SchemaDoc.apply` does, but leaves repairs to the caller. */
  apply(bytes: Uint8Array, options?: ApplyOptions): ApplyResult {
    return this.#replica.apply(plainBytes(bytes), options)
  }

  /** Returns the version vector of the changes that this replica has applied. */
  version(): VersionVector {
    return this.#replica.past.version()
  }

  /** Returns the highest known counter of an actor, or 0. O(1), whereas `version` is O(actors). */
  known(actor: ActorId): number {
    return this.#replica.past.known(actor)
  }

  /** Returns the checksum of an actor's last change, or 0. Reveals forks that have equal counters. O(1). */
  checkOf(actor: ActorId): number {
    return this.#replica.past.checkOf(actor)
  }

  /**
   * Returns the changes not included in `version` as one bundle for `apply`. Returns undefined if the log does not go
   * back that far; send a snapshot in that case.
   */
  changesSince(version: VersionVector): Uint8Array | undefined {
    return this.#replica.history.changesSince(version)
  }

  /** @internal */
  get [$.replica](): Replica {
    return this.#replica
  }

  /**
   * Encodes the whole document canonically: equal versions have equal bytes. Throws `CORE_PRECONDITION_FAILED` inside
   * `change`, and `CORE_FORMAT_UNSUPPORTED` if the document contains unknown types; store its changes in that case.
   */
  snapshot(): Uint8Array {
    return this.#replica.snapshot()
  }

  /** Replaces the log with a snapshot. Older replicas then need a snapshot to catch up. Throws like `snapshot`. */
  compact(): void {
    this.#replica.compact()
  }

  /**
   * Calls a listener after each local or remote change, and returns an unsubscribe function. Patches are computed only
   * while there are subscribers. If a listener throws, the only effect is an unhandled rejection.
   */
  subscribe(listener: (event: DocEvent) => void): () => void {
    return this.#replica.events.subscribe(listener)
  }

  /** Returns the whole document as plain data, according to the schema. Fields never written are omitted. */
  toJSON(): J {
    return jsonBy(this.#schema, this.#replica.root) as J
  }
}

/** Like `SchemaDoc.load`, for code in pages, which need not have that class. */
export function loadBareDoc<S extends FieldSpecs = FieldSpecs>(
  parts: Uint8Array | readonly Uint8Array[],
  options: DocOptions<S>,
): BareDoc<S> {
  return new BareDoc<S>({ ...options, incarnation: '' }).resume(parts)
}

/** Loads stored parts into a new document, and returns it. */
export function resumeDoc<D extends Pick<BareDoc, 'actor'>>(doc: D, parts: Uint8Array | readonly Uint8Array[]): D {
  ;(doc as D & BareDoc).resume(parts)
  return doc
}

/** Bases the current change on the older version that its author had observed. */
function observe(site: ContainerSite, observed: Observed): void {
  const { actors } = site
  site.observes = (given) => {
    const dot = collectionsOf(site)?.sourceOf(site, given) ?? given
    return observed.sees({ actor: actors.id(dotActor(dot)), counter: dotCounter(dot) })
  }
  if (observed.find) site.twin = (container) => observed.find?.(container)
}

/**
 * Returns a document at a version, as read-only parts for `load`. Unlike a snapshot, they may contain unknown types.
 * Throws `CORE_PRECONDITION_FAILED` if the version is unknown or older than the log.
 */
export function partsAt<S extends FieldSpecs, J extends JsonValue>(
  doc: BareDoc<S, J>,
  version: VersionVector,
): readonly Uint8Array[] {
  const { history } = doc[$.replica]
  return [...history.base, ...history.changesUpTo(version)]
}

/** Returns a whole document as read-only parts for `load`: a snapshot or, if it has unknown types, its history. */
export function wholeParts<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): readonly Uint8Array[] {
  const { history, opaque } = doc[$.replica]
  return opaque ? history.parts() : [doc.snapshot()]
}

/** Returns a snapshot without the containers of unknown types. Never store or send it: merging it would delete them. */
export function readableSnapshot<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): Uint8Array {
  const { root, incarnation, past } = doc[$.replica]
  return encodeSnapshot(root, incarnation, past)
}

/** Returns a copy of a document at a version, as an instance of `Class`. See `SchemaDoc.at`. */
export function docAt<S extends FieldSpecs, D extends BareDoc<S, JsonValue>>(
  doc: BareDoc<S, JsonValue>,
  version: VersionVector,
  Class: new (options: NewDocOptions<S>) => D,
): D {
  const { site, schema, incarnation } = doc[$.replica]
  const actor = { id: PAST_ACTOR, clock: site.clock }
  const past = new Class({ actor, incarnation, keepUnknownTypes: true, types: site.types, schema } as NewDocOptions<S>)
  replay(past, partsAt(doc, version))
  return past
}

/** See `SchemaDoc.diff`. */
export function diffOf<S extends FieldSpecs>(
  doc: BareDoc<S, JsonValue>,
  from: VersionVector,
  to: VersionVector,
): readonly Patch[] {
  if (!includes(to, from)) refuse('CORE_PRECONDITION_FAILED', explain('the versions are out of order'))
  const changes = doc[$.replica].history.changesUpTo(to)
  return patchesOf(docAt(doc, from, BareDoc<S>), changes)
}

/** Returns whether a document has everything that a change needs, or stand-ins for it. Throws `CORE_DECODE_*`. */
export function isReadyFor<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, change: ChangeRecord): boolean {
  return doc[$.replica].need(change) === undefined
}

/** Returns the highest counter of an actor that a document knows, or has a stand-in for. */
export function reachOf<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, actor: ActorId): number {
  return doc[$.replica].past.reach(actor)
}

/** Returns whether a document is empty or contains only a seed. */
export function showsOnlySeed(doc: Pick<BareDoc, 'version'>): boolean {
  for (const [actor] of doc.version().entries()) if (!isSeedActor(actor)) return false
  return true
}

/** Returns the snapshots and bundles that a document has merged since it was last compacted. */
export function historyParts<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): readonly Uint8Array[] {
  return doc[$.replica].history.parts()
}
