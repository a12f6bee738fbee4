/**
 * Encoder and decoder for containers: a `Writer` or `Reader` plus a table that translates between in-memory actor
 * indices and references, which are indices into the block's own actor table. Dots are encoded in `dots.ts` and nested
 * containers in `parts.ts`, because counters need neither.
 */

import type { DotPrefixes } from '../causality/dot-prefixes.ts'
import type { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import { SELF, type Site } from './site.ts'

/** @typeParam S the `Site` type of the value being encoded. */
export class Encoder<S extends Site = Site> {
  declare readonly writer: Writer
  declare readonly site: S
  /** The block's actor table: maps each reference number to an in-memory actor index. */
  declare readonly table: number[]
  readonly #references: number[]
  /** Caches the last array that `copyUnread` found equal to `table`. @internal */
  declare alike: readonly number[] | undefined

  /** @param table the sorted actors of a full state. A delta's table starts with the author and grows as needed. */
  constructor(site: S, table?: number[], writer: Writer = Writer.take()) {
    this.site = site
    this.writer = writer
    this.table = table ?? [SELF]
    this.#references = table ? [] : [0]
    if (table) for (let i = 0; i < table.length; i += 1) this.#references[table[i] as number] = i
  }

  /** Begins another delta, with the author as its only actor. */
  restart(): void {
    if (this.table.length === 1) return
    this.table.length = 1
    this.#references.length = 1
  }

  /** Returns an actor's index in the block's actor table, adding the actor if necessary. */
  reference(actor: number): number {
    let reference = this.#references[actor]
    if (reference === undefined) {
      reference = this.table.push(actor) - 1
      this.#references[actor] = reference
    }
    return reference
  }

  actor(actor: number): void {
    this.writer.varint(this.reference(actor))
  }

  /** Returns the encoded bytes. The encoder must not be used afterwards. */
  finish(): Uint8Array {
    const bytes = this.writer.finish()
    this.writer.release()
    return bytes
  }
}

/** A set of dots. */
export interface Claim {
  has(dot: number): boolean
  /** Whether the set contains all `count` consecutive dots starting at `dot`. */
  covers(dot: number, count: number): boolean
}

/** The context needed to decode a block's payload, mostly taken from its header. */
export interface Frame {
  /** Maps each entry of the block's actor table to a local actor index. */
  readonly actors: readonly number[]
  /**
   * The causal context of a full state; absent for a delta. If the context includes a dot but the state has no content
   * for that dot, the content was removed.
   */
  readonly context?: DotPrefixes | undefined
  /** The dots that the block's header declares. All content in the block must use one of them. */
  readonly claim: Claim
  /** The further dots that a stand-in or snapshot may have as placeholders in its sequences. @internal */
  readonly reserved?: DotPrefixes | undefined
  /** The default timestamp for writes that do not have their own. */
  readonly time?: number
  /** The author, if the block is a change. */
  readonly author?: number | undefined
  /** Counter of the last dot that the local actor has written. */
  readonly ownLast: number
  /** Whether decoding of large parts may be deferred until they are accessed. */
  readonly lazy?: boolean
  /** The format of a change or snapshot. Default: 1. @internal */
  readonly format?: number
}

/** @typeParam S the `Site` type of the value being decoded. */
export class Decoder<S extends Site = Site> implements Frame {
  declare readonly reader: Reader
  declare readonly site: S
  declare actors: readonly number[]
  declare readonly context: DotPrefixes | undefined
  declare readonly claim: Claim
  /** @internal */
  declare reserved: DotPrefixes | undefined
  /** Called with the ids that a change needs in each sequence. @internal */
  declare needs?: (sequence: object, id: number) => void
  /** Called with the derived actors whose lists and texts the change brings. @internal */
  declare converts?: (actor: number) => void
  declare time: number
  declare author: number | undefined
  declare ownLast: number
  /**
   * Whether all dependencies of the change have been applied. If so, the change may refer only to known dots and its
   * own. A blocked change skips this check and is validated again when it is applied.
   */
  isDue = false
  /** The first counter of the change. @internal */
  first = 0
  /** New actors that the block lists but has not referenced yet. Used to reject unused actor ids. */
  strangers: Set<number> | undefined
  /** Whether a nested container was skipped because this build does not know its type. */
  opaque = false
  /** The nesting depth of the container being decoded. */
  depth = 0
  /** The byte offset at which the container being decoded ends. */
  declare partEnd: number
  declare readonly lazy: boolean
  /** @internal */
  declare format: number
  /**
   * `ALL_PASSED` if the whole block can be decoded lazily (see `deferral.ts`). This property's name and type are
   * published API and must not change.
   */
  selfContained: Map<number, boolean> | undefined

  constructor(reader: Reader, site: S, frame: Frame) {
    this.reader = reader
    this.site = site
    this.actors = frame.actors
    this.context = frame.context
    this.claim = frame.claim
    this.reserved = frame.reserved
    this.time = frame.time ?? 0
    this.author = frame.author
    this.ownLast = frame.ownLast
    this.format = frame.format ?? 1
    this.lazy = frame.lazy ?? false
    this.partEnd = reader.end
  }

  actor(): number {
    const actor = this.actors[this.reader.varint(this.actors.length - 1)] as number
    this.strangers?.delete(actor)
    return actor
  }
}

/** Throws `CORE_ACTOR_REUSED`: the input attributes dots to the local actor, but this replica never wrote them. */
export function reusedActor(): never {
  return refuse('CORE_ACTOR_REUSED', explain('this actor lost its own changes: use a new actor'))
}

/** Throws for input or a snapshot that contains types unknown to this build. */
export function unknownTypes(): never {
  return refuse('CORE_FORMAT_UNSUPPORTED', explain('unknown types: use allTypes, or upgrade'))
}
