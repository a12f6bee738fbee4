/** Endpoints that look up, sign out and erase a person. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageOf } from '../../http/page-of.ts'
import { pageLimit } from '../../http/schemas/requests.ts'
import type { People } from './people.ts'
import { erasureReceipt, personAnswer, signedOut } from './people-schemas.ts'

const PERSON = '/v1/people/{who}'

export function addPeopleRoutes(to: Endpoints, people: People): void {
  const cursor = z.string().optional()
  addEndpoint(to, {
    method: 'get',
    path: PERSON,
    operationId: 'getPerson',
    summary: 'List the data that refers to a person, device or key',
    description:
      'For owners of all documents, and for users looking up their own data. Each page scans `limit` documents that the caller may read, and returns those that refer to the person.',
    query: z.strictObject({ cursor, limit: pageLimit(to.options.limits) }),
    answers: { 200: { description: 'Rules and keys, and one page of documents.', schema: personAnswer } },
    refusals: ['LIMIT_EXCEEDED'],
    handle: async ({ caller, who, query }) => ({
      status: 200,
      body: await pageOf(() => people.find(caller, who, query)),
    }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: `${PERSON}/tokens`,
    operationId: 'signOutPerson',
    summary: 'Sign a person out',
    description:
      'For owners of all documents, and for users signing themselves out. Revokes all tokens issued so far, or a single token: open sessions end, and the user must sign in again.',
    query: z.strictObject({
      id: z.string().min(1).max(1024).optional().meta({ description: 'The `jti` of a single token to revoke.' }),
    }),
    answers: { 200: { description: 'Signed out.', schema: signedOut } },
    refusals: [],
    handle: async ({ caller, who, query }) => ({ status: 200, body: await people.signOut(caller, who, query.id) }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: PERSON,
    operationId: 'erasePerson',
    summary: 'Erase references to a person, device or key',
    description:
      'For owners of all documents. Removes their roles, rules and keys, and compacts document histories that refer to them. Their changes are kept. If the response has a `cursor`, repeat the request with it.',
    query: z.strictObject({ cursor }),
    answers: { 200: { description: 'What was erased, and what remains.', schema: erasureReceipt } },
    refusals: ['PRECONDITION_FAILED'],
    handle: async ({ caller, who, query }) => ({
      status: 200,
      body: await pageOf(() => people.erase(caller, who, query.cursor)),
    }),
  })
}
