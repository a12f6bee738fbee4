/** Finds documents by whatever a person types, with conditions on their fields. */
import { isSameJson } from '@joinery/core'
import { pushTo } from '@joinery/core/internal'
import type { Bitset } from '../bitset.ts'
import type { EntryFields } from '../entry.ts'
import { QueryError } from '../errors.ts'
import { evaluate } from '../evaluate.ts'
import type { Expression } from '../expression.ts'
import { queryLimits } from '../limits.ts'
import { Looks } from '../looks.ts'
import { firstMatches, type TablePart } from '../search.ts'
import { expressionOf } from '../where.ts'
import { fold } from './fold.ts'
import { byScore, criteriaOf, type Texts } from './ranking.ts'
import { SectionedTable } from './sections.ts'
import { type Snippet, snippetsOf } from './snippets.ts'
import { termsOf } from './tokens.ts'

export type { Snippet, Texts }

/** The maximum length of a search, in UTF-16 code units. */
export const SEARCH_UNITS_MAX = 256
/** The number of documents whose snippets are cached. */
const SHOWN_MAX = 5_000

/** A search that has been checked. */
export interface TextQuery {
  readonly terms: readonly string[]
  readonly filter: Expression | undefined
  /** A field or `id`. By default, the best matches come first. */
  readonly sort: string | undefined
}

/** Throws `QUERY_INVALID`. */
export function textQueryOf(text: string, { where, sort }: { where?: unknown; sort?: string | undefined }): TextQuery {
  if (text.length > SEARCH_UNITS_MAX) refuse(`a search can have at most ${SEARCH_UNITS_MAX} characters`)
  if ([where].flat().some((each) => typeof each === 'string')) refuse('with a search, `where` takes only conditions')
  return { terms: termsOf(fold(text).text), filter: expressionOf(where, queryLimits), sort }
}

function refuse(message: string): never {
  throw new QueryError('QUERY_INVALID', message)
}

export class TextSearch {
  readonly #entries = new SectionedTable()
  /** A live search shows mostly the same documents again. */
  readonly #snippets = new Map<string, WeakMap<TextQuery, Snippet[]>>()
  #units = 0

  /** The total length of the texts. */
  get units(): number {
    return this.#units
  }

  /** Adds or replaces a document. Returns whether that has changed anything. */
  set(id: string, fields: EntryFields, texts: Texts): boolean {
    const before = this.#entries.textsOf(id)
    if (before !== undefined && isSameJson([before, this.fieldsOf(id) ?? {}], [texts, fields])) return false
    this.#snippets.delete(id)
    this.#units += unitsOf(texts) - unitsOf(before ?? [])
    this.#entries.set(id, fields, texts)
    return true
  }

  /** Returns false if the results of a search are the same whether or not a document is given these texts. */
  affects(id: string, texts: Texts, { terms }: TextQuery): boolean {
    const hasTerms = (each: Texts = []): boolean => {
      const folded = each.map(([, text]) => fold(text).text)
      return terms.every((term) => folded.some((text) => text.includes(term)))
    }
    return hasTerms(texts) || hasTerms(this.#entries.textsOf(id))
  }

  delete(id: string): boolean {
    this.#snippets.delete(id)
    this.#units -= unitsOf(this.#entries.textsOf(id) ?? [])
    return this.#entries.delete(id)
  }

  fieldsOf(id: string): EntryFields | undefined {
    return this.#entries.table.get(id)
  }

  snippetsOf(id: string, query: TextQuery): Snippet[] {
    if (this.#snippets.size > SHOWN_MAX) this.#snippets.clear()
    const known = this.#snippets.get(id) ?? new WeakMap<TextQuery, Snippet[]>()
    const snippets = known.get(query) ?? snippetsOf(this.#entries.textsOf(id) ?? [], query.terms)
    this.#snippets.set(id, known.set(query, snippets))
    return snippets
  }

  /** Returns the first `count` matches, and the number of all. Throws `QUERY_INVALID` if that takes too many scans. */
  find({ terms, filter, sort }: TextQuery, count: number): { readonly ids: string[]; readonly total: number } {
    const looks = new Looks(queryLimits)
    const prefixes = terms.map((prefix): Expression => ({ type: 'prefix', prefix }))
    const expression: Expression = { type: 'and', parts: filter === undefined ? prefixes : [...prefixes, filter] }
    const criteria = sort === undefined ? terms.flatMap(criteriaOf) : []
    const ranks = new Map<number, TablePart[]>()
    let total = 0
    for (const part of this.#entries.table.parts()) {
      const matches = evaluate(expression, part, part.all, looks)
      if (matches.isEmpty) continue
      total += matches.size
      const meeting = (condition: Expression): Bitset => evaluate(condition, part, matches, looks)
      for (const [score, entries] of byScore(matches, criteria, meeting))
        pushTo(ranks, score, { table: '', part, entries })
    }
    const ids: string[] = []
    for (const [, parts] of [...ranks].sort(([a], [b]) => b - a)) {
      if (ids.length === count) break
      const options = { expression: undefined, sort, natural: true, count: count - ids.length, limits: queryLimits }
      for (const { place } of firstMatches(parts, options)) ids.push(place.id)
    }
    return { ids, total }
  }

  /** Speeds up searches after many changes. The documents may be searched and changed between the steps. */
  tidy(): Iterable<void> {
    return this.#entries.tidy()
  }
}

const unitsOf = (texts: Texts): number => texts.reduce((sum, [, { length }]) => sum + length, 0)
