/** The non-HTTP part of a server: a store's keys, settings and documents, on any platform. */

import { HybridClock } from '@joinery/core'
import type { SchemaDescription } from '@joinery/core/json-schema'
import { boundedLog, shownFailure } from '@joinery/http'
import {
  type DamagedRecordError,
  type FileStore,
  type MemoryPressure,
  requireFinished,
  type SessionLimits,
  type Store,
} from '@joinery/sync'
import type { Logger } from 'pino'
import { AccessLease, leasedStore } from './access/lease.ts'
import { openSignOuts } from './access/sign-outs.ts'
import { settleAccessState } from './access-log/state.ts'
import type { AuditLog } from './audit/audit.ts'
import { AuditBacklog } from './audit/audit-backlog.ts'
import type { DocumentService, DocumentServiceOptions } from './document-service.ts'
import type { ServiceLimits } from './documents/limits.ts'
import { serverActor, serverActors } from './documents/server-actor.ts'
import { StoreId } from './documents/store-id.ts'
import { watchedStore } from './documents/watched-store.ts'
import type { FileLimits } from './features/files/limits.ts'
import type { HistoryLimits } from './features/history/limits.ts'
import { openHistory } from './features/history/open-history.ts'
import { openQuotas } from './features/quotas/open-quotas.ts'
import type { LimitAdmin } from './features/quotas/types.ts'
import type { SchemaBook } from './features/schemas/schema-book.ts'
import type { WebRtcOptions } from './features/signalling/ice.ts'
import type { ApplicationTracer } from './features/tracing/application-spans.ts'
import type { EditTracer, TraceOptions } from './features/tracing/edit-tracer.ts'
import type { OpenCourier } from './features/webhooks/courier.ts'
import type { WebhookLimits } from './features/webhooks/limits.ts'
import { openWebhooks, type Webhooks } from './features/webhooks/open-webhooks.ts'
import { type KeyRing, openKeyRing } from './keys.ts'
import { defaultServerLimits } from './limits.ts'
import type { ServerMetrics } from './metrics/metrics.ts'
import { grantOpenDocuments } from './migrations/open-documents.ts'
import type { PeerNetwork } from './peers/network.ts'
import { openRuleBook } from './permissions/rule-book.ts'
import type { PreviewingPolicy } from './policy/policy.ts'
import { withReplacedSettings } from './recovery/settings.ts'
import { Resources } from './resources.ts'
import { onAnnounced } from './values/announce.ts'

/** The store, dependencies and limits of a `Backend`. */
export interface BackendOptions {
  /** The open store that holds the documents. */
  readonly store: Store
  /** Receives the log entries. */
  readonly logger: Logger
  /** Records the service's measurements. */
  readonly metrics: ServerMetrics
  /** Returns cryptographically secure random bytes. */
  readonly random: (bytes: number) => Uint8Array
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
  /** The application's own authorization check for reads and writes. */
  readonly policy?: PreviewingPolicy | undefined
  /** Replaces the schemas that apply to all tenants. If omitted, the stored ones remain. */
  readonly schemas?: readonly SchemaDescription[] | undefined
  /** Records permission changes. */
  readonly audit?: AuditLog | undefined
  /** Storage for files attached to documents. If omitted, files are disabled. The caller closes it. */
  readonly files?: FileStore | undefined
  /** Overrides individual limits for attached files. */
  readonly fileLimits?: Partial<FileLimits> | undefined
  /** Overrides individual limits for named versions and checkpoints. */
  readonly historyLimits?: Partial<HistoryLimits> | undefined
  /** The STUN and TURN servers for pages that connect to each other, or false to refuse such connections. */
  readonly webrtc?: WebRtcOptions | false | undefined
  /** Sends traces of edits to an OpenTelemetry collector. */
  readonly traces?: TraceOptions | undefined
  /** Records writes in the application's own traces. Pass `trace.getTracer('joinery')` from `@opentelemetry/api`. */
  readonly tracer?: ApplicationTracer | undefined
  /** Tells the server when to evict documents from memory. */
  readonly memoryPressure?: MemoryPressure | undefined
  /** Whether a 410 response disables a webhook, or is retried like any other refusal. Default: `disable`. */
  readonly webhookGone?: 'disable' | 'retry' | undefined
  /** Allows webhooks to call this machine and private networks. */
  readonly privateWebhooks?: boolean | undefined
  /** Overrides individual limits for webhook deliveries. */
  readonly webhookLimits?: Partial<WebhookLimits> | undefined
  /** Overrides individual limits of the document service. */
  readonly limits?: Partial<ServiceLimits> | undefined
  /** Overrides individual limits of sync connections. */
  readonly sessionLimits?: Partial<SessionLimits> | undefined
  /** Connections to other servers that share the store. The backend opens them; the caller closes them. */
  readonly network?: PeerNetwork | undefined
}

/** The parts of a sync server that do not depend on the network: keys, documents and background maintenance. */
export interface Backend {
  /** The API keys that clients authenticate with. */
  readonly keys: KeyRing
  /** Reads and writes the documents. */
  readonly service: DocumentService
  /** Reads and changes the quotas of tenants. */
  readonly tenantLimits: LimitAdmin
  /** Stops the maintenance. The store stays open. */
  close(): void
}

/** The parts of a backend that differ between Node.js and Cloudflare Workers. */
export interface Platform {
  readonly createService: (options: DocumentServiceOptions) => DocumentService
  readonly openCourier: OpenCourier
  readonly openSchemas?: typeof SchemaBook.open
  readonly openTracer?: (onFailure: (cause: unknown) => void) => EditTracer | undefined
}

export type StartOptions = Omit<BackendOptions, 'metrics'> & Partial<Pick<BackendOptions, 'metrics'>>

