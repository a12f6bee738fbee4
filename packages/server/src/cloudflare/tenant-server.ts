/** Assembles the server of one tenant. It runs only while the object is awake. */

import { randomBytes as random } from 'node:crypto'
import { boundedLog, within } from '@joinery/http'
import type { FileStore, Scheduler, Store } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Access } from '../access/access.ts'
import { type AuthenticatedAccessOptions, accessByCallback } from '../access/authenticate.ts'
import { accessByToken } from '../access/by-token.ts'
import type { Tokens } from '../access/tokens.ts'
import { createService } from '../api/service.ts'
import { openContent } from '../content/open-content.ts'
import { convertersWith } from '../content/rich-text/convert.ts'
import type { KeptVersions } from '../documents/kept-versions.ts'
import { serviceLimits } from '../documents/limits.ts'
import type { Feature } from '../feature.ts'
import { guardLoads } from '../features/load-guard/feature.ts'
import { type App, createAppWith } from '../http/app.ts'
import { defaultServerLimits } from '../limits.ts'
import { Resources } from '../resources.ts'
import { collectFiles, purgeReceipts, type StartedBackend, startBackend } from '../start-backend.ts'
import { absentMarkup } from './absent-markup.ts'
import { keysRequired, tenantAccess } from './access.ts'
import { cleanUpPeriodMs, whenDue } from './clean-up.ts'
import { fetchCourier } from './courier.ts'
import { objectFeatures } from './features.ts'
import { documentBytesMaxOf, objectLimits } from './limit-overrides.ts'
import { objectApi } from './object-api.ts'
import type { SyncObjectOptions } from './options.ts'
import { mountPathOf } from './route.ts'
import { closableScheduler } from './scheduler.ts'

export interface TenantParts {
  readonly tenant: string
  readonly options: SyncObjectOptions
  readonly logger: Logger
  /** The server closes the store. */
  readonly store: Store
  readonly files: FileStore | undefined
  readonly tokens: Tokens | undefined
  readonly onAdmitted: () => void
}

export interface TenantServer extends StartedBackend {
  readonly store: Store
  readonly app: App
  /** Removes expired receipts, history, deleted content and files if that is due. Returns when it is due next. */
  cleanUp(): Promise<number>
  /** Finishes the work in progress, and leaves no timer behind. */
  stop(): Promise<void>
}

export async function startTenantServer(parts: TenantParts): Promise<TenantServer> {
  const owned = new Resources()
  const store = owned.add(parts.store)
  try {
    const backend = owned.add(await backendOf(parts, owned.add(closableScheduler())))
    owned.add({ close: () => backend.service.drain() })
    const app = appOf(parts, backend)
    owned.add(app.grants)
    owned.add({ close: () => drain(app, backend) })
    return { ...backend, store, app, stop: () => owned.close() }
  } catch (error) {
    await owned.close()
    throw error
  }
}

async function backendOf({ options, store, files, logger }: TenantParts, scheduler: Scheduler) {
  const sizeLimit = { documentBytesMax: documentBytesMaxOf(options) }
  const sized = guardLoads(store, sizeLimit.documentBytesMax)
  const common = { store: sized.store, files, logger, random, nowMs: Date.now }
  let versions: KeptVersions | undefined
  const findVersions: Feature = {
    attach({ hooks }) {
      versions = hooks.keptVersions
      return undefined
    },
  }
  const loadConverters = async () => convertersWith(options.markup ?? absentMarkup)
  const backend = await startBackend(
    {
      ...options,
      ...common,
      limits: { ...objectLimits.serviceLimits, ...options.serviceLimits, ...sizeLimit },
      sessionLimits: { ...objectLimits.sessionLimits, ...options.sessionLimits },
      fileLimits: { ...objectLimits.fileLimits, ...options.fileLimits },
    },
    {
      createService: (given) =>
        createService({ ...given, scheduler }, [...objectFeatures, sized.feature, findVersions], {
          openContent: (sources) => openContent(sources, { loadConverters }),
        }),
      openCourier: fetchCourier,
    },
  )
  const removeExpired = async (): Promise<void> => {
    await purgeReceipts(common)
    await versions?.sweep?.()
    await collectFiles(backend.service, logger)
  }
  return { ...backend, cleanUp: () => whenDue(store, cleanUpPeriodMs(options), removeExpired) }
}

function accessOf(
  { options: { authenticate, serviceLimits: given }, tokens }: TenantParts,
  { service, keys }: StartedBackend,
  context: Pick<AuthenticatedAccessOptions, 'limits' | 'log'>,
): Access {
  if (tokens !== undefined) return accessByToken(keysRequired(keys), tokens, { signOuts: service.signOuts })
  if (authenticate === undefined) return keysRequired(keys)
  const { policyMsMax } = { ...serviceLimits, ...given }
  return accessByCallback({ ...context, authenticate, policyMsMax, scheduler: service.live.scheduler })
}

function appOf(parts: TenantParts, backend: StartedBackend): App {
  const { tenant, options, logger, onAdmitted } = parts
  const { service, keys } = backend
  const { adminKey, allowOrigins = [] } = options
  const limits = { ...defaultServerLimits, ...objectLimits.limits, ...options.limits }
  const now = Date.now
  const log = boundedLog({ logger, now, limits })
  const access = tenantAccess(accessOf(parts, backend, { limits, log }), { tenant, adminKey, onAdmitted })
  const network = { allowOrigins, loopbackOnly: false, tls: false, mountPath: mountPathOf(tenant) }
  const hooks = objectFeatures.flatMap((feature) => feature.http?.(service) ?? [])
  return createAppWith(
    { service, keys, access, limits, log, random, now, ...network },
    { hooks, loadApi: async (shared) => objectApi(shared, service) },
  )
}

async function drain({ load, sessions, links }: App, { service }: StartedBackend): Promise<void> {
  load.drain()
  await service.drainLive()
  sessions.drain()
  await within(defaultServerLimits.shutdownGraceMs, () => load.idle())
  links.terminate()
}
