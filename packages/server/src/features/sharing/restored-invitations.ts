/** Handles invitations after a restore, which can revive those that were used or withdrawn since the backup. */
import { readHeads } from '@joinery/storage/archive'
import type { Store } from '@joinery/sync'
import { documentAttributes, invitationsOf, listingOf, writeDocumentAttributes } from '../../documents/attributes.ts'
import { describe } from '../../documents/describe.ts'
import { labelOf } from '../../documents/document-name.ts'

/** Counts unexpired invitations, and optionally withdraws every invitation. No server may have the store open. */
export async function restoredInvitations(
  store: Store,
  { nowMs, withdraw }: { readonly nowMs: number; readonly withdraw: boolean },
): Promise<number> {
  let count = 0
  for await (const head of readHeads(store, {})) {
    // Search the string before parsing it, because node and catalog stores use other attribute formats.
    if (head.deleted || !head.attributes.includes('"invitations":[{')) continue
    count += invitationsOf(head).filter(({ expiresAt }) => Date.parse(expiresAt) > nowMs).length
    if (!withdraw) continue
    const attributes = writeDocumentAttributes({ ...documentAttributes(head), invitations: [] }, listingOf(head))
    if (!(await describe(store, { ...head, attributes }))) {
      throw new Error(`the invitations of ${labelOf(head.key)} could not be withdrawn`)
    }
  }
  return count
}
