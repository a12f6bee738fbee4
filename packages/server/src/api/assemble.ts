/** Creates the parts of the document service, and connects them. */

import { Doc } from '@joinery/core'
import { Budget, type Scheduler, type SessionLimits, sessionLimits } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { DAMAGE } from '../damage/control.ts'
import { DamagedDocuments } from '../damage/damaged-documents.ts'
import { isLeftOut } from '../damage/unnamed-documents.ts'
import { watchedStore } from '../damage/watched-store.ts'
import type { DocumentService } from '../document-service.ts'
import { Collections, type CollectionsOptions } from '../documents/collections.ts'
import { Committer } from '../documents/commit.ts'
import { commitPaces } from '../documents/commit-pace.ts'
import { Compactor, type CompactorOptions } from '../documents/compactor.ts'
import type { ServiceContext } from '../documents/context.ts'
import { Directories, type DirectoriesOptions } from '../documents/directories.ts'
import { type ServiceLimits, serviceLimits } from '../documents/limits.ts'
import { DocumentLoader, type LoadedDocument, RESIDENT } from '../documents/loaded-document.ts'
import { followOtherServers } from '../documents/other-servers.ts'
import { PastStates } from '../documents/past-states.ts'
import { Previews } from '../documents/previews.ts'
import { RecentlyUsed } from '../documents/recently-used.ts'
import { DocumentRegistry } from '../documents/registry.ts'
import { ReleasedLiveDocuments } from '../documents/released-live.ts'
import { TransferCache } from '../documents/transfer-cache.ts'
import { Turns } from '../documents/turns.ts'
import { type FileService, fileService } from '../files/service.ts'
import type { DocumentHistory } from '../history.ts'
import { ForwardedEdits } from '../late/forwarded-edits.ts'
import { LateChanges } from '../late/late-changes.ts'
import { observedStore } from '../metrics/observed-store.ts'
import { DocumentPeers } from '../peers/document-peers.ts'
import { forwarded } from '../peers/forwarded-writes.ts'
import type { People } from '../people.ts'
import { Permissions } from '../permissions/permissions.ts'
import { Gate } from '../policy/gate.ts'
import { erasePerson } from './erasure.ts'
import { GrantEditor, type GrantEditorOptions } from './grants.ts'
import { documentHistory } from './history.ts'
import type { HistoryFeature } from './history-feature.ts'
import { InvitationEditor } from './invitations.ts'
import { executingOnce } from './once.ts'
import { findPerson } from './person-search.ts'
import { tenantQuotas } from './quotas.ts'
import { Reader } from './reader.ts'
import { RuleEditor } from './rules.ts'
import type { DocumentServiceOptions } from './service-options.ts'
import { signOutPerson } from './sign-out.ts'
import { tenantWebhooks } from './webhooks.ts'
import { Writer } from './writer.ts'

/** The number of sweeps for idle documents per `residentIdleMsMax`. */
const SWEEPS = 3

type Writes = Pick<Writer, 'put' | 'ops' | 'remove'>

type Editors = Pick<DocumentService, 'access' | 'invitations' | 'rules' | 'people'>

/** The members of the service other than document reads and writes. */
type Offered = Editors & Pick<DocumentService, 'lists' | 'collections' | 'quotas' | 'webhooks' | 'once' | typeof DAMAGE>

interface Lists {
  readonly directories: Directories
  readonly collections: Collections
}

interface Parts {
  readonly mutex: KeyedMutex
  readonly registry: DocumentRegistry
  readonly compactor: Compactor
  readonly committer: Committer
  readonly live: ReleasedLiveDocuments
  readonly reader: Reader
  readonly writer: Writes
  readonly peers: DocumentPeers | undefined
  readonly offered: Offered
  readonly history: DocumentHistory
  readonly kept: HistoryFeature | undefined
  readonly files: FileService | undefined
  readonly damage: DamagedDocuments
  readonly stop: () => void
}

