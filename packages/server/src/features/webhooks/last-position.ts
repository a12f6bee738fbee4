/** Finds positions in a tenant's log. */
import type { LogEntry, Store } from '@joinery/sync'
import { loggedOperation } from '../../documents/attributes.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'

type Log = Pick<Store, 'tenantLog'>

/** Returns the position of the last entry, using O(log n) reads. */
export function lastPosition(store: Log, tenant: string): Promise<number> {
  return lastWhere(store, tenant, () => true)
}

const SCAN_ENTRIES = 200

/**
 * Returns a position before every change stored at or after `timeMs`. Imported changes keep their old times, which can
 * mislead a binary search, so the log since the webhook was created is also scanned entry by entry.
 */
export async function positionBefore(
  store: Log,
  { tenant, after }: { readonly tenant: string; readonly after: number },
  timeMs: number,
): Promise<number> {
  const isEarlier = (entry: LogEntry): boolean => Date.parse(loggedOperation(entry).time) < timeMs
  const guess = await lastWhere(store, tenant, isEarlier)
  for (let position = after; position < guess; await yieldToEventLoop()) {
    const entries = await store.tenantLog(tenant, { after: position, limit: SCAN_ENTRIES })
    const first = entries.find((entry) => !isEarlier(entry))
    if (first !== undefined) return Math.min(guess, first.position - 1)
    position = entries.at(-1)?.position ?? guess
  }
  return guess
}

/** Binary-searches for the last entry that satisfies `isTrue`, which must also hold for all earlier entries. */
async function lastWhere(store: Log, tenant: string, isTrue: (entry: LogEntry) => boolean): Promise<number> {
  const nextAfter = async (after: number): Promise<number | undefined> => {
    const [entry] = await store.tenantLog(tenant, { after, limit: 1 })
    return entry !== undefined && isTrue(entry) ? entry.position : undefined
  }
  // Invariant: the entry at `last` matches (unless `last` is 0), and no entry after `end` does.
  let [last, end] = [0, Number.POSITIVE_INFINITY]
  for (let step = 1; end === Number.POSITIVE_INFINITY; step *= 2) {
    const next = await nextAfter(last + step)
    if (next === undefined) end = last + step
    else last = next
  }
  while (last < end) {
    const middle = Math.floor((last + end) / 2)
    const next = await nextAfter(middle)
    if (next === undefined) end = middle
    else last = next
  }
  return last
}
