/** `joinery compact`: compacts histories, directly or through the server that has the store open. */

import { existsSync } from 'node:fs'
import { foldStore } from '@joinery/server'
import type { Scope } from '@joinery/storage/archive'
import { type StoreUrl, storePath } from '@joinery/storage/url'
import { objectControl } from '../cloudflare/open-object.ts'
import type { Environment } from '../environment.ts'
import { openExisting, openOrWarn } from '../existing-store.ts'
import { printLine } from '../output.ts'
import { type Opened, openOrRunning } from '../running.ts'
import { interrupted, interruption } from './interruption.ts'
import { progress } from './progress.ts'
import { storeOrObject } from './stores.ts'

export interface CompactOptions {
  readonly store: string
  readonly scope: Scope
  readonly keepVersions: number
  readonly json: boolean
}

export async function compactStore(options: CompactOptions, environment: Environment): Promise<void> {
  const { scope, keepVersions, json } = options
  const { stdout, stderr, nowMs } = environment
  const signal = interruption(environment)
  const shown = progress(environment)
  const url = storeOrObject(options, environment)
  const opened = url.kind === 'object' ? { running: objectControl(url, { signal }) } : await open(url, environment)
  const folding = {
    scope,
    keepVersions,
    signal,
    onProgress: ({ documents }: { readonly documents: number }) => shown.update('compacting', documents),
  }
  try {
    const run = 'running' in opened ? opened.running.compact(folding) : foldStore(opened.store, { ...folding, nowMs })
    const folded = await run
      .catch((error: unknown) => {
        throw signal.aborted ? interrupted() : error
      })
      .finally(shown.end)
    if (signal.aborted) throw interrupted()
    if (folded.documents === 0 && scope.tenant !== undefined) stderr.write('No document matches --tenant and --id.\n')
    else if (folded.documents === 0 && url.kind === 'object') stderr.write('The tenant has no documents.\n')
    printLine(stdout, json ? folded : `${folded.folded} of ${folded.documents} documents compacted`)
  } finally {
    if ('store' in opened) await opened.store.close()
  }
}

function open(url: StoreUrl, { stderr }: Environment): Promise<Opened> {
  // If the location exists but has no store, warn instead of failing: a cron job may run before the first server.
  const path = storePath(url)
  const isPrepared = path === undefined || existsSync(path)
  return openOrRunning(url, stderr, isPrepared ? () => openOrWarn(url, stderr) : openExisting)
}
