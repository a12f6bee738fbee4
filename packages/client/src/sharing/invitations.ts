import { ClientError } from '@joinery/http-client/common'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { Document } from '../document/documents.ts'
import { documentPath } from '../requests/document-path.ts'
import { request } from '../requests/request.ts'
import { DocumentWatch } from '../up-to-date/watch.ts'
import { targetOf } from './target.ts'
import type { DocumentOrId, Grant, Invitation, InvitationOptions, NewInvitation } from './types.ts'

type WireInvitation = Omit<Invitation, 'expiresAtMs'> & { readonly expiresAt: string }

const invitationsPath = (id: string): string => `${documentPath(id)}/invitations`

/** Creates an invitation, whose token grants a role. Fails with the same errors as `grantRole`. */
export async function createInvitation(
  client: Client,
  document: DocumentOrId,
  { expiresInMs, ...options }: InvitationOptions,
): Promise<NewInvitation> {
  const { context, id } = await targetOf(client, document)
  // Unknown options are sent too, so that the server refuses a misspelled limit.
  const body = { ...options, ...(expiresInMs !== undefined && { expiresIn: Math.ceil(expiresInMs / 1000) }) }
  type Answer = { readonly invitation: WireInvitation; readonly token: string }
  const { invitation, token } = await request<Answer>(context, 'POST', invitationsPath(id), body)
  return { ...fromWire(invitation), token }
}

/** Returns the open invitations of a document, without their tokens. Rejects as `grantRole` does. */
export async function listInvitations(client: Client, document: DocumentOrId): Promise<readonly Invitation[]> {
  const { context, id } = await targetOf(client, document)
  type Answer = { readonly invitations: readonly WireInvitation[] }
  const { invitations } = await request<Answer>(context, 'GET', invitationsPath(id))
  return invitations.map(fromWire)
}

/** Revokes an invitation. Roles that it has already granted remain. Rejects as `grantRole` does. */
export async function revokeInvitation(client: Client, document: DocumentOrId, invitationId: string): Promise<void> {
  const { context, id } = await targetOf(client, document)
  await request(context, 'DELETE', `${invitationsPath(id)}?id=${encodeURIComponent(invitationId)}`)
}

/**
 * Accepts an invitation, and returns the caller's grant. A caller with a stronger role keeps it. Rejects with
 * `CLIENT_OFFLINE`, or with `CLIENT_REFUSED` if the invitation is used up, expired or revoked.
 */
export async function acceptInvitation(client: Client, document: DocumentOrId, token: string): Promise<Grant> {
  const { context, id } = await targetOf(client, document)
  const { who, role } = await request<Grant>(context, 'POST', `${documentPath(id)}/access`, { invitation: token })
  const refused = [...partsOf(client).documents.living].filter((each) => each.id === id && isShutOut(each))
  await Promise.all(refused.map(readmitted))
  return { who, role }
}

const isShutOut = ({ access, isClosed }: Document): boolean => access.role === 'none' && !isClosed

/** Subscribes again, and waits for the outcome. If the server still refuses, the document's status says so. */
async function readmitted(document: Document): Promise<void> {
  const watch = new DocumentWatch(document, undefined)
  try {
    await document.replica.retry()
    await watch.until(
      () => document.status.connection === 'offline' || (document.replica.isLive && !isShutOut(document)),
    )
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
  } finally {
    watch.stop()
  }
}

function fromWire({ id, role, uses, expiresAt, by }: WireInvitation): Invitation {
  return { id, role, uses, expiresAtMs: Date.parse(expiresAt), ...(by !== undefined && { by }) }
}
