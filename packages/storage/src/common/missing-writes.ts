import type { Store } from '@joinery/sync'

/** Logs a warning if a store found at startup that it has lost transactions. */
export function warnOfMissingWrites({ identity }: Store, logger: { warn(fields: object, text: string): void }): void {
  const { missingSteps } = identity
  const message = 'the store lacks acknowledged writes: it is an older copy, or the disk has lost them'
  if (missingSteps !== undefined) logger.warn({ missingSteps, advice: 'run joinery verify' }, message)
}
