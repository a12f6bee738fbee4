/** The endpoints with which an operator shards a cluster or catalog, and what other endpoints say about shards. */
import * as z from 'zod'
import type { Endpoints } from '../endpoint.ts'
import { addJsonEndpoint } from '../json-endpoint.ts'
import type { Tell } from '../news-stream.ts'
import { flag } from '../schemas.ts'
import type { ShardingErrorCode } from './errors.ts'

const names = z.array(z.string())

/** The property of a response that lacks some shards. */
export const incompleteField: { readonly incomplete: z.ZodType } = {
  incomplete: z
    .strictObject({ shards: z.number().int(), nodes: names, isLost: z.literal(true).optional() })
    .optional()
    .meta({ description: 'Present if shards are missing: their number, and the nodes that have or had them.' }),
}

/** Sends `reset`, and `incomplete` if the events of some shards are missing until the next one. */
export function sendReset(send: Tell, incomplete: object | undefined): void {
  send('reset', {})
  if (incomplete !== undefined) send('incomplete', incomplete)
}

const rule = z.strictObject({
  copies: z.number().int().exactOptional(),
  regions: names.exactOptional(),
  nodes: names.exactOptional(),
  lazy: z.boolean().exactOptional(),
})

function changeSchema(hasRegions: boolean) {
  const regional = rule.extend({ ownRegion: z.boolean().exactOptional() })
  return z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('place'), rule: hasRegions ? regional : rule }),
    z.strictObject({ kind: z.literal('unplace') }),
    z.strictObject({ kind: z.enum(['retire', 'declare']), node: z.string(), acceptLoss: z.boolean().exactOptional() }),
  ])
}

type Change =
  | { readonly kind: 'place'; readonly rule: { copies?: number; regions?: string[]; nodes?: string[]; lazy?: boolean } }
  | { readonly kind: 'unplace' }
  | { readonly kind: 'retire' | 'declare'; readonly node: string }

/** Matches `Sharding` of the node package. */
interface Sharding {
  status(): object | undefined
  plan(change: Change): Promise<object>
  change(change: Change): Promise<object>
}

export function addShardingRoutes<Code extends string>(
  to: Endpoints<Code | ShardingErrorCode>,
  path: string,
  sharding: () => Sharding,
  { hasRegions = false }: { readonly hasRegions?: boolean } = {},
): void {
  addJsonEndpoint(to, `GET ${path}`, {
    operationId: 'getPlacement',
    summary: 'Get the placement',
    description: 'The rule, the nodes and their handovers. `placement` is absent if there has never been a rule.',
    returns: z.object({ placement: z.looseObject({}).optional() }),
    errors: ['PLACEMENT_INVALID'],
    handle: () => ({ placement: sharding().status() }),
  })
  addJsonEndpoint(to, `POST ${path}`, {
    operationId: 'changePlacement',
    summary: 'Change which nodes store which shards',
    description: 'Returns what the change moves. With `dryRun=1`, nothing is changed.',
    query: z.strictObject({ dryRun: flag }),
    body: changeSchema(hasRegions),
    returns: z.object({ moves: z.array(z.looseObject({})), warnings: names }),
    errors: ['PLACEMENT_INVALID'],
    handle: ({ query, body }) => (query.dryRun ? sharding().plan(body) : sharding().change(body)),
  })
}
