/**
 * The client for pages whose bundler splits code. Stored documents show and take edits while the code for the
 * connection, for tabs and for writing to IndexedDB is still loading.
 */
export type { BrowserStorageOptions } from './browser/browser-storage.ts'
export { deviceId } from './browser/device-id.ts'
export { bindText } from './browser/text-binding.ts'
export { browserStorage, createClient, type LazyClientOptions, type LazyStorage } from './lazy/client.ts'
