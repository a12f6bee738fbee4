/**
 * Roles and invitations. Each function sends one request with the client's URL and credentials.
 *
 *     await grantRole(client, 'plan', 'user:ben', 'writer')
 *     const { token } = await createInvitation(client, 'plan', { role: 'reader' })
 */
export { grantRole, listGrants, revokeRole } from './sharing/grants.ts'
export { acceptInvitation, createInvitation, listInvitations, revokeInvitation } from './sharing/invitations.ts'
export type { DocumentOrId, Grant, GrantedRole, Invitation, InvitationOptions, NewInvitation } from './sharing/types.ts'
