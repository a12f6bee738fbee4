/** A document service with files, on any store and place, and a clock that the test sets. */
import { createHash, randomBytes, randomUUID } from 'node:crypto'
import { actorId, HybridClock, replicaId } from '@joinery/core'
import type { FileStore, Store } from '@joinery/sync'
import { createDocumentService } from '../../src/document-service.ts'
import type { FileLimits } from '../../src/features/files/limits.ts'
import { openHistory } from '../../src/features/history/open-history.ts'
import type { SchemaBook } from '../../src/features/schemas/schema-book.ts'
import { serverMetrics } from '../../src/metrics/metrics.ts'

export const DAY_MS = 86_400_000
export const caller = { tenant: 'acme', node: 'phone' }

export const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

export interface FileServerOptions {
  readonly store: Store
  readonly files: FileStore
  readonly clock: { nowMs: number }
  readonly limits?: Partial<FileLimits>
  readonly keepsVersions?: boolean
  readonly schemas?: SchemaBook
}

export type FileServer = ReturnType<typeof fileServer>

export function fileServer({ store, files: place, clock, limits, keepsVersions, schemas }: FileServerOptions) {
  const nowMs = (): number => clock.nowMs
  const lines: Record<string, unknown>[] = []
  const log = (members: unknown, message?: unknown): void => void lines.push({ ...(members as object), message })
  const metrics = serverMetrics()
  const service = createDocumentService({
    store,
    actor: { id: actorId(replicaId('server'), randomBytes(12)), clock: new HybridClock(nowMs) },
    newIncarnation: randomUUID,
    nowMs,
    observer: metrics,
    schemas,
    ...(keepsVersions && { openHistory }),
    onWarning: (message, cause) => log({ cause }, message),
    files: { store: place, limits, logger: { info: log, warn: log } },
  })
  const { files } = service
  if (files === undefined) throw new Error('the service has no files')
  /** Sends `chunks` as the content of a file; by default the file itself. */
  const send = (id: string, file: Uint8Array, chunks: AsyncIterable<Uint8Array> | Uint8Array[] = [file]) => {
    const content = (async function* () {
      yield* chunks
    })()
    return files.upload(caller, id, { hash: hashOf(file), size: file.length, from: 0, content })
  }
  const write = (id: string, referred: readonly Uint8Array[]) =>
    service.put(caller, id, { type: 'lww', value: referred.map(hashOf), idempotency: undefined })
  return {
    service,
    files,
    place,
    lines,
    metrics,
    send,
    write,
    /** Creates a document that refers to one file. */
    async add(id: string, file: Uint8Array): Promise<void> {
      await write(id, [file])
      await send(id, file)
    },
    async read(id: string, file: Uint8Array): Promise<Buffer> {
      const opened = await files.open(caller, id, hashOf(file))
      return Buffer.from(await new Response(opened.read(0, opened.size)).arrayBuffer())
    },
    /** Lets time pass, with a search before and after. */
    async pass(days: number): Promise<void> {
      await files.collect()
      clock.nowMs += days * DAY_MS
      await files.collect()
    },
  }
}

export async function namesIn(files: FileStore): Promise<string[]> {
  const names: string[] = []
  for await (const { name } of files.list('')) names.push(name)
  return names
}

/** The same store, with some members replaced. */
export function storeWith(store: Store, members: Partial<Store>): Store {
  return new Proxy(store, {
    get(target, name) {
      const member: unknown = Reflect.get(name in members ? members : target, name)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}
