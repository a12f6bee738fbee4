/** The space beyond `databaseBytesMax` that essential writes and restores may use. */
import { type DurableObjectLimits, defaultDurableObjectLimits } from './limits.ts'

/** Half of the space between the default limit and Cloudflare's. The rest is for compacting and deleting. */
export const RESERVE_BYTES = 50_000_000

/** Returns the limits for a restore. The backup of a full store exceeds the limit by its last writes. */
export function withReserve(limits: Partial<DurableObjectLimits>): DurableObjectLimits {
  const usual = { ...defaultDurableObjectLimits, ...limits }
  return { ...usual, databaseBytesMax: usual.databaseBytesMax + RESERVE_BYTES }
}