export function assemble(options: DocumentServiceOptions): Parts {
  const { actor, nowMs, observer, onWarning, quotas, webhooks, tracer, audit, lease } = options
  const { scheduler = nodeScheduler(nowMs) } = options
  const limits = { ...serviceLimits, ...options.limits }
  const sessions = { ...sessionLimits, ...options.sessionLimits }
  const watched = watchedStore(options.store, (error) => damage.noticed(error))
  const store = observer === undefined ? watched : observedStore(watched, { observer, nowMs })
  const mutex = new KeyedMutex()
  const permissions = new Permissions(options.rules)
  const peers = peersOf(options, () => ({ registry, writer, live }))
  const reporting = { observer, tracer, audit, onWarning }
  const context = { store, mutex, limits, nowMs, permissions, quotas, webhooks, peers, ...reporting }
  const gate = gateOf(options, { scheduler, ...limits, ...sessions })
  const loader = new DocumentLoader(store, actor, options.servers)
  const { pastBytesMax: bytesMax, residentIdleMsMax: idleMsMax } = limits
  const pastStates = new RecentlyUsed<LoadedDocument>({ bytesMax, idleMsMax, nowMs })
  const pasts = new PastStates(loader, pastStates)
  const transferLimits = { bytesMax: sessions.transferBytesMax, idleMsMax: sessions.transferIdleMsMax }
  const transfers = new TransferCache({ ...transferLimits, nowMs: () => scheduler.nowMs() })
  const presence = new Budget(sessions.presenceTotalBytesMax, sessions.presenceTenantBytesMax)
  const shared = { ...context, limits: sessions, scheduler, gate, transfers, presence, lease }
  const newDocument = (incarnation = options.newIncarnation()): Doc => new Doc({ actor, incarnation, ...RESIDENT })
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
      newDocument,
      previews,
      late: new ForwardedEdits(new LateChanges({ store, pasts, nowMs, onWarning }), { store, nowMs, onWarning }),
      commit: (key, write) => committer.commit(key, write),
      paceOfDocument: commitPaces(store),
      isDraining: () => live.draining,
      remainsOf: async (key, copy) => ((await isLeftOut(store, key, copy)) ? () => true : keptVersions?.heldFor(key)),
    },
  })
  const kept = options.openHistory?.({ ...context, loader, gate, previews, scheduler })
  const keptVersions: ServiceContext['keptVersions'] = kept?.keptVersions
  const compactor = compactorOf(options, { ...context, registry, keptVersions })
  const turns = new Turns({ store, nowMs })
  const lists = listsOf({ ...shared, ...context, onWarning, store: watched, registry, loader, sessionLimits: sessions })
  const committer = new Committer({ ...context, ...lists, registry, turns, compactor })
  const examined = { ...context, store: options.store, sessionLimits: sessions }
  const damage: DamagedDocuments = new DamagedDocuments({ ...examined, ...lists, registry, gate, scheduler })
  const live = new ReleasedLiveDocuments({
    ...shared,
    registry,
    compactor,
    damage,
    onWarning,
    storeId: store.identity.storeId,
  })
  const reader = new Reader({ ...context, registry, loader, pasts, scheduler, gate, keptVersions })
  const writer = new Writer({ ...options, ...context, gate, pasts, previews, committer, keptVersions })
  const editors = editorsOf(options, { ...context, gate, committer, compactor, registry, reader, keptVersions })
  const endSweeps = sweepEach([registry, pastStates, transfers, compactor, damage], scheduler, idleMsMax / SWEEPS)
  const unwatch = followOtherServers({ store: watched, registry, turns, peers, tracer, onWarning })
  const ends = [endSweeps, unwatch, permissions.rules.watch((tenant) => registry.reviewAccess(tenant)), damage.watch()]
  const stop = (): void => {
    for (const end of ends) end()
    for (const each of [...Object.values(lists), kept]) each?.stop()
  }
  const history = documentHistory({ store, loader, gate, permissions })
  const files =
    options.files && fileService(options.files, { ...context, registry, loader, gate, previews, keptVersions })
  const parts = { mutex, registry, compactor, committer, live, reader, writer: writesOf(writer, peers), peers, stop }
  const offered = { ...editors, lists: lists.directories, collections: lists.collections, [DAMAGE]: damage }
  const ofTenants = forTenants(options, { permissions, gate })
  return { ...parts, offered: { ...offered, ...ofTenants, once: executingOnce(context) }, history, kept, files, damage }
}

