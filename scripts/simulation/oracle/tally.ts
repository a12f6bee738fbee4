import type { Mark } from './place.ts'

const BASE = 4
/** More digits would exceed the safe integers. */
const MARKS_MAX = 25

/** Gives each mark in a counter a digit of its own, so that a total shows which marks it contains, and how often. */
export class Tally {
  readonly #marks: Mark[] = []

  get isFull(): boolean {
    return this.#marks.length === MARKS_MAX
  }

  allocate(mark: Mark): number {
    return BASE ** (this.#marks.push(mark) - 1)
  }

  marksIn(total: number): Mark[] {
    if (total < 0) return [`${total}`]
    const digits = [...total.toString(BASE)].reverse()
    return digits.flatMap((digit, index) => Array<Mark>(Number(digit)).fill(this.#marks[index] ?? `${total}`))
  }
}
