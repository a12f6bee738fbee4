/** Ends sessions and streams whose token has expired and was not renewed within the grace period. */
import type { Principal, Scheduler } from '@joinery/sync'
import { defaultServerLimits, type ServerLimits } from '../limits.ts'

export interface TokenEndOptions {
  readonly scheduler: Scheduler
  readonly limits: Pick<ServerLimits, 'tokenGraceMs'>
}

/** Calls `onEnd` when a token's grace period ends. Returns a cancel function. `CredentialWatch` handles API keys. */
export function afterToken(
  { expiresAtMs }: Pick<Principal, 'expiresAtMs'>,
  onEnd: () => void,
  { scheduler, limits }: TokenEndOptions,
): () => void {
  if (expiresAtMs === undefined) return () => {}
  const { tokenGraceMs = defaultServerLimits.tokenGraceMs } = limits
  return scheduler.after(Math.max(0, expiresAtMs + tokenGraceMs - scheduler.nowMs()), onEnd)
}
