/** Counts the cases that a suite has exercised, for the summary line that it prints after passing. */
export class Inventory {
  readonly #name: string
  readonly #counts = new Map<string, number>()

  constructor(name: string) {
    this.#name = name
  }

  /** Adds `count` to the number of cases named `what`. */
  add(what: string, count = 1): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + count)
  }

  /** Returns the suite's name and all counts as one line. */
  line(): string {
    const counts = [...this.#counts].map(([what, count]) => `${count} ${what}`)
    return `inventory ${this.#name}: ${counts.join(', ')}`
  }
}
