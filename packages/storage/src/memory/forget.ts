import { compareUtf8 } from '@joinery/core'
import type { DocumentKey } from '@joinery/sync'
import { firstIndex } from '../common/first-index.ts'
import type { Medium } from './medium.ts'

/** Removes documents, including their heads. */
export function forget(medium: Medium, keys: readonly DocumentKey[]): void {
  for (const key of keys) {
    const head = medium.head(key)
    if (!head) continue
    medium.dropContent(head)
    const { documents, ids } = medium.tenants.get(key.tenant)!
    const index = firstIndex(ids, (id) => compareUtf8(id, key.id) < 0)
    ids.splice(index, 1)
    documents.delete(key.id)
  }
}
