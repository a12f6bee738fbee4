import type { Instruments } from '../../metrics/instruments.ts'
import type { ServiceObserver } from '../../metrics/observer.ts'

export function fileMetrics({ counter, gauge }: Instruments): Pick<ServiceObserver, 'fileRemoved' | 'filesInDoubt'> {
  const removed = counter(
    'joinery_files_removed_total',
    'Removals of files or their pieces, by reason (unused, deleted, abandoned, leftover, invalid).',
    'reason',
  )
  const removedBytes = counter('joinery_files_removed_bytes_total', 'Bytes freed by removing files.')
  const paused = gauge(
    'joinery_files_removal_paused',
    'Set to 1 while file removal is paused because the file storage may belong to another store. The log says why.',
  )
  return {
    fileRemoved(reason, bytes) {
      removed.inc({ reason })
      removedBytes.inc(bytes)
    },
    filesInDoubt: (isInDoubt) => paused.set(Number(isInDoubt)),
  }
}
