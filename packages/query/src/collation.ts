/** The order of texts in a language, as `Intl.Collator` has it. Numbers, booleans and dates keep their usual order. */
import type { JsonValue } from '@joinery/core'
import { QueryError } from './errors.ts'
import { exactTextKey, type IndexKey, isTextKey, keysOf } from './index-key.ts'

/** Has the root order of Unicode. Without it, a language that the platform lacks would be sorted as the host's is. */
const FALLBACK_LOCALE = 'en'

export class Collation {
  readonly #collator: Intl.Collator

  /** Digits compare as numbers unless the tag has `-u-kn-false`. Throws `QUERY_INVALID`. */
  constructor(locale: string) {
    try {
      const numeric = !/-kn-false\b/i.test(locale)
      this.#collator = new Intl.Collator([locale, FALLBACK_LOCALE], { numeric })
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof TypeError)) throw error
      throw new QueryError('QUERY_INVALID', '`locale` is not a language tag such as "en" or "de-CH"')
    }
  }

  /** The usual key of a value, but a text keeps its case: which letters belong together depends on the language. */
  keyOf(value: JsonValue | undefined): IndexKey | null {
    const key = keysOf(value)[0] ?? null
    return typeof value === 'string' && isTextKey(key) ? exactTextKey(value) : key
  }

  /** Undefined unless both keys are of texts. */
  compare(a: IndexKey | null, b: IndexKey | null): number | undefined {
    return isTextKey(a) && isTextKey(b) ? this.#collator.compare(a.slice(1), b.slice(1)) : undefined
  }
}
