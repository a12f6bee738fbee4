/**
 * `Container`: the base of every type. A container is a value of one type at one place: the root, a field, a map key, a list element. It
 * encodes its pending changes or its whole state, and joins either.
 *
 * Reading has two steps, so that damaged bytes change nothing: `read` checks a whole block and changes no state; the function that it
 * answers applies the block and cannot fail.
 */
import type { Actor } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Reader } from '../codec/reader.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import type { Claim, Decoder as DecoderOf, Encoder as EncoderOf, Frame } from './codec.ts'
import type { Apply, Encodable } from './contract.ts'
import type { CounterState } from './counter-state.ts'
import { encodeDelta, encodeState, joinEncoded } from './frame.ts'
import * as $ from './members.ts'
import type { Patch, Path } from './patch.ts'
import { RetiredMembers } from './retired.ts'
import type { Ids, Run } from './runs.ts'
import { Site } from './site.ts'

/** A container that holds others. */
export interface Parent extends Container {
  /**
   * Called before a mutation of a child: queues it for the next delta, and renews its presence where it has one.
   * @internal
   */
  [$.childTouched](child: Container): void
  /** The path of a child, as patches show it. @internal */
  [$.childPath](step: string | number): Path
  /**
   * Whether this value shows a child. It does not where the key is absent, another type shows, or the element is
   * deleted.
   * @internal
   */
  [$.showsChild](child: Container): boolean
  /** Removes the key of a child, where children have keys. @internal */
  [$.removeChild]?(child: Container): void
}

/** Where a container stands. */
export interface Place {
  readonly site: ContainerSite
  readonly parent: Parent | undefined
  readonly step: string | number
  /** Whether it is below a removable key: then everything in it must be removable, too. */
  readonly removable: boolean
  readonly depth: number
  // Every edit uses these two. All places have one hidden class, so they are found faster here than in the container.
  /** The change in which the container was last touched. @internal */
  stamp: number
  /** Whether the parent has queued the container for the next delta. @internal */
  queued: boolean
}

/** The place of the root of a document, or of a stand-alone value. */
export function rootPlace(site: ContainerSite): Place {
  return { site, parent: undefined, step: '', removable: false, depth: 0, stamp: 0, queued: false }
}

/**
 * How to undo one effect: the name of an operation that the type knows, and its arguments. It is JSON, with list elements by their ids, so
 * that it can be stored.
 */
export type Inverse = readonly [does: string, ...needs: JsonValue[]]

/** A mutated container, and how to undo the mutation. */
export type Effect = readonly [Container, Inverse]

/** Makes the types that arrive from elsewhere, by number; undefined for a number this build does not know. */
export type TypeTable = (tag: number, place: Place) => Container | undefined

/** How undo keeps values right that name units of a text by their ids, as the formats of a rich text do. */
export interface Anchoring {
  /** Whether values may name its units. Its copy then has the deleted ones, too. */
  isAnchored(sequence: Container): boolean
  /** Called when such a text was made again with other ids. */
  copied(text: Container): void
  /** The same inverse, naming the units by their present ids. */
  rewrite(container: Container, inverse: Inverse): Inverse
  /** The same value of a map for another document, where units have other ids or are missing. */
  transfer(transfer: Transfer, value: JsonValue): JsonValue
}

/** A key of a map in two documents. */
export interface Transfer {
  readonly from: Container
  readonly to: Container
  readonly key: string
  /** The index in a text of the second document for the id of a unit in the first. */
  locate(text: Container, id: string): number | undefined
}

/** Learns what received changes do in lists and texts, including what does not show. @internal */
export interface SequenceListener {
  joined(sequence: Container, inserted: readonly { readonly run: Run }[], deleted: readonly Ids[]): void
  edited(list: Container, element: number, container: Container): void
}

/** A site, with what its containers need of each other. The names of its members are part of released types and stay. */
export class ContainerSite extends Site {
  /** @internal */
  listener: SequenceListener | undefined
  /** Makes containers of the types that arrive from elsewhere. */
  types: TypeTable | undefined
  /** Makes the state of a counter below a removable key. Maps set it, so that bundles without maps do not hold its code. */
  cutTally: ((place: Place) => CounterState<ContainerSite>) | undefined
  /**
   * The container in the state that the author of the change in progress had seen, where that is an older one: counters have no dots that
   * `observes` could tell apart.
   */
  twin: ((container: Container) => unknown) | undefined
  /** Whether a migration has retired a field. Type tables set it, so that other bundles do not hold its code. */
  isRetired: ((field: Container) => boolean) | undefined
  /**
   * Set while a migration is made. Its edits do not renew the presence of keys and nodes, so a concurrent deletion wins.
   * `deleted` has the content of the tree nodes that stay deleted when it edits them. @internal
   */
  declare migration: { readonly deleted: Set<Container> } | undefined
  /** How to undo the effects of the change in progress, where there is an undo manager. */
  inverses: Effect[] | undefined
  /** Set by the undo manager if the schema has a rich text. @internal */
  anchoring: Anchoring | undefined
}

