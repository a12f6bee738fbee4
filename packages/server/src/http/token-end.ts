/** Ends sessions and streams a grace period after their token expires, unless it was renewed. */
import type { Principal, Scheduler } from '@joinery/sync'
import { defaultServerLimits, type ServerLimits } from '../limits.ts'

export interface TokenEndOptions {
  readonly scheduler: Scheduler
  readonly limits: Pick<ServerLimits, 'tokenGraceMs'>
}

/** Calls `onEnd` after a token's expiry and grace period. Returns a cancel function. `Grants` handles API keys. */
export function afterToken(
  { expiresAtMs }: Pick<Principal, 'expiresAtMs'>,
  onEnd: () => void,
  { scheduler, limits }: TokenEndOptions,
): () => void {
  if (expiresAtMs === undefined) return () => {}
  const { tokenGraceMs = defaultServerLimits.tokenGraceMs } = limits
  return scheduler.after(Math.max(0, expiresAtMs + tokenGraceMs - scheduler.nowMs()), onEnd)
}
