/** The only place that chooses between a store, a running server and a Durable Object. */
import { Resources } from '@joinery/server/internal'
import type { StoreUrl } from '@joinery/storage/url'
import { StoreError } from '@joinery/sync'
import type { Environment } from '../process/environment.ts'
import type { ObjectUrl } from './cloudflare/object-url.ts'
import { objectAdmin } from './cloudflare/open-object.ts'
import { objectTarget } from './cloudflare/restore-target.ts'
import { openDirectly, storeTarget, warnIfIncomplete } from './direct.ts'
import { connectToOwner, explainLock } from './running.ts'
import type { OpenedAdmin, OpenOptions, RestoreTarget, TargetFlags } from './types.ts'

type AdminUrl = StoreUrl | ObjectUrl

/**
 * Opens a store, or connects to the process that has locked it. Throws `STORE_LOCKED` if that does not respond. A
 * shared database is opened directly, even while servers use it.
 */
export async function openAdmin(url: AdminUrl, options: OpenOptions, environment: Environment): Promise<OpenedAdmin> {
  if (url.kind === 'object') return objectAdmin(url, options, environment)
  const direct = url.kind === 'postgres' ? { ...url, readOnly: options.access === 'read' } : url
  return openDirectly(direct, options, environment).catch(async (error: unknown) => {
    if (!(error instanceof StoreError) || error.code !== 'STORE_LOCKED') throw error
    const running = await connectToOwner(url, options, environment)
    if (running === undefined) throw explainLock(error, url, options)
    return running
  })
}

/** Passes the result of `openAdmin` to `run`. Then closes it, and whatever `run` has added to `owned`. */
export async function withAdmin<T>(
  { url, ...options }: OpenOptions & { readonly url: AdminUrl },
  environment: Environment,
  run: (admin: OpenedAdmin, owned: Resources) => Promise<T>,
): Promise<T> {
  const owned = new Resources()
  const admin = owned.add(await openAdmin(url, options, environment))
  try {
    if (!options.isQuiet) warnIfIncomplete(await admin.missingWrites(), environment)
    return await run(admin, owned)
  } catch (error) {
    throw admin.explain?.(error) ?? error
  } finally {
    await owned.close()
  }
}

export async function restoreTarget(
  url: AdminUrl,
  flags: TargetFlags,
  environment: Environment,
): Promise<RestoreTarget> {
  return url.kind === 'object' ? objectTarget(url, flags, environment) : storeTarget(url, flags, environment)
}
