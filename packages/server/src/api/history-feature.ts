/** The interface between the document service and the feature that keeps versions after log compaction. */
import type { Scheduler } from '@joinery/sync'
import type { ServiceContext } from '../documents/context.ts'
import type { KeptVersions } from '../documents/kept-versions.ts'
import type { Previews } from '../documents/previews.ts'
import type { DocumentVersions } from '../versions.ts'
import type { StoredReading } from './read-stored.ts'

export interface HistoryParts extends StoredReading, Pick<ServiceContext, 'limits' | 'nowMs' | 'quotas' | 'onWarning'> {
  readonly previews: Previews
  readonly scheduler: Scheduler
}

export interface HistoryFeature {
  readonly keptVersions: KeptVersions
  readonly versions: DocumentVersions
  stop(): void
}
