/**
 * Encoder and decoder of containers: a `Writer` or `Reader` with the table that translates between the actor indices of this process and
 * the references of one encoded block. Dots are in `dots.ts` and nested containers in `parts.ts`, as counters need neither.
 */
import type { CausalContext } from '../causality/causal-context.ts'
import type { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { SELF, type Site } from './site.ts'

/** @typeParam S the site of what is written. */
export class Encoder<S extends Site = Site> {
  declare readonly writer: Writer
  declare readonly site: S
  /** Actor indices in the order of their references. */
  declare readonly table: number[]
  readonly #references: number[]
  /** A table that was found to be equal to this one. */
  #alike: readonly number[] | undefined

  /** @param table for a whole state: its actors, ascending. The table of a delta fills while it is written, the author first. */
  constructor(site: S, table?: number[], writer: Writer = Writer.take()) {
    this.site = site
    this.writer = writer
    this.table = table ?? [SELF]
    this.#references = table === undefined ? [0] : []
    if (table !== undefined) for (let i = 0; i < table.length; i += 1) this.#references[table[i] as number] = i
  }

  /** Begins another delta, with the author as its only actor. */
  restart(): void {
    if (this.table.length === 1) return
    this.table.length = 1
    this.#references.length = 1
  }

  /** The reference of an actor. */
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

  /** Whether these actors have the references 0, 1, 2, …, and no others have any. */
  refersAs(actors: readonly number[]): boolean {
    if (actors !== this.#alike && (actors.length !== this.table.length || this.table.some((a, i) => a !== actors[i])))
      return false
    this.#alike = actors
    return true
  }

  /** The bytes written. The encoder is not to be used after this. */
  finish(): Uint8Array {
    const bytes = this.writer.finish()
    this.writer.release()
    return bytes
  }
}

/** A set of dots. */
export interface Claim {
  has(dot: number): boolean
  /** Whether `count` consecutive dots from this one on are all in it. */
  covers(dot: number, count: number): boolean
}

/** What is known of a block before its content is read. */
export interface Frame {
  /** Local index of each reference. */
  readonly actors: readonly number[]
  /** Causal context of a whole state: a dot in it that the block does not show was removed. Absent for a delta. */
  readonly context?: CausalContext | undefined
  /** The dots that the block vouches for. Everything it shows must have one of them. */
  readonly claim: Claim
  /** Time of writes that have none of their own. */
  readonly time?: number
  /** The author, if the block is a change. */
  readonly author?: number | undefined
  /** Counter of the last dot that the local actor has written. */
  readonly ownLast: number
  /** Whether large parts may stay unread until they are needed. */
  readonly lazy?: boolean
}

/** @typeParam S the site of what is read. */
export class Decoder<S extends Site = Site> implements Frame {
  declare readonly reader: Reader
  declare readonly site: S
  declare actors: readonly number[]
  declare readonly context: CausalContext | undefined
  declare readonly claim: Claim
  declare time: number
  declare author: number | undefined
  declare ownLast: number
  /**
   * Whether everything that the author of the change had seen is known here. Then the change can refer to no other dots. An early change is
   * checked without that, and again when it is applied.
   */
  isDue = false
  /** The first counter of the change. @internal */
  first = 0
  /** Actors in the table of this block that were unknown before, and that its content has not referred to yet. */
  strangers: Set<number> | undefined
  /** Whether a part was skipped because this build does not know its type. */
  opaque = false
  /** Depth of the part being read. */
  depth = 0
  /** Where the part being read ends. */
  declare partEnd: number
  declare readonly lazy: boolean
  /** `ALL_PASSED` where the whole block may stay unread; see `lazy-container.ts`. The name and type are released. */
  selfContained: Map<number, boolean> | undefined

  constructor(reader: Reader, site: S, frame: Frame) {
    this.reader = reader
    this.site = site
    this.actors = frame.actors
    this.context = frame.context
    this.claim = frame.claim
    this.time = frame.time ?? 0
    this.author = frame.author
    this.ownLast = frame.ownLast
    this.lazy = frame.lazy ?? false
    this.partEnd = reader.end
  }

  actor(): number {
    const actor = this.actors[this.reader.varint(this.actors.length - 1)] as number
    this.strangers?.delete(actor)
    return actor
  }
}

/** Refuses bytes that contain dots of the local actor which it has not written. */
export function reusedActor(): never {
  return refuse('CORE_ACTOR_REUSED', 'others have unknown changes of this actor')
}

/** Refuses bytes, or a snapshot, with types that this build does not know. */
export function unknownTypes(): never {
  return refuse('CORE_FORMAT_UNSUPPORTED', 'unknown types: keep the changes')
}
