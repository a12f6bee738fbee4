/** Keeps the files of pinned documents in the file cache. */

import { refuse } from '@joinery/http-client/common'
import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { ClientContext } from '../document/context.ts'
import { type FileCache, fileCaches } from '../files/cache.ts'
import { cipherOf } from '../files/cipher.ts'
import { checkFile } from '../files/content.ts'
import { bytesOf } from '../files/room.ts'
import type { FileValue, KeptFile } from '../files/storage.ts'
import { trimFiles } from '../files/trim.ts'
import { turnOverError } from '../files/turn.ts'
import type { ReadOptions } from '../files/types.ts'
import type { Catalog } from './catalog.ts'
import type { Watchdog } from './watchdog.ts'

export function filesIn(content: unknown): FileValue[] {
  const found = new Map<string, FileValue>()
  const values = [content]
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue
    const { hash, size, type, name } = value as Partial<FileValue>
    const hasDetails = Number.isSafeInteger(size) && typeof type === 'string' && typeof name === 'string'
    if (hasDetails && typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash)) found.set(hash, value as FileValue)
    else for (const child of Object.values(value)) values.push(child)
  }
  return [...found.values()]
}

/** One user's pinned files. */
export class PinnedFiles {
  readonly #cache: FileCache | undefined
  readonly #context: ClientContext

  constructor(client: Client, context: ClientContext) {
    const cache = fileCaches.get(partsOf(client))
    this.#cache = cache?.transfer.isClosed ? undefined : cache
    this.#context = context
  }

  async bytes(): Promise<number> {
    return bytesOf(await this.#list())
  }

  async countMissing(id: string, hashes: readonly string[] = []): Promise<number> {
    if (hashes.length === 0) return 0
    const stored = new Set((await this.#list()).filter(({ document }) => document === id).map(({ hash }) => hash))
    return hashes.filter((hash) => !stored.has(hash)).length
  }

  /** Stores and pins the files. Tries all of them before it throws the first error. */
  async keep(id: string, files: readonly FileValue[], watch: () => Watchdog): Promise<void> {
    let failure: unknown
    for (const file of files) {
      const watchdog = watch()
      try {
        await this.#keepOne(id, file, { signal: watchdog.signal, onProgress: () => watchdog.progress() })
      } catch (error) {
        failure ??= error
      } finally {
        watchdog.abort()
      }
    }
    if (failure !== undefined) throw failure
  }

  /** Unpins the files that no pinned document refers to. */
  async release({ entries }: Catalog): Promise<void> {
    const unused = (await this.#list()).filter(({ document, hash }) => !entries.get(document)?.files?.includes(hash))
    if (!this.#cache || unused.length === 0) return
    const { ledger, keptBytesMax } = this.#cache
    for (const file of unused) await ledger.update(file, (kept) => ({ ...kept, isPinned: undefined }))
    await trimFiles(ledger, keptBytesMax)
  }

  async #keepOne(document: string, value: FileValue, options: ReadOptions): Promise<void> {
    const { parts, owner, ledger, downloads } = this.#cache ?? refuse('CLIENT_CLOSED', 'the file store was closed')
    const key = { scope: await owner.scope(), document, hash: value.hash }
    const store = async (file: FileValue): Promise<Blob> => {
      const stored = await ledger.content(key).catch(() => {
        // An unreadable file is downloaded again.
        return undefined
      })
      if (stored && (await ledger.get(key))?.isPinned) return stored
      const content = stored ?? (await downloads.read(key, file, options))
      // The download may have used the next user's permissions.
      if (this.#context.turn.isOver) throw turnOverError()
      const usedMs = this.#context.host.nowMs()
      await ledger.put(key, (kept) => ({ ...key, file, usedMs, ...kept, isPinned: true }), content)
      return content
    }
    await (cipherOf(parts, document)?.open(value, options, store) ?? store(checkFile(value)))
  }

  async #list(): Promise<KeptFile[]> {
    if (!this.#cache) return []
    const own = await this.#cache.owner.scope()
    if (this.#context.turn.isOver) return []
    return (await this.#cache.ledger.list()).filter(({ scope, isPinned }) => isPinned && scope === own)
  }
}
