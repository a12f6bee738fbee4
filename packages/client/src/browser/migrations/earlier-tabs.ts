/** Finds the open tabs that use a database of format 5, by their locks. Without Web Locks, there is only one tab. */
import { format5Name } from '@joinery/storage/internal/indexeddb-existing'

/** Returns the locks that such tabs hold for their replicas and outboxes. */
export async function earlierLocks(locks: LockManager | undefined, storage: string): Promise<string[]> {
  const { held = [] } = (await locks?.query()) ?? {}
  const prefixes = ['actor', 'outbox'].map((kind) => `${format5Name(storage)}/${kind}/`)
  return held.flatMap(({ name = '', mode }) =>
    mode === 'exclusive' && prefixes.some((each) => name.startsWith(each)) ? name : [],
  )
}

export function anyReleased(locks: LockManager, names: readonly string[], signal: AbortSignal): Promise<unknown> {
  const others = new AbortController()
  const options = { mode: 'shared', signal: AbortSignal.any([signal, others.signal]) } as const
  return Promise.race(names.map((name) => locks.request(name, options, () => {}))).finally(() => others.abort())
}

export async function earlierTabsClosed(locks: LockManager, storage: string, signal: AbortSignal): Promise<void> {
  const held = await earlierLocks(locks, storage)
  if (held.length === 0) return
  await anyReleased(locks, held, signal)
  await earlierTabsClosed(locks, storage, signal)
}
