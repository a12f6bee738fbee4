/** Paths of the API, for metrics and log lines. */

const routes: ReadonlySet<string> = new Set([
  '/v1/docs',
  '/v1/docs/{docID}',
  '/v1/docs/{docID}/ops',
  '/v1/docs/{docID}/events',
  '/v1/docs/{docID}/history',
  '/v1/docs/{docID}/versions',
  '/v1/docs/{docID}/restore',
  '/v1/docs/{docID}/richtext',
  '/v1/docs/{docID}/files/{hash}',
  '/v1/docs/{docID}/access',
  '/v1/docs/{docID}/access/{who}',
  '/v1/docs/{docID}/invitations',
  '/v1/access/rules',
  '/v1/access/explain',
  '/v1/access/closed',
  '/v1/people/{who}',
  '/v1/ops',
  '/healthz',
  '/readyz',
  '/openapi.json',
  '/metrics',
  '/console',
])

/** Maps a path to its route template, without ids. `isNoted` marks API requests, which are always logged. */
export function routeOf(path: string): { readonly route: string; readonly isNoted: boolean } {
  const route = path
    .replace(/^\/v1\/docs\/[^/]+/, '/v1/docs/{docID}')
    .replace(/^(\/v1\/docs\/\{docID\}\/files\/)[^/]+$/, '$1{hash}')
    .replace(/^(\/v1\/docs\/\{docID\}\/access\/|\/v1\/people\/)[^/]+$/, '$1{who}')
    .replace(/^\/console\/.*$/, '/console')
  return { route: routes.has(route) ? route : 'unknown', isNoted: path.startsWith('/v1/') }
}