export interface StartedBackend extends Backend {
  readonly webhooks: Webhooks
}

const EPOCH_BYTES = 12
const INCARNATION_BYTES = 16

/** Starts a backend whose clean-up the caller schedules. Leaves nothing running if it throws. */
export async function startBackend(options: StartOptions, platform: Platform): Promise<StartedBackend> {
  const started = new Resources()
  try {
    return await start(options, platform, started)
  } catch (error) {
    await started.close()
    throw error
  }
}

function reportersOf({ logger, metrics, nowMs }: StartOptions) {
  const onLeftOut = () => metrics?.logLineLeftOut()
  const log = boundedLog({ logger, now: nowMs, limits: defaultServerLimits, onLeftOut })
  const onWarning = (message: string, cause: unknown): void => log.failed(cause, {}, message)
  const onDamaged = (error: DamagedRecordError): void => {
    metrics?.damaged?.(error.record.type)
    onWarning(`${error.message}; run joinery verify for repair instructions`, error)
  }
  return { onWarning, onDamaged }
}

async function start(options: StartOptions, platform: Platform, started: Resources): Promise<StartedBackend> {
  const { store, logger, metrics, random, nowMs, policy, limits, sessionLimits, files, network } = options
  const audit = options.audit && started.add(new AuditBacklog(options.audit, { logger, nowMs }))
  const { onWarning, onDamaged } = reportersOf(options)
  const settings = withReplacedSettings(store, nowMs, onDamaged, onWarning)
  const keys = await openKeyRing({ store: settings, random, now: nowMs, audit })
  const actor = await serverActor({ store: settings, clock: new HybridClock(nowMs), epoch: () => random(EPOCH_BYTES) })
  const access = await settleAccessState(store)
  const storeId = await StoreId.open(store)
  const signOuts = await openSignOuts({ store: settings, random, nowMs })
  const rules = await openRuleBook({ store: settings, random, onWarning })
  await grantOpenDocuments(store, rules, onDamaged)
  const watched = watchedStore(settings, (error) =>
    onWarning(`${error.message}; run joinery verify for repair instructions`, error),
  )
  const quotas = started.add(await openQuotas({ store: watched, random, nowMs, onWarning }))
  const webhooks = started.add(
    await openWebhooks({ ...options, store: watched, onWarning, onDelivery: metrics?.delivered }, platform.openCourier),
  )
  const schemas = await platform.openSchemas?.({ store: watched, random }, options.schemas)
  const tracer = started.add(platform.openTracer?.((cause) => onWarning('traces were not delivered', cause)))
  const reads = [keys, rules, signOuts].map((each) => () => each.refresh())
  const lease =
    store.watch &&
    new AccessLease({ reads, requireFinished: () => requireFinished(store), nowMs: () => performance.now() })
  const service = platform.createService({
    tracer,
    applicationTracer: options.tracer,
    memoryPressure: options.memoryPressure,
    webrtc: options.webrtc,
    quotas,
    schemas,
    webhooks,
    rules,
    signOuts,
    keys,
    lease,
    store: storeId.shownBy(lease ? leasedStore(store, lease) : store),
    storeId,
    replayedAtMs: access?.replayedAtMs,
    ...(metrics && { observer: metrics }),
    actor,
    servers: await serverActors(settings),
    newIncarnation: () => Buffer.from(random(INCARNATION_BYTES)).toString('base64url'),
    nowMs,
    openHistory: (parts) => openHistory(parts, options.historyLimits),
    ...(policy && { policy }),
    ...(audit && { audit }),
    ...(files && { files: { store: files, limits: options.fileLimits, logger } }),
    ...(limits && { limits }),
    ...(sessionLimits && { sessionLimits }),
    ...(network && { network }),
    onWarning,
  })
  started.add({ close: () => service.drain() })
  await network?.open(settings)
  const stopRefresh = refreshShared(options, {
    'keys, rules or sign-outs': async () => lease?.renew(),
    'the id of the store': () => storeId.refresh(),
    limits: () => quotas.refresh(),
    schemas: async () => schemas?.refresh(),
    webhooks: () => webhooks.refresh(),
  })
  const close = (): void => {
    stopRefresh()
    audit?.close()
  }
  return { keys, service, tenantLimits: quotas.admin, webhooks, close }
}

/** Periodically reloads settings that other servers can change. A failed read keeps the previous values. */
function refreshShared(
  { store, logger }: StartOptions,
  shared: Readonly<Record<string, () => Promise<void>>>,
): () => void {
  if (store.watch === undefined) return () => {}
  const refresh = (): void => {
    for (const [what, read] of Object.entries(shared)) {
      read().catch((error: unknown) => {
        logger.warn({ failure: shownFailure(error) }, `${what} could not be read: keeping the previous values`)
      })
    }
  }
  const timer = setInterval(refresh, defaultServerLimits.keysRefreshMs).unref()
  const unwatch = onAnnounced(store, refresh)
  return () => {
    clearInterval(timer)
    unwatch()
  }
}

export async function purgeReceipts({
  store,
  nowMs,
  logger,
}: Omit<BackendOptions, 'metrics' | 'random'>): Promise<void> {
  await store.purgeReceipts(nowMs()).then(
    (purged) => logger.debug({ purged }, 'purged expired receipts'),
    (error: unknown) => logger.warn({ failure: shownFailure(error) }, 'could not purge expired receipts'),
  )
}

export async function collectFiles({ files }: DocumentService, logger: Logger): Promise<void> {
  await files?.collectWhenDue().then(
    (collected) => collected && logger.debug(collected, 'scanned for unused files'),
    (error: unknown) => logger.warn({ failure: shownFailure(error) }, 'could not scan for unused files'),
  )
}
