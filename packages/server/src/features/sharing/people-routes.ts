/** Endpoints that look up, sign out and erase a person. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { pageOf } from '../../http/page-of.ts'
import { pageLimit } from '../../http/schemas/requests.ts'
import type { People } from './people.ts'

const PERSON = '/v1/people/{who}'

export function addPeopleRoutes(to: Endpoints, people: People): void {
  const cursor = z.string().optional()
  addEndpoint(to, {
    method: 'get',
    path: PERSON,
    operationId: 'getPerson',
    query: z.strictObject({ cursor, limit: pageLimit(to.options.limits) }),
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
    query: z.strictObject({
      id: z.string().min(1).max(1024).optional().meta({ description: 'The `jti` of a single token to revoke.' }),
    }),
    refusals: [],
    handle: async ({ caller, who, query }) => ({ status: 200, body: await people.signOut(caller, who, query.id) }),
  })
  addEndpoint(to, {
    method: 'delete',
    path: PERSON,
    operationId: 'erasePerson',
    query: z.strictObject({ cursor }),
    refusals: ['PRECONDITION_FAILED'],
    handle: async ({ caller, who, query }) => ({
      status: 200,
      body: await pageOf(() => people.erase(caller, who, query.cursor)),
    }),
  })
}
