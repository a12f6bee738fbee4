/** Identifies the caller of a request from its headers and API key. */
import { type HttpEnv, headerText, singleHeader, type TextRule } from '@joinery/http'
import type { Context } from 'hono'
import type { Sender } from '../access/access.ts'
import { viewerOf } from '../access/viewer.ts'
import { ServerError } from '../errors.ts'
import type { Caller } from '../types.ts'
import { requireSender } from './accepted.ts'
import type { ResolvedOptions } from './context.ts'

type HttpContext = Context<HttpEnv>

export async function callerOf(c: HttpContext, { access, limits, service }: ResolvedOptions): Promise<Caller> {
  const state = c.get('state')
  const tenant = sent(c, { name: 'X-Tenant-ID', bytesMax: limits.tenantIdBytesMax })
  state.about = { tenant }
  const named = sent(c, { name: 'X-Node-ID', bytesMax: limits.nodeIdBytesMax })
  const bearer = bearerOf(c)
  const claim = { tenant, node: named, key: c.req.header('x-api-key'), ...(bearer !== undefined && { bearer }) }
  if (service.lease?.isValid === false) await service.lease.require()
  const admitted = await access.admit(claim, senderOf(c))
  const node = admitted.node ?? named
  if (node === undefined) throw new ServerError('HEADER_MISSING', 'X-Node-ID is missing')
  const { key: keyId, subject } = admitted
  state.about = { tenant: admitted.tenant, node, ...(keyId !== undefined && { keyId }), ...(subject && { subject }) }
  requireSender(c.req.header('accept'), subject)
  return { ...admitted, node }
}

/** Authenticates an operator acting on the tenant in `X-Tenant-ID`. Throws `UNAUTHENTICATED` or `FORBIDDEN`. */
export function operatorOf(c: HttpContext, options: ResolvedOptions): Caller {
  const { limits } = options
  const viewer = viewerOf(c.req.header('x-api-key'), options)
  const tenant = sent(c, { name: 'X-Tenant-ID', bytesMax: limits.tenantIdBytesMax })
  const node = sent(c, { name: 'X-Node-ID', bytesMax: limits.nodeIdBytesMax })
  if (tenant === undefined || node === undefined) {
    throw new ServerError('HEADER_MISSING', 'the header X-Tenant-ID or X-Node-ID is missing')
  }
  c.get('state').about = { tenant, node, ...(viewer.key !== undefined && { keyId: viewer.key }) }
  if (viewer.tenant === undefined) return { tenant, node, ...(viewer.key !== undefined && { key: viewer.key }) }
  const words = { title: 'Operator access is required', advice: 'Create a key with `joinery keys create --operator`.' }
  throw new ServerError('FORBIDDEN', 'the API key is not an operator key', { words })
}

export function senderOf({ req, env }: HttpContext): Sender {
  return {
    remoteAddress: env?.incoming?.socket.remoteAddress ?? env?.remoteAddress,
    request: () => new Request(req.url, { method: req.method, headers: req.raw.headers }),
  }
}

function sent(c: HttpContext, rule: TextRule): string | undefined {
  const raw = singleHeader(c, rule.name)
  return raw === undefined ? undefined : headerText(raw, rule)
}

function bearerOf(c: HttpContext): string | undefined {
  return /^Bearer (\S+)$/i.exec(c.req.header('authorization') ?? '')?.[1]
}

/** Returns the secret of the API key that admitted a caller, if one did. */
export function apiKeyOf(c: HttpContext, { key }: Pick<Caller, 'key'>): string | undefined {
  return key === undefined ? undefined : (c.req.header('x-api-key') ?? bearerOf(c))
}
