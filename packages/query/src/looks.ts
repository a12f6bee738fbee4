/** Scans entries for terms that cannot use an index. Scans are limited because they block the event loop. */
import type { Bitset } from './bitset.ts'
import type { Entry } from './entry.ts'
import { QueryError } from './errors.ts'
import type { Expression } from './expression.ts'
import { foldCase } from './fold-case.ts'
import type { QueryLimits } from './limits.ts'
import type { Part } from './part.ts'

/** For the scan limit, searching this many characters costs the same as reading one field. */
const LOOK_UNITS = 32

export class Looks {
  readonly #looksMax: number
  /** The scan cost of each term, in query order, summed over all table parts. */
  readonly #looks = new Map<Expression, number>()

  constructor({ queryLooksMax }: Pick<QueryLimits, 'queryLooksMax'>) {
    this.#looksMax = queryLooksMax
  }

  /**
   * Scans `among` for matching entries. Throws `QUERY_INVALID` if earlier terms have used up the scan limit. The
   * current term does not count, so a query with a single scanning term works on a table of any size.
   */
  select(term: Expression, part: Part, among: Bitset, matches: (entry: Entry) => boolean): Bitset {
    this.#require(term)
    const found = among.empty()
    let count = 0
    among.each((n) => {
      count += 1
      if (matches(part.entry(n))) found.add(n)
    })
    this.#add(term, count)
    return found
  }

  /** Returns whether `text` contains `part`, ignoring case. `part` must be case-folded. */
  contains(term: Expression, text: string, part: string): boolean {
    this.#add(term, text.length / LOOK_UNITS)
    return foldCase(text).includes(part)
  }

  #add(term: Expression, count: number): void {
    this.#looks.set(term, (this.#looks.get(term) ?? 0) + count)
  }

  #require(term: Expression): void {
    let earlier = 0
    for (const [other, looks] of this.#looks) {
      if (other === term) break
      earlier += looks
    }
    if (earlier < this.#looksMax) return
    throw new QueryError(
      'QUERY_INVALID',
      'the query is too costly for a table of this size: use fewer phrases and fewer fields without an index',
    )
  }
}
