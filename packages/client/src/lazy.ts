/**
 * A client for applications that use code splitting. Stored documents can be shown and edited while the code for
 * connecting, coordinating tabs and writing to IndexedDB is still loading.
 */
export type { BrowserStorageOptions } from './browser/browser-storage.ts'
export { deviceId } from './browser/device-id.ts'
export { bindText } from './browser/text-binding.ts'
export { browserStorage, createClient, type LazyClientOptions, type LazyStorage } from './lazy/client.ts'
