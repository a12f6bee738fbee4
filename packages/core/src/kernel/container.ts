/**
 * `Container` is the base class of all CRDT types. A container is a value at one location: the root, a field, a map key
 * or a list element. It can encode its pending changes or its full state, and merge either.
 *
 * Merging has two phases, so that corrupt input changes nothing: `read` validates a whole block without changing any
 * state, and returns a function that applies the block and cannot fail.
 */

import { spend } from '../budget.ts'
import type { Actor } from '../causality/actor.ts'
import { dotActor } from '../causality/dot.ts'
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { explain, isBundledPage } from '../platform/platform.ts'
import { usesCollections } from '../platform/uses.ts'
import type { Decoder as DecoderOf, Encoder as EncoderOf } from './codec.ts'
import type { Apply, Encodable, StandaloneCodec } from './contract.ts'
import type { CounterState } from './counters/counter-state.ts'
import { Handle } from './handle.ts'
import type { Ids, Run } from './lists/runs.ts'
import * as $ from './members.ts'
import type { Patch, Path } from './patch.ts'
import type { Address } from './shared-edits.ts'
import { Site } from './site.ts'

/** A container with child containers. */
export interface Parent extends Container {
  /** See `KeyObserver`. @internal */
  readonly observer?: { mergesWrites?(key: string): boolean } | undefined
  /**
   * Called before a child is mutated. Queues the child for the next delta and marks its key, if any, as present.
   * @internal
   */
  [$.childTouched](child: Container): void
  /** Returns the path of a child, as used in patches. @internal */
  [$.childPath](step: string | number): Path
  /**
   * Whether a child is visible. It is hidden if its key is absent or holds another type, or its element is deleted.
   * @internal
   */
  [$.showsChild](child: Container): boolean
  /** Removes a child's key. Only implemented by keyed containers. @internal */
  [$.removeChild]?(child: Container): void
}

/** A container's location in its document. */
export interface Place {
  /** The state that all containers of the document share. */
  readonly site: ContainerSite
  /** The owner that is notified of the container's edits. */
  readonly parent: Parent | undefined
  /** The key or element id under which the parent holds the container. */
  readonly step: string | number
  /** Whether the container is nested under a removable key. If so, all its content must be removable too. */
  readonly removable: boolean
  /** How deeply the container is nested. */
  readonly depth: number
  // Every edit uses these two fields. They are faster here than on the container, as `Place` has one hidden class.
  /** The change in which the container was last touched. @internal */
  stamp: number
  /** Whether the parent has queued the container for the next delta. @internal */
  queued: boolean
}

/** Creates the `Place` for a document root or a standalone value. */
export function rootPlace(site: ContainerSite): Place {
  return { site, parent: undefined, step: '', removable: false, depth: 0, stamp: 0, queued: false }
}

/**
 * Describes how to undo one mutation: a type-specific operation name and its arguments. An inverse is JSON and refers
 * to list elements by id, so it can be persisted.
 */
export type Inverse = readonly [does: string, ...needs: JsonValue[]]

/** A mutated container, and how to undo the mutation. */
export type Effect = readonly [Container, Inverse]

/** An effect in an undo step. @internal */
export interface StepEffect {
  readonly address: Address
  readonly inverse: Inverse
}

/** The code that only a document with lists, maps or trees can run. See `collections.ts`. @internal */
export interface Collections {
  /** Called before a step is undone. Returns the effects to revert. */
  beginUndo(root: Container, step: readonly StepEffect[], schema: object | undefined): readonly StepEffect[]
  /** Copies remote edits to deleted content into undo steps, because a reload would discard those edits. */
  renewSteps(root: Container, steps: readonly { readonly effects: StepEffect[] }[]): void
  /** Whether undo must leave a container alone. */
  isLocked(container: Container): boolean
  /** Notes that undo has restored another user's element. */
  markOthers(list: Container, element: number): void
  /** Throws unless a type may be nested under a removable key. */
  requireResettable(tag: number): void
  /** Called after the reset of a list or text. */
  purgeHidden(list: Container): void
  /** Reads the values that a change has converted into a list or text. */
  readConversions(list: Container, input: Decoder): Apply | undefined
  /** Returns the write from which a dot is derived, or else the dot. */
  sourceOf(site: Site, dot: number): number
  /** Returns the names, keys and ids on the paths of some patches, or undefined if everything must be compared. */
  stepsIn(
    after: { find(path: Path): Container | undefined },
    patches: readonly Patch[],
  ): ReadonlySet<string> | undefined
}

