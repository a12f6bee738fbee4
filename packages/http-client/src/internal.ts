/** Internal exports for other Joinery packages. Not part of the public API. */
export { facadeOf, unproxied } from './facade.ts'
export type { JsonObject, WireRequest } from './http/exchange.ts'
export { fetchVersion, type VersionsRequest, versionsRequest } from './http/versions.ts'
