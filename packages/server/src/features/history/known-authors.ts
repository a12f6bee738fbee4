/** Lists the people whose erasure must remove the version of an export, because compaction forgets their names. */
import { type DocumentHead, readLog, type Store, StoreError } from '@joinery/sync'
import { documentAttributes } from '../../documents/attributes.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { exportLimits } from './limits.ts'
import { originOf } from './origin.ts'
import { isExported, isUnnamed, type Slot } from './slots.ts'
import type { VersionAuthor } from './version-types.ts'

const PAGE = 250

/** Returns the latest authors up to `version` that the log and the slots name. Throws `STORE_CONFLICT`. */
export async function knownAuthors(
  store: Store,
  head: DocumentHead,
  { version, slots }: { readonly version: number; readonly slots: readonly Slot[] },
): Promise<VersionAuthor[]> {
  const { exportedAuthorsMax, exportedAuthorEntriesMax } = exportLimits
  const authors = new Map<string, VersionAuthor>()
  const add = (author: VersionAuthor): void => {
    if (author.who !== undefined && authors.size < exportedAuthorsMax) authors.set(author.who, author)
  }
  const begin = Math.max(head.compactedVersion, documentAttributes(head).base, version - exportedAuthorEntriesMax)
  for (let upTo = version; upTo > begin; upTo -= PAGE) {
    const log = await readLog(store, head, { after: Math.max(begin, upTo - PAGE), upTo })
    if (log === undefined) throw new StoreError('STORE_CONFLICT', 'the log was compacted while being read')
    for (const entry of log.toReversed()) add(originOf(entry).author)
    await yieldToEventLoop()
  }
  // Other exports are left out, or a series of them would pass a name on for ever.
  for (const { kept } of slots.filter((slot) => !isExported(slot)).filter(isUnnamed)) kept.authors.forEach(add)
  return [...authors.values()]
}