/** Creates a container for a received type tag. Returns undefined if this build does not know the tag. */
export type TypeTable = (tag: number, place: Place) => Container | undefined

/** Undo hooks that update values which refer to text characters by id, such as rich-text formats. */
export interface Anchoring {
  /** Whether values may refer to characters of this sequence. If so, its copies include deleted characters. */
  isAnchored(sequence: Container): boolean
  /** Called after a text for which `isAnchored` is true has been recreated with new character ids. */
  copied(text: Container): void
  /** Returns the inverse with its character ids replaced by the current ones. */
  rewrite(container: Container, inverse: Inverse): Inverse
  /** If `record` is a rich text, returns the edits that drop what shows nowhere in it. */
  deadParts?(record: Container): readonly (readonly [holder: Container, drop: () => void])[]
  /** Translates a map value for another document, in which the characters have different ids or are missing. */
  transfer(transfer: Transfer, value: JsonValue): JsonValue
}

/** The source and target of a map entry that is copied between two documents. */
export interface Transfer {
  readonly from: Container
  readonly to: Container
  readonly key: string
  /** Whether equal anchors may name different characters, as those of two seeds do. */
  readonly isRenamed?: boolean
  /** Maps a character id in the source document to an index in a text of the target document. */
  locate(text: Container, id: string): number | undefined
}

/** Observes the effects of remote changes on lists and texts, including invisible effects. @internal */
export interface SequenceListener {
  /** @param format that of the change. */
  joined(sequence: Container, inserted: readonly { readonly run: Run }[], deleted: readonly Ids[], format: number): void
  edited(list: Container, element: number, container: Container): void
}

/** A `Site` plus the state that its containers share. The member names are published API and must not change. */
export class ContainerSite extends Site {
  /** @internal */
  listener: SequenceListener | undefined
  /** Creates containers for received type tags. */
  types: TypeTable | undefined
  /** Creates the state for a counter under a removable key. Set by maps, so bundles without maps omit the code. */
  cutTally: ((place: Place) => CounterState<ContainerSite>) | undefined
  /**
   * Returns a container as the author of the current change saw it, if the change is based on an older version.
   * Counters need this because they have no dots to test with `observes`.
   */
  twin: ((container: Container) => unknown) | undefined
  /** Whether a migration replaced a field with one of another type. Set by type tables, to allow tree shaking. */
  isRetired: ((field: Container) => boolean) | undefined
  /**
   * Set while a migration runs. Its edits do not mark keys and nodes as present, so a concurrent deletion wins.
   * `deleted` holds the content of tree nodes that stay deleted even if the migration edits them. `onWrite` hears
   * of its writes to registers. @internal
   */
  declare migration: { readonly deleted: Set<Container>; onWrite?(register: Container): void } | undefined
  /** The undo records of the current change. Only set if there is an undo manager. */
  inverses: Effect[] | undefined
  /** Returns the undo and redo stacks, for `limitUndo`. Set by the undo manager. @internal */
  declare steps: (() => readonly object[][]) | undefined
  /** Records how to undo a deletion from a list or text. Set by the undo manager. @internal */
  noteDeleted: ((list: Container, position: number, count: number) => void) | undefined
  /** Set by lists, maps and trees. Loading creates one of each type, even if all of them stay unread. @internal */
  collections: Collections | undefined
  /** Set by the undo manager if the schema has a rich-text field. @internal */
  anchoring: Anchoring | undefined
}

/** Returns undefined unless the site has a list, a map or a tree. @internal */
export function collectionsOf(site: ContainerSite): Collections | undefined {
  if (usesCollections) return site.collections
  return undefined
}

