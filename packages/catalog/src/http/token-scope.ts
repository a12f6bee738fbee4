import type { ServedRequest } from '@joinery/http'
import type { EntryKey, Kind } from '../model/kinds.ts'

interface ShownEntry {
  readonly type: Kind
  readonly id: string
}

const withoutEntries = new Set(['/catalog/status', '/crdt/delta/clear', '/events'])

/** Returns what the consistency token of a response covers. Undefined means all data, which is safe for any route. */
export function scopeOf({ path, params, response }: ServedRequest): readonly EntryKey[] | undefined {
  if (withoutEntries.has(path)) return []
  const shown = 'id' in params ? [response as ShownEntry] : (response as { readonly items?: ShownEntry[] }).items
  return shown?.map(({ type, id }) => ({ kind: type, id }))
}
