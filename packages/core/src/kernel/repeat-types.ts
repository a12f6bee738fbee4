/** Types of `repeat.ts`, which the code of seeds shares. */
import type { JsonValue } from '../codec/json.ts'
import type { Container } from './container.ts'
import type * as $ from './members.ts'
import type { Spec } from './spec.ts'
import type { Write } from './writes.ts'

/** The members of all types that are used here. Their classes are not imported, so that a bundle only holds the types that it uses. */
export interface Target extends Container, Iterable<{ readonly id: string }> {
  readonly length: number
  [$.find](step: string | number, tag?: number): Target | undefined
  [$.childAt](name: string, tag: number): Target | undefined
  get(index: number): JsonValue
  keys(): string[]
  readonly slots: { get(key: string, tag: number): { readonly state: { live(): Write[] } } | undefined }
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

/** Where another document has the content of a seed. */
export interface Counterparts {
  /** Its ids of elements and nodes, by those in the seed. Whoever repeats edits adds the elements that they insert. */
  readonly ids: Map<string, string>
  /** The same key or id there. */
  nameOf(name: string): string
  /**
   * The same value with the ids that hold there.
   * @param at the register that has the value.
   */
  renamed(value: JsonValue, at?: Container): JsonValue
}
