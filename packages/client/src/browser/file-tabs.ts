/** Connects the tabs that share a file storage. */
import type { FileTabs, TabNote } from '../files/storage.ts'
import { whenPutAside } from '../tabs/page-locks.ts'

/** Returns undefined if tabs cannot communicate. Each tab then uploads on its own and the server deduplicates. */
export function tabsOf(name: string): (FileTabs & { readonly close: () => void }) | undefined {
  const { locks } = navigator as { readonly locks?: LockManager }
  if (locks === undefined || !('BroadcastChannel' in globalThis) || globalThis.origin === 'null') return undefined
  const channel = new BroadcastChannel(`joinery-files/${name}`)
  const life = new AbortController()
  const { signal } = life
  const closed = new Promise((resolve) => signal.addEventListener('abort', resolve))
  const turn = (scope: string): Promise<() => void> =>
    new Promise((resolve) => {
      const held = () => Promise.race([new Promise<void>((release) => resolve(release)), closed])
      locks.request(`joinery-files/${name}/${scope}`, { signal }, held).catch(() => {
        // Closing aborts the lock request.
      })
    })
  const close = (): void => {
    channel.close()
    life.abort()
  }
  whenPutAside(close)
  return {
    turn,
    tell: (note) => channel.postMessage(note),
    listen(listener) {
      channel.addEventListener('message', ({ data }) => listener(data as TabNote))
    },
    close,
  }
}
