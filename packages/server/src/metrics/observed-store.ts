/** A store that measures how long its reads take. Commits are measured by the committer. */
import type { Store } from '@joinery/sync'
import { overriding } from '../documents/watched-store.ts'
import type { ServiceObserver, StoreRead } from './observer.ts'

export interface ObservedStoreOptions {
  readonly observer: Pick<ServiceObserver, 'storeRead'>
  /** A clock in milliseconds. */
  readonly nowMs: () => number
}

export function observedStore(store: Store, { observer, nowMs }: ObservedStoreOptions): Store {
  const timed = async <A>(read: StoreRead, task: () => Promise<A>): Promise<A> => {
    const startedMs = nowMs()
    try {
      return await task()
    } finally {
      observer.storeRead(read, (nowMs() - startedMs) / 1000)
    }
  }
  return overriding(store, {
    head: (key) => timed('head', () => store.head(key)),
    log: (key, options) => timed('log', () => store.log(key, options)),
    tenantLog: (tenant, options) => timed('tenant_log', () => store.tenantLog(tenant, options)),
    snapshot: (key) => timed('snapshot', () => store.snapshot(key)),
    documents: (tenant, options) => timed('documents', () => store.documents(tenant, options)),
    receipt: (tenant, scope, key) => timed('receipt', () => store.receipt(tenant, scope, key)),
  })
}
