/** Creates the parts of the document service, and connects them. */

import type { Doc } from '@joinery/core'
import { Budget, type Scheduler, type SessionLimits, type Store, sessionLimits } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { Pacing } from '../compaction/pacing.ts'
import type { SnapshotBuilder } from '../compaction/snapshot-at.ts'
import { Committer } from '../documents/commit.ts'
import { Compactor, type CompactorOptions } from '../documents/compactor.ts'
import type { ServiceContext } from '../documents/context.ts'
import { Hooks } from '../documents/hooks.ts'
import { type ServiceLimits, serviceLimits } from '../documents/limits.ts'
import { LiveDocuments } from '../documents/live-documents.ts'
import { DocumentLoader, type LoadedDocument, residentDoc } from '../documents/loaded-document.ts'
import { followOtherServers } from '../documents/other-servers.ts'
import { PastStates } from '../documents/past-states.ts'
import { Previews } from '../documents/previews.ts'
import { RecentlyUsed } from '../documents/recently-used.ts'
import { DocumentRegistry } from '../documents/registry.ts'
import { TransferCache } from '../documents/transfer-cache.ts'
import { Turns } from '../documents/turns.ts'
import { watchedStore } from '../documents/watched-store.ts'
import type { observedStore } from '../metrics/observed-store.ts'
import type { DocumentPeers } from '../peers/document-peers.ts'
import { Permissions } from '../permissions/permissions.ts'
import { Gate } from '../policy/gate.ts'
import type { Content, ContentSources } from './content.ts'
import { Reader } from './reader.ts'
import type { BaseServiceOptions } from './service-options.ts'
import { Writer, type Writes } from './writer.ts'

/** The number of sweeps for idle documents per `residentIdleMsMax`. */
const SWEEPS = 3

/** The core components of the document service that features build on. */
export interface ServiceParts extends ServiceContext {
  /** The same store, but its reads are not counted in the metrics. */
  readonly unobservedStore: Store
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** The limits in effect for sync connections. */
  readonly sessionLimits: SessionLimits
  /** The memory budget for presence, shared by all documents. */
  readonly presence: Budget
  /** Decides whether a caller may read or write a document. */
  readonly gate: Gate
  /** Reads documents from the store. */
  readonly loader: DocumentLoader
  /** Computes the effect of a write for the policy, before it is stored. */
  readonly previews: Previews
  /** Holds the documents that are in memory. */
  readonly registry: DocumentRegistry
  /** Folds the logs of documents into snapshots. */
  readonly compactor: Compactor
  /** Writes changes to the store. */
  readonly committer: Committer
  /** Serves reads of documents and their logs. */
  readonly reader: Reader
  /** Performs the writes of requests. */
  readonly writer: Writes
  /** Serves documents to sync connections. */
  readonly live: LiveDocuments
}

interface Parts extends ServiceParts {
  readonly peers: DocumentPeers | undefined
  /** Ends background work. */
  readonly stop: () => void
}

/** The parts that not every runtime has. They are passed in, so that a bundle contains only those in use. */
export interface Runtime {
  readonly openContent: (sources: ContentSources) => Content
  readonly snapshotBuilder?: SnapshotBuilder
  /** The default limits that depend on the runtime's memory. */
  readonly memoryLimits?: Partial<ServiceLimits>
  /** Required for measurements of the store. */
  readonly observe?: typeof observedStore
  /** Required for the option `network`. */
  readonly Peers?: typeof DocumentPeers
}

