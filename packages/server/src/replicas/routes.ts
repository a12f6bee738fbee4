/** Adds the server's document routes to the single-tenant API of a node. */
import { type Api, addEndpoint, conditionsOf, type EndpointInput, type Endpoints } from '@joinery/http'
import { isTagged } from '../entity-tag.ts'
import { acceptedBy } from '../http/accepted.ts'
import { checkBody } from '../http/check-body.ts'
import { answersOf } from '../http/describe.ts'
import type { DocumentEndpoint, DocumentInput, DocumentRoutes } from '../http/routes/document-routes.ts'
import { addDocumentRoutes } from '../http/routes/documents.ts'
import { addEventRoutes } from '../http/routes/events.ts'
import { addOperationRoute, describeOperations } from '../http/routes/operations.ts'
import { addRichTextRoute } from '../http/routes/rich-text.ts'
import { defaultServerLimits as limits } from '../limits.ts'
import { refusalOf, replicaErrors } from './refusals.ts'
import type { ReplicaHost } from './replica-host.ts'
import { type ReplicaClocks, ReplicaService } from './replica-service.ts'

export interface ReplicaRoutesOptions extends ReplicaClocks {
  /** The name of the node. */
  readonly node: string
  /** Returns the documents for one request, which may have a consistency token. Throws to refuse the request. */
  readonly hostFor: (tokenContext: object | undefined) => ReplicaHost
}

/** What an API with these routes must declare. */
export const replicaApi: Required<Pick<Api<string>, 'headers' | 'isTagged'>> = {
  headers: ['Accept'],
  isTagged,
}

const docID = { name: 'the document id', bytesMax: limits.documentIdBytesMax, about: 'The name, percent-encoded.' }

export function addReplicaRoutes(api: Endpoints<never>, options: ReplicaRoutesOptions): void {
  const to = { ...api, table: { ...api.table, ...replicaErrors }, parameters: { docID } }
  const routes: DocumentRoutes = {
    limits,
    mountPath: '',
    scheduler: options.scheduler,
    load: to.load,
    add: (endpoint) => add(to, endpoint, options),
    // The keys of a node do not change while it runs.
    hold: () => () => {},
  }
  describeOperations(to.app)
  for (const addRoutes of [addDocumentRoutes, addOperationRoute, addRichTextRoute, addEventRoutes]) addRoutes(routes)
}

function add<Query, Body>(
  to: Endpoints<string>,
  endpoint: DocumentEndpoint<Query, Body>,
  options: ReplicaRoutesOptions,
): void {
  const { body: schema } = endpoint
  addEndpoint<Query, Body, string>(to, {
    ...endpoint,
    answers: answersOf(endpoint),
    refusals: [...endpoint.refusals, 'PLACEMENT_NO_OWNER', 'PLACEMENT_UNCONFIRMED'],
    ...(schema && { parse: (bytes: Uint8Array) => checkBody(bytes, schema, limits) }),
    async handle(input) {
      try {
        const service = new ReplicaService(options.hostFor(input.tokenContext), options)
        const { status, body = {}, headers = {} } = await endpoint.handle(inputOf(input, options.node), service)
        return status === 304 ? { status: 200, isNotModified: true, body, headers } : { status, body, headers }
      } catch (error) {
        throw refusalOf(error)
      }
    },
  })
}

function inputOf<Query, Body>(input: EndpointInput<Query, Body>, node: string): DocumentInput<Query, Body> {
  const { params, header } = input
  return {
    ...input,
    caller: { tenant: '', node },
    document: params.docID ?? '',
    idempotency: undefined,
    conditions: conditionsOf(header),
    accepted: acceptedBy(header('accept')),
    lastEventId: header('last-event-id'),
  }
}
