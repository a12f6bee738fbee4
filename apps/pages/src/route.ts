/** The address of the current page: `/pages/ID`. */
import { useSyncExternalStore } from 'react'

const BASE = '/pages/'
const listeners = new Set<() => void>()

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  addEventListener('popstate', listener)
  return () => {
    listeners.delete(listener)
    removeEventListener('popstate', listener)
  }
}

/** The id in the address; undefined without one. */
export function useRoute(): string | undefined {
  return pageAt(useSyncExternalStore(subscribe, () => location.pathname))
}

export function pageAt(path: string): string | undefined {
  return path.startsWith(BASE) && path.length > BASE.length ? decodeURIComponent(path.slice(BASE.length)) : undefined
}

export const addressOf = (page: string): string => BASE + encodeURIComponent(page)

export function go(page: string, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', addressOf(page))
  for (const listener of [...listeners]) listener()
}
