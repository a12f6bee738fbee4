/** Tells the operator what has become of keys, roles, invitations and deletions in a restored store. */
import type { RestoredAccess } from '@joinery/server/internal'
import { printable } from '../process/printable.ts'

export const LOST_COUNTERS = `The server has lost its share of each bounded counter, so over HTTP you can decrement a counter only by what you add
from now on. To use the whole value again, continue in a new field.
`

const AS_OF_BACKUP = `Keys, roles, invitations and deleted documents are as of the backup. Repeat any later revocations and deletions
before people connect.
`

export function accessReport(access: RestoredAccess): string {
  if (access.type === 'as-of-backup') return AS_OF_BACKUP
  if (access.type === 'replayed') {
    const { documents, settings, deletions } = access.replayed
    const undelete =
      deletions > 0 ? 'To get a deleted document back, restore into another store with --as-of-backup.\n' : ''
    return `Replayed the access log. Documents with newer roles: ${documents}. Keys, rule lists and sign-outs: ${settings}. Deletions: ${deletions}.
${undelete}`
  }
  const { documents, invitations, keys, rules } = access.closed
  return `Access may have been revoked since the backup, and ${printable(access.reason)}. Everybody is signed out.
  Documents closed: ${documents}. Invitations withdrawn: ${invitations}. API keys revoked: ${keys}. Rules for owners of all documents removed: ${rules}.
Create a key, correct the rules, repeat later deletions, and confirm the roles with joinery access reopen.
`
}

const RESTORE_AGAIN = `Or restore into an empty store again: with --access-log if you have the log, or --as-of-backup if nothing was revoked.
`

export const restoreReport = (access: RestoredAccess): string =>
  accessReport(access) + (access.type === 'closed' ? RESTORE_AGAIN : '') + LOST_COUNTERS
