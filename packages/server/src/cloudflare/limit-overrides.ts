/** The limits that differ from those on Node.js, mostly so that an object fits into 128 MB of memory. */
import type { DurableObjectLimits } from '@joinery/storage/durable-object'
import type { SyncObjectOptions } from './options.ts'

const MiB = 1_048_576

export const documentBytesMaxOf = ({ documentBytesMax, serviceLimits }: SyncObjectOptions): number =>
  documentBytesMax ?? serviceLimits?.documentBytesMax ?? 12 * MiB

/** A read can return any document that a restore accepts, so that it can be backed up again. */
export function storeLimits({ databaseBytesMax }: SyncObjectOptions): Partial<DurableObjectLimits> {
  return { readBytesMax: 33 * MiB, ...(databaseBytesMax !== undefined && { databaseBytesMax }) }
}

export const objectLimits: SyncObjectOptions = {
  limits: {
    bodiesBufferedBytesMax: 8 * MiB,
    bodiesBufferedTenantBytesMax: 8 * MiB,
    connectionsMax: 1_000,
    sessionsTenantMax: 1_000,
    linksMax: 1_000,
    tabsFactorMax: 2,
  },
  serviceLimits: {
    // Cloudflare bills a row for each commit. At 60 Hz, 4 or 5 changes share one.
    commitIntervalMs: 75,
    residentBytesMax: 12 * MiB,
    pastBytesMax: 2 * MiB,
    requestNodesMax: 50_000,
    requestBytesMax: 8 * MiB,
    collectionMatchesMax: 50_000,
  },
  sessionLimits: {
    batchBytesMax: 12 * MiB,
    pendingBytesMax: 16 * MiB,
    pendingTenantBytesMax: 16 * MiB,
    inboxBytesMax: 4 * MiB,
    feedTotalBytesMax: 4 * MiB,
    presenceTotalBytesMax: 2 * MiB,
    presenceTenantBytesMax: 2 * MiB,
    transferBytesMax: 12 * MiB,
    subscriptionsMax: 10_000,
    subscriptionsTenantMax: 10_000,
  },
  fileLimits: { fileTransfersMax: 8, fileTransfersTenantMax: 8 },
}
