/** Wraps a store so that damaged records are reported to `onDamaged`, and listings skip them. */
import { DamagedRecordError, type OnDamaged, type Store } from '@joinery/sync'

export function watchedStore(store: Store, onDamaged: OnDamaged): Store {
  const report = (error: unknown): never => {
    if (error instanceof DamagedRecordError) onDamaged(error)
    throw error
  }
  const skipping = <Options extends { readonly onDamaged?: OnDamaged | undefined }>(options: Options): Options => ({
    ...options,
    onDamaged(error: DamagedRecordError) {
      onDamaged(error)
      options.onDamaged?.(error)
    },
  })
  return overriding(store, {
    commit: (commit) => store.commit(commit).catch(report),
    head: (key) => store.head(key).catch(report),
    log: (key, options) => store.log(key, options).catch(report),
    snapshot: (key) => store.snapshot(key).catch(report),
    tombstone: (key) => store.tombstone(key).catch(report),
    receipt: (tenant, scope, key) => store.receipt(tenant, scope, key).catch(report),
    value: (name) => store.value(name).catch(report),
    documents: (tenant, options) => store.documents(tenant, skipping(options)),
    tenantLog: (tenant, options) => store.tenantLog(tenant, skipping(options)),
  })
}

/** Returns a store with some methods replaced. Uses a proxy, because the set of methods varies by store. */
export function overriding(store: Store, methods: Partial<Store>): Store {
  return new Proxy(methods as Store, {
    get(_, name) {
      if (Object.hasOwn(methods, name)) return Reflect.get(methods, name)
      const member: unknown = Reflect.get(store, name)
      return typeof member === 'function' ? member.bind(store) : member
    },
  })
}

/** Returns the result of a read, or undefined if the record is damaged (which `watchedStore` reports). */
export async function unlessDamaged<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (!(error instanceof DamagedRecordError)) throw error
    return undefined
  }
}
