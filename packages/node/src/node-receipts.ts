import type { Store } from '@joinery/sync'
import { TENANT } from './incarnation-store.ts'
import { internalsOf } from './node-parts.ts'
import type { JoineryNode } from './types.ts'

/** Returns where the HTTP API of a node keeps its idempotency keys. They are not replicated. */
export function nodeReceipts(node: JoineryNode): { store: Store; tenant: string; wallMs: () => number } {
  const { store, wallMs } = internalsOf(node).parts.options
  return { store, tenant: TENANT, wallMs }
}
