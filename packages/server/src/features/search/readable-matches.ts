/** Runs a search for one client, which gets only the documents that it may read. */
import type { TextQuery } from '@joinery/query/internal/text-search'
import type { Principal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import type { ListedFields } from '../../documents/attributes.ts'
import type { SearchAnswer } from '../../session-documents.ts'
import type { PolicyDoor } from '../../types.ts'
import { readable } from '../lists/readable.ts'
import { refusing } from '../lists/shared-query.ts'
import { searchLimits } from './limits.ts'
import type { SearchIndex } from './search-index.ts'

/** The number of documents whose permissions are checked before yielding to the event loop. */
const AT_ONCE = 2_000
/** If too few matches are readable, the search is repeated for this many times as many. */
const GROWTH = 8

export interface Asked extends Pick<ServiceParts, 'permissions' | 'gate' | 'scheduler'> {
  readonly principal: Principal
  readonly door: PolicyDoor
  readonly query: TextQuery
  readonly offset: number
  readonly limit: number
}

/** Throws `SessionRefusal`. */
export async function readableMatches(index: SearchIndex, asked: Asked): Promise<SearchAnswer> {
  const { principal, permissions, gate, query, offset, limit } = asked
  const end = offset + limit
  const readsAll = gate.isOpen && permissions.administers(principal)
  const all = readsAll ? refusing(() => index.text.find(query, end)) : undefined
  // A policy is called for each document, so it is not asked merely to count.
  const wanted = gate.isOpen ? Math.max(end, searchLimits.countedMax) : end
  const ids = all?.ids ?? (await firstReadable(index, asked, wanted))
  const items = ids.slice(offset, end).flatMap((id) => {
    const fields = index.directory.find(id) && (index.text.fieldsOf(id) as ListedFields | undefined)
    return fields === undefined ? [] : { id, fields, snippets: index.text.snippetsOf(id, query) }
  })
  return { items, total: all?.total ?? ids.length, isTotalExact: index.isComplete && (readsAll || ids.length < wanted) }
}

async function firstReadable(index: SearchIndex, asked: Asked, wanted: number): Promise<string[]> {
  const { principal, gate, scheduler, query } = asked
  const options = { ...asked, directory: index.directory, known: () => 'none' as const }
  const found: string[] = []
  const checked = new Set<string>()
  for (let count = wanted; ; count *= GROWTH) {
    const { ids, total } = refusing(() => index.text.find(query, count))
    const fresh = ids.filter((id) => !checked.has(id))
    for (let at = 0; at < fresh.length && found.length < wanted;) {
      if (checked.size > 0) await new Promise<void>((resolve) => scheduler.soon(resolve))
      const next = fresh.slice(at, at + (gate.isOpen ? AT_ONCE : wanted - found.length))
      for (const { id, role } of await readable(principal, next, options)) if (role !== 'none') found.push(id)
      for (const id of next) checked.add(id)
      at += next.length
    }
    if (found.length >= wanted || count >= total) return found.slice(0, wanted)
  }
}
