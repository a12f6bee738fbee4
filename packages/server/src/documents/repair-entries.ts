import type { NewEntry } from '@joinery/sync'
import { SERVER } from './arrivals.ts'
import { writeEntryAttributes } from './attributes.ts'
import type { Outcome } from './outcome.ts'

/** The `source` of repair changes. It matches no session, so repairs also reach the client that caused them. */
const NO_SESSION = {}

/** Appends a log entry to `outcome` for each repair. The repairs must already have been applied to its document. */
export function withRepairs<A>(outcome: Outcome<A>, repairs: readonly Uint8Array[], nowMs: number): Outcome<A> {
  if (repairs.length === 0) return outcome
  const { entries, sources } = outcome
  const attributes = writeEntryAttributes({ node: SERVER, time: new Date(nowMs).toISOString(), op: { type: 'none' } })
  return {
    ...outcome,
    entries: [...entries, ...repairs.map((change) => ({ change, attributes }))],
    ...(sources && { sources: [...sources, ...repairs.map(() => NO_SESSION)] }),
    isWhole: false,
  }
}

/** Whether an entry is a repair, or repeats a request's edits in a restored record. */
export function isRepair({ attributes }: Pick<NewEntry, 'attributes'>): boolean {
  const { op } = JSON.parse(attributes) as Parameters<typeof writeEntryAttributes>[0]
  return op.type === 'none'
}
