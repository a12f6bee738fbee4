/**
 * Keeps closed documents up to date on the device, and prefetches those that the user is likely to open.
 *
 *     const offline = keepOffline(client, { collections: [{ prefix: 'note/', schema }], bytesMax: 50_000_000 })
 *     await offline.pin('note/tickets')
 */
export { keepOffline } from './offline/keep-offline.ts'
export { defaultOfflineLimits, type OfflineLimits } from './offline/limits.ts'
export type { Availability, Offline, OfflineCollection, OfflineOptions, OfflineStatus } from './offline/types.ts'
