/** The API keys of a node, a cluster or a catalog. A key's role applies to all data, since there are no tenants. */
import type { KeyCheck } from '@joinery/http'
import type { JoineryNode } from '@joinery/node'
import { commonSet } from '@joinery/node/internal'
import type { KeyRing } from '@joinery/server'
import { type Role, roles } from '@joinery/sync'
import type { Logger } from 'pino'

export interface HostKeys extends KeyCheck, Disposable {
  /** Resolves when the keys that have arrived so far are in effect. */
  settled(): Promise<void>
}

/** Keeps the keys of a node's store equal to those of its cluster. A revocation wins, and no record is removed. */
export function replicateKeys(node: JoineryNode, ring: KeyRing, logger: Logger): HostKeys {
  // Requests need a key from the moment that one arrives, and not only once it is stored.
  let hasArrived = false
  let work = Promise.resolve()
  const exchange = (): void => {
    work = work
      .then(async () => {
        const records = await set.merge(ring.records())
        hasArrived ||= records.length > 0
        await ring.adopt(records)
      })
      .catch((error: Error) => logger.error({ detail: error.message }, 'cannot exchange API keys with other nodes'))
  }
  const set = commonSet(node, 'keys', () => {
    hasArrived = true
    exchange()
  })
  exchange()
  const has = (needed: Role) => (key: string | undefined) => roles.indexOf(roleOf(ring, key)) >= roles.indexOf(needed)
  return {
    required: () => hasArrived || ring.required(),
    isValid: has('writer'),
    mayRead: has('reader'),
    settled: () => work,
    [Symbol.dispose]: ring.watch(exchange),
  }
}

/** A key that is limited to documents or to a device has no access, because these hosts cannot enforce that. */
function roleOf(ring: KeyRing, key: string | undefined): Role {
  if (ring.isValid(key)) return 'owner'
  const record = ring.list().find(({ id }) => key?.startsWith(`jk_${id}_`))
  if (record === undefined || ring.check(key, record.tenant).verdict !== 'granted') return 'none'
  return (record.documents ?? record.node) === undefined ? (record.role ?? 'none') : 'none'
}
