/** Counts operations in progress. */
export class Pending {
  #count = 0
  readonly #waiting: (() => void)[] = []

  /** Registers an operation. Returns a function that marks it as finished. */
  begin(): () => void {
    let hasEnded = false
    this.#count += 1
    return () => {
      if (hasEnded) return
      hasEnded = true
      this.#count -= 1
      if (this.#count === 0) for (const resolve of this.#waiting.splice(0)) resolve()
    }
  }

  /** Resolves once no operation is in progress. */
  none(): Promise<void> {
    return this.#count === 0 ? Promise.resolve() : new Promise((resolve) => this.#waiting.push(resolve))
  }
}
