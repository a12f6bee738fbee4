/**
 * A document: the unit of replication, storage, permission and versioning. `change` makes local changes, `apply` takes in changes from
 * elsewhere. Replicas that have the same changes are equal, in whatever order and how often they received them.
 *
 * A `SchemaDoc` knows the types that its schema names, so that a bundle holds no others; `Doc` knows all.
 *
 * Cost: a change costs what it touches; `apply` costs what the change touched; `snapshot` and `load` cost the document.
 */
import type { Actor, ActorId } from '../causality/actor.ts'
import { type Dot, dotActor, dotCounter } from '../causality/dot.ts'
import type { VersionVector } from '../causality/version-vector.ts'
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import type { Container, ContainerSite, Effect } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import { SELF } from '../kernel/site.ts'
import { jsonBy, type Spec } from '../kernel/spec.ts'
import type { TypeName } from '../types/tags.ts'
import type { MissingRange } from './causal-buffer.ts'
import { checkIncarnation, checkNote, type Head, openChange } from './change.ts'
import { ChangeWriter, NO_NOTE } from './change-writer.ts'
import type {
  ApplyOptions,
  ApplyResult,
  ChangeOptions,
  ChangeSeal,
  DocEvent,
  DocOptions,
  NewDocOptions,
  Observed,
} from './doc-types.ts'
import { findContainer, tagsOf } from './find.ts'
import { PAST_ACTOR, patchesOf, replay } from './history.ts'
import { partsAt } from './parts-at.ts'
import { type ChainEntry, NO_ACTOR } from './past.ts'
import { Replica } from './replica.ts'
import { type FieldSpecs, type Fields, type JsonOf, type Schema, struct, typesIn } from './schema.ts'
import { UndoManager, type UndoOptions } from './undo-manager.ts'

export class SchemaDoc<S extends FieldSpecs = FieldSpecs, J extends JsonValue = JsonOf<S>> extends Handle {
  // Copied, because an object of options can have another hidden class for each document, which makes engines compile `change` again.
  readonly #actor: Actor
  readonly #schema: Schema<S> | undefined
  readonly #copies: boolean
  readonly #replica: Replica
  readonly #site: ContainerSite
  #writer: ChangeWriter | undefined
  #fields: Fields<S> | undefined
  #undo: UndoManager | undefined

  constructor(options: NewDocOptions<S>) {
    super()
    const { actor, schema, incarnation, types = typesIn(schema), history = false } = options
    checkIncarnation(incarnation)
    this.#actor = actor
    this.#schema = schema
    this.#copies = options.copies === true
    this.#replica = new Replica(actor, types, incarnation, history)
    this.#site = this.#replica.site
  }

