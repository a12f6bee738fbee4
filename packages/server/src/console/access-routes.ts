/** Console routes for tenants, API keys and access rules. */
import { isUsableText } from '@joinery/http'
import { roles } from '@joinery/sync'
import * as z from 'zod'
import type { KeyRecord } from '../access/key-record.ts'
import { callerFor, type Viewer } from '../access/viewer.ts'
import { callerOfEntry } from '../audit/audit.ts'
import { ServerError } from '../errors.ts'
import { rule, who } from '../features/sharing/rule-schemas.ts'
import type { TenantAccess } from '../features/sharing/types.ts'
import { pattern } from '../http/schemas/requests.ts'
import type { KeyOptions, NewKey } from '../keys.ts'
import type { KeyPage, TenantsAnswer } from './answers.ts'
import type { ConnectionList } from './connections.ts'
import { addConsoleEndpoint, type ConsoleEndpoints } from './endpoint.ts'
import { findTenants } from './find-tenants.ts'
import { consoleLimits } from './limits.ts'
import { isValidKey } from './valid-key.ts'

const tenant = z.string().optional()

export function addAccessRoutes(to: ConsoleEndpoints, connections: ConnectionList): void {
  addTenants(to, connections)
  addKeys(to)
  if (to.options.service.rules !== undefined) addRules(to, to.options.service.rules)
}

function addTenants(to: ConsoleEndpoints, connections: ConnectionList): void {
  const { store } = to.console
  const { keys, service } = to.options
  addConsoleEndpoint(to, 'GET tenants', {
    query: z.strictObject({ q: z.string().default('') }),
    async handle({ viewer, query }): Promise<TenantsAnswer> {
      const failing = (await service.webhooks?.failingTenants()) ?? new Set()
      const nowMs = service.live.scheduler.nowMs()
      const sources = { store, keys, connections: connections.byTenant(), failing, nowMs }
      const all = await findTenants(viewer.tenant ?? query.q, sources)
      if (viewer.tenant === undefined) return all
      return { tenants: all.tenants.filter(({ name }) => name === viewer.tenant), hasMore: false }
    },
  })
}

/** Requires an operator key. The first key turns on authentication, so only the CLI may create it. */
function requireKeyManager({ tenant, key }: Viewer): void {
  if (tenant === undefined && key !== undefined) return
  throw new ServerError('PERMISSION_DENIED', 'managing API keys requires an operator key', {
    words: { title: 'You cannot manage keys here', advice: 'Run `joinery keys` on the server host.' },
  })
}

function addKeys(to: ConsoleEndpoints): void {
  const { keys, limits, service } = to.options
  const nowMs = (): number => service.live.scheduler.nowMs()
  addConsoleEndpoint(to, 'GET keys', {
    query: z.strictObject({ tenant, q: z.string().default('') }),
    handle({ viewer, query: { q, ...query } }): KeyPage {
      requireKeyManager(viewer)
      const isWanted = ({ id, name, node = '' }: KeyRecord): boolean =>
        [id, name, node].some((text) => text.toLowerCase().includes(q.toLowerCase()))
      // Operator keys belong to no tenant.
      const found = keys.list(query.tenant ?? '').filter(isWanted)
      const isValid = (key: KeyRecord): boolean => isValidKey(key, nowMs())
      const newest = found.toReversed()
      const sorted = [...newest.filter(isValid), ...newest.filter((key) => !isValid(key))]
      return { keys: sorted.slice(0, consoleLimits.consolePageMax), total: sorted.length }
    },
  })
  const name = (bytesMax: number): z.ZodType<string> =>
    z.string().refine((text) => isUsableText(text, bytesMax), `must be 1 to ${bytesMax} bytes of printable text`)
  const newKey: z.ZodType<KeyOptions> = z.strictObject({
    tenant: z.union([z.literal(''), name(limits.tenantIdBytesMax)]),
    name: z.union([z.literal(''), name(NAME_BYTES_MAX)]),
    role: z.enum(roles).optional(),
    documents: z.array(pattern(limits)).min(1).max(PATTERNS_MAX).optional(),
    node: name(limits.nodeIdBytesMax).optional(),
    expiresAt: z.iso.datetime().optional(),
    isOperator: z.literal(true).optional(),
  })
  addConsoleEndpoint(to, 'POST keys', {
    query: z.strictObject({}),
    body: newKey,
    secrets: ['key'],
    async handle({ viewer, body }): Promise<NewKey> {
      requireKeyManager(viewer)
      try {
        return await keys.create(body, callerOfEntry(callerFor(viewer, body.tenant)))
      } catch (error) {
        throw error instanceof RangeError ? new ServerError('BODY_INVALID', error.message, { cause: error }) : error
      }
    },
  })
  addConsoleEndpoint(to, 'DELETE keys', {
    query: z.strictObject({ id: z.string() }),
    async handle({ viewer, query: { id } }): Promise<KeyRecord> {
      requireKeyManager(viewer)
      const revoked = await keys.revoke(id, { by: callerOfEntry(callerFor(viewer, '')) })
      if (revoked === undefined) throw new ServerError('NOT_FOUND', `there is no key ${JSON.stringify(id)}`)
      return revoked
    },
  })
}

const NAME_BYTES_MAX = 256
const PATTERNS_MAX = 100

function addRules(to: ConsoleEndpoints, access: TenantAccess): void {
  const { limits } = to.options
  const rulesOf = async (viewer: Viewer, asked: string | undefined): Promise<object> => ({
    rules: await access.rules(callerFor(viewer, asked)),
  })
  addConsoleEndpoint(to, 'GET rules', {
    query: z.strictObject({ tenant }),
    handle: ({ viewer, query }) => rulesOf(viewer, query.tenant),
  })
  addConsoleEndpoint(to, 'POST rules', {
    query: z.strictObject({ tenant }),
    body: rule(limits),
    async handle({ viewer, query, body }) {
      await access.setRule(callerFor(viewer, query.tenant), body)
      return rulesOf(viewer, query.tenant)
    },
  })
  addConsoleEndpoint(to, 'DELETE rules', {
    query: z.strictObject({ tenant, documents: pattern(limits), who }),
    async handle({ viewer, query: { tenant, ...key } }) {
      await access.removeRule(callerFor(viewer, tenant), key)
      return rulesOf(viewer, tenant)
    },
  })
}
