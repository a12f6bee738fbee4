/** The client for the control socket of a running server. */
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Readable } from 'node:stream'
import { askControl } from '@joinery/control'
import { DataError, type DataErrorCode } from '@joinery/storage/archive'
import { keptVersionsFormat } from '@joinery/storage/internal'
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
import { type ControlAnswer, type ControlRequest, END_OF_ARCHIVE, type ReadRequest } from './requests.ts'

/** Sends a request and returns the response stream, which begins with a line of JSON. */
type Ask = (path: string, request: ControlRequest) => Promise<Readable>

const askByHttp: Ask = (path, { command, ...body }) =>
  askControl(path, { method: 'POST', path: `/${command}`, body, silenceMsMax: controlLimits.streamMsMax })

/** The legacy protocol: older servers expect a line of JSON instead of an HTTP request. */
const askByLine: Ask = async (path, request) => {
  const socket = connect(path)
  await once(socket, 'connect')
  socket.setTimeout(controlLimits.streamMsMax, () => socket.destroy(new Error('the control connection timed out')))
  socket.write(`${JSON.stringify(request)}\n`)
  return socket
}

/** Connects to a server's control socket. Returns undefined if no server responds. */
export function connectControl(path: string): Promise<ControlClient | undefined> {
  return connectAdmin(path)
}

/** Like `connectControl`, with the members that are not published. */
export async function connectAdmin(path: string): Promise<Admin | undefined> {
  for (const ask of [askByHttp, askByLine]) {
    const client = controlClient((request) => ask(path, request))
    try {
      await client.keys.list('')
      // Servers that use the legacy line-based protocol have no file storage and no `files` command.
      return ask === askByLine ? { ...client, filesPlace: async () => undefined } : client
    } catch {
      // Try the next protocol. If none works, the caller reports that no server responds.
    }
  }
  return undefined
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
    let hasBegun = false
    const onProgress = async ({ item }: { readonly item?: Item }): Promise<void> => {
      hasBegun = true
      if (item !== undefined) await (onItem ? onItem(item) : items.push(item))
    }
    await ask(request, { onProgress }).catch((error: unknown) => {
      // Older servers do not support this command and close the connection immediately.
      if (hasBegun) throw error
    })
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
    countWebhooks: () =>
      ask({ command: 'webhooks.count' }).then(
        (counts) => (counts === null ? undefined : new Map(counts as [string, number][])),
        () => {
          // Older servers close the connection on this command. The caller then warns without a count.
          return undefined
        },
      ),
    webhooks: () =>
      ask({ command: 'webhooks.read' }).then(JSON.stringify, (error: unknown) => {
        if (error instanceof StoreError) throw error
        // Older servers close the connection on this command.
        return undefined
      }),
    async missingWrites() {
      const steps = await ask({ command: 'missing-writes' }).catch(() => {
        // Older servers close the connection on this command, but have already logged any missing writes.
      })
      return typeof steps === 'number' ? steps : undefined
    },
    identity: async (tenant, who) => (await ask({ command: 'identity', tenant, who })) as string[],
    filesPlace: async () => ((await ask({ command: 'files' })) ?? undefined) as string | undefined,
    filesOwner: async () =>
      (await ask({ command: 'files.owner' }).catch(() => {
        // Older servers close the connection on this command. The caller treats the owner as unknown.
      })) as FilesOwner | undefined,
    listedFiles: (scope, onItem) => list({ command: 'files.listed', ...scope }, onItem),
    expectedFiles: (scope, onItem) => list({ command: 'files.expected', ...scope }, onItem),
    documentDeletions: (scope, onItem) => list({ command: 'files.deletions', ...scope }, onItem),
    read: (options) => readArchive(begin, options),
    async verify({ scope, extracts, repairs, signal, onFinding, onProgress }) {
      let hasBegun = false
      const listen = ({ finding, documents = 0 }: { readonly finding?: Finding; readonly documents?: number }) => {
        hasBegun = true
        return finding === undefined ? onProgress?.(documents) : onFinding(finding)
      }
      const asked = ask({ command: 'verify', ...scope, extracts, repairs }, { onProgress: listen, signal })
      return (await asked.catch((error: unknown) => {
        // Older servers do not support this command and close the connection immediately.
        if (hasBegun || error instanceof DataError || error instanceof StoreError) throw error
      })) as Verified | undefined
    },
    compact: async ({ scope, keepVersions, ...listening }) =>
      (await ask({ command: 'compact', ...scope, keepVersions }, listening)) as Folded,
    keepExported: async (state) => (await ask({ command: 'versions.keep', ...state })) as Keeping,
  }
}

async function* readArchive(
  begin: (request: ControlRequest) => Promise<Readable>,
  { content, scope, values, onDamaged, formatMax = keptVersionsFormat }: ReadOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const start = async (request: ReadRequest) => {
    const answer = await begin(request)
    const from = incoming(answer)
    await answerIn(from).catch((error: unknown) => {
      answer.destroy()
      throw error
    })
    return { answer, from, skipsDamaged: request.skipsDamaged }
  }
  const request = { command: 'read', content, ...scope, values } as const
  const skipping = onDamaged === undefined ? request : { ...request, skipsDamaged: true }
  const latest = content === 'documents' ? { ...skipping, formatMax } : skipping
  // Older servers reject options that they do not know, so retry with fewer.
  const retry = (failed: ReadRequest, next: ReadRequest) => (error: unknown) => {
    if (failed === next || error instanceof DataError || error instanceof StoreError) throw error
    return start(next)
  }
  const { answer, from, skipsDamaged } = await start(latest)
    .catch(retry(latest, skipping))
    .catch(retry(skipping, request))
  try {
    yield* from.rest(END_OF_ARCHIVE)
    if (!skipsDamaged) return
    const damaged = await answerIn(from).catch((cause: unknown) => {
      if (cause instanceof DataError || cause instanceof StoreError) throw cause
      throw new DataError('DATA_TRUNCATED', 'the server stopped before the archive was complete', { cause })
    })
    for (const record of damaged as DamagedRecord[]) onDamaged?.(record)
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
