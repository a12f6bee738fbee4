/** Compacts the history of many documents on request. */
import { archiveLimits, readHeads } from '@joinery/storage/archive'
import { DamagedRecordError, type Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import type { Folded, FoldOptions } from '../document-service.ts'
import { tenantsWithWebhooks } from '../webhooks/webhook-book.ts'
import type { Compactor } from './compactor.ts'
import type { KeptVersions } from './kept-versions.ts'
import { othersTurn } from './others-turn.ts'

interface FoldParts {
  readonly store: Store
  readonly compactor: Compactor
  readonly keptVersions: Pick<KeptVersions, 'discardUnnamed'> | undefined
}

/** Compacts documents one at a time, yielding between them. Skips damaged ones, then throws the first such error. */
export async function foldAll({ store, compactor, keptVersions }: FoldParts, options: FoldOptions): Promise<Folded> {
  const { scope, keepVersions, onProgress, signal } = options
  const followed = await tenantsWithWebhooks(store)
  let [documents, folded] = [0, 0]
  let damage: DamagedRecordError | undefined
  const onDamaged = (error: unknown): void => {
    if (!(error instanceof DamagedRecordError)) throw error
    damage ??= error
  }
  for await (const { key, deleted } of readHeads(store, scope, archiveLimits, onDamaged)) {
    if (signal?.aborted) break
    if (deleted || isCompanionTenant(key.tenant)) continue
    documents += 1
    // Webhooks have to find at least the last change of each document.
    const kept = followed.has(key.tenant) ? Math.max(1, keepVersions) : keepVersions
    if (await compactor.fold(key, kept).catch(onDamaged)) folded += 1
    // Keeping zero versions is a request to remove old content, so discard unnamed versions too.
    if (keepVersions === 0) await keptVersions?.discardUnnamed(key).catch(onDamaged)
    onProgress?.({ documents, folded })
    await othersTurn()
  }
  if (damage !== undefined) throw damage
  return { documents, folded }
}
