/** The packed parts of a table, by section. */
import type { Part } from '../part.ts'
import type { PackedPart } from './packed-part.ts'

/** A part that is searched in place of several packed ones. */
export interface Combined extends Part {
  /** Whether most of its parts have been removed. It still keeps them in memory. */
  readonly isOutdated: boolean
  covers(part: PackedPart): boolean
  /** Hides entry `n` of a part. */
  delete(part: PackedPart, n: number): void
  /** Hides all entries of a part. */
  remove(part: PackedPart): void
}

export class PackedParts {
  readonly #bySection = new Map<string, PackedPart>()
  #combined: Combined | undefined
  #searched: readonly Part[] | undefined

  get(section: string): PackedPart | undefined {
    return this.#bySection.get(section)
  }

  /** Returns the parts that have entries. */
  all(): PackedPart[] {
    return [...this.#bySection.values()].filter(({ size }) => size > 0)
  }

  /** The fewest parts that together contain each entry once. */
  get searched(): readonly Part[] {
    const combined = this.#combined
    this.#searched ??= combined ? [combined, ...this.all().filter((part) => !combined.covers(part))] : this.all()
    return this.#searched
  }

  set(section: string, part: PackedPart): void {
    const before = this.get(section)
    if (before !== undefined) this.#combined?.remove(before)
    this.#bySection.set(section, part)
    this.use(this.#combined)
  }

  /** Deletes an entry. Returns whether it existed. */
  delete(section: string, id: string): boolean {
    const part = this.get(section)
    const n = part?.delete(id)
    if (part === undefined || n === undefined) return false
    this.#combined?.delete(part, n)
    if (part.size === 0) this.#searched = undefined
    return true
  }

  use(combined: Combined | undefined): void {
    this.#combined = combined?.isOutdated ? undefined : combined
    this.#searched = undefined
  }
}
