/** `joinery keys create|list|revoke`: manages API keys, in the store directly or through its running server. */

import {
  defaultServerLimits,
  type KeyAdmin,
  type KeyOptions,
  type KeyRecord,
  keyAdmin,
  openKeyRing,
} from '@joinery/server'
import { formatStoreUrl, parseStoreUrl, type StoreUrl } from '@joinery/storage/url'
import { requireFinished, type Store } from '@joinery/sync'
import { objectUrl } from './cloudflare/object-url.ts'
import { objectControl } from './cloudflare/open-object.ts'
import type { Environment } from './environment.ts'
import { openExisting, openOrCreate, openOrWarn, withStore } from './existing-store.ts'
import { UsageError } from './failure.ts'
import type { StoreFlags } from './options.ts'
import { type Output, printLine } from './output.ts'
import { printable, row } from './printable.ts'
import { openOrRunning } from './running.ts'

/** Whether a server is using the store. `here`: we are connected to it. `perhaps`: unknown, as with PostgreSQL. */
type Served = 'here' | 'perhaps' | 'nowhere' | 'object'

const REFRESH_S = defaultServerLimits.keysRefreshMs / 1000

const EFFECT: Readonly<Record<Served, string>> = {
  here: 'From now on, every request to the running server requires credentials, such as this key. An embedded server with `authenticate` ignores keys.\n',
  perhaps:
    'Every request to the servers using this database requires an API key for its tenant. ' +
    `Running servers enforce this within ${REFRESH_S} seconds.\n`,
  object: '',
  nowhere: 'A server started on this store will require an API key for its tenant with every request.\n',
}

export interface CreateKeyOptions extends StoreFlags, Omit<KeyOptions, 'expiresAt'> {
  /** The key's lifetime in milliseconds. */
  readonly expires?: number
}

export async function createKey(options: CreateKeyOptions, environment: Environment): Promise<void> {
  const { tenant, name, role, documents, node, expires, isOperator } = options
  const expiresAt = expires === undefined ? undefined : new Date(environment.nowMs() + expires).toISOString()
  await withKeys(options, environment, openOrCreate, async (keys, served) => {
    const created = await keys.create({ tenant, name, role, documents, node, expiresAt, isOperator })
    printLine(environment.stdout, options.json ? created : created.key)
    if (options.json) return
    environment.stderr.write(
      isOperator
        ? `Created operator key ${created.id}. Save it now; it cannot be shown again. ` +
            `It opens the console of the server, at /console.\n${EFFECT[served]}`
        : `Created key ${created.id} for tenant ${printable(created.tenant)}. Save it now; it cannot be shown again. ` +
            `Send it in the X-API-Key header.\n${EFFECT[served]}`,
    )
  })
}

export async function listKeys(
  options: StoreFlags & { readonly tenant?: string },
  environment: Environment,
): Promise<void> {
  await withKeys(options, environment, openOrWarn, async (keys) => {
    const records = await keys.list(options.tenant)
    if (options.json) return printLine(environment.stdout, records)
    for (const record of records) printLine(environment.stdout, keyLine(record, environment.nowMs()))
    if (records.length === 0) environment.stderr.write('There are no keys.\n')
  })
}

export async function revokeKey(
  options: StoreFlags & { readonly id: string },
  environment: Environment,
): Promise<void> {
  await withKeys(options, environment, openExisting, async (keys, served) => {
    const revoked = await keys.revoke(options.id)
    if (revoked === undefined) {
      throw new UsageError(`there is no key ${JSON.stringify(options.id)}`, 'Run "joinery keys list" to see key ids.')
    }
    printLine(environment.stdout, options.json ? revoked : keyLine(revoked, environment.nowMs()))
    if (served === 'perhaps') {
      environment.stderr.write(`Running servers on this database will reject the key within ${REFRESH_S} seconds.\n`)
    }
  })
}

async function withKeys(
  options: StoreFlags,
  { random, nowMs, stderr, variables }: Environment,
  open: (url: StoreUrl, stderr: Output) => Promise<Store>,
  run: (keys: KeyAdmin, served: Served) => Promise<void>,
): Promise<void> {
  const object = objectUrl(options.store, variables)
  if (object) return await run(objectControl(object).keys, 'object')
  const url = parseStoreUrl(options.store)
  if (url.kind === 'memory') {
    throw new UsageError('keys in a memory store would be lost on exit', 'Set --store to the store the server uses.')
  }
  const opened = await openOrRunning(url, stderr, () => open(url, stderr))
  if ('running' in opened) return await run(opened.running.keys, 'here')
  await withStore(opened.store, async (store) => {
    await requireFinished(store)
    const served = url.kind === 'postgres' ? 'perhaps' : 'nowhere'
    // Alert the user, in case their running server uses a different store.
    if (served === 'nowhere') stderr.write(`No server has ${formatStoreUrl(url)} open.\n`)
    await run(keyAdmin(await openKeyRing({ store, random, now: nowMs })), served)
  })
}

function keyLine(key: KeyRecord, nowMs: number): string {
  const { id, tenant, name, createdAt, role, documents, node, isOperator } = key
  const limits = [
    ...(role === undefined ? [] : [`role ${role}`]),
    ...(documents === undefined ? [] : [`documents ${documents.join(' ')}`]),
    ...(node === undefined ? [] : [`node ${node}`]),
  ]
  return row(
    id,
    isOperator ? '(operator)' : tenant,
    name || '-',
    `created ${createdAt}`,
    stateOf(key, nowMs),
    ...limits,
  )
}

function stateOf({ revokedAt, expiresAt }: KeyRecord, nowMs: number): string {
  if (revokedAt !== undefined) return `revoked ${revokedAt}`
  if (expiresAt === undefined) return 'valid'
  return `${Date.parse(expiresAt) > nowMs ? 'valid until' : 'expired'} ${expiresAt}`
}