function compactorOf(
  { observer, quotas, webhooks, onWarning }: DocumentServiceOptions,
  parts: Pick<CompactorOptions, 'store' | 'limits' | 'nowMs' | 'keptVersions'> & {
    readonly registry: DocumentRegistry
  },
): Compactor {
  const { store, limits, nowMs, keptVersions, registry } = parts
  return new Compactor({
    store,
    limits,
    nowMs,
    keptVersions,
    hasLogReaders: webhooks && ((tenant) => webhooks.has(tenant)),
    onDone(key, snapshot, keepAfter) {
      observer?.compacted()
      quotas?.compacted(key.tenant)
      void registry.locked(key, async () => registry.compacted(key, snapshot, keepAfter))
    },
    onFailed: () => observer?.compactionFailed(),
    onWarning,
  })
}

/** Creates the link to other servers, if there is a network. `parts` is lazy because they are created later. */
function peersOf(
  { network, store, lease, newIncarnation, observer, tracer, onWarning }: DocumentServiceOptions,
  parts: () => Pick<Parts, 'registry' | 'writer' | 'live'>,
): DocumentPeers | undefined {
  if (network === undefined) return undefined
  return new DocumentPeers({
    network,
    store,
    lease,
    observer,
    tracer,
    onWarning,
    newKey: newIncarnation,
    registry: () => parts().registry,
    writes: () => parts().writer,
    isDraining: () => parts().live.draining,
  })
}

/** Wraps the write methods so that each write is forwarded to the document's home server. */
function writesOf(writer: Writer, peers: DocumentPeers | undefined): Writes {
  if (peers === undefined) return writer
  const { forwarding } = peers
  return {
    put: forwarded('put', (...asked) => writer.put(...asked), forwarding),
    ops: forwarded('ops', (...asked) => writer.ops(...asked), forwarding),
    remove: forwarded('remove', (...asked) => writer.remove(...asked), forwarding),
  }
}

/** Creates the quota and webhook APIs for tenant owners. */
function forTenants(
  { quotas, webhooks, audit }: DocumentServiceOptions,
  rights: { readonly permissions: Permissions; readonly gate: Gate },
): Pick<Offered, 'quotas' | 'webhooks'> {
  return {
    quotas: quotas && tenantQuotas(quotas, rights),
    webhooks: webhooks && tenantWebhooks(webhooks, { ...rights, audit }),
  }
}

/** Creates the gate that evaluates the application's policy. */
function gateOf(
  { policy, onWarning }: DocumentServiceOptions,
  { scheduler, policyMsMax, retryAfterMs }: { readonly scheduler: Scheduler } & ServiceLimits & SessionLimits,
): Gate {
  const onFailure = (error: unknown): void => onWarning?.('the policy failed', error)
  return new Gate({ policy, after: (ms, task) => scheduler.after(ms, task), policyMsMax, retryAfterMs, onFailure })
}

/** Drops idle entries periodically. Returns a function that stops it. */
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

/** Creates the live document lists and collections that clients subscribe to. */
function listsOf(parts: Omit<CollectionsOptions, 'directories' | 'newHandle'> & DirectoriesOptions): Lists {
  const directories = new Directories(parts)
  const newHandle = (): number => parts.registry.newHandle()
  return { directories, collections: new Collections({ ...parts, directories, newHandle }) }
}

interface EditorParts extends ServiceContext {
  readonly gate: Gate
  readonly committer: Committer
  readonly compactor: Compactor
  readonly registry: DocumentRegistry
  readonly reader: Reader
}

/** Creates the APIs that change permissions: grants, invitations, rules and people. */
function editorsOf(
  { keys, signOuts, rules: book, newIncarnation }: DocumentServiceOptions,
  parts: EditorParts,
): Editors {
  const shared = { ...parts, keys }
  const granting: GrantEditorOptions = { ...shared, read: (...asked) => parts.reader.read(...asked) }
  const invitations = new InvitationEditor({ ...granting, newSecret: newIncarnation })
  const rules = book && new RuleEditor({ ...shared, rules: book, invitations })
  const about = { ...shared, signOuts, invitations, rules, ruleBook: book }
  const people: People = {
    find: (caller, who, query) => findPerson(about, caller, who, query),
    erase: (caller, who, cursor) => erasePerson(about, caller, who, cursor),
    signOut: (caller, who, token) => signOutPerson(about, caller, who, token),
  }
  return { access: new GrantEditor(granting), invitations, rules, people }
}
