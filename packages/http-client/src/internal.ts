/** What the other packages need of this one beyond its public API. It is not published. */
export { facadeOf, unproxied } from './facade.ts'
export type { JsonObject, WireRequest } from './http/exchange.ts'
export { fetchVersion, type VersionsRequest, versionsRequest } from './http/versions.ts'
