/** Endpoints for identities and key logs. */
import * as z from 'zod'
import { addEndpoint, type Endpoints } from '../../http/endpoint.ts'
import { noQuery } from '../../http/schemas/requests.ts'
import { stateShape } from '../../http/schemas/shapes.ts'
import type { Identities, KeyLogs } from './types.ts'

const IDENTITY = '/v1/identities/{who}'

const entries = z.array(z.string())
const identityLength = z.strictObject({ length: z.number().int(), storeId: z.string() })
const from = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a non-negative integer')
  .transform(Number)
  .optional()
  .meta({ type: 'integer', minimum: 0, description: 'The index of the first entry to return. Defaults to 0.' })

export function addIdentityRoutes(to: Endpoints, identities: Identities): void {
  const { service } = to.options
  addEndpoint(to, {
    method: 'get',
    path: IDENTITY,
    operationId: 'readIdentity',
    summary: 'Read the public keys of a person',
    description: 'For everybody in the tenant. `who` is `user:ID` or `node:NAME`. An unknown person has no entries.',
    query: z.strictObject({ from }),
    answers: {
      200: { description: 'The entries and their total number.', schema: identityLength.extend({ entries }) },
    },
    refusals: [],
    async handle({ caller, who, query }) {
      const all = await identities.read(caller, who)
      return { status: 200, body: { length: all.length, entries: all.slice(query.from), storeId: service.storeId } }
    },
  })
  addEndpoint(to, {
    method: 'post',
    path: IDENTITY,
    operationId: 'appendToIdentity',
    summary: 'Append to the public keys of a person',
    description: 'For that person, and for keys that act for the whole tenant. `at` must be the current length.',
    query: noQuery,
    body: z.strictObject({ at: z.number().int().min(0), entries }),
    answers: { 200: { description: 'Stored durably.', schema: identityLength } },
    refusals: ['PRECONDITION_FAILED', 'LIMIT_EXCEEDED'],
    handle: async ({ caller, who, body }) => ({
      status: 200,
      body: { length: await identities.append(caller, who, body), storeId: service.storeId },
    }),
  })
}

export function addKeyLogRoute(to: Endpoints, keyLogs: KeyLogs): void {
  addEndpoint(to, {
    method: 'post',
    path: '/v1/docs/{docID}/keys',
    operationId: 'appendToKeyLog',
    summary: 'Append to the key log of an encrypted document',
    description:
      'For owners. `previous` is the hash of the last entry, or empty for an empty log. The request is refused if the log has more entries than `seen`. Idempotent.',
    query: noQuery,
    body: z.strictObject({
      previous: z.string().regex(/^([\w-]{43})?$/, 'must be empty or 43 base64url characters'),
      hash: z.string().regex(/^[\w-]{43}$/, 'must be 43 base64url characters'),
      entry: z.string(),
      seen: z.number().int().min(0).optional(),
    }),
    answers: { 200: { description: 'Stored durably.', schema: stateShape } },
    refusals: ['NOT_FOUND', 'GONE', 'TYPE_MISMATCH', 'PRECONDITION_FAILED', 'VALUE_INVALID', 'LIMIT_EXCEEDED'],
    handle: async ({ caller, document, body }) => ({ status: 200, body: await keyLogs.append(caller, document, body) }),
  })
}
