import type { NewEntry } from '@joinery/sync'
import { SERVER } from '../documents/arrivals.ts'
import { writeEntryAttributes } from '../documents/attributes.ts'
import type { Outcome } from '../documents/outcome.ts'

/** No session has sent a repair, so the late author gets it, too. */
const NO_SESSION = {}

/** Appends repairs that the document of an outcome has to its entries. */
export function withRepairs<A>(outcome: Outcome<A>, repairs: readonly Uint8Array[], nowMs: number): Outcome<A> {
  if (repairs.length === 0) return outcome
  const { entries, sources = [] } = outcome
  const attributes = writeEntryAttributes({ node: SERVER, time: new Date(nowMs).toISOString(), op: { type: 'none' } })
  return {
    ...outcome,
    entries: [...entries, ...repairs.map((change) => ({ change, attributes }))],
    sources: [...sources, ...repairs.map(() => NO_SESSION)],
    isWhole: false,
  }
}

/** Also the second change of a request, which takes its edits to a restored record (`since/undeleted.ts`). */
export function isRepair({ attributes }: Pick<NewEntry, 'attributes'>): boolean {
  const { op } = JSON.parse(attributes) as Parameters<typeof writeEntryAttributes>[0]
  return op.type === 'none'
}
