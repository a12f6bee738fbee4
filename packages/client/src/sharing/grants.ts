import type { Client } from '../client/types.ts'
import { deleteGrant, putGrant, readGrants } from './grant-requests.ts'
import { targetOf } from './target.ts'
import type { DocumentOrId, Grant, GrantedRole } from './types.ts'

/** Returns the roles that a document grants. Rejects with `CLIENT_OFFLINE` or `CLIENT_REFUSED`. */
export async function listGrants(client: Client, document: DocumentOrId): Promise<readonly Grant[]> {
  const { context, id } = await targetOf(client, document)
  return readGrants(context, id)
}

/**
 * Grants a role in place of any earlier one. Rejects with `CLIENT_OFFLINE`, or with `CLIENT_REFUSED` if the caller is
 * not an owner or the server does not have the document yet.
 */
export async function grantRole(client: Client, document: DocumentOrId, who: string, role: GrantedRole): Promise<void> {
  const { context, id } = await targetOf(client, document)
  await putGrant(context, id, who, role)
}

/** Revokes a grant, if there is one. All but the last owner may revoke their own. Rejects as `grantRole` does. */
export async function revokeRole(client: Client, document: DocumentOrId, who: string): Promise<void> {
  const { context, id } = await targetOf(client, document)
  await deleteGrant(context, id, who)
}
