/** Stores set elements and the dots that added them in columns, one row per element. `KeyRows` maps keys to rows. */
import type { JsonValue } from '../../codec/json.ts'
import type { ValueKey } from '../../codec/value-key.ts'
import { pushTo } from '../../lists.ts'
import { KeyRows } from '../key-rows.ts'
import type { Additions } from './additions.ts'

export class ElementTable<T extends JsonValue> {
  readonly #rows = new KeyRows<ValueKey>()
  readonly #elems: (T | undefined)[] = []
  /** First dot of each row; 0 for a free row. */
  readonly #dots: number[] = []
  /** Additional dots, for the few elements that several replicas added concurrently. */
  readonly #more = new Map<number, number[]>()
  readonly #free: number[] = []
  /** Maps each dot to its row. Built on first use. */
  #byDot: Map<number, number> | undefined

  get size(): number {
    return this.#rows.size
  }

  /** Returns the row of an element, or `NONE` (see `key-rows.ts`) if it is not in the set. */
  rowOf(key: ValueKey): number {
    return this.#rows.get(key)
  }

  /** Returns the row that contains `dot`, or undefined. The first call is O(elements). */
  rowWith(dot: number): number | undefined {
    this.#byDot ??= new Map(this.rows().flatMap((row) => this.dotsOf(row).map((of) => [of, row])))
    return this.#byDot.get(dot)
  }

  /** The rows in use. */
  rows(): number[] {
    return [...this.#dots.keys()].filter((row) => this.#dots[row] !== 0)
  }

  elemAt(row: number): T {
    return this.#elems[row] as T
  }

  *elems(): IterableIterator<T> {
    for (const elem of this.#elems) if (elem !== undefined) yield elem
  }

  dotsOf(row: number): readonly number[] {
    const dot = this.#dots[row] as number
    const more = this.#more.get(row)
    return more ? [dot, ...more] : [dot]
  }

  dots(): number[] {
    return this.rows().flatMap((row) => this.dotsOf(row))
  }

  holds(row: number, dot: number): boolean {
    return this.#dots[row] === dot || (this.#more.size > 0 && this.#more.get(row)?.includes(dot) === true)
  }

  /** Adds an element that is not yet in the set and returns its row. */
  insert(key: ValueKey, elem: T, dot: number): number {
    const row = this.#free.pop() ?? this.#dots.length
    this.#rows.set(key, row)
    this.#elems[row] = elem
    this.#dots[row] = dot
    this.#byDot?.set(dot, row)
    return row
  }

  addDot(row: number, dot: number): void {
    pushTo(this.#more, row, dot)
    this.#byDot?.set(dot, row)
  }

  /** Replaces an element's dots. Removes the element if `dots` is empty. */
  setDots(row: number, dots: readonly number[]): void {
    if (this.#byDot) {
      for (const dot of this.dotsOf(row)) this.#byDot.delete(dot)
      for (const dot of dots) this.#byDot.set(dot, row)
    }
    if (dots.length > 1) this.#more.set(row, dots.slice(1))
    else if (this.#more.size > 0) this.#more.delete(row)
    this.#dots[row] = dots[0] ?? 0
    if (dots.length > 0) return
    this.#rows.delete(row)
    this.#elems[row] = undefined
    this.#free.push(row)
  }

  /** Returns all (element, dot) pairs, sorted by dot. */
  additions(order: (a: number, b: number) => number): Additions<T> {
    const elems: T[] = []
    const dots: number[] = []
    for (const row of this.rows()) {
      for (const dot of this.dotsOf(row)) {
        elems.push(this.elemAt(row))
        dots.push(dot)
      }
    }
    // Rows are in the order of arrival, so usually there is nothing to sort.
    if (dots.every((dot, i) => i === 0 || order(dots[i - 1] as number, dot) < 0)) return { elems, dots }
    const places = dots.map((_, i) => i).sort((a, b) => order(dots[a] as number, dots[b] as number))
    return { elems: places.map((i) => elems[i] as T), dots: places.map((i) => dots[i] as number) }
  }
}