/** What containers are written to and read from. */
export type Encoder = EncoderOf<ContainerSite>
export type Decoder = DecoderOf<ContainerSite>

/** The claim of a block without dots. */
const NOTHING: Claim = { has: () => false, covers: () => false }

export abstract class Container extends RetiredMembers implements Encodable {
  /** @internal */
  declare readonly [$.place]: Place
  /** How many containers the site had made before. @internal */
  declare readonly [$.born]: number

  constructor(at: Actor | Place) {
    super()
    const place = 'site' in at ? at : rootPlace(new ContainerSite(at, true))
    this[$.place] = place
    this[$.born] = place.site.made++
    if (place.depth > limits.containerDepthMax) {
      refuse('CORE_LIMIT_EXCEEDED', 'above limits.containerDepthMax')
    }
  }

  /** Number of the type in encoded blocks. @internal */
  abstract readonly [$.tag]: number
  /** The value as plain JSON. */
  abstract override toJSON(): JsonValue
  /** Whether there is nothing to encode. @deprecated Not part of the public API. */
  abstract isBottom(): boolean
  /** Writes the changes since the last delta, and forgets them. @internal */
  abstract [$.writePending](out: Encoder): void
  /** Writes the whole state in canonical form. @internal */
  abstract [$.writeState](out: Encoder): void
  /** Checks an encoded block, pending or whole, and answers what joins it. @internal */
  abstract [$.read](input: Decoder): Apply
  /**
   * Joins the delta of a change that is new here, if it is of the most frequent kind and all that is left to read. Answers false for any
   * other delta, with nothing changed; `read` takes those. @internal
   */
  [$.joinPlain](_input: Decoder): boolean {
    return false
  }
  /** Drops parts that hold nothing any more. Not to be called between reading a block and applying it. @internal */
  [$.tidy]?(): void
  /** Removes everything that the author of the change in progress had seen. @internal */
  abstract [$.reset](): void
  /** Makes this the empty state, with nothing pending. @internal */
  abstract [$.clear](): void
  /**
   * The value as JSON from which `paste` makes it again, with the types of containers and the ids of elements.
   * @internal
   */
  abstract [$.copy](): JsonValue
  /** Writes a copied value where nothing shows. What others wrote since stays. @internal */
  abstract [$.paste](copied: JsonValue): void
  /** Undoes an effect that `noteInverse` has recorded, as far as it still shows. @internal */
  [$.revert]?(inverse: Inverse): void
  /** The container at a step of a path, where this holds others. @internal */
  [$.find]?(step: string | number, tag?: number): Container | undefined
  /** A lasting name for the step to a child, where the step is only valid in this process. @internal */
  [$.stepName]?(step: string | number): string
  /** The child with such a name, where `find` does not take it. @internal */
  [$.childAt]?(step: string, tag: number): Container | undefined
  /** Visits the dots of everything that a removal could remove. @internal */
  [$.visitTags](_visit: (dot: number) => void): void {}
  /** Visits the authors of the visible value, as far as the type knows them. @internal */
  [$.visitAuthors](visit: (actor: number) => void): void {
    this[$.visitTags]((dot) => visit(dotActor(dot)))
  }
  /** Whether the encoded state refers to this actor, even where none of its dots is known. @internal */
  abstract [$.mentions](actor: number): boolean
  /** Whether the table of actors of the encoded state has this one. @internal */
  [$.refersTo](actor: number): boolean {
    return this[$.mentions](actor)
  }
  /** Writes which dots a whole state or a delta vouches for, where the type needs that. @internal */
  [$.writeContext](_out: Encoder, _whole: boolean): void {}
  /** Reads what `writeContext` writes, and answers what the block is read against. @internal */
  [$.readFrame](_reader: Reader, actors: readonly number[], _whole: boolean): Frame {
    return { actors, context: undefined, claim: NOTHING, ownLast: this[$.place].site.last }
  }
  /** Applies a stand-alone block that was read. @internal */
  [$.applyRead](_input: Decoder, apply: Apply): void {
    apply()
  }

