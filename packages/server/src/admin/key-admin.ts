import type { KeyRecord } from '../access/key-record.ts'
import type { KeyOptions, KeyRing, NewKey } from '../keys.ts'

/** Manages API keys, either directly in a store or through the control socket. */
export interface KeyAdmin {
  /** Creates a key. Its secret is returned only this once. */
  create(options: KeyOptions): Promise<NewKey>
  /** Lists the keys of one tenant, or of all tenants, without their secrets. */
  list(tenant?: string): Promise<readonly KeyRecord[]>
  /** Revokes a key. Resolves to its record, or to undefined if there is no such key. */
  revoke(id: string): Promise<KeyRecord | undefined>
}

/** Adapts a local key ring to the interface that the control socket also offers. */
export function keyAdmin(keys: KeyRing): KeyAdmin {
  return {
    create: (options) => keys.create(options),
    list: async (tenant) => keys.list(tenant),
    revoke: (id) => keys.revoke(id),
  }
}