/** The encoder and decoder types that containers use. */
export type Encoder = EncoderOf<ContainerSite>
export type Decoder = DecoderOf<ContainerSite>

/**
 * The base class of the replicated types. A container is a value in a document, or stands alone and exchanges its own
 * states and deltas.
 */
export abstract class Container extends Handle implements Encodable {
  /** @internal */
  declare readonly [$.place]: Place
  /** The number of containers that the site created before this one. @internal */
  declare readonly [$.born]: number

  constructor(at: Actor | Place) {
    super()
    const place = 'site' in at ? at : rootPlace(new ContainerSite(at, true))
    // What a page's bundle has dropped depends on the types of its own copy.
    if (isBundledPage && !(place.site instanceof ContainerSite))
      refuse('CORE_SCHEMA_INVALID', 'the page has two copies of Joinery')
    this[$.place] = place
    this[$.born] = place.site.made++
    if (place.depth > limits.containerDepthMax) {
      refuse('CORE_LIMIT_EXCEEDED', explain('limits.containerDepthMax exceeded'))
    }
  }

  /** The type tag used in encoded blocks. @internal */
  abstract readonly [$.tag]: number
  /** The value as plain JSON. */
  abstract override toJSON(): JsonValue
  /** Whether there is nothing to encode. @internal */
  abstract isBottom(): boolean
  /** Writes the changes made since the last delta and clears them. @internal */
  abstract [$.writePending](out: Encoder): void
  /** Writes the whole state in canonical form. @internal */
  abstract [$.writeState](out: Encoder): void
  /** Validates an encoded delta or full state and returns a function that merges it. @internal */
  abstract [$.read](input: Decoder): Apply
  /**
   * Fast path: merges the delta of a new change if it has the most common shape and ends the input. Otherwise changes
   * nothing and returns false, and the caller falls back to `read`. @internal
   */
  [$.joinPlain](_input: Decoder): boolean {
    return false
  }
  /** Drops children that have become empty. Must not be called between reading a block and applying it. @internal */
  [$.tidy]?(): void
  /** Removes all content observed by the current change's author. @internal */
  abstract [$.reset](): void
  /** Resets to the empty state and discards pending changes. @internal */
  abstract [$.clear](): void
  /** Implements `copyValue`. Required of all types but records and texts. @internal */
  [$.copy]?(): JsonValue
  /** Implements `pasteValue`. Required of all types but records and texts. @internal */
  [$.paste]?(copied: JsonValue): void
  /** Undoes the effects of a mutation that are still visible. `inverse` comes from `noteInverse`. @internal */
  [$.revert]?(inverse: Inverse): void
  /** Combines the inverses of two successive edits of one target during a gesture, if possible. @internal */
  [$.merge]?(earlier: Inverse, later: Inverse): Inverse | undefined
  /** Returns the child container for a path segment. Only implemented by parent containers. @internal */
  [$.find]?(step: string | number, tag?: number): Container | undefined
  /** Converts a process-local path segment to a stable name that can be persisted. @internal */
  [$.stepName]?(step: string | number): string
  /** Returns the child for a name from `stepName`, for types whose `find` does not accept such names. @internal */
  [$.childAt]?(step: string, tag: number): Container | undefined
  /** Visits the dots of all removable content. @internal */
  [$.visitTags](_visit: (dot: number) => void): void {}
  /** Visits the authors of the visible value, to the extent that the type tracks authorship. @internal */
  [$.visitAuthors](visit: (actor: number) => void): void {
    this[$.visitTags]((dot) => visit(dotActor(dot)))
  }
  /** Whether the encoded state refers to an actor, even if none of the actor's dots is known. @internal */
  abstract [$.mentions](actor: number): boolean
  /** Whether an actor must be listed in the actor table of the encoded state. @internal */
  [$.refersTo](actor: number): boolean {
    return this[$.mentions](actor)
  }
  /** Returns the codec of a standalone value. Documents do not need it. @internal */
  [$.codec]?(): StandaloneCodec

