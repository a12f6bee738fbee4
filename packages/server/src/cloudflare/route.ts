/** Routes `/sync/TENANT/…` to the tenant's object. A socket's `hello` comes too late to name the tenant. */
import { segmentText } from '@joinery/http'
import { ServerError } from '../errors.ts'
import { defaultServerLimits } from '../limits.ts'
import { consoleLogger } from './logger.ts'
import type { ObjectNamespace } from './platform.ts'
import { absentRoute, failureResponse, isFlagged } from './responses.ts'

const PREFIX = '/sync'
const TENANT = { name: 'the tenant id', bytesMax: defaultServerLimits.tenantIdBytesMax }
/** The paths that an object serves. Others are refused without creating one. */
const SERVED = /^\/(v1\/|admin\/|(healthz|readyz|openapi\.json)$)/
const UNAVAILABLE = /^\/(console|metrics)(\/|$)/

export const mountPathOf = (tenant: string): string => `${PREFIX}/${encodeURIComponent(tenant)}`

/** Splits a URL into the tenant and the path within its API. Throws `ROUTE_UNKNOWN` or `ID_INVALID`. */
export function targetOf({ pathname }: URL): { readonly tenant: string; readonly path: string } {
  const [, segment = '', path = ''] = /^\/sync\/([^/]+)(.*)$/.exec(pathname) ?? []
  if (SERVED.test(path)) return { tenant: segmentText(segment, TENANT), path }
  if (UNAVAILABLE.test(path)) throw absentRoute('the console and Prometheus metrics are not available on Cloudflare')
  const detail = `expected a path below ${PREFIX}/TENANT/v1/: the URL of the server ends with the tenant id`
  throw new ServerError('ROUTE_UNKNOWN', detail)
}

/**
 * Forwards a request for `/sync/TENANT/…` to the tenant's Durable Object. Returns undefined for paths outside `/sync/`,
 * which the Worker handles itself.
 */
export function routeSync<Id>(request: Request, objects: ObjectNamespace<Id>): Promise<Response> | undefined {
  const url = new URL(request.url)
  if (!url.pathname.startsWith(`${PREFIX}/`)) return undefined
  if (typeof objects?.idFromName !== 'function') throw new TypeError('routeSync requires a Durable Object binding')
  const forward = async (): Promise<Response> => objects.get(objects.idFromName(targetOf(url).tenant)).fetch(request)
  return forward()
    .catch((error: unknown) => (mayRepeat(request, error) ? forward() : Promise.reject(error)))
    .catch((error: unknown) => failureResponse(error, consoleLogger('warn')))
}

/** A read that a restart has interrupted is repeated once, on a new stub. Only its sender can safely repeat a write. */
function mayRepeat({ method }: Request, error: unknown): boolean {
  return ['GET', 'HEAD'].includes(method) && isFlagged(error, 'retryable') && !isFlagged(error, 'overloaded')
}