  /** Made for the first change: many documents are only read. */
  #makeWriter(): ChangeWriter {
    this.#writer = new ChangeWriter(this.#replica)
    return this.#writer
  }

  /**
   * Loads a document from what was stored: a snapshot, changes or bundles, in order. The actor continues after its last change in them.
   * Throws `CORE_DECODE_*`, and `CORE_PRECONDITION_FAILED` when there is nothing to load, or own changes follow others that are missing.
   */
  static load<S extends FieldSpecs = FieldSpecs>(
    parts: Uint8Array | readonly Uint8Array[],
    options: DocOptions<S>,
  ): SchemaDoc<S> {
    return new SchemaDoc<S>({ ...options, incarnation: '' }).resume(parts)
  }

  /** Loads stored parts into a new document. @deprecated Not part of the public API. */
  resume(parts: Uint8Array | readonly Uint8Array[]): this {
    const site = this.#site
    site.resuming = true
    for (const part of 'byteLength' in parts ? [parts] : parts) this.apply(part)
    // Their dots would be used again.
    if (this.#replica.buffer.holds(this.actor.id)) {
      refuse('CORE_PRECONDITION_FAILED', 'changes before own ones are missing')
    }
    site.resuming = false
    site.resumeAfter(this.#replica.past.context.prefix(SELF))
    if (this.incarnation === '') refuse('CORE_PRECONDITION_FAILED', 'nothing to load')
    return this
  }

  get incarnation(): string {
    return this.#replica.incarnation
  }

  get actor(): Actor {
    return this.#actor
  }

  /** The root fields, to read at any time and to change inside `change`. */
  get root(): Fields<S> {
    this.#fields ??= (this.#schema ?? (struct({}) as unknown as Schema<S>)).handle(this.#replica.root)
    return this.#fields
  }

  /** A root field that the schema need not know. */
  field<H>(name: string, spec: Spec<H>): H {
    return spec.handle(this.#replica.root.field(name, spec))
  }

  /** The container at a path of field names, map keys and list indices; undefined when there is none. */
  find(path: Path, type?: TypeName): Container | undefined {
    return findContainer(this.#replica.root, path, this.#schema, type)
  }

  /** Makes one atomic change, and returns what `mutate` returned, such as the id of a new record. */
  change<R>(mutate: (root: Fields<S>) => R, options: ChangeOptions & { readonly result: true }): R
  /**
   * Makes one atomic change and returns its bytes; undefined when `mutate` changed nothing. When `mutate` throws, the document stays as it
   * was. Throws `CORE_LIMIT_EXCEEDED` for a change above `limits.changeBytesMax`.
   * The change ends when `mutate` returns: edits after an `await` throw `CORE_NOT_IN_CHANGE`.
   */
  change<R>(mutate: (root: Fields<S>) => R, options?: ChangeOptions): Uint8Array | undefined
  change(mutate: (root: Fields<S>) => unknown, options: ChangeOptions & { readonly result?: true } = NO_NOTE): unknown {
    const site = this.#site
    if (site.open) refuse('CORE_PRECONDITION_FAILED', 'a change inside a change')
    if (options !== NO_NOTE) {
      checkNote(options)
      if (options.observed !== undefined) observe(site, options.observed)
    }
    const writer = this.#writer ?? this.#makeWriter()
    const patches = this.#replica.events.record(this.#site)
    let bytes: Uint8Array | undefined
    let result: unknown
    const effects: Effect[] | undefined = this.#undo && []
    site.inverses = effects
    try {
      if (options.timeMicros !== undefined) site.startAt(options.timeMicros)
      site.open = true
      result = mutate(this.root)
      if (options.evenIfEmpty) site.mark()
      if (site.last >= site.first) bytes = writer.write(options)
    } catch (error) {
      this.#replica.rollBack(this.#replica.history.log.count)
      throw error
    } finally {
      site.open = false
      site.inverses = undefined
      site.observes = undefined
      site.twin = undefined
      site.patches = undefined
    }
    if (bytes !== undefined) {
      if (effects !== undefined && options.undo !== false) this.#undo?.note(effects)
      if (this.#copies) bytes = bytes.slice()
      this.#commit(bytes, patches)
    } else {
      writer.drop()
      site.next()
    }
    return options.result ? result : bytes
  }

  /** From now on signs local changes, and checks those of others. */
  sealWith(seal: ChangeSeal): void {
    this.#replica.past.seal = seal
  }

  /** Ends a change that was written, and notifies subscribers. */
  #commit(bytes: Uint8Array, patches: readonly Patch[]): void {
    const site = this.#site
    const { events } = this.#replica
    this.#replica.actorsKept = site.actors.ids.length
    site.next()
    if (events.heard) {
      events.emit({ origin: 'local', header: openChange(bytes).header, bytes, patches })
    }
    this.#replica.boundLog()
  }

  /**
   * Applies a change, a bundle of changes or a snapshot. Known changes are skipped, early ones wait. Bytes that do not decode, belong to
   * another incarnation or contradict the known history throw and change nothing: `CORE_DECODE_*`,
   * `CORE_INCARNATION_MISMATCH`, `CORE_ACTOR_FORKED`, `CORE_ACTOR_REUSED`, `CORE_BUFFER_FULL`, `CORE_TIME_AHEAD`.
   */
  apply(bytes: Uint8Array, options?: ApplyOptions): ApplyResult {
    return this.#replica.apply(bytes, options)
  }

  /** The version of this replica: exactly the changes that it knows. */
  version(): VersionVector {
    return this.#replica.past.version()
  }

  /** The last dot of an actor that this replica knows; 0 for none. O(1), where `version` costs the number of actors. */
  known(actor: ActorId): number {
    return this.#replica.past.known(actor)
  }

  /** The checksum of the last change of an actor, 0 for none. It differs between forked histories with equal counters. O(1). */
  checkOf(actor: ActorId): number {
    return this.#replica.past.checkOf(actor)
  }

  /** 16 hex digits that are equal on two replicas when their histories are. */
  versionHash(): string {
    return this.#replica.past.versionHash()
  }

  /** The same as `version`, ascending by actor, with the checksums that tell forked histories apart. O(actors). */
  chain(): readonly ChainEntry[] {
    return this.#replica.past.chain()
  }

  /** The latest dots: those that no known change follows. */
  heads(): readonly Head[] {
    return this.#replica.past.headsBut(NO_ACTOR).map((actor) => this.#replica.past.head(actor))
  }

  /**
   * The dots of everything that a removal could remove: elements of sets, writes of registers, presence of keys. A host that derives what an
   * author had seen from the order of arrival must keep that order for these dots. O(document).
   */
  tags(): Dot[] {
    return tagsOf(this.#replica.root)
  }

  /** The changes that are missing before the waiting ones can be applied: request them. */
  missing(): readonly MissingRange[] {
    return this.#replica.buffer.missing((actor) => this.#replica.past.known(actor))
  }

  /**
   * The changes that a replica at a version lacks, as one bundle for `apply`; undefined when the log does not reach back that far, so that the
   * replica needs a snapshot.
   */
  changesSince(version: VersionVector): Uint8Array | undefined {
    return this.#replica.history.changesSince(version)
  }

  /**
   * The document at a version, to read. O(history).
   * Throws `CORE_PRECONDITION_FAILED` for a version that is older than the log (see `DocOptions.history`), unknown here, or impossible.
   */
  at(version: VersionVector): SchemaDoc<S, J> {
    const actor = { id: PAST_ACTOR, clock: this.#site.clock }
    const schema = this.#schema
    const options = { actor, incarnation: this.incarnation, types: this.#site.types ?? typesIn(schema) }
    const past = new SchemaDoc<S, J>(schema === undefined ? options : { ...options, schema })
    replay(past, partsAt(this, version))
    return past
  }

  /** @internal */
  get [$.replica](): Replica {
    return this.#replica
  }

  /**
   * The patches from one version to a later one. O(history).
   * Throws `CORE_PRECONDITION_FAILED` like `at`, and when the first version does not precede the second.
   */
  diff(from: VersionVector, to: VersionVector): readonly Patch[] {
    const changes = this.#replica.history.changesBetween(from, to)
    return patchesOf(this.at(from), changes)
  }

  /**
   * The undo manager of the document, for the changes that the local actor makes from now on, and for stored `steps`. Later calls answer the
   * same manager. Throws `CORE_VALUE_INVALID` for malformed steps.
   */
  undoManager(options?: UndoOptions): UndoManager {
    this.#undo ??= new UndoManager(
      (mutate) => this.change(mutate),
      this.#replica.root,
      options,
      this.#replica.beforeReload,
      this.#schema,
    )
    return this.#undo
  }

  /**
   * The whole document in canonical form: equal versions have equal bytes. Throws `CORE_PRECONDITION_FAILED` inside `change`, and
   * `CORE_FORMAT_UNSUPPORTED` while the document has types that this build does not know: keep its changes then.
   */
  snapshot(): Uint8Array {
    return this.#replica.snapshot()
  }

  /** Drops the log. Replicas at older versions need a snapshot from then on. Throws like `snapshot`. */
  compact(): void {
    this.#replica.history.restart(this.snapshot())
  }

  /**
   * Calls a listener after each change, local or remote. Answers the function that ends the subscription. Patches only cost while there are
   * subscribers. An error in a listener does not affect the document, its caller or other listeners: it becomes an unhandled rejection.
   */
  subscribe(listener: (event: DocEvent) => void): () => void {
    return this.#replica.events.subscribe(listener)
  }

  /** The plain data of the whole document, as the schema shows it. Fields that hold nothing yet are left out. */
  toJSON(): J {
    return jsonBy(this.#schema, this.#replica.root) as J
  }
}

/** Makes the change in progress one of an author who had seen an older version of the document. */
function observe(site: ContainerSite, observed: Observed): void {
  const { actors } = site
  site.observes = (dot) => observed.sees({ actor: actors.id(dotActor(dot)), counter: dotCounter(dot) })
  if (observed.find !== undefined) site.twin = (container) => observed.find?.(container)
}
