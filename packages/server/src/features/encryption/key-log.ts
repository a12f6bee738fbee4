/** Appends to the key log of an encrypted document, so that every entry has at most one successor. */
import { gCounter, orMap } from '@joinery/core'
import type { DocumentHead } from '@joinery/sync'
import { mapErrors } from '@joinery/sync/internal'
import type { ServiceParts } from '../../api/assemble.ts'
import { entryOf } from '../../api/entries.ts'
import { grantsOf, stateOf } from '../../documents/attributes.ts'
import { excessError } from '../../documents/excess.ts'
import { requireExisting } from '../../documents/since.ts'
import { ServerError } from '../../errors.ts'
import { denial } from '../../permissions/permission.ts'
import { requireNone } from '../../permissions/require.ts'
import type { Caller, DocumentState } from '../../types.ts'
import { isEncrypted, KEYS, REVISION } from './fields.ts'
import { keyEntryBytesMax, requireSize } from './limits.ts'
import type { KeyLogAppend } from './types.ts'

const PLAIN = { title: 'The document is not encrypted', advice: 'Create the document with encryption enabled.' }
const OUTDATED = { title: 'The key log has changed', advice: 'Sync the document, and append after its last entry.' }

export async function appendKey(
  { committer, gate, permissions, hooks, store, limits, nowMs }: ServiceParts,
  caller: Caller,
  id: string,
  { previous, hash, entry, seen }: KeyLogAppend,
): Promise<DocumentState> {
  requireSize('an entry of a key log', entry, keyEntryBytesMax)
  const op = { type: 'keys', previous, hash }
  const change = { by: 'operations', type: 'doc', operations: [op] } as const
  await gate.require({ action: 'write', principal: caller, document: id, door: 'http', change, fields: [KEYS] })
  const { storeId } = store.identity
  // No receipt is needed, because a repeated request finds its own entry.
  const request = { caller, id, idempotency: undefined, again: async (before: DocumentState) => before }
  return committer.commitRequest(request, async (loaded) => {
    requireNone(denial(permissions.of(caller, id, grantsOf(loaded?.head)), 'owner'))
    const { doc } = requireExisting(loaded, id, storeId)
    if (!isEncrypted(doc))
      throw new ServerError('TYPE_MISMATCH', 'only encrypted documents have keys', { words: PLAIN })
    const outcome = { doc, type: 'doc', entries: [], answer: (head: DocumentHead) => stateOf(head, storeId) } as const
    const [log, key] = [doc.field(KEYS, orMap()), `${previous}.${hash}`]
    if (log.has(key)) return outcome
    requireLast(log.keys(), previous)
    if (seen !== undefined) requireSeen(log.keys().length, seen)
    const excess = await hooks.beforeCommit(caller.tenant, { documents: 0, bytes: Buffer.byteLength(key + entry) }, id)
    if (excess !== undefined) throw excessError(excess)
    const moment = { nowMs: nowMs(), driftMsMax: limits.clockDriftMsMax }
    const revision = doc.field(REVISION, gCounter())
    const append = (): void => {
      log.set(key, entry)
      // Tells lists that the document may have become readable.
      revision.increment()
    }
    return { ...outcome, entries: [entryOf(caller, doc, op, moment, () => mapErrors(append))] }
  })
}

function requireLast(keys: readonly string[], previous: string): void {
  const exists = previous === '' || keys.some((key) => key.endsWith(`.${previous}`))
  if (exists && !keys.some((key) => key.startsWith(`${previous}.`))) return
  throw new ServerError('PRECONDITION_FAILED', '`previous` is not the last entry of the key log', { words: OUTDATED })
}

/** An entry in another branch can abandon `previous`, which the keys of the entries do not show. */
function requireSeen(size: number, seen: number): void {
  if (size <= seen) return
  throw new ServerError('PRECONDITION_FAILED', `the key log has ${size} entries, not ${seen}`, { words: OUTDATED })
}
