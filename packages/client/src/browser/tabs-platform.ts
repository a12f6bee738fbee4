import type { TabsPlatform } from './bus.ts'

/** The browser's own, with these replacements. Undefined if tabs cannot share a storage. */
export function tabsPlatform(replaced: Partial<TabsPlatform> | undefined): TabsPlatform | undefined {
  const platform = { locks: navigator.locks, BroadcastChannel: globalThis.BroadcastChannel, ...replaced }
  // A page without access to storage has no access to these either: using them throws.
  return platform.locks && platform.BroadcastChannel && globalThis.origin !== 'null' ? platform : undefined
}
