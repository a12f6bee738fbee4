/** Access to a store: directly, or through the running server that has it open. */
import { type ControlClient, connectControl, controlSocketPath } from '@joinery/server'
import type { StoreUrl } from '@joinery/storage/url'
import { type Store, StoreError } from '@joinery/sync'
import { openExisting, pathsOf } from './existing-store.ts'
import type { Output } from './output.ts'

export type Opened = { readonly store: Store } | { readonly running: ControlClient }

/**
 * Opens an existing store, or connects to the server that has locked it. Throws `STORE_LOCKED` if another program holds
 * the lock. A shared database is opened directly, even while servers use it.
 * @param open opens the store. The default throws if the store does not exist.
 */
export async function openOrRunning(
  url: StoreUrl,
  stderr: Output,
  open: (url: StoreUrl) => Promise<Store> = openExisting,
): Promise<Opened> {
  const opened = await reach(url, open)
  await warnIfIncomplete(opened, stderr)
  return opened
}

/** Warns if the store lacks writes that it has acknowledged. */
export async function warnIfIncomplete(opened: Opened, stderr: Output): Promise<void> {
  const steps = 'store' in opened ? opened.store.identity.missingSteps : await opened.running.missingWrites?.()
  if (steps === undefined) return
  stderr.write(
    'Warning: the store lacks acknowledged writes: it is an older copy, or the disk has lost them. Run joinery verify for recovery steps.\n',
  )
}

/** Like `openOrRunning`, but does not warn about missing writes. */
export async function reach(url: StoreUrl, open: (url: StoreUrl) => Promise<Store>): Promise<Opened> {
  try {
    return { store: await open(url) }
  } catch (error) {
    const running = isLocked(error) ? await runningServer(url) : undefined
    if (running === undefined) throw error
    return { running }
  }
}

function isLocked(error: unknown): boolean {
  return error instanceof StoreError && error.code === 'STORE_LOCKED'
}

async function runningServer(url: StoreUrl): Promise<ControlClient | undefined> {
  for (const path of pathsOf(url).flatMap((place) => controlSocketPath(place) ?? [])) {
    const running = await connectControl(path)
    if (running !== undefined) return running
  }
  return undefined
}
