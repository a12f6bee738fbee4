/** Endpoints for document invitations. */
import { component } from '@joinery/http'
import { roles } from '@joinery/sync'
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import type { DocumentInvitations } from './types.ts'

const INVITATIONS = '/v1/docs/{docID}/invitations'

const [, ...offered] = roles

const DAY = 86_400
const USES_MAX = 1_000
const TOKEN_UNITS_MAX = 100

export function addInvitationRoutes(to: Endpoints, invitations: DocumentInvitations): void {
  addEndpoint(to, {
    method: 'get',
    path: INVITATIONS,
    operationId: 'listInvitations',
    query: noQuery,
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document }) => ({ status: 200, body: await invitations.list(caller, document) }),
  })
  addEndpoint(to, {
    method: 'post',
    path: INVITATIONS,
    operationId: 'createInvitation',
    secrets: ['token'],
    query: noQuery,
    body: z
      .strictObject({
        role: z.enum(offered),
        uses: z
          .number()
          .int()
          .min(1)
          .max(USES_MAX)
          .default(1)
          .meta({ description: 'How many times the invitation can be accepted.' }),
        expiresIn: z
          .number()
          .int()
          .min(1)
          .max(365 * DAY)
          .default(7 * DAY)
          .meta({ description: 'Seconds until the invitation expires.' }),
      })
      .meta(component('InvitationRequest', { example: { role: 'writer' } })),
    refusals: ['NOT_FOUND', 'GONE', 'LIMIT_EXCEEDED'],
    handle: async ({ caller, document, body }) => ({
      status: 201,
      body: await invitations.create(caller, document, body),
    }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: INVITATIONS,
    operationId: 'deleteInvitation',
    query: z.strictObject({ id: z.string().meta({ description: 'The id of the invitation.' }) }),
    refusals: ['NOT_FOUND', 'GONE'],
    handle: async ({ caller, document, query }) => ({
      status: 200,
      body: await invitations.revoke(caller, document, query.id),
    }),
  })
  addEndpoint(to, {
    method: 'post',
    path: '/v1/docs/{docID}/access',
    operationId: 'acceptInvitation',
    query: noQuery,
    body: z
      .strictObject({ invitation: z.string().min(1).max(TOKEN_UNITS_MAX) })
      .meta(component('AcceptRequest', { description: 'The token of the invitation.' })),
    refusals: ['LIMIT_EXCEEDED'],
    handle: async ({ caller, document, body }) => ({
      status: 200,
      body: await invitations.accept(caller, document, body.invitation),
    }),
  })
}
