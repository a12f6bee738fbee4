/** `joinery limits set|ls|show`: manages tenant quotas, in the store directly or through its running server. */

import { type LimitAdmin, limitNames, openLimitAdmin, type TenantChange, type TenantSettings } from '@joinery/server'
import { parseStoreUrl } from '@joinery/storage/url'
import { requireFinished } from '@joinery/sync'
import { objectUrl } from './cloudflare/object-url.ts'
import { objectControl } from './cloudflare/open-object.ts'
import type { Environment } from './environment.ts'
import { withStore } from './existing-store.ts'
import { UsageError } from './failure.ts'
import type { StoreFlags } from './options.ts'
import { printLine } from './output.ts'
import { row } from './printable.ts'
import { openOrRunning } from './running.ts'

export async function setLimits(change: TenantChange, options: StoreFlags, environment: Environment): Promise<void> {
  await withLimits(options, environment, async (limits) => {
    const now = await limits.set(change)
    printLine(environment.stdout, options.json ? now : lineOf(now))
  })
}

export async function listLimits(options: StoreFlags, environment: Environment): Promise<void> {
  await withLimits(options, environment, async (limits) => {
    const all = await limits.list()
    if (options.json) return printLine(environment.stdout, all)
    for (const one of all) printLine(environment.stdout, lineOf(one))
    if (all.length === 0) environment.stderr.write('There are no limits.\n')
  })
}

export async function showLimits(tenant: string, options: StoreFlags, environment: Environment): Promise<void> {
  await withLimits(options, environment, async (admin) => {
    const quota = await admin.show(tenant)
    if (options.json) return printLine(environment.stdout, quota)
    for (const name of limitNames) {
      const { [name]: used = '-' } = quota.used
      const { [name]: max } = quota.limits
      printLine(environment.stdout, `${name}\t${used}\t${max === undefined ? 'no limit' : `of ${max}`}`)
    }
  })
}

function lineOf({ tenant = '(all others)', settings }: TenantSettings): string {
  const set = Object.entries(settings).map(([name, max]) => `${name}=${max ?? 'none'}`)
  return row(tenant, ...(set.length === 0 ? ['no limits of its own'] : set))
}

async function withLimits(
  { store: address }: StoreFlags,
  { random, nowMs, stderr, variables }: Environment,
  run: (limits: LimitAdmin) => Promise<void>,
): Promise<void> {
  const object = objectUrl(address, variables)
  if (object) return await run(objectControl(object).limits)
  const url = parseStoreUrl(address)
  if (url.kind === 'memory') {
    throw new UsageError('limits in a memory store would be lost on exit', 'Set --store to the store the server uses.')
  }
  const opened = await openOrRunning(url, stderr)
  if ('running' in opened) return await run(opened.running.limits)
  await withStore(opened.store, async (store) => {
    await requireFinished(store)
    await run(await openLimitAdmin({ store, random, nowMs }))
  })
}
