import type { TabsPlatform } from './bus.ts'

/** Returns the browser's APIs with the given overrides, or undefined if tabs cannot share storage. */
export function tabsPlatform(replaced: Partial<TabsPlatform> | undefined): TabsPlatform | undefined {
  const platform = { locks: navigator.locks, BroadcastChannel: globalThis.BroadcastChannel, ...replaced }
  // Check for an opaque origin too: there, these APIs exist but throw when used.
  return platform.locks && platform.BroadcastChannel && globalThis.origin !== 'null' ? platform : undefined
}
