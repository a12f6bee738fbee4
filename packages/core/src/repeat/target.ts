import type { JsonValue } from '../codec/json.ts'
import type { Container } from '../kernel/container.ts'
import type { Spec } from '../kernel/spec.ts'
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
  set(value: JsonValue): void
  setLww(key: string, value: JsonValue): void
  open(key: string, spec: Spec<Target>): Target
  remove(elem: JsonValue): void
  add(elem: JsonValue): void
  has(elem: JsonValue): boolean
  increment(by: number): void
  decrement(by: number): void
  enable(): void
  disable(): void
}

/** The edit that is being repeated. Throughout, `was` and `is` are a value before and after it, and `to` is written. */
export interface Repetition {
  /** The field names, keys and ids on the paths that it has changed; undefined if everything has to be compared. */
  readonly steps: ReadonlySet<string> | undefined
  /** Whether the missing edits are gone for good. */
  readonly isDiscarding: boolean
  /** Repeats it in a nested value. */
  repeat(was: Target | undefined, is: Target, to: Target | undefined): void
  /** Records that a part of it has no meaning without the missing edits. */
  skip(): void
  /** Records that its original change would have another effect. */
  adapt(): void
}

export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
