/** Endpoints that let external programs transfer deltas between nodes. */
import { z } from '@hono/zod-openapi'
import { addJsonEndpoint, headerText } from '@joinery/http'
import type { Clearing } from '../deltas/consumers.ts'
import { catalogLoaded } from '../internals.ts'
import type { CatalogEndpoints } from './endpoints.ts'
import { clock, micros, pageQuery, shownMetadata, tag } from './schemas.ts'

const common = { change: z.string(), key: z.string(), clock, bytes: z.string().openapi({ format: 'byte' }) }
const stamped = { ...common, timestamp: micros, node: z.string() }
const shownDelta = z
  .discriminatedUnion('type', [
    z.strictObject({
      ...stamped,
      type: z.literal('orset'),
      tags: z.strictObject({ added: z.array(tag), removed: z.array(tag) }),
    }),
    z.strictObject({
      ...stamped,
      type: z.literal('lww'),
      fields: z.record(z.string(), z.strictObject({ value: z.unknown(), timestamp: micros, node: z.string(), tag })),
      removed: z.record(z.string(), z.array(tag)),
    }),
    z.strictObject({
      ...common,
      type: z.literal('state'),
      entries: z.strictObject({
        snapshots: z.record(z.string(), shownMetadata),
        images: z.record(z.string(), shownMetadata),
      }),
    }),
  ])
  .openapi('Delta')

const deltaPage = z
  .strictObject({
    deltas: z.array(shownDelta),
    version: z.number().int().openapi({ description: 'Acknowledges these deltas and those of the previous pages.' }),
    cursor: z.string().optional(),
  })
  .openapi('DeltaPage')

const applied = z
  .strictObject({ applied: z.number().int(), stale: z.number().int(), waiting: z.array(z.string()) })
  .openapi('Applied')

const NODE_ID_BYTES_MAX = 128

/** The name under which a caller fetches deltas. Throws `ID_INVALID`. */
function consumerOf({ header }: { readonly header: (name: string) => string | undefined }): string {
  const raw = header('x-node-id')
  return raw === undefined ? 'anonymous' : headerText(raw, { name: 'X-Node-ID', bytesMax: NODE_ID_BYTES_MAX })
}

/** Accepts any value: the catalog validates the deltas and reports more precise errors. */
const deltas = z
  .union([z.array(z.unknown()), z.looseObject({ deltas: z.array(z.unknown()) }), z.unknown()])
  .transform(deltasIn)
  .openapi({ description: 'A delta, an array of deltas, or a page as returned by GET.' })

function deltasIn(sent: unknown): readonly unknown[] {
  if (Array.isArray(sent)) return sent
  const { deltas } = (sent ?? {}) as { readonly deltas?: unknown }
  return Array.isArray(deltas) ? deltas : [sent]
}

function clearing(namesMax: number) {
  return z
    .strictObject({
      changes: z.array(z.string()).max(namesMax).optional(),
      version: z.number().int().optional(),
    })
    .refine(
      ({ changes, version }) => changes === undefined || version === undefined,
      'must not contain both "changes" and "version"',
    )
    .transform(({ changes, version }): Clearing => {
      if (changes !== undefined) return { changes }
      return version === undefined ? 'returned' : { version }
    })
    .openapi({
      description:
        'Change names or a version. Omit both to acknowledge everything returned since the last GET without a cursor.',
    })
}

export function addDeltaRoutes(to: CatalogEndpoints): void {
  const { catalog } = to
  const { deltasPageMax, deltasPageDefault, clearListMax } = catalog.limits
  addJsonEndpoint(to, 'GET /crdt/delta', {
    operationId: 'fetchDeltas',
    summary: 'Fetch unacknowledged deltas',
    description:
      'Returns the deltas that the consumer named by `X-Node-ID` has not acknowledged, page by page. Each change comes after the changes that it depends on.',
    // Fetching decides what the consumer's next acknowledgement covers.
    access: 'write',
    query: pageQuery(deltasPageMax, deltasPageDefault),
    returns: deltaPage,
    errors: ['CATALOG_CURSOR_INVALID', 'PLACEMENT_ELSEWHERE'],
    async handle(input) {
      await catalogLoaded(catalog)
      return catalog.deltas(consumerOf(input), input.query)
    },
  })
  addJsonEndpoint(to, 'POST /crdt/delta', {
    operationId: 'applyDeltas',
    summary: 'Apply deltas from another node',
    description:
      'Accepts one or more deltas, as returned by GET, in any order. Applying a delta twice has no effect. All are validated before the first is applied. `waiting` names changes that depend on a missing one: they are held only in memory, so send them again.',
    body: deltas,
    returns: applied,
    errors: [
      'CATALOG_DELTA_MALFORMED',
      'CATALOG_DELTA_MISMATCH',
      'CATALOG_DELTA_FOREIGN',
      'CATALOG_DELTA_AHEAD',
      'CATALOG_DELTA_FORKED',
      'CATALOG_DELTA_EARLY',
      'PLACEMENT_ELSEWHERE',
    ],
    handle: ({ body }) => catalog.apply(body),
  })
  addJsonEndpoint(to, 'POST /crdt/delta/clear', {
    withoutBody: {},
    operationId: 'clearDeltas',
    summary: 'Acknowledge deltas',
    description:
      'Acknowledges deltas for the consumer named by `X-Node-ID`. Send `{"changes": [...]}`, `{"version": N}`, or no body for everything returned since the last GET without a cursor. Returns the number of acknowledged changes once the acknowledgement is durable.',
    body: clearing(clearListMax),
    returns: z.strictObject({ cleared: z.number().int() }).openapi('Cleared'),
    errors: ['CATALOG_VERSION_UNKNOWN'],
    handle: async (input) => ({ cleared: await catalog.clear(consumerOf(input), input.body) }),
  })
}
