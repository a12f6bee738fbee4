import { DataError } from '@joinery/storage/archive'
import type { Environment } from '../environment.ts'

/** The exit status of an interrupted command, the same as shells use for SIGINT. */
export const INTERRUPTED_STATUS = 130

/**
 * Aborts at the first signal, so that the command stops in order. The second signal ends the process at once.
 * @param isListing whether a reader may stop early. Otherwise that is a failure, because it ends the command.
 */
export function interruption(
  { onSignal, requireReader, exit }: Pick<Environment, 'onSignal' | 'requireReader' | 'exit'>,
  isListing = false,
): AbortSignal {
  if (!isListing) requireReader?.()
  const stopping = new AbortController()
  onSignal(() => {
    if (stopping.signal.aborted) exit(INTERRUPTED_STATUS)
    stopping.abort()
  })
  return stopping.signal
}

export function interrupted(): DataError {
  return new DataError('DATA_INTERRUPTED', 'interrupted before the command was complete')
}
