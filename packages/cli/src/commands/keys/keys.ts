/** `joinery keys create|list|revoke`: manages API keys. */

import type { KeyOptions, KeyRecord } from '@joinery/server'
import type { StoreUrl } from '@joinery/storage/url'
import type { Store } from '@joinery/sync'
import { openExisting, openOrCreate, openOrWarn } from '../../admin/existing-store.ts'
import { withAdmin } from '../../admin/open-admin.ts'
import { storeOrObject } from '../../admin/stores.ts'
import type { OpenedAdmin } from '../../admin/types.ts'
import { UsageError } from '../../failures/failure.ts'
import type { StoreFlags } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { type Output, printLine } from '../../process/output.ts'
import { printable, row } from '../../process/printable.ts'

export interface CreateKeyOptions extends StoreFlags, Omit<KeyOptions, 'expiresAt'> {
  /** The key's lifetime in milliseconds. */
  readonly expires?: number
}

export async function createKey(options: CreateKeyOptions, environment: Environment): Promise<void> {
  const { tenant, name, role, documents, node, expires, isOperator } = options
  const expiresAt = expires === undefined ? undefined : new Date(environment.nowMs() + expires).toISOString()
  await withKeys(options, environment, openOrCreate, async ({ keys, notices }) => {
    const created = await keys.create({ tenant, name, role, documents, node, expiresAt, isOperator })
    printLine(environment.stdout, options.json ? created : created.key)
    if (options.json) return
    environment.stderr.write(
      isOperator
        ? `Created operator key ${created.id}. Save it now; it cannot be shown again. ` +
            `It opens the console of the server, at /console.\n${notices.keyCreated ?? ''}`
        : `Created key ${created.id} for tenant ${printable(created.tenant)}. Save it now; it cannot be shown again. ` +
            `Send it in the X-API-Key header.\n${notices.keyCreated ?? ''}`,
    )
  })
}

export async function listKeys(
  options: StoreFlags & { readonly tenant?: string },
  environment: Environment,
): Promise<void> {
  await withKeys(options, environment, openOrWarn, async ({ keys }) => {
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
  await withKeys(options, environment, openExisting, async ({ keys, notices }) => {
    const revoked = await keys.revoke(options.id)
    if (revoked === undefined) {
      throw new UsageError(`there is no key ${JSON.stringify(options.id)}`, 'Run "joinery keys list" to see key ids.')
    }
    printLine(environment.stdout, options.json ? revoked : keyLine(revoked, environment.nowMs()))
    environment.stderr.write(notices.keyRevoked ?? '')
  })
}

function withKeys(
  options: StoreFlags,
  environment: Environment,
  open: (url: StoreUrl, stderr: Output) => Promise<Store>,
  run: (admin: OpenedAdmin) => Promise<void>,
): Promise<void> {
  return withAdmin({ url: storeOrObject(options, environment), access: 'keys', open }, environment, (admin) => {
    environment.stderr.write(admin.notices.unserved ?? '')
    return run(admin)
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
