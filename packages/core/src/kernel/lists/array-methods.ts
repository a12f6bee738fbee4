/**
 * The methods that a list shares with arrays. Callbacks get an element and its index. Methods that remove elements
 * return their plain data, because the handle of a deleted record cannot be used any more.
 */

import { difference, isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { refuse } from '../../errors.ts'
import * as $ from '../members.ts'
import { ListContent } from './list-content.ts'

/**
 * @typeParam E the type of an element when it is read.
 * @typeParam V the type of a value to insert.
 * @typeParam J the plain data of an element.
 */
export abstract class ArrayMethods<E, V, J extends JsonValue> extends ListContent<E, J> {
  abstract get(index: number): E | undefined
  abstract values(): IterableIterator<E>
  abstract insertAll(index: number, values: readonly V[]): void
  abstract delete(index: number, count?: number): void

  /** Returns the elements from `start` up to but excluding `end`. Negative indices count from the end. */
  slice(start = 0, end: number = this.length): E[] {
    const from = this[$.clamped](start)
    return Array.from({ length: this[$.clamped](end) - from }, (_, i) => this.get(from + i) as E)
  }

  /** Iterates over `[index, element]` pairs. */
  entries(): IterableIterator<[number, E]> {
    return this.slice().entries()
  }

  /** Calls a function for each element. Edits made during the iteration do not affect which elements are visited. */
  forEach(visit: (element: E, index: number) => void): void {
    this.slice().forEach(visit)
  }

  /** Calls a function for each element and returns an array of the results. */
  map<R>(convert: (element: E, index: number) => R): R[] {
    return this.slice().map(convert)
  }

  /** Returns an array of the elements that satisfy `test`. */
  filter<S extends E>(test: (element: E, index: number) => element is S): S[]
  filter(test: (element: E, index: number) => unknown): E[]
  filter(test: (element: E, index: number) => unknown): E[] {
    return this.slice().filter(test)
  }

  /** Combines the elements into one value, from the first to the last. */
  reduce(combine: (result: E, element: E, index: number) => E): E
  reduce<R>(combine: (result: R, element: E, index: number) => R, initial: R): R
  reduce(...args: [combine: (result: never, element: E, index: number) => unknown, initial?: unknown]): unknown {
    return this.slice().reduce(...(args as [never]))
  }

  /** Returns the element at an index, or undefined if out of range. A negative index counts from the end. */
  at(index: number): E | undefined {
    if (index === undefined) return undefined
    const whole = Math.trunc(index) || 0
    return this.get(whole < 0 ? this.length + whole : whole)
  }

  /** Returns the index of the first element that satisfies `test`, or -1 if there is none. */
  findIndex(test: (element: E, index: number) => unknown): number {
    for (let i = 0; i < this.length; i += 1) if (test(this.get(i) as E, i)) return i
    return -1
  }

  /** Returns the first element that satisfies `test`, or undefined if there is none. */
  find<S extends E>(test: (element: E, index: number) => element is S): S | undefined
  find(test: (element: E, index: number) => unknown): E | undefined
  find(test: (element: E, index: number) => unknown): E | undefined {
    return this.get(this.findIndex(test))
  }

  /** Whether any element passes a test. */
  some(test: (element: E, index: number) => unknown): boolean {
    return this.findIndex(test) >= 0
  }

  /** Whether all elements pass a test. */
  every(test: (element: E, index: number) => unknown): boolean {
    return !this.some((element, index) => !test(element, index))
  }

  /** Whether the list contains `element`. Objects are compared by identity, as in an array. */
  includes(element: E, start?: number): boolean {
    return this.slice(start).includes(element)
  }

  /** Joins the elements into a string, like `Array.join`. Given bytes, merges an encoded delta or state instead. */
  override join(separator?: string): string
  override join(encoded: Uint8Array): void
  override join(given?: string | Uint8Array): unknown {
    return typeof given === 'object' ? super.join(given) : this.slice().join(given)
  }

  /**
   * Deletes elements and inserts others in their place, like `Array.splice`. Returns the deleted elements as plain
   * data. Leading and trailing elements that equal their replacements are kept, which preserves concurrent edits.
   */
  splice(...args: [start: number, count?: number, ...values: V[]]): J[] {
    const [start, count = args.length === 1 ? this.length : 0, ...values] = args
    // Reject undefined, which arrays treat as 0, because a list's `indexOf` returns it for a missing element.
    if (start === undefined) refuse('CORE_POSITION_INVALID', 'expected an index, got undefined')
    const from = this[$.clamped](start)
    const length = Math.min(count, this.length - from)
    const deleted = Array.from({ length }, (_, i) => this[$.jsonAt](from + i))
    const { start: head, end: tail } = difference<JsonValue>(deleted, values as JsonValue[], isSameJson)
    // Insert before deleting, so that invalid values leave the list unchanged.
    this.insertAll(from + head, values.slice(head, values.length - tail))
    this.delete(from + values.length - tail, deleted.length - head - tail)
    return deleted
  }

  /** Deletes the last element and returns its plain data. */
  pop(): J | undefined {
    return this.splice(-1)[0]
  }

  /** Deletes the first element and returns its plain data. */
  shift(): J | undefined {
    return this.splice(0, 1)[0]
  }

  /** Inserts values at the start and returns the new length. */
  unshift(...values: V[]): number {
    this.insertAll(0, values)
    return this.length
  }
}
