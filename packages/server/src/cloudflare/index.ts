/** The sync server on Cloudflare Workers, with one Durable Object per tenant. */
export type { SyncObjectOptions } from './options.ts'
export type { ObjectNamespace, ObjectState } from './platform.ts'
export { routeSync } from './route.ts'
export { type SyncObject, type SyncObjectClass, syncObject } from './sync-object.ts'