export function assemble(
  options: BaseServiceOptions,
  { openContent, snapshotBuilder, memoryLimits, observe, Peers }: Runtime,
): Parts {
  const { actor, newIncarnation, nowMs, observer, onWarning, audit, lease } = options
  const { scheduler = nodeScheduler(nowMs) } = options
  const limits = { ...serviceLimits, ...memoryLimits, ...options.limits }
  const sessions = { ...sessionLimits, ...options.sessionLimits }
  const watched = watchedStore(options.store, (error) => hooks.notify('afterDamagedRead', error))
  const store = observer && observe ? observe(watched, { observer, nowMs }) : watched
  const mutex = new KeyedMutex()
  const permissions = new Permissions(options.rules)
  const hooks = new Hooks(onWarning)
  const peers = Peers && peersOf(Peers, options, hooks, () => ({ registry, writer, live }))
  const context = { store, mutex, limits, nowMs, permissions, hooks, peers, observer, audit, onWarning }
  const { policyMsMax, retryAfterMs } = { ...limits, ...sessions }
  const gate = new Gate({ policy: options.policy, scheduler, policyMsMax, retryAfterMs, onWarning })
  const loader = new DocumentLoader(store, actor, options.servers, (key) => registry.makeRoomFor(key))
  const { pastBytesMax: bytesMax, residentIdleMsMax: idleMsMax } = limits
  const pastStates = new RecentlyUsed<LoadedDocument>({ bytesMax, idleMsMax, nowMs })
  const pasts = new PastStates(loader, pastStates)
  const content = openContent({ ...context, pasts })
  const transferLimits = { bytesMax: sessions.transferBytesMax, idleMsMax: sessions.transferIdleMsMax }
  const transfers = new TransferCache({ ...transferLimits, nowMs: () => scheduler.nowMs() })
  const presence = new Budget(sessions.presenceTotalBytesMax, sessions.presenceTenantBytesMax)
  const shared = { ...context, limits: sessions, scheduler, gate, transfers, presence, lease }
  const newDocument = (incarnation = newIncarnation()): Doc => residentDoc(actor, incarnation)
  const previews = new Previews({
    newDocument,
    registry: { load: (key) => registry.load(key), locked: (key, task) => registry.locked(key, task) },
  })
  const registry: DocumentRegistry = new DocumentRegistry({
    ...context,
    loader,
    live: {
      ...shared,
      feedsKept: { bytes: 0 },
      driftMsMax: limits.clockDriftMsMax,
      commitIntervalMs: limits.commitIntervalMs,
      newDocument,
      previews,
      late: content.repairs,
      commit: (key, write, bytes) => committer.commit(key, write, bytes),
      isDraining: () => live.draining,
      remainsOf: async (key, copy) =>
        (await hooks.losses?.isLeftOut(key, copy)) ? () => true : hooks.keptVersions?.heldFor(key),
    },
  })
  const pacing = new Pacing()
  const compactor = compactorOf(context, registry, { snapshotBuilder, pacing })
  const turns = new Turns({ store, nowMs })
  const committer = new Committer({ ...context, registry, turns, compactor, pacing })
  const live = new LiveDocuments({ ...shared, registry, compactor })
  const reader = new Reader({ ...context, registry, loader, pasts, scheduler, gate, content })
  const writer = new Writer({ ...context, content, actor, newIncarnation, gate, previews, committer })
  const caches = [registry, pastStates, content.cache, transfers]
  const endSweeps = sweepEach([...caches, compactor, hooks], scheduler, idleMsMax / SWEEPS)
  const unwatch = followOtherServers({ store: watched, registry, turns, peers, hooks, onWarning })
  const ends = [endSweeps, unwatch, permissions.rules.watch((tenant) => registry.reviewAccess(tenant))]
  const stopEvicting = options.memoryPressure?.subscribe((fraction) => {
    for (const cache of caches) cache.evict(fraction)
  })
  // The store may have lost changes of the server's actor, so documents are loaded again with another one.
  const stopRenewing = options.storeId?.watch(() => {
    registry.renewActor()
    registry.evict(1)
  })
  const stop = (): void => {
    for (const end of ends) end()
    stopEvicting?.()
    stopRenewing?.()
    hooks.stop()
  }
  const resources = { ...context, unobservedStore: watched, scheduler, sessionLimits: sessions, presence, gate }
  const documents = { loader, previews, registry, compactor, committer, reader, live }
  return { ...resources, ...documents, writer: peers?.forwarding(writer) ?? writer, stop }
}

function compactorOf(
  context: ServiceContext,
  registry: DocumentRegistry,
  parts: Pick<CompactorOptions, 'snapshotBuilder' | 'pacing'>,
): Compactor {
  const { store, limits, nowMs, hooks, observer, onWarning } = context
  return new Compactor({
    ...parts,
    store,
    limits,
    nowMs,
    keptVersions: { beforeCut: async (cut) => hooks.keptVersions?.beforeCut(cut) },
    isExempt: (key) => hooks.loadGuard?.compacts(key),
    makeRoom: (key) => registry.makeRoomFor(key),
    hasLogReaders: (tenant) => hooks.followsLog(tenant),
    onDone(key, snapshot, keepAfter) {
      observer?.compacted()
      hooks.notify('afterCompaction', key.tenant)
      void registry.locked(key, async () => registry.compacted(key, snapshot, keepAfter))
    },
    onFailed: () => observer?.compactionFailed(),
    onWarning,
  })
}

/** Creates the link to other servers, if there is a network. `parts` is lazy because the parts do not exist yet. */
function peersOf(
  Peers: typeof DocumentPeers,
  { network, store, lease, newIncarnation, observer, onWarning }: BaseServiceOptions,
  hooks: Hooks,
  parts: () => Pick<Parts, 'registry' | 'writer' | 'live'>,
): DocumentPeers | undefined {
  if (network === undefined) return undefined
  return new Peers({
    network,
    store,
    lease,
    observer,
    hooks,
    onWarning,
    newKey: newIncarnation,
    registry: () => parts().registry,
    writes: () => parts().writer,
    isDraining: () => parts().live.draining,
  })
}

/** Drops idle entries periodically. Returns a function that stops the timer. */
function sweepEach(idle: readonly { sweep(): void }[], scheduler: Scheduler, everyMs: number): () => void {
  let cancel = (): void => {}
  const later = (): void => {
    cancel = scheduler.after(everyMs, () => {
      for (const each of idle) each.sweep()
      later()
    })
  }
  later()
  return () => cancel()
}
