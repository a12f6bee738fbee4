/** Warns that a restore also rolls back permissions, invitations and deletions. */

function invitationsNote(count: number, areWithdrawn: boolean): string {
  if (count === 0) return ''
  if (areWithdrawn) return `Pending invitations withdrawn: ${count}.\n`
  return `Pending invitations restored: ${count}. Any that were used or withdrawn since the backup are valid again.
Withdraw them again, or restore into an empty store with --withdraw-invitations to withdraw them all.
`
}

export function restoreWarning(invitations: number, areWithdrawn: boolean, hasAuditLog = true): string {
  return `${invitationsNote(invitations, areWithdrawn)}Permissions are now as of the backup. Before users connect, redo any later changes:
  roles and rules that were removed or added, keys that were revoked or created, sign-outs, erasures
  and deletions of documents.${hasAuditLog ? ' The audit log has all of these except the deletions.' : ''}
If repeating a deletion returns 404, PUT an empty document under the id and DELETE it, or a device may bring it back.
The server has lost its share of each bounded counter, so over HTTP you can decrement a counter only by what you add
from now on. To use the whole value again, continue in a new field.
When a device re-uploads a document in which a role may have been revoked, the document is closed until an owner
confirms its roles. See joinery access closed and joinery access reopen.
`
}
