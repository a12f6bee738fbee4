/** What `/openapi.json` says about the endpoints for grants, invitations, rules and people. */
import type { EndpointDocsById } from '../../http/endpoint.ts'
import { erasureReceipt, personAnswer, signedOut } from './people-schemas.ts'

const currentRules = { 200: { description: 'The current rules.', schema: 'ruleList' } } as const

export const sharingDocs: EndpointDocsById = {
  listGrants: {
    summary: 'List the roles that a document grants',
    description: 'Tenant rules and the roles of keys and tokens may give additional access.',
    answers: { 200: { description: 'The grants of the document.', schema: 'grantsAnswer' } },
  },
  getGrant: {
    summary: 'Read the role that a document grants somebody',
    description: 'Returns `none` if the document grants them no role.',
    answers: { 200: { description: 'The role.', schema: 'grantAnswer' } },
  },
  putGrant: {
    summary: 'Grant somebody a role',
    description:
      'For owners. Replaces any role that the document granted them before. The grant is ordered with the changes to the document: after the response, only changes that the new role allows are accepted.',
    answers: { 200: { description: 'Granted; the version is that of the grant.', schema: 'grantAnswer' } },
  },
  deleteGrant: {
    summary: 'Revoke a role',
    description:
      'For owners, and for callers giving up their own role. After the response, changes that require the role are refused.',
    answers: { 200: { description: 'Revoked; the version is that of this change.', schema: 'grantAnswer' } },
  },
  listInvitations: {
    summary: 'List the open invitations of a document',
    description: 'For owners. The tokens are not stored, so they are not shown.',
    answers: { 200: { description: 'The invitations that can still be accepted.', schema: 'invitationList' } },
  },
  createInvitation: {
    summary: 'Invite people to a document',
    description: 'For owners. Put the token in the fragment (after `#`) of a link to your app, to keep it out of logs.',
    answers: { 201: { description: 'The invitation, with its token.', schema: 'newInvitation' } },
  },
  deleteInvitation: {
    summary: 'Revoke an invitation',
    description: 'For owners. Users who have already accepted the invitation keep their roles.',
    answers: { 200: { description: 'The invitation was revoked.', schema: 'documentState' } },
  },
  acceptInvitation: {
    summary: 'Accept an invitation',
    description: 'Grants the caller the role that the invitation offers. A caller with a higher role keeps it.',
    answers: { 200: { description: 'The role of the caller.', schema: 'grantAnswer' } },
  },
  listRules: {
    summary: 'List the rules of the tenant',
    description: 'For owners of all documents.',
    answers: currentRules,
  },
  putRule: {
    summary: 'Add a rule, or replace the one for the same documents and people',
    description:
      'Once a tenant has had a rule, only those whom a rule, key or token makes writers can create documents. After the response, requests that the rules forbid are refused.',
    answers: currentRules,
  },
  deleteRule: {
    summary: 'Remove a rule',
    description: 'After the last rule is removed, only grants and the roles of keys and tokens give access.',
    answers: currentRules,
  },
  listClosedDocuments: {
    summary: 'List the documents that were closed when a device recovered them after a restore',
    description: 'For owners of all documents. Follow `cursor` to the end, even after an empty page.',
    answers: { 200: { description: 'The documents with their remaining and suspended roles.', schema: 'closedList' } },
  },
  explainAccess: {
    summary: 'Explain whether an action is allowed, and why',
    description:
      '`who` defaults to the caller. Owners may ask about others; the roles of their keys and tokens are ignored.',
    answers: { 200: { description: 'The answer.', schema: 'explanation' } },
  },
  getPerson: {
    summary: 'List the data that refers to a person, device or key',
    description:
      'For owners of all documents, and for users looking up their own data. Each page scans `limit` documents that the caller may read, and returns those that refer to the person.',
    answers: { 200: { description: 'Rules and keys, and one page of documents.', schema: personAnswer } },
  },
  signOutPerson: {
    summary: 'Sign a person out',
    description:
      'For owners of all documents, and for users signing themselves out. Revokes all tokens issued so far, or a single token: open sessions end, and the user must sign in again.',
    answers: { 200: { description: 'Signed out.', schema: signedOut } },
  },
  erasePerson: {
    summary: 'Erase references to a person, device or key',
    description:
      'For owners of all documents. Removes their roles, rules and keys, and replaces their name in the document histories that refer to them. Their changes are kept. If the response has a `cursor`, repeat the request with it.',
    answers: { 200: { description: 'What was erased, and what remains.', schema: erasureReceipt } },
  },
}
