/** Runs the periodic clean-up. Its time is stored, because an object rarely stays awake for a whole period. */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../documents/watched-store.ts'
import { fileLimits } from '../features/files/limits.ts'
import type { SyncObjectOptions } from './options.ts'

const LAST = `${ownValuePrefix}cleaned-up`
const DAY_MS = 86_400_000
const PERIOD_MS_MIN = 1_000

/** Daily by default. With a short retention it runs more often, since a long pause restarts the retention of files. */
export function cleanUpPeriodMs(options: SyncObjectOptions): number {
  const { filesKeptMs, filesSearchMs } = { ...fileLimits, ...options.fileLimits }
  const pauseMs = Math.max(filesKeptMs / 20, DAY_MS / 48)
  return Math.max(PERIOD_MS_MIN, Math.min(DAY_MS, pauseMs, 4 * filesSearchMs))
}

/** Runs `task` if it is due, and returns when it is due next. */
export async function whenDue(store: Store, periodMs: number, task: () => Promise<void>): Promise<number> {
  const dueMs = Number((await unlessDamaged(store.value(LAST))) ?? 0) + periodMs
  const nowMs = Date.now()
  if (nowMs < dueMs) return dueMs
  // Store the time first: a clean-up that exceeds Cloudflare's limits must not reset the object again and again.
  await store.setValue(LAST, String(nowMs))
  await task()
  return nowMs + periodMs
}
