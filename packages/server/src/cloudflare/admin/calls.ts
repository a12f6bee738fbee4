/** The calls of all commands, except for the writes of a restore. */
import { DataError } from '@joinery/storage/archive'
import type { DocumentKey, LogEntry, LogOptions, OnDamaged, Store, StoreIdentity } from '@joinery/sync'
import type { Backend } from '../../backend.ts'
import { changeRequest } from '../../control/change-request.ts'
import { scopeOf } from '../../control/requests.ts'
import { runSettingsRequest } from '../../control/settings.ts'
import { withMissingSettings } from '../../recovery/missing-settings.ts'
import { documentBytesMaxOf } from '../limit-overrides.ts'
import type { AdminHost } from './host.ts'
import { adminLimits } from './limits.ts'

export type Calls = Readonly<Record<string, (...args: never[]) => unknown>>

/** The result of `describe`, which is a command's first call. */
export interface ObjectDescription {
  readonly tenant: string
  readonly identity: StoreIdentity
  readonly hasFiles: boolean
  readonly documentBytesMax: number
}

/** The start of a requested range of a log. */
export interface LogPart {
  readonly entries: readonly LogEntry[]
  /** Whether the size limit ended the part. */
  readonly isCut: boolean
}

/** Entries are read in small steps, because their size is not known beforehand. */
const LOG_STEP = 4

export function readCalls(store: Store, host: AdminHost, onDamaged: OnDamaged): Calls {
  const { tenant, files } = host
  const reads = {
    head: (key) => store.head(key),
    snapshot: (key) => store.snapshot(key),
    tombstone: (key) => store.tombstone(key),
    receipt: (owner, scope, key) => store.receipt(owner, scope, key),
    value: (name) => store.value(name),
    values: (prefix) => store.values(prefix, onDamaged),
    tenants: (options) => store.tenants({ ...options, onDamaged }),
    documents: (owner, options) => store.documents(owner, { ...options, onDamaged }),
    receipts: (owner, options) => store.receipts(owner, { ...options, onDamaged }),
    tenantLog: (owner, options) => store.tenantLog(owner, { ...options, onDamaged }),
  } satisfies Partial<Store>
  return {
    ...reads,
    log: (key: DocumentKey, options: LogOptions) => logPart(store, key, { ...options, onDamaged }),
    readPiece: (name: string) => files?.read(name),
    describe: (): ObjectDescription => ({
      tenant,
      identity: store.identity,
      hasFiles: files !== undefined,
      documentBytesMax: documentBytesMaxOf(host.options),
    }),
  }
}

async function logPart(store: Store, key: DocumentKey, { after, limit, onDamaged }: LogOptions): Promise<LogPart> {
  const entries: LogEntry[] = []
  for (let bytes = 0; entries.length < limit;) {
    if (bytes >= adminLimits.batchBytesMax) return { entries, isCut: true }
    const range = { after: entries.at(-1)?.version ?? after, limit: Math.min(LOG_STEP, limit - entries.length) }
    const step = await store.log(key, { ...range, onDamaged })
    if (step.length === 0) break
    entries.push(...step)
    for (const { change, attributes } of step) bytes += change.length + attributes.length
  }
  return { entries, isCut: false }
}

export function servingCalls(backend: Backend & { store: Store }, host: AdminHost, onDamaged: OnDamaged): Calls {
  return {
    ...readCalls(withMissingSettings(backend.store, Date.now), host, onDamaged),
    control: (request: unknown) => control(request, backend, host),
  }
}

function control(json: unknown, backend: Backend, { tenant, logger }: AdminHost): Promise<unknown> {
  const request = changeRequest.parse(json)
  const { command } = request
  if ('isOperator' in request && request.isOperator)
    throw new RangeError('a Durable Object has no console, and therefore no operator keys')
  if ('tenant' in request && request.tenant !== tenant)
    throw new RangeError(`the URL names the tenant ${JSON.stringify(tenant)}, not ${JSON.stringify(request.tenant)}`)
  logger.info({ command }, 'received an administration command')
  if (command !== 'compact') return runSettingsRequest(request, backend)
  return backend.service.compact({ scope: scopeOf(request), keepVersions: request.keepVersions })
}

export function deletionCalls(host: AdminHost): Calls {
  const name = JSON.stringify(host.tenant)
  return {
    async deleteStep(confirmed: string, reopen: boolean) {
      if (confirmed !== host.tenant)
        throw new RangeError(`the URL names the tenant ${name}, not ${JSON.stringify(confirmed)}`)
      if (!host.exists && !host.deletion.isClosed) throw new DataError('DATA_NOT_FOUND', `tenant ${name} has no data`)
      if (!(await host.deleteStep())) return false
      host.logger.warn('deleted the tenant')
      if (reopen) host.deletion.reopen()
      return true
    },
  }
}