  /** The whole state as bytes, canonical: equal states give equal bytes. Stand-alone values only. */
  encode(): Uint8Array {
    this.#requireStandalone()
    return encodeState(this)
  }

  /**
   * The changes since the last delta, as the smallest state whose join has the same effect. Stand-alone values only. Costs the size of the
   * changes, not of the value.
   */
  takeDelta(): Uint8Array {
    this.#requireStandalone()
    return encodeDelta(this)
  }

  /**
   * Joins a delta or a whole state: commutative, associative, idempotent. Bytes that do not decode throw and change nothing.
   * Throws `CORE_ACTOR_REUSED` when they contain dots of the local actor that it has not written.
   */
  join(encoded: Uint8Array): void {
    this.#requireStandalone()
    joinEncoded(this, encoded)
  }

  #requireStandalone(): void {
    if (!this[$.place].site.standalone) refuse('CORE_NOT_IN_CHANGE', 'only its document can do this')
  }

  /**
   * Removes everything that the author has seen; concurrent changes of others stay.
   * Throws `CORE_PRECONDITION_FAILED` for types that cannot be reset.
   */
  observedReset(): void {
    this[$.touch]()
    this[$.reset]()
  }

  /** The same as `observedReset`, for JavaScript callers, on types that do not declare `clear`. @internal */
  clear(): void {
    this.observedReset()
  }

  /** Refuses to mutate a field of a document outside `change`. @internal */
  [$.requireOpen](): void {
    if (!this[$.place].site.open) refuse('CORE_NOT_IN_CHANGE', 'changed outside of doc.change(...)')
  }

  /**
   * Every mutator calls this after its checks and before it changes anything: it makes the keys above this container
   * present.
   * @internal
   */
  [$.touch](): void {
    let place = this[$.place]
    const { site } = place
    if (!site.open) this[$.requireOpen]()
    let child: Container = this
    for (;;) {
      const known = place.stamp === site.stamp
      place.stamp = site.stamp
      const { parent } = place
      // The container itself is always reported, since a removal in the same change may have made it absent again.
      if (parent === undefined || (known && child !== this)) return
      parent[$.childTouched](child)
      child = parent
      place = parent[$.place]
    }
  }

  /** Field names, map keys and list indices that lead here from the root. */
  path(): Path {
    const { parent, step } = this[$.place]
    return parent === undefined ? [] : parent[$.childPath](step)
  }

  /** Whether the root shows this container. @internal */
  [$.shows](): boolean {
    const { parent } = this[$.place]
    return parent === undefined || (parent[$.showsChild](this) && parent[$.shows]())
  }

  /** The place of a child of this container. @internal */
  [$.placeOf](step: string | number, removable: boolean): Place {
    const { site, depth } = this[$.place]
    return { site, parent: this as Container as Parent, step, removable, depth: depth + 1, stamp: 0, queued: false }
  }
}

/** Whether a container was made by a change that is being rolled back, so that the application has no handle of it. */
export function isTakenBack(container: Container): boolean {
  return container[$.born] >= container[$.place].site.madeMax
}

/** Whether this user has made a dot in the document of a container. */
export function isOwn(container: Container, dot: number): boolean {
  return container[$.place].site.selves.has(dotActor(dot))
}

/** Records how to undo an effect on a container, where there is an undo manager. */
export function noteInverse(container: Container, ...inverse: Inverse): void {
  container[$.place].site.inverses?.push([container, inverse])
}

/** Runs edits without recording how to undo them: the caller records one inverse for all, or none. */
export function unrecorded(container: Container, edit: () => void): void {
  const { site } = container[$.place]
  const { inverses } = site
  site.inverses = undefined
  try {
    edit()
  } finally {
    site.inverses = inverses
  }
}

/** Adds a patch for subscribers, if the container shows. */
export function emit(container: Container, patch: (path: Path) => Patch): void {
  const { patches } = container[$.place].site
  if (patches !== undefined && container[$.shows]()) patches.push(patch(container.path()))
}

/** Adds a patch with the present value of a register, flag or counter. */
export function emitValue(container: Container): void {
  emit(container, (path) => ({ type: 'set', path, value: container.toJSON() }))
}
