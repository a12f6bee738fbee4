/** `joinery compact`: compacts the histories of documents. */

import { existsSync } from 'node:fs'
import type { Scope } from '@joinery/storage/archive'
import { type StoreUrl, storePath } from '@joinery/storage/url'
import type { Store } from '@joinery/sync'
import { openExisting, openOrWarn } from '../../admin/existing-store.ts'
import { withAdmin } from '../../admin/open-admin.ts'
import { storeOrObject } from '../../admin/stores.ts'
import type { Environment } from '../../process/environment.ts'
import { interrupted, interruption } from '../../process/interruption.ts'
import { type Output, printLine } from '../../process/output.ts'
import { progress } from '../../process/progress.ts'

export interface CompactOptions {
  readonly store: string
  readonly scope: Scope
  readonly keepVersions: number
  readonly json: boolean
}

const HOLDS_BROKEN = 'With --keep 0, held versions are removed too: queued requests that name one will be refused.\n'

export async function compactStore(options: CompactOptions, environment: Environment): Promise<void> {
  const { scope, keepVersions, json } = options
  const { stdout, stderr } = environment
  const signal = interruption(environment)
  const shown = progress(environment)
  const url = storeOrObject(options, environment)
  const onProgress = ({ documents }: { readonly documents: number }) => shown.update('compacting', documents)
  await withAdmin({ url, access: 'change', open, signal }, environment, async (admin) => {
    const folded = await admin
      .compact({ scope, keepVersions, signal, onProgress })
      .catch((error: unknown) => {
        throw signal.aborted ? interrupted() : error
      })
      .finally(shown.end)
    if (signal.aborted) throw interrupted()
    if (folded.documents === 0 && scope.tenant !== undefined) stderr.write('No document matches --tenant and --id.\n')
    else if (folded.documents === 0) stderr.write(admin.notices.noDocuments ?? '')
    if (keepVersions === 0 && folded.folded > 0) stderr.write(HOLDS_BROKEN)
    printLine(stdout, json ? folded : `${folded.folded} of ${folded.documents} documents compacted`)
  })
}

function open(url: StoreUrl, stderr: Output): Promise<Store> {
  // If the location exists but has no store, warn instead of failing: a cron job may run before the first server.
  const path = storePath(url)
  const isPrepared = path === undefined || existsSync(path)
  return isPrepared ? openOrWarn(url, stderr) : openExisting(url)
}
