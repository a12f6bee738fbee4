/** What the types need to reapply an edit to another document (see `repeat/edits.ts`). */
import type { JsonValue } from '../codec/json.ts'
import type { Anchoring, Container } from './container.ts'
import * as $ from './members.ts'
import type { Stamp } from './registers/writes.ts'
import { type Spec, specIn } from './spec.ts'

/** The container members used here. Their classes are not imported, so that bundlers can drop unused types. */
export interface Target extends Container {
  /** All types but structs and texts have it. */
  [$.repeater](): Repeater
  readonly length: number
  [$.find](step: string | number, tag?: number): Target | undefined
  [$.childAt](name: string, tag: number): Target | undefined
  [$.known](id: string): number
  [$.standIn](element: number): number
  [$.shownAt](element: number): number | undefined
  /** Only lists have it. */
  readonly [$.moves]: { slotOf(element: number): number }
  readonly value: unknown
  get(index: number): JsonValue
  slice(from: number, end: number): string
  keys(): string[]
  ids(): string[]
  indexOf(id: string): number | undefined
  idAt(index: number): string
  insertAfter(id: string | undefined, content: JsonValue): string[]
  /** Only texts have it. */
  [$.copyWord]?(id: string | undefined, source: Target, from: number, end: number): string[] | undefined
  create(index: number, spec: Spec<Target>): Target
  deleteById(id: string): boolean
  moveBefore(id: string, otherId?: string): void
  set(value: JsonValue, stamp?: Stamp): void
  setLww(key: string, value: JsonValue, stamp?: Stamp): void
  open(key: string, spec: Spec<Target>): Target
  remove(elem: JsonValue): void
  add(elem: JsonValue): void
  has(elem: JsonValue): boolean
  increment(by: number): void
  decrement(by: number): void
  enable(): void
  disable(): void
}

/** Hooks for reapplying edits to a restored copy, which has different ids and may have its own concurrent edits. */
export interface Merging {
  /** Pairs the ids of the elements that are visible in both sequences. */
  pairs(was: Target, to: Target): Iterable<readonly [original: string, copy: string]>
  /** Called with the first id of each insertion. */
  inserted(is: Target, to: Target, original: string, made: string): void
  /** Whether a key's value was edited in the copy, in which case the key is not removed. */
  isEdited(was: Target | undefined, to: Target | undefined): boolean
  /** Returns the timestamp for an `lww` write, or false if the copy's value wins. */
  stamp(was: Target | undefined, is: Target, to: Target | undefined): Stamp | false
}

/** Relates the ids of elements to those of their copies in the target. */
export interface IdMap {
  indexIn(to: Target, id: string): number | undefined
  /** Whether an element has been given a copy. */
  isWritten(id: string): boolean
  pair(originals: readonly string[], written: readonly string[]): void
  /** Deletes the counterparts of elements of `was`, given by their ids in `to`. */
  delete(was: Target, to: Target, ids: readonly string[]): void
}

/** For each index, the id of the corresponding element in the target sequence, if there is one. */
export type Counterparts = (string | undefined)[]

/** The ids of a list or text before and after an edit. */
export type Versions = readonly [before: readonly string[], now: readonly string[]]

/** The elements of a list or text before and after an edit, each with its counterpart in the target. */
export interface Alignment {
  readonly now: readonly string[]
  /** The counterparts of the elements before the edit. */
  readonly old: Counterparts
  /** The counterparts of `now`. */
  readonly next: Counterparts
  /** By index in `now`, whether the edit created the element. */
  readonly isAdded: readonly boolean[]
}

/** Inserts elements from index `from` on, at most up to `end`, behind the element `last`. Returns their new ids. */
export type InsertElements = (last: string | undefined, from: number, end: number) => string[]

/** The steps that lists and texts share. */
export interface Elements extends IdMap {
  /** Returns a copy of a value in which references to list elements use the elements' new ids. */
  renamed<T>(value: T): T
  /** Pairs the elements that a restored copy shares with `was`. */
  pairRestored(was: Target | undefined, to: Target): void
  /** Finds the counterparts of the elements, and deletes those that the edit has deleted. */
  deleteOld(was: Target | undefined, is: Target, to: Target, ids: Versions): Alignment
  /** Inserts each new element after its predecessor. */
  insertNew(is: Target, to: Target, alignment: Alignment, insert: InsertElements): void
}

/** The edited part of a text: its bounds after the edit, and by how much it grew. */
export interface EditedRange {
  readonly from: number
  readonly end: number
  readonly growth: number
}

/** What an edit did to texts. */
export interface Typing {
  /** Returns the fields of a struct to compare. Present if the edit changed one text, and no map. */
  readonly fieldsOf: ((was: Target, is: Target) => string[]) | undefined
  rangeOf(is: Target | undefined): EditedRange | undefined
  /** Reapplies the edit to a text without comparing all of it. Returns false, and changes nothing, if it cannot. */
  repeat(was: Target, is: Target, to: Target, ids: IdMap): boolean
}

/** What an edit wrote, whether or not that changed a value. */
export interface Writes {
  /** Whether the edit wrote a register, key or set element in the container. */
  has(is: Container): boolean
  /** Returns the set elements that the edit added. */
  added(is: Container): JsonValue[]
  /** Returns the time of a register's value. */
  stamp(is: Container): Stamp
}

/** The edit being reapplied. Throughout, `was` and `is` are a value before and after it, and `to` is the target. */
export interface Repetition {
  /** The field names, keys and ids on the changed paths; undefined if everything must be compared. */
  readonly steps?: ReadonlySet<string> | undefined
  /** Whether the earlier edits that the target lacks are permanently discarded. */
  readonly isDiscarding?: boolean
  readonly merging?: Merging | undefined
  readonly rename?: ((text: string) => string) | undefined
  readonly anchoring: Anchoring | undefined
  /** Whether to skip the edit of one key of a map. */
  readonly skipsKey?: ((is: Target, key: string) => boolean) | undefined
  readonly writes: Writes | undefined
  readonly ids: Elements
  /** Whether the edit changed or wrote a value. */
  isEdited(was: Target | undefined, is: Target): boolean | undefined
  /** Whether the edit merely reverts discarded edits, so that the target already has its result. */
  reverts(is: Target, to: Target | undefined): boolean | undefined
  /** Reapplies the edit to a nested value. */
  repeat(was: Target | undefined, is: Target, to: Target | undefined): void
  /** Records that part of the edit was skipped because it depends on edits that the target lacks. */
  skip(): void
  /** Records that the edit was adapted, so applying its original change would have a different effect. */
  adapt(): void
}

/** Applies the difference between two versions of a container to `to`, which has the same type. */
export type Repeater = (was: Target | undefined, is: Target, to: Target, edit: Repetition) => void

export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

/** Returns the spec for a type that `source` contains. */
export const specFrom = (source: Container, tag: number): Spec<Target> =>
  specIn(source[$.place].site.types, tag) as Spec<Target>
