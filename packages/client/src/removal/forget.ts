/** Removes documents from the device, on request or after long disuse. The server's copies are unaffected. */

import { explain } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import type { DamagedRecordError } from '@joinery/sync'
import type { ForgetOptions } from '../client/types.ts'
import type { ClientContext } from '../document/context.ts'
import { loadReplica } from '../local/load.ts'
import { documentOf, recordPrefix, rowName, scopeOf, scopePrefix } from '../local/record-listing.ts'
import {
  documentKey,
  leftName,
  readRecord,
  recordName,
  signaturesPrefix,
  stashedPrefix,
  undoName,
  writeRecord,
} from '../local/records.ts'
import { storeCode } from '../local/storage-error.ts'
import type { OpenStorage } from '../local/storage-provider.ts'
import { endGeneration, freeGeneration } from '../local/stored-log.ts'
import { isMadeBy } from '../local/unsent.ts'

/** Removes one document. Throws `CLIENT_DOCUMENT_OPEN`, `CLIENT_UNSENT` or a store error. */
export async function forgetDocument(
  storage: OpenStorage,
  context: ClientContext,
  id: string,
  { unsent }: ForgetOptions = {},
): Promise<void> {
  const release = (await context.tabs?.alone(context.scope, id)) ?? (() => {})
  if (release === 'taken') refuse('CLIENT_DOCUMENT_OPEN', explain(`"${id}" is open in another tab`))
  try {
    if (unsent !== 'drop') await requireSent(storage, context, id)
    await remove(storage, context, id)
  } finally {
    release()
  }
}

/**
 * Visits the documents of all users that were idle for `idleDocumentMsMax` and are in the server's store.
 * @param forget removes one document, or rejects if it must be kept.
 */
export async function idleDocuments(
  storage: OpenStorage,
  context: ClientContext,
  forget: (owner: ClientContext, id: string) => Promise<void>,
): Promise<void> {
  const before = context.host.nowMs() - context.limits.idleDocumentMsMax
  for (const prefix of [recordPrefix, scopePrefix]) {
    for (const { name, value } of await storage.store.values(prefix(context.tenant))) {
      try {
        const { openedAtMs = before } = readRecord(value)
        const [owner, id] = [{ ...context, scope: scopeOf(name) }, documentOf(name)]
        if (openedAtMs < before && !(await isFromAnotherStore(storage, owner, id))) await forget(owner, id)
      } catch {
        // Skip a document that is open, has unsent edits, or is damaged. Opening it reports any damage.
      }
    }
  }
}

/** Returns whether the copy was last synced with another store. After a server restore, it may be the only copy. */
async function isFromAnotherStore(storage: OpenStorage, context: ClientContext, id: string): Promise<boolean> {
  const { found, position } = await loadReplica(storage, { id, context })
  const storeId = found?.storeId ?? position?.storeId
  return storeId !== undefined && storeId !== context.session.storeId
}

async function requireSent(storage: OpenStorage, context: ClientContext, id: string): Promise<void> {
  const { pending, stashed, leftBehind, found } = await loadReplica(storage, { id, context })
  const { lacking, role } = found?.access ?? {}
  // Refuse if the server has lost changes. Skip this check without a role, since the loss cannot be confirmed.
  if (lacking && role !== 'none') refuse('CLIENT_UNSENT', lacking)
  const count = [...pending, ...leftBehind].filter((change) => isMadeBy(change, context.nodeId)).length + stashed.length
  if (count > 0) refuse('CLIENT_UNSENT', `"${id}" has ${count} unsynced edits`)
}

async function remove({ store, epoch }: OpenStorage, context: ClientContext, id: string): Promise<void> {
  const { scope } = context
  const name = recordName(scope, id)
  const text = await withoutDamaged(store, () => store.value(name))
  const generation = text === undefined ? 0 : generationOf(text)
  context.writeAhead?.forget(scope, id)
  // Remove the record first, so that after an interruption the document loads under a new actor.
  await store.setValue(name, undefined)
  for (const prefix of [stashedPrefix, signaturesPrefix]) {
    const values = await withoutDamaged(store, () => store.values(prefix(scope, id)))
    for (const value of values) await store.setValue(value.name, undefined)
  }
  for (const nameOf of [undoName, rowName, leftName]) await store.setValue(nameOf(scope, id), undefined)
  try {
    const keyOf = (each: number) => documentKey(scope, id, each)
    await endGeneration(store, keyOf(generation))
    // Without a record, the next load reads the heads of all generations, and an earlier one may be damaged.
    await freeGeneration(store, keyOf, 0)
  } catch (error) {
    if (storeCode(error) === 'STORE_FULL') {
      // The content still exists, so restore its record for the next attempt.
      await store.setValue(name, text)
      throw error
    }
    // A stored generation is damaged, so start a new one.
    const record = { generation: generation + 1, actor: context.drawActorId(), epoch, stored: 0, former: [] }
    await store.setValue(name, writeRecord(record))
  }
}

/** Reads dispensable values. If one is damaged, removes it right away and retries the read. */
export async function withoutDamaged<T>(
  store: OpenStorage['store'],
  read: () => Promise<T>,
  report?: (name: string, error: unknown) => void,
): Promise<T> {
  for (const removed = new Set<string>(); ;) {
    try {
      return await read()
    } catch (error) {
      const name = (error as Partial<DamagedRecordError>).record?.id
      if (name === undefined || removed.has(name)) throw error
      removed.add(name)
      report?.(name, error)
      await store.setValue(name, undefined)
    }
  }
}

/** Returns a record's generation, or 0 if the record is damaged. */
function generationOf(text: string): number {
  try {
    return readRecord(text).generation
  } catch {
    // The caller removes the damaged record. Any later generation that it referred to is orphaned but harmless.
    return 0
  }
}
