/** Console routes for a tenant's documents: search, values at any version, and history. */
import * as z from 'zod'
import { callerFor } from '../access/viewer.ts'
import { stateOf } from '../documents/attributes.ts'
import { ServerError } from '../errors.ts'
import { pageOf } from '../http/page-of.ts'
import type { DocumentPage, DocumentRow } from './answers.ts'
import type { ConnectionList } from './connections.ts'
import { addConsoleEndpoint, type ConsoleEndpoints } from './endpoint.ts'
import { findDocuments } from './find-documents.ts'
import { consoleLimits } from './limits.ts'
import { MeasuredDocuments } from './measured-documents.ts'
import { wholeNumber } from './parameters.ts'
import { readableValue } from './readable-value.ts'

const tenant = z.string().optional()

export function addDocumentRoutes(to: ConsoleEndpoints, connections: ConnectionList): void {
  const { service } = to.options
  const { store } = to.console
  const measured = new MeasuredDocuments(store)
  const rowsOf = async (
    tenant: string,
    states: readonly Pick<DocumentRow, 'id' | 'type' | 'version'>[],
  ): Promise<readonly DocumentRow[]> => {
    const sizes = await measured.of(states.map(({ id, version }) => ({ key: { tenant, id }, version })))
    const followers = connections.followers(tenant)
    return states.map(({ id, type, version }, i) => {
      const { bytes, changed } = sizes[i] ?? {}
      const row = { id, type, version, connections: followers.get(id) ?? 0 }
      return { ...row, ...(bytes !== undefined && { bytes }), ...(changed !== undefined && { changed }) }
    })
  }
  addConsoleEndpoint(to, 'GET documents', {
    query: z.strictObject({ tenant, q: z.string().default(''), cursor: z.string().optional() }),
    async handle({ viewer, query: { q, cursor, ...query } }): Promise<DocumentPage> {
      const caller = callerFor(viewer, query.tenant)
      const found = await pageOf(() => findDocuments(service, caller, { text: q, cursor }))
      return { ...found, documents: await rowsOf(caller.tenant, found.documents) }
    },
  })
  addConsoleEndpoint(to, 'GET state', {
    query: z.strictObject({ tenant, id: z.string() }),
    async handle({ viewer, query: { id, ...query } }): Promise<DocumentRow> {
      const caller = callerFor(viewer, query.tenant)
      const refusal = await service.live.refusal(caller, id, 'http')
      if (refusal !== undefined) throw new ServerError('PERMISSION_DENIED', refusal.message, { cause: refusal })
      const head = await store.head({ tenant: caller.tenant, id })
      if (head === undefined || head.deleted) throw new ServerError('NOT_FOUND', `there is no document "${id}"`)
      const [row] = await rowsOf(caller.tenant, [stateOf(head, service.storeId)])
      return row as DocumentRow
    },
  })
  addConsoleEndpoint(to, 'GET document', {
    query: z.strictObject({ tenant, id: z.string(), version: wholeNumber.optional() }),
    handle: ({ viewer, query: { tenant, id, version } }) =>
      readableValue((bytes) => service.get(callerFor(viewer, tenant), id, { version, bytes })),
  })
  addConsoleEndpoint(to, 'GET history', {
    query: z.strictObject({ tenant, id: z.string(), before: wholeNumber.optional() }),
    handle({ viewer, query: { id, before, ...query } }) {
      if (service.history === undefined) throw new ServerError('NOT_FOUND', 'history is not enabled on this server')
      const caller = callerFor(viewer, query.tenant)
      return service.history.read(caller, id, { before, limit: consoleLimits.consolePageMax })
    },
  })
}
