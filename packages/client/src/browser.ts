/** Browser support for the client: storage shared between tabs, device ids, and bindings for text fields. */

export { type BrowserStorageOptions, browserStorage } from './browser/browser-storage.ts'
export { deviceId } from './browser/device-id.ts'
export { eraseStorage } from './browser/erase.ts'
export { type BoundText, bindText, type TextOptions, type TextSelection } from './browser/text-binding.ts'
export type { TextElement } from './browser/text-field.ts'
export type { TabsPlatform } from './tabs/bus.ts'
