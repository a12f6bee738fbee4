/** Reads a document from the store on behalf of a caller. Takes no lock, so other requests are not blocked. */
import { type DocumentHead, readConsistently, type Store } from '@joinery/sync'
import { grantsOf } from '../documents/attributes.ts'
import type { DocumentLoader } from '../documents/loaded-document.ts'
import { ServerError } from '../errors.ts'
import { denial } from '../permissions/permission.ts'
import type { Permissions } from '../permissions/permissions.ts'
import { requireNone } from '../permissions/require.ts'
import type { Gate } from '../policy/gate.ts'
import { reading } from '../policy/requests.ts'
import type { Caller } from '../types.ts'

export interface StoredReading {
  readonly store: Store
  readonly loader: DocumentLoader
  readonly gate: Gate
  readonly permissions: Permissions
}

/**
 * Checks access, then calls `read`. Throws if the document does not exist or the caller may not read it.
 * @param read is retried if it returns undefined, which means that the history was compacted concurrently.
 */
export async function readStored<Answer>(
  { store, gate, permissions }: StoredReading,
  caller: Caller,
  id: string,
  read: (head: DocumentHead) => Promise<Answer | undefined>,
): Promise<Answer> {
  await gate.require(reading(caller, id, 'http'))
  const answer = await readConsistently(store, { tenant: caller.tenant, id }, (head) => {
    requireNone(denial(permissions.of(caller, id, grantsOf(head)), 'reader'))
    if (head.deleted) throw new ServerError('GONE', `the document "${id}" was deleted`)
    return read(head)
  })
  if (answer !== undefined) return answer
  requireNone(denial(permissions.of(caller, id, undefined), 'reader'))
  throw new ServerError('NOT_FOUND', `there is no document "${id}"`)
}
