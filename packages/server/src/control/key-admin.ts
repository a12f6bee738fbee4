import type { KeyRecord } from '../access/key-record.ts'
import type { KeyOptions, KeyRing, NewKey } from '../keys.ts'

/** Manages API keys, either directly in a store or through the control socket. */
export interface KeyAdmin {
  create(options: KeyOptions): Promise<NewKey>
  list(tenant?: string): Promise<readonly KeyRecord[]>
  /** Revokes a key. Resolves to its record, or to undefined if there is no such key. */
  revoke(id: string): Promise<KeyRecord | undefined>
}

export function keyAdmin(keys: KeyRing): KeyAdmin {
  return {
    create: (options) => keys.create(options),
    list: async (tenant) => keys.list(tenant),
    revoke: (id) => keys.revoke(id),
  }
}
