/** The endpoints that write, compare and remove many records at once. */
import { z } from '@hono/zod-openapi'
import { addJsonEndpoint, editOptions, writeQuery } from '@joinery/http'
import { compareRecords } from '../inventory/compare.ts'
import { type ClusterRecord, type RecordKey, recordKinds } from '../inventory/records.ts'
import { removeRecords, writeRecords } from '../inventory/write.ts'
import { type ClusterEndpoints, gathered, vmReadErrors, vmWriteErrors, writeErrors } from './endpoints.ts'
import { done, json, writtenFields } from './schemas.ts'

const text = z.string().optional()
const key = z.strictObject({ kind: z.enum(recordKinds).optional(), id: z.string() })
const machine = key.extend({
  kind: z.literal('vm').optional(),
  ...writtenFields,
  nodeId: text.nullable().openapi({ description: 'The assigned node; null ends the assignment.' }),
  region: text.nullable().openapi({ description: 'In a machine, only registers an unknown node.' }),
  createdAt: text,
  updatedAt: text.nullable().openapi({ description: 'Ignored.' }),
  complete: z.boolean().nullish().openapi({ description: 'Whether omitted fields are cleared.' }),
})
const record = machine.extend({ ...key.shape, endpoint: text, value: z.number().int().optional() })

const written = z.strictObject({ written: z.number().int() }).openapi('Written')
const differences = z
  .strictObject({
    same: z.number().int(),
    differences: z.array(
      key.extend({
        field: text.openapi({ description: 'Absent if the whole record is missing.' }),
        theirs: json.optional(),
        ours: json.optional(),
      }),
    ),
  })
  .openapi('Differences')

const VALIDATED =
  'All records are validated before any is written. Records with the same id are merged in the order given.'

export function addInventoryRoutes(to: ClusterEndpoints): void {
  const { cluster } = to
  const batchOf = <T>(item: z.ZodType) => z.array(item as z.ZodType<T>).max(cluster.limits.batchMax)
  const [vms, records] = [batchOf<ClusterRecord>(machine), batchOf<ClusterRecord>(record)]
  const write = { query: writeQuery, returns: written, errors: vmWriteErrors }
  addJsonEndpoint(to, 'POST /v1/vms', {
    ...write,
    operationId: 'updateVms',
    summary: 'Create or update many virtual machines',
    description: VALIDATED,
    body: z.strictObject({ vms }),
    handle: async ({ body, query, ...input }) => ({
      written: await writeRecords(gathered(to, input), body.vms, editOptions(query)),
    }),
  })
  addJsonEndpoint(to, 'POST /v1/inventory', {
    ...write,
    operationId: 'writeInventory',
    summary: 'Create or update records of any kind',
    description: VALIDATED,
    body: z.strictObject({ records }),
    handle: async ({ body, query, ...input }) => ({
      written: await writeRecords(gathered(to, input), body.records, editOptions(query)),
    }),
  })
  addJsonEndpoint(to, 'POST /v1/inventory/remove', {
    ...write,
    operationId: 'removeInventory',
    summary: 'Remove records of any kind',
    description: 'Records that do not exist are ignored. Also removes those whose id cannot be in a URL, such as `.`.',
    body: z.strictObject({ records: batchOf<RecordKey>(key) }),
    returns: done,
    handle: ({ body, query, ...input }) =>
      removeRecords(gathered(to, input), body.records, editOptions(query)).then(() => ({})),
  })
  addJsonEndpoint(to, 'POST /v1/inventory/compare', {
    operationId: 'compareInventory',
    summary: 'Compare the inventory of another system with the cluster',
    description: 'Read-only. Only the fields present in a record are compared, unless it is `complete`.',
    access: 'read',
    body: z.strictObject({ vms, records: records.optional() }),
    returns: differences,
    errors: [...writeErrors, ...vmReadErrors],
    handle: ({ body, ...input }) => compareRecords(gathered(to, input), [...body.vms, ...(body.records ?? [])]),
  })
}
