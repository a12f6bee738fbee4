/** Locale-aware string ordering with `Intl.Collator`. Numbers, booleans and dates keep their usual order. */
import type { JsonValue } from '@joinery/core'
import { QueryError } from './errors.ts'
import { exactTextKey, type IndexKey, isTextKey, keysOf } from './index-key.ts'

/** English uses the Unicode root collation. Without this fallback, unsupported locales would use the system locale. */
const FALLBACK_LOCALE = 'en'

export class Collation {
  readonly #collator: Intl.Collator

  /** Sorts digits numerically unless `locale` has `-u-kn-false`. Throws `QUERY_INVALID` for an invalid locale. */
  constructor(locale: string) {
    try {
      const numeric = !/-kn-false\b/i.test(locale)
      this.#collator = new Intl.Collator([locale, FALLBACK_LOCALE], { numeric })
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof TypeError)) throw error
      throw new QueryError('QUERY_INVALID', '`locale` must be a language tag such as "en" or "de-CH"')
    }
  }

  /** Returns the sort key of a value. Strings keep their case, because case folding depends on the locale. */
  keyOf(value: JsonValue | undefined): IndexKey | null {
    const key = keysOf(value)[0] ?? null
    return typeof value === 'string' && isTextKey(key) ? exactTextKey(value) : key
  }

  /** Compares two text keys. Returns undefined if either key is of another type. */
  compare(a: IndexKey | null, b: IndexKey | null): number | undefined {
    return isTextKey(a) && isTextKey(b) ? this.#collator.compare(a.slice(1), b.slice(1)) : undefined
  }
}
