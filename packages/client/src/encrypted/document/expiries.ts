/**
 * The server cannot purge an encrypted document. A writer's device therefore notes when the content of the documents
 * that it has opened expires, and visits them at that time.
 */
import { loadRecord } from '../../local/load.ts'
import { forEachDocument, type Holdings, visit } from '../holdings.ts'
import type { Vault } from '../identity/vault.ts'
import { Serial } from '../waiting.ts'

const RECORD = 'expiries'

/** When each document is due. */
type Expiries = [id: string, dueMs: number][]

const updates = new Serial()

/** Keeps an earlier time that is still to come. @param dueMs Infinity if nothing will expire. */
export function noteExpiry(vault: Vault, id: string, dueMs: number, nowMs: number): Promise<void> {
  return updates.run(async () => {
    const expiries = new Map(await vault.read<Expiries>(RECORD))
    const noted = expiries.get(id) ?? Number.POSITIVE_INFINITY
    if (noted > nowMs && noted <= dueMs) return
    if (Number.isFinite(dueMs)) expiries.set(id, dueMs)
    else expiries.delete(id)
    await vault.write(RECORD, [...expiries])
  })
}

/** Purges the documents that are due. One that cannot be purged now is left until the application opens it. */
export async function purgeDocuments(holdings: Holdings, vault: Vault, isPaused: () => boolean): Promise<void> {
  const { context } = holdings.keyring.options
  const nowMs = context.clock.nowMs()
  const due = ((await vault.read<Expiries>(RECORD)) ?? []).flatMap(([id, dueMs]) => (dueMs <= nowMs ? id : []))
  await forEachDocument(holdings, due, async (id) => {
    if (isPaused()) return
    const storage = await context.storage()
    // A visit would bring a forgotten document back.
    const isKept =
      holdings.parts.documents.isOpen(id) || (storage && (await loadRecord(storage.store, context.scope, id)))
    if (isKept) await visit(holdings, id, ({ bridge }) => bridge.expire())
    await noteExpiry(vault, id, Number.POSITIVE_INFINITY, nowMs)
  })
}
