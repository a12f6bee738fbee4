/** Compacts the history of many documents on request. */
import { archiveLimits, readHeads } from '@joinery/storage/archive'
import { DamagedRecordError, type Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import type { Folded, FoldOptions } from '../base-service.ts'
import { ServerError } from '../errors.ts'
import type { Compactor } from './compactor.ts'
import { listIds } from './document-name.ts'
import type { Hooks } from './hooks.ts'
import { unlessUnloadable } from './load-guard.ts'
import { yieldToEventLoop } from './yield-to-event-loop.ts'

interface FoldParts {
  readonly store: Store
  readonly compactor: Compactor
  readonly hooks: Pick<Hooks, 'keptVersions' | 'followedLogs'>
}

/** Compacts documents one at a time. If any is damaged or too large to load, throws after finishing the rest. */
export async function foldAll({ store, compactor, hooks }: FoldParts, options: FoldOptions): Promise<Folded> {
  const { scope, keepVersions, onProgress, signal } = options
  const followed = await hooks.followedLogs()
  let [documents, folded] = [0, 0]
  const oversized = new Set<string>()
  let damage: DamagedRecordError | undefined
  const onDamaged = (error: unknown): void => {
    if (!(error instanceof DamagedRecordError)) throw error
    damage ??= error
  }
  for await (const { key, deleted } of readHeads(store, scope, archiveLimits, onDamaged)) {
    if (signal?.aborted) break
    if (deleted || isCompanionTenant(key.tenant)) continue
    documents += 1
    // Log consumers need at least the last change of each document.
    const kept = followed.has(key.tenant) ? Math.max(1, keepVersions) : keepVersions
    const folding = compactor.fold(key, kept, keepVersions === 0 ? 'break' : 'keep')
    if (await unlessUnloadable(folding, () => oversized.add(key.id)).catch(onDamaged)) folded += 1
    // Keeping zero versions is a request to remove old content, so discard unnamed versions too.
    if (keepVersions === 0) await hooks.keptVersions?.discardUnnamed(key).catch(onDamaged)
    onProgress?.({ documents, folded })
    await yieldToEventLoop()
  }
  if (damage !== undefined) throw damage
  if (oversized.size > 0) {
    const skipped = `skipped those that are too large for this server: ${listIds([...oversized])}`
    throw new ServerError('LIMIT_EXCEEDED', `compacted ${folded} of ${documents} documents, and ${skipped}`)
  }
  return { documents, folded }
}
