import type { Readable } from 'node:stream'
import { askControl, ControlVersionError } from '@joinery/control'
import { DataError, type DataErrorCode } from '@joinery/storage/archive'
import {
  type DamagedRecord,
  DamagedRecordError,
  DamagedStoreError,
  StoreError,
  type StoreErrorCode,
} from '@joinery/sync'
import type { KeyRecord } from '../access/key-record.ts'
import type { Admin, ControlClient, Listening, OnItem, ReadOptions } from '../admin/admin.ts'
import type { Folded } from '../base-service.ts'
import type { FilesOwner } from '../features/files/ownership.ts'
import type { Keeping } from '../features/history/exported-versions.ts'
import type { TenantQuota, TenantSettings } from '../features/quotas/types.ts'
import type { NewKey } from '../keys.ts'
import type { Finding, Verified } from '../recovery/verify.ts'
import { type Incoming, incoming } from './incoming.ts'
import { controlLimits } from './limits.ts'
import { type ControlAnswer, type ControlRequest, END_OF_ARCHIVE } from './requests.ts'

/**
 * Connects to a server's control socket. Returns undefined if no server responds. Throws `CONTROL_VERSION` if the
 * server belongs to another release.
 */
export function connectControl(path: string): Promise<ControlClient | undefined> {
  return connectAdmin(path)
}

/** Like `connectControl`, with the members that are not published. */
export async function connectAdmin(path: string): Promise<Admin | undefined> {
  const client = controlClient(({ command, ...body }) =>
    askControl(path, { method: 'POST', path: `/${command}`, body, silenceMsMax: controlLimits.streamMsMax }),
  )
  try {
    await client.keys.list('')
    return client
  } catch (error) {
    if (error instanceof ControlVersionError) throw error
    return undefined
  }
}

export function controlClient(begin: (request: ControlRequest) => Promise<Readable>): Admin {
  const ask = async <Progress>(
    request: ControlRequest,
    { onProgress, signal }: Listening<Progress> = {},
  ): Promise<unknown> => {
    const answer = await begin(request)
    const stop = () => answer.destroy()
    signal?.addEventListener('abort', stop)
    try {
      return await answerIn(incoming(answer), onProgress)
    } finally {
      signal?.removeEventListener('abort', stop)
      answer.destroy()
    }
  }
  const list = async <Item>(request: ControlRequest, onItem?: OnItem<Item>): Promise<readonly Item[]> => {
    const items: Item[] = []
    const onProgress = async ({ item }: { readonly item?: Item }): Promise<void> => {
      if (item !== undefined) await (onItem ? onItem(item) : items.push(item))
    }
    await ask(request, { onProgress })
    return items
  }
  return {
    keys: {
      create: async ({ tenant, name, role, documents, node, expiresAt, isOperator }) =>
        (await ask({
          command: 'keys.create',
          ...{ tenant, name, role, documents, node, expiresAt, isOperator },
        })) as NewKey,
      list: async (tenant) => (await ask({ command: 'keys.list', tenant })) as KeyRecord[],
      revoke: async (id) => ((await ask({ command: 'keys.revoke', id })) ?? undefined) as KeyRecord | undefined,
    },
    limits: {
      list: async () => (await ask({ command: 'limits.list' })) as TenantSettings[],
      set: async ({ tenant, settings }) => (await ask({ command: 'limits.set', tenant, settings })) as TenantSettings,
      show: async (tenant) => (await ask({ command: 'limits.show', tenant })) as TenantQuota,
    },
    async countWebhooks() {
      const counts = (await ask({ command: 'webhooks.count' })) as [string, number][] | null
      return counts === null ? undefined : new Map(counts)
    },
    webhooks: async () => JSON.stringify(await ask({ command: 'webhooks.read' })),
    missingWrites: async () => ((await ask({ command: 'missing-writes' })) ?? undefined) as number | undefined,
    identity: async (tenant, who) => (await ask({ command: 'identity', tenant, who })) as string[],
    filesPlace: async () => ((await ask({ command: 'files' })) ?? undefined) as string | undefined,
    filesOwner: async () => (await ask({ command: 'files.owner' })) as FilesOwner,
    listedFiles: (scope, onItem) => list({ command: 'files.listed', ...scope }, onItem),
    expectedFiles: (scope, onItem) => list({ command: 'files.expected', ...scope }, onItem),
    documentDeletions: (scope, onItem) => list({ command: 'files.deletions', ...scope }, onItem),
    read: (options) => readArchive(begin, options),
    async verify({ scope, extracts, repairs, signal, onFinding, onProgress }) {
      const listen = ({ finding, documents = 0 }: { readonly finding?: Finding; readonly documents?: number }) =>
        finding === undefined ? onProgress?.(documents) : onFinding(finding)
      return (await ask({ command: 'verify', ...scope, extracts, repairs }, { onProgress: listen, signal })) as Verified
    },
    compact: async ({ scope, keepVersions, ...listening }) =>
      (await ask({ command: 'compact', ...scope, keepVersions }, listening)) as Folded,
    keepExported: async (state) => (await ask({ command: 'versions.keep', ...state })) as Keeping,
  }
}

async function* readArchive(
  begin: (request: ControlRequest) => Promise<Readable>,
  { content, scope, values, onDamaged }: ReadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const skipsDamaged = onDamaged !== undefined
  const answer = await begin({ command: 'read', content, ...scope, values, skipsDamaged })
  try {
    const from = incoming(answer)
    await answerIn(from)
    yield* from.rest(END_OF_ARCHIVE)
    if (!skipsDamaged) return
    const damaged = await answerIn(from).catch((cause: unknown) => {
      if (cause instanceof DataError || cause instanceof StoreError) throw cause
      throw new DataError('DATA_TRUNCATED', 'the server stopped before the archive was complete', { cause })
    })
    for (const record of damaged as DamagedRecord[]) onDamaged(record)
  } finally {
    answer.destroy()
  }
}

/** Reads progress lines until the result arrives, and returns it. Throws if the server sends an error. */
async function answerIn<Progress>(from: Incoming, onProgress?: Listening<Progress>['onProgress']): Promise<unknown> {
  for (;;) {
    const said = JSON.parse(await from.line(controlLimits.answerBytesMax)) as ControlAnswer
    if ('answer' in said) return said.answer
    if ('error' in said) {
      const { name, code, message, isStoreDamaged, record } = said.error
      if (record) throw new DamagedRecordError(record)
      if (isStoreDamaged) throw new DamagedStoreError(code as StoreErrorCode, message)
      throw name === 'DataError'
        ? new DataError(code as DataErrorCode, message)
        : new StoreError(code as StoreErrorCode, message)
    }
    if (!('progress' in said)) throw new Error('the server sent no result on the control socket')
    await onProgress?.(said.progress as Progress)
  }
}