  /** Encodes the full state canonically: equal states produce equal bytes. Standalone values only. */
  encode(): Uint8Array {
    return this.#codec().encode(this)
  }

  /**
   * Returns the changes since the last delta, encoded as the smallest state that has the same effect when joined. The
   * cost depends on the size of the changes, not of the value. Standalone values only.
   */
  takeDelta(): Uint8Array {
    return this.#codec().takeDelta(this)
  }

  /**
   * Merges a delta or full state. Commutative, associative and idempotent. Invalid input throws and changes nothing.
   * Throws `CORE_ACTOR_REUSED` if the input contains dots of the local actor that this replica never wrote.
   */
  join(encoded: Uint8Array): void {
    this.#codec().join(this, encoded)
  }

  #codec(): StandaloneCodec {
    const codec = this[$.place].site.standalone && this[$.codec]?.()
    return codec || refuse('CORE_NOT_IN_CHANGE', explain('call this on the document, not a field'))
  }

  /**
   * Removes all content that this replica has seen. Concurrent changes by other replicas are kept. Throws
   * `CORE_PRECONDITION_FAILED` for types that cannot be reset.
   */
  observedReset(): void {
    this[$.touch]()
    this[$.reset]()
  }

  /** An alias of `observedReset`, so that JavaScript callers can use `clear` on any type. @internal */
  clear(): void {
    this.observedReset()
  }

  /** Throws if a document field is mutated outside `doc.change()`. @internal */
  [$.requireOpen](): void {
    if (!this[$.place].site.open) refuse('CORE_NOT_IN_CHANGE', explain('cannot edit outside of doc.change()'))
  }

  /**
   * Notifies the ancestors of a mutation, which marks the enclosing keys as present. Every mutator calls this after
   * validating its arguments and before changing anything. @internal
   */
  [$.touch](): void {
    let place = this[$.place]
    const { site } = place
    if (!site.open) this[$.requireOpen]()
    spend(1)
    site.touched = true
    let child: Container = this
    for (;;) {
      const known = place.stamp === site.stamp
      place.stamp = site.stamp
      const { parent } = place
      // Always notify the direct parent, because a removal in the same change may have made the key absent again.
      if (!parent || (known && child !== this)) return
      parent[$.childTouched](child)
      child = parent
      place = parent[$.place]
    }
  }

  /** Returns the path from the root to this container, as field names, map keys and list indices. */
  path(): Path {
    const { parent, step } = this[$.place]
    return parent ? parent[$.childPath](step) : []
  }

  /** Whether this container and all its ancestors are visible. @internal */
  [$.shows](): boolean {
    const { parent } = this[$.place]
    return !parent || (parent[$.showsChild](this) && parent[$.shows]())
  }

  /** Creates the `Place` for a child of this container. @internal */
  [$.placeOf](step: string | number, removable: boolean): Place {
    const { site, depth } = this[$.place]
    return { site, parent: this as Container as Parent, step, removable, depth: depth + 1, stamp: 0, queued: false }
  }
}

/** Whether the change that created a container is being rolled back. If so, the application has no handle to it. */
export function isTakenBack(container: Container): boolean {
  return container[$.born] >= container[$.place].site.madeMax
}

/** Whether a dot belongs to one of the local user's actors. */
export function isOwn(container: Container, dot: number): boolean {
  return container[$.place].site.selves.has(dotActor(dot))
}

/** Records how to undo a mutation. Does nothing without an undo manager. */
export function noteInverse(container: Container, ...inverse: Inverse): void {
  container[$.place].site.inverses?.push([container, inverse])
}

/** Runs edits without recording them for undo. The caller may record a single inverse for all of them. */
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

/** Queues a patch for subscribers if the container is visible. */
export function emit(container: Container, patch: (path: Path) => Patch): void {
  const { patches } = container[$.place].site
  if (patches && container[$.shows]()) patches.push(patch(container.path()))
}

/** Queues a patch with the current value of a register, flag or counter. */
export function emitValue(container: Container): void {
  emit(container, (path) => ({ type: 'set', path, value: container.toJSON() }))
}
