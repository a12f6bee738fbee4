/** Reads the registers of a trial run under addresses that are equal in all runs. */
import { idsBy } from '../reseed/names.ts'
import type { Doc, Trial } from './trial.ts'
import { namesIn, type Step, valueAt } from './values.ts'

export class Outcome {
  readonly #doc: Doc
  readonly #made: RegExp
  /** Names each record that the run has made after its source. */
  readonly #labels = new Map<string, string>()
  /** The ids and keys of the run, by their neutral forms. */
  readonly #names = new Map<string, string>()

  constructor({ authors, sources }: Trial, doc: Doc) {
    this.#doc = doc
    this.#made = idsBy(authors)
    const counts = new Map<string, number>()
    for (const name of namesIn(doc)) {
      const ids = name.match(this.#made)
      if (!ids) continue
      for (const id of ids) {
        if (this.#labels.has(id)) continue
        const source = sources.of(id, 'earlier') ?? ''
        counts.set(source, (counts.get(source) ?? 0) + 1)
        this.#labels.set(id, `${source}#${counts.get(source)}`)
      }
      this.#names.set(this.#neutral(name), name)
    }
  }

  /** Whether another run has the same value in the register that these steps reach in this one. */
  agreesWith(other: Outcome, steps: readonly Step[]): boolean {
    const theirs = steps.map((step) => ({ ...step, name: other.#names.get(this.#neutral(step.name)) ?? step.name }))
    return this.#valueAt(steps) === other.#valueAt(theirs)
  }

  #valueAt(steps: readonly Step[]): string | undefined {
    const register = valueAt(this.#doc, steps)
    return register?.isBottom() === false ? this.#neutral(JSON.stringify(register)) : undefined
  }

  #neutral(text: string): string {
    return text.replace(this.#made, (id) => this.#labels.get(id) ?? '')
  }
}
