import type { JsonValue } from '../codec/json.ts'
import type { Container } from '../kernel/container.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Stamp } from '../kernel/writes.ts'
import * as $ from './keys.ts'

/** The members of all types that are used here. Their classes are not imported, so that a bundle only holds the types that it uses. */
export interface Target extends Container {
  readonly length: number
  [$.find](step: string | number, tag?: number): Target | undefined
  [$.childAt](name: string, tag: number): Target | undefined
  [$.known](id: string): number
  [$.standIn](element: number): number
  [$.shownAt](element: number): number | undefined
  readonly value: unknown
  get(index: number): JsonValue
  keys(): string[]
  ids(): string[]
  indexOf(id: string): number | undefined
  idAt(index: number): string
  insertAfter(id: string | undefined, content: JsonValue): string[]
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

/** For edits that are repeated in a copy, which has other ids and may have concurrent edits of its own. */
export interface Merging {
  /** The ids of the elements that both sequences show. */
  pairs(was: Target, to: Target): Iterable<readonly [original: string, copy: string]>
  /** Called with the first id of each insertion. */
  inserted(is: Target, to: Target, original: string, made: string): void
  /** Whether the value under a key was edited in the copy, which keeps the key. */
  isEdited(was: Target | undefined, to: Target | undefined): boolean
  /** The timestamp for the write of an `lww`; false if the value of the copy wins. */
  stamp(was: Target | undefined, is: Target, to: Target | undefined): Stamp | false
}

/** The edit that is being repeated. Throughout, `was` and `is` are a value before and after it, and `to` is written. */
export interface Repetition {
  /** The field names, keys and ids on the paths that it has changed; undefined if everything has to be compared. */
  readonly steps: ReadonlySet<string> | undefined
  /** Whether the missing edits are gone for good. */
  readonly isDiscarding: boolean
  readonly merging?: Merging | undefined
  /** Repeats it in a nested value. */
  repeat(was: Target | undefined, is: Target, to: Target | undefined): void
  /** Records that a part of it has no meaning without the missing edits. */
  skip(): void
  /** Records that its original change would have another effect. */
  adapt(): void
}

export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
