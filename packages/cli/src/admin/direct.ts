/** A store that the command opens itself. */
import { defaultServerLimits, filesPlace } from '@joinery/server'
import { endServicePeriod, type StoreDamage, storeAdmin, withExistingAccessLog } from '@joinery/server/internal'
import { formatFilesUrl } from '@joinery/storage/files'
import { openCheckedStore, openDamagedStore } from '@joinery/storage/internal/drivers'
import { formatStoreUrl, openStore, type StoreUrl } from '@joinery/storage/url'
import { DamagedStoreError, type Store } from '@joinery/sync'
import { nodeRestoreAdvice } from '../nodes/restore-advice.ts'
import type { Environment } from '../process/environment.ts'
import { isMissing, openExisting } from './existing-store.ts'
import { FILES_ADVICE, filesOpener, openPlace, placeOfFiles } from './files-source.ts'
import type { OpenedAdmin, OpenOptions, RestoreTarget, TargetFlags } from './types.ts'

const REFRESH_S = defaultServerLimits.keysRefreshMs / 1000

export async function openDirectly(
  url: StoreUrl,
  { open = openExisting, salvages, access = 'read' }: Partial<Pick<OpenOptions, 'open' | 'salvages' | 'access'>>,
  environment: Environment,
): Promise<OpenedAdmin & { readonly store: Store }> {
  const { random, nowMs, stderr } = environment
  const found = salvages ? await openDespiteDamage(url) : { store: await open(url, stderr) }
  const opened = access === 'read' ? found : { ...found, store: await logged(found.store, url, environment) }
  const admin = storeAdmin({ ...opened, random, nowMs })
  const openFiles = filesOpener(url, admin, environment)
  return { ...admin, ...opened, notices: noticesFor(url), openFiles, close: () => opened.store.close() }
}

/** Records the command's changes of keys and rules in the store's access log. Closes the store if it throws. */
async function logged(store: Store, url: StoreUrl, { nowMs, stderr }: Environment): Promise<Store> {
  if (!('path' in url)) return store
  const onWarning = (message: string): void => void stderr.write(`Warning: ${message}.\n`)
  return withExistingAccessLog(store, { path: url.path, nowMs, onWarning }).catch(async (error: unknown) => {
    await store.close()
    throw error
  })
}

async function openDespiteDamage(url: StoreUrl): Promise<{ store: Store; storeDamage?: StoreDamage }> {
  if (!('path' in url) || isMissing(url)) return { store: await openExisting(url) }
  try {
    return { store: await openCheckedStore(url) }
  } catch (error) {
    if (!(error instanceof DamagedStoreError)) throw error
    const { store, isCurrent } = await openDamagedStore(url)
    return { store, storeDamage: { store: error.message, isCurrent } }
  }
}

function noticesFor(url: StoreUrl): OpenedAdmin['notices'] {
  if (url.kind === 'postgres') {
    return {
      keyCreated: `Every request to the servers using this database requires an API key for its tenant. Running servers enforce this within ${REFRESH_S} seconds.\n`,
      keyRevoked: `Running servers on this database will reject the key within ${REFRESH_S} seconds.\n`,
    }
  }
  return {
    // The user's running server may use a different store.
    unserved: `No server has ${formatStoreUrl(url)} open.\n`,
    keyCreated: 'A server started on this store will require an API key for its tenant with every request.\n',
  }
}

export function warnIfIncomplete(missingSteps: number | undefined, { stderr }: Environment): void {
  if (missingSteps === undefined) return
  stderr.write(
    'Warning: the store lacks acknowledged writes: it is an older copy, or the disk has lost them. Run joinery verify for recovery steps.\n',
  )
}

/** Prepares to write to a store. Throws `UsageError` if `--files` is unusable, before the store is created. */
export async function storeTarget(
  url: StoreUrl,
  { files: flag, tenant, open = openStore }: TargetFlags & { readonly open?: (url: StoreUrl) => Promise<Store> },
  environment: Environment,
): Promise<RestoreTarget> {
  const locate = (place: string | undefined) => placeOfFiles(url, place, FILES_ADVICE)
  const openFiles = (place: string | undefined) =>
    openPlace(locate(place), environment.variables, { advice: FILES_ADVICE, isTarget: true })
  if (typeof flag === 'string') await (await openFiles(flag)).close()
  return {
    tenant,
    nodeAdvice: nodeRestoreAdvice,
    async open(owned) {
      const store = owned.add(await open(url))
      warnIfIncomplete(store.identity.missingSteps, environment)
      const files = flag === false ? undefined : owned.add(await openFiles(flag ?? (await filesPlace(store))))
      await endServicePeriod(store)
      return { store, files, newPlace: flag ? formatFilesUrl(locate(flag)) : undefined }
    },
  }
}
